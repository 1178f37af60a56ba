/** Memory and CPU time of running programs, from /proc. */
import { readdirSync, readFileSync } from 'node:fs'

type Running = { readonly pid: number }

const TICKS_PER_SECOND = 100 // proc(5)
/** The name of the thread that answers and sends heartbeats. */
const FAST = 'fast'

export const residentMegabytes = (program: Running): number => readMegabytes(program, 'VmRSS')
/** The highest resident memory since the start. */
export const peakMegabytes = (program: Running): number => readMegabytes(program, 'VmHWM')
/** Resident memory without mapped files. It can be summed over processes that share their code, such as a browser's. */
export const privateMegabytes = (program: Running): number => readMegabytes(program, 'RssAnon')

const readMegabytes = (program: Running, field: string): number => Math.round(exactMegabytes(program, field))

/** A field of /proc/PID/status, without rounding. */
export function exactMegabytes({ pid }: Running, field: string): number {
  const [, kilobytes] = new RegExp(`${field}:\\s+(\\d+) kB`).exec(readFileSync(`/proc/${pid}/status`, 'utf8')) ?? []
  return Number(kilobytes) / 1024
}

/** Seconds of CPU time so far: of the program, or of one of its threads. */
export function cpuSeconds({ pid }: Running, thread?: string): number {
  const file = thread === undefined ? `/proc/${pid}/stat` : `/proc/${pid}/task/${thread}/stat`
  // The split skips the pid and the name in parentheses, because the name may contain spaces.
  const fields = readFileSync(file, 'utf8').split(') ')[1]?.split(' ') ?? []
  return (Number(fields[11]) + Number(fields[12])) / TICKS_PER_SECOND // utime and stime
}

/** The CPU time of a program's living threads, in ms. It is more precise than `cpuSeconds`, which counts ticks. */
export function exactCpuMs({ pid }: Running): number {
  const nanosOf = (thread: string) => Number.parseInt(readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'utf8'), 10)
  return readdirSync(`/proc/${pid}/task`).reduce((sum, thread) => sum + nanosOf(thread), 0) / 1e6
}

/** The id of a speaker's fast thread. */
export function fastThread({ pid }: Running): string {
  const nameOf = (thread: string) => readFileSync(`/proc/${pid}/task/${thread}/comm`, 'utf8').trim()
  const found = readdirSync(`/proc/${pid}/task`).find((thread) => nameOf(thread) === FAST)
  if (found === undefined) throw new Error(`process ${pid} has no thread called ${FAST}`)
  return found
}
