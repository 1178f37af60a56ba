import type { RuleHooks } from '../rules/index.ts'
import { memberOf } from './member.ts'
import type { Hooks, Log } from './options.ts'

/** Calls a hook of the application. If it throws, this logs the error and returns undefined, so that gossip goes on. */
export function guarded<T>(log: Log, what: string, run: () => T): T | undefined {
  try {
    return run()
  } catch (error) {
    log('error', `${what} threw`, { error: error instanceof Error ? (error.stack ?? error.message) : String(error) })
    return undefined
  }
}

/** The application's hooks in the form that the rules call. */
export function ruleHooks(hooks: Hooks, log: Log): RuleHooks {
  return {
    ackPayload: () => guarded(log, 'ackPayload', () => hooks.ackPayload?.()) ?? null,
    broadcasts: (overhead, room) => guarded(log, 'broadcasts', () => hooks.broadcasts?.(overhead, room)) ?? [],
    mayBroadcast: () => hooks.broadcasts !== undefined,
    vetoAlive: (node) => guarded(log, 'vetoAlive', () => hooks.vetoAlive?.(memberOf(node))) ?? false,
    vetoMerge: (nodes) => guarded(log, 'vetoMerge', () => hooks.vetoMerge?.(nodes.map(memberOf))) ?? false,
    isFormerSelf: (node) => guarded(log, 'isFormerSelf', () => hooks.isFormerSelf?.(memberOf(node))) ?? false,
  }
}
