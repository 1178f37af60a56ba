import { setTimeout as sleep } from 'node:timers/promises'

/** npm and sudo forward the SIGINT that the terminal has already sent. A second signal within this time is therefore ignored. */
const REPEATED_WITHIN_MS = 1_000

export interface CtrlC {
  readonly stop: AbortSignal
  /** Removes the handler, so that Ctrl-C ends the process again. */
  release(): void
}

/** If enabled, makes the first Ctrl-C abort `stop`, so that the command can clean up. A second Ctrl-C ends the process. */
export function catchCtrlC(isEnabled: boolean): CtrlC {
  const controller = new AbortController()
  const release = (): void => void process.off('SIGINT', abort)
  const abort = (): void => {
    controller.abort()
    setTimeout(release, REPEATED_WITHIN_MS).unref()
  }
  if (isEnabled) process.on('SIGINT', abort)
  return { stop: controller.signal, release }
}

/** Resolves after this time, or when the signal is aborted. */
export function pause(ms: number, signal: AbortSignal | undefined): Promise<void> {
  return sleep(ms, undefined, { signal }).catch(() => {})
}
