import { spawnSync } from 'node:child_process'
import { run, SYSTEM_ENV, succeeds } from '../machine/run.ts'

/** Namespaces of a lab have the name PREFIX-PID-NAME; the pid is that of the run that made them. */
export const namespaceName = (prefix: string, name: string): string => `${prefix}-${process.pid}-${name}`

export const isRunning = (pid: number): boolean => {
  try {
    process.kill(pid, 0)
    return true
  } catch (refused) {
    return refused instanceof Error && 'code' in refused && refused.code === 'EPERM' // of another user, but alive
  }
}

const hasProcesses = (ns: string): boolean =>
  spawnSync('ip', ['netns', 'pids', ns], { encoding: 'utf8', env: SYSTEM_ENV }).stdout.trim() !== ''

/**
 * Removes the namespaces that a killed run with this prefix has left, and returns their names. A namespace stays if its creator
 * still runs, or if it has processes.
 */
export function removeLeftovers(prefix: string): readonly string[] {
  const ours = new RegExp(`^${prefix}-(\\d+)-`)
  const names = run('ip', ['netns', 'list'])
    .split('\n')
    .map((line) => line.split(' ', 1)[0] ?? '')
  return names.filter((name) => {
    const pid = ours.exec(name)?.[1]
    if (pid === undefined || isRunning(Number(pid)) || hasProcesses(name)) return false
    return succeeds('ip', ['netns', 'del', name])
  })
}
