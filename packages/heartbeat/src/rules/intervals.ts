/**
 * Chooses the heartbeat interval of each link. It is the longest of three: the configured interval (the profile), the one that keeps
 * received heartbeats within a CPU budget, and the one that outlasts the gap when a bond switches NICs. Each heartbeat states its interval,
 * so every member is timed by the interval of its own link.
 *
 * A link's members are the other interfaces whose heartbeats arrive there. A link without any is called lonely.
 */

/** An interval that is lengthened for many members is a multiple of this, so that it does not change with each new member. */
const INTERVAL_STEP_MS = 20
/** Caps the interval on a bond. With a longer one, gossip would notice a dead node before heartbeats do. */
const LONGEST_BOND_INTERVAL_MS = 1_000
/**
 * The gap in which a bond switches NICs may last this many intervals. The last heartbeat may be one interval older than the gap, and a busy
 * node may be one late: 1.5 + 1 + 1 = SILENT_AFTER_INTERVALS.
 */
const BOND_GAP_INTERVALS = 1.5

/** The budget: a speaker should receive at most this many heartbeats a second, because reading them is its main CPU cost. */
const MAX_HEARD = 750
/** Links without clients share what is left of the budget, but get at least this many heartbeats a second. */
const MIN_LEFT = 150
/** Each further link counts as this many members in the budget: sending on it and waking up for it costs as much CPU time. */
const MEMBERS_PER_LINK = 3
/**
 * All links without members together send at most as many heartbeats as this many links, because a node may have a hundred unused devices.
 */
const MAX_LONELY_LINKS = 8

export interface LinkLoad {
  readonly members: number
  readonly hasCarrier: boolean
  /** Clients or pods are behind the link, so it gets the budget first. */
  readonly hasClients: boolean
  /** How long no frame may pass although the link works, as when a bond switches NICs. */
  readonly gapMs: number
}

export interface Interval {
  readonly ms: number
  readonly why: 'Profile' | 'ManyMembers' | 'BondDelay'
  /** The real time between heartbeats. It exceeds the stated interval `ms` only on a link that has no members yet. */
  readonly sendsEveryMs: number
}

/** A link whose interval is longer than the configured one, and the reason. */
export interface SlowLink extends Pick<Interval, 'ms' | 'why'> {
  readonly link: number
}

/** Returns the interval at which this many members send no more than `perSecond` heartbeats together. */
export function paced(intervalMs: number, members: number, perSecond = MAX_HEARD): number {
  return Math.max(intervalMs, INTERVAL_STEP_MS * Math.ceil((members * 1_000) / perSecond / INTERVAL_STEP_MS))
}

/** Divides the budget among the links, and returns a function that gives the interval of each. */
export function chooseIntervals(profileMs: number, links: readonly LinkLoad[]): (link: LinkLoad) => Interval {
  const loadOf = (hasClients: boolean): number =>
    links.reduce(
      (sum, link) => sum + (link.hasClients === hasClients && link.members > 0 ? link.members + MEMBERS_PER_LINK : 0),
      0,
    )
  // Only further links cost MEMBERS_PER_LINK, so that amount is taken off again for the first one.
  const clientLoad = Math.max(0, loadOf(true) - MEMBERS_PER_LINK)
  const clientLinksMs = paced(profileMs, clientLoad)
  const budgetLeft = Math.max(MIN_LEFT, MAX_HEARD - (clientLoad * 1_000) / clientLinksMs)
  const otherLinksMs = paced(clientLinksMs, loadOf(false) - MEMBERS_PER_LINK, budgetLeft)
  const lonelyLinks = links.filter(({ members, hasCarrier }) => members === 0 && hasCarrier).length
  return ({ members, hasClients, gapMs }) => {
    const budgetMs = hasClients || members === 0 ? clientLinksMs : otherLinksMs
    const bondMs = Math.min(LONGEST_BOND_INTERVAL_MS, Math.ceil(gapMs / BOND_GAP_INTERVALS))
    const ms = Math.max(budgetMs, bondMs)
    const slowedBy = ms === bondMs ? 'BondDelay' : 'ManyMembers'
    const slowdown = members === 0 ? Math.max(1, Math.ceil(lonelyLinks / MAX_LONELY_LINKS)) : 1
    return { ms, why: ms === profileMs ? 'Profile' : slowedBy, sendsEveryMs: ms * slowdown }
  }
}
