/** Faults that last are logged when they begin, when they change and when they end. */
import type { Clock } from '../clock.ts'
import type { Fields, Log, Severity } from './log.ts'

/**
 * A fault is over when its line has not recurred for this long. That exceeds our retry intervals, and the time between two
 * scrapes.
 */
const OVER_AFTER_MS = 150_000
const SWEEP_INTERVAL_MS = 30_000
/** Faults beyond this number are not tracked, so their lines are printed each time, up to the log's own rate limit. */
const MAX_FAULTS = 1_000

interface Fault {
  readonly msg: string
  readonly fields: Fields
  /** When the line first occurred, in monotonic milliseconds. */
  readonly since: number
  last: number
  times: number
}

/**
 * Wraps a log so that a recurring line above debug level is printed only once. When it stops recurring, a second line says so:
 *
 *     warn  not joined     {address: '192.0.2.12'}
 *     info  fault is over  {fault: 'not joined', address: '192.0.2.12', times: 240, seconds: 1200}
 */
export function deduplicatingLog(log: Log, clock: Clock): Log {
  const faults = new Map<string, Fault>()

  const sweepEndedFaults = () => {
    for (const [key, { msg, fields, since, last, times }] of faults) {
      if (clock.now() - last < OVER_AFTER_MS) continue
      faults.delete(key)
      if (times > 1) log.info('fault is over', { ...fields, fault: msg, times, seconds: Math.round((last - since) / 1_000) })
    }
    if (faults.size > 0) clock.after(SWEEP_INTERVAL_MS, sweepEndedFaults)
  }

  const createMethod =
    (severity: Severity) =>
    (msg: string, fields: Fields = {}) => {
      const now = clock.now()
      const key = JSON.stringify([msg, fields])
      const ongoing = faults.get(key)
      if (ongoing !== undefined) {
        ongoing.last = now
        ongoing.times++
        return
      }
      if (faults.size === 0) clock.after(SWEEP_INTERVAL_MS, sweepEndedFaults)
      if (faults.size < MAX_FAULTS) faults.set(key, { msg, fields, since: now, last: now, times: 1 })
      log[severity](msg, fields)
    }
  return { debug: log.debug, info: createMethod('info'), warn: createMethod('warn'), error: createMethod('error') }
}

/** A fault that lasts. Two with the same location and message count as one. */
interface Standing {
  readonly message: string
  readonly where?: string
}

/** Returns a function that takes all current faults, and reports those that have begun or ended since its last call. */
export function trackFaults<T extends Standing>(
  onBegin: (fault: T) => void,
  onEnd: (fault: T) => void = () => {},
): (now: readonly T[]) => void {
  let before: ReadonlyMap<string, T> = new Map()
  return (faults) => {
    const current = new Map(faults.map((fault) => [`${fault.where} ${fault.message}`, fault]))
    for (const [key, fault] of current) if (!before.has(key)) onBegin(fault)
    for (const [key, fault] of before) if (!current.has(key)) onEnd(fault)
    before = current
  }
}
