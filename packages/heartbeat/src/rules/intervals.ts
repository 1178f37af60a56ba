/**
 * The time between the heartbeats of each link. It is the longest of three needs: the profile, the budget of frames, and the gap that a
 * bond leaves when it changes its card. Heartbeats state it, so each member is judged by the silence that its own link needs.
 *
 * Heartbeats run on links that an advertisement selects, and on those of the gossip address and of BGP sessions.
 */
import { BOND_GAP_INTERVALS, INTERVAL_STEP_MS, LONGEST_BOND_INTERVAL_MS } from './timing.ts'

/** A speaker reads at most this many heartbeats in a second, because reading them costs most. */
const MAX_HEARD = 750
/** Links without clients get the rest of the budget, and at least this many. */
const MIN_LEFT = 150
/** Sending on one more link and waking up for it costs as much as reading this many members. */
const MEMBERS_PER_LINK = 3
/** Links without members share the heartbeats of this many: a node may have a hundred devices that lead nowhere. */
const MAX_LONELY_LINKS = 8

export interface LinkLoad {
  readonly members: number
  readonly hasCarrier: boolean
  /** Clients or pods are behind the link, so it gets the budget first. */
  readonly hasClients: boolean
  /** No frame may pass for this long, although the link works. */
  readonly gapMs: number
}

export interface Interval {
  readonly ms: number
  readonly why: 'Profile' | 'ManyMembers' | 'BondDelay'
  /** A link without members sends less often than its heartbeats state, until it hears one. */
  readonly sendsEveryMs: number
}

export interface SlowLink extends Pick<Interval, 'ms' | 'why'> {
  readonly link: number
}

/** Returns the interval at which this many members send no more than `perSecond` heartbeats together. */
export function paced(intervalMs: number, members: number, perSecond = MAX_HEARD): number {
  return Math.max(intervalMs, INTERVAL_STEP_MS * Math.ceil((members * 1_000) / perSecond / INTERVAL_STEP_MS))
}

/** Shares the budget among the links, and returns the rule for each of them. */
export function chooseIntervals(profileMs: number, links: readonly LinkLoad[]): (link: LinkLoad) => Interval {
  const loadOf = (hasClients: boolean): number =>
    links.reduce(
      (sum, link) => sum + (link.hasClients === hasClients && link.members > 0 ? link.members + MEMBERS_PER_LINK : 0),
      0,
    )
  const firstLoad = Math.max(0, loadOf(true) - MEMBERS_PER_LINK)
  const firstMs = paced(profileMs, firstLoad)
  const left = Math.max(MIN_LEFT, MAX_HEARD - (firstLoad * 1_000) / firstMs)
  const othersMs = paced(firstMs, loadOf(false) - MEMBERS_PER_LINK, left)
  const lonely = links.filter(({ members, hasCarrier }) => members === 0 && hasCarrier).length
  return ({ members, hasClients, gapMs }) => {
    const budgetMs = hasClients || members === 0 ? firstMs : othersMs
    const bondMs = Math.min(LONGEST_BOND_INTERVAL_MS, Math.ceil(gapMs / BOND_GAP_INTERVALS))
    const ms = Math.max(budgetMs, bondMs)
    const why = ms === profileMs ? 'Profile' : ms === bondMs ? 'BondDelay' : 'ManyMembers'
    return { ms, why, sendsEveryMs: members === 0 ? ms * Math.max(1, Math.ceil(lonely / MAX_LONELY_LINKS)) : ms }
  }
}
