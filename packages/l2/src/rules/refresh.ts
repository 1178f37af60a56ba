/**
 * Schedules periodic announcements, for switches and routers that forget addresses. The addresses take turns, spread evenly over a period.
 * With many addresses a round takes longer than the period, because the rate is limited.
 */
import type { Ip } from '@clarion/inet'

export interface RefreshTerms {
  /** Each address should be announced once in this time. */
  readonly periodMs: number
  /** At most this many addresses are announced in a second. */
  readonly perSecond: number
}

/** The schedule of periodic announcements. `now` is in milliseconds, and must never go back. */
export interface Refresh {
  /** Returns the address to announce now, if any. Turns that were missed during a pause are not made up for. */
  due(now: number): readonly Ip[]
  /** Returns when the next address is due, or undefined if there is no address. */
  wakeAt(): number | undefined
}

/** Creates the schedule. `addresses` may change at any time, and new addresses come last in the round. */
export function createRefresh(addresses: Pick<ReadonlyMap<Ip, unknown>, 'keys' | 'size'>, terms: RefreshTerms): Refresh {
  let round = addresses.keys()
  let lastAt: number | undefined
  const pauseMs = () => Math.max(terms.periodMs / addresses.size, 1_000 / terms.perSecond)
  const next = (): Ip | undefined => {
    const { value, done } = round.next()
    if (done !== true) return value
    round = addresses.keys()
    return round.next().value
  }
  return {
    due(now) {
      if (addresses.size === 0) {
        lastAt = undefined
        return []
      }
      if (lastAt === undefined) {
        lastAt = now // The first address has just been announced by its takeover.
        return []
      }
      if (now < lastAt + pauseMs()) return []
      lastAt = now
      const address = next()
      return address === undefined ? [] : [address]
    },
    wakeAt: () => (lastAt === undefined || addresses.size === 0 ? undefined : lastAt + pauseMs()),
  }
}
