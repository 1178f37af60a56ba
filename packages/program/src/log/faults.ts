/** Faults that last are logged when they begin, when they change and when they end. */
import type { Clock } from '../clock.ts'
import type { Fields, Log, Severity } from './log.ts'

/** Longer than any of our retries, and than the time between two scrapes. */
const OVER_MS = 150_000
const LOOK_MS = 30_000
/** Above this number a line is printed each time; the log has a limit of its own. */
const MAX_FAULTS = 1_000

interface Fault {
  readonly msg: string
  readonly fields: Fields
  readonly since: number
  last: number
  times: number
}

/**
 * A log for repeated attempts. A repeated line is left out until it has not come for a while. The end of a repeated line is a line too:
 *
 *     warn  not joined     {address: '192.0.2.12'}
 *     info  fault is over  {fault: 'not joined', address: '192.0.2.12', times: 240, seconds: 1200}
 */
export function lastingLog(log: Log, clock: Clock): Log {
  const faults = new Map<string, Fault>()

  const look = () => {
    for (const [key, { msg, fields, since, last, times }] of faults) {
      if (clock.now() - last < OVER_MS) continue
      faults.delete(key)
      if (times > 1) log.info('fault is over', { ...fields, fault: msg, times, seconds: Math.round((last - since) / 1_000) })
    }
    if (faults.size > 0) clock.after(LOOK_MS, look)
  }

  const say =
    (severity: Severity) =>
    (msg: string, fields: Fields = {}) => {
      const now = clock.now()
      const key = JSON.stringify([msg, fields])
      const known = faults.get(key)
      if (known !== undefined) {
        known.last = now
        known.times++
        return
      }
      if (faults.size === 0) clock.after(LOOK_MS, look)
      if (faults.size < MAX_FAULTS) faults.set(key, { msg, fields, since: now, last: now, times: 1 })
      log[severity](msg, fields)
    }
  return { debug: log.debug, info: say('info'), warn: say('warn'), error: say('error') }
}

interface Standing {
  readonly message: string
  readonly where?: string
}

/** Takes all present faults, again and again, and passes on the new and the ended ones. */
export function standingFaults<T extends Standing>(
  began: (fault: T) => void,
  ended: (fault: T) => void = () => {},
): (now: readonly T[]) => void {
  let before: ReadonlyMap<string, T> = new Map()
  return (all) => {
    const now = new Map(all.map((fault) => [`${fault.where} ${fault.message}`, fault]))
    for (const [key, fault] of now) if (!before.has(key)) began(fault)
    for (const [key, fault] of before) if (!now.has(key)) ended(fault)
    before = now
  }
}
