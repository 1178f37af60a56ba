import { spawn, spawnSync } from 'node:child_process'
import { constants } from 'node:os'
import { SYSTEM_ENV } from '../machine/run.ts'

/**
 * How this process can make network namespaces: as root, inside a user namespace, or not at all. `why` explains it to the user.
 */
export interface Privileges {
  readonly kind: 'root' | 'userns' | 'none'
  readonly why: string
}

/** Set in a program that was started again inside a user namespace. */
const INSIDE = 'CLARION_LAB_USERNS'

/**
 * A shell command that mounts an empty /run/netns, because only the real root may write to the real one. If that folder does not
 * exist, it mounts an empty /run. It must run in a private mount namespace.
 */
const OWN_RUN_NETNS = 'mount -t tmpfs lab /run/netns 2>/dev/null || { mount -t tmpfs lab /run && mkdir /run/netns; }'
const UNSHARE = ['--user', '--map-root-user', '--net', '--mount', '--']
/** A shell command that creates, enters and deletes a network namespace. */
const TRY =
  'ip netns add clarion-try && ip netns exec clarion-try ip link set lo up; code=$?; ip netns del clarion-try; exit $code'

function whyCommandFails(command: string, args: readonly string[]): string | undefined {
  const { status, stderr, error } = spawnSync(command, args, { encoding: 'utf8', timeout: 10_000, env: SYSTEM_ENV })
  if (status === 0) return undefined
  return (stderr?.trim().split('\n')[0] || error?.message) ?? `${command} ended with ${status}`
}

/** Finds the privileges by trying to make a namespace, first directly and then in a user namespace. It needs `ip`. */
export function findPrivileges(): Privileges {
  const direct = whyCommandFails('unshare', ['--net', '--mount', 'sh', '-c', `${OWN_RUN_NETNS}; ${TRY}`])
  if (direct === undefined) {
    return process.env[INSIDE] === undefined
      ? { kind: 'root', why: 'running as root' }
      : { kind: 'userns', why: 'running inside a user namespace of its own' }
  }
  const inside = whyCommandFails('unshare', [...UNSHARE, 'sh', '-c', `${OWN_RUN_NETNS}; ${TRY}`])
  if (inside === undefined) return { kind: 'userns', why: 'without root, but this kernel grants user namespaces' }
  return { kind: 'none', why: `neither network namespaces (${direct}) nor user namespaces (${inside}) are allowed here` }
}

/** Whether this process can make namespaces without a restart: it is root, or already inside a user namespace. */
export const canMakeNamespaces = (privileges: Privileges): boolean =>
  privileges.kind === 'root' || (privileges.kind === 'userns' && process.env[INSIDE] !== undefined)

/** A command prefix, and the environment variables that go with it. */
export interface Surroundings {
  readonly words: readonly string[]
  readonly env: NodeJS.ProcessEnv
}

/**
 * Gives a command a network namespace with only a loopback link, where it may make further namespaces. The kernel deletes them all when the
 * command ends.
 */
export function inOwnNamespaces(privileges: Privileges): Surroundings {
  const script = ['sh', '-c', `${OWN_RUN_NETNS}; PATH=$PATH:/usr/sbin:/sbin ip link set lo up && exec "$@"`, 'sh']
  return canMakeNamespaces(privileges)
    ? { words: ['unshare', '--net', '--mount', '--', ...script], env: {} }
    : { words: ['unshare', ...UNSHARE, ...script], env: { [INSIDE]: '1' } }
}

/** Returns a command prefix that enters the network namespace which `inOwnNamespaces` has given to a process. */
export function besideProcess(pid: number, privileges: Privileges): readonly string[] {
  const user = canMakeNamespaces(privileges) ? [] : ['--user', '--preserve-credentials']
  return ['nsenter', `--target=${pid}`, ...user, '--net', '--']
}

/** Starts this program again with the same arguments, and resolves with its exit code. SIGTERM is forwarded. */
export function runAgain({ words, env }: Surroundings): Promise<number> {
  const [command = '', ...args] = [...words, process.execPath, ...process.execArgv, ...process.argv.slice(1)]
  const child = spawn(command, args, { stdio: 'inherit', env: { ...SYSTEM_ENV, ...env } })
  const onTerm = () => child.kill('SIGTERM')
  const onInt = () => {} // the terminal has sent the signal to the child itself
  process.on('SIGTERM', onTerm)
  process.on('SIGINT', onInt)
  return new Promise((resolve, reject) => {
    child.on('error', reject)
    child.on('exit', (code, signal) => {
      process.off('SIGTERM', onTerm)
      process.off('SIGINT', onInt)
      resolve(code ?? 128 + (signal === null ? 0 : constants.signals[signal]))
    })
  })
}
