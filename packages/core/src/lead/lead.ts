/**
 * Leader election on a Lease as a rule: state and event, with the time inside, to state and request. The holder of the Lease renews it; a controller that
 * does not looks at it, and takes it when it is free: released, or unchanged for its whole duration since we saw it change, on our own
 * monotonic clock. Wall clocks are never compared.
 *
 * Three times ensure that a leader is the only one that writes. `until` counts from before the renewal was sent, the observers' wait
 * from after they saw it; a request is given up at `ends`, which comes before their wait is over; and `from`: a Lease that nobody is
 * known to have let go (it was not there) is waited out.
 *
 * A short Lease serves only a standby, and each renewal is a write to etcd. So the holder writes `alone` into the Lease, and a standby
 * objects by removing it. Without an objection the holder changes to a long Lease; after one it tries again a minute later. A wrong
 * `alone` only delays a takeover, because every observer waits for the duration that the Lease states.
 *
 * - Writes under the long Lease may still be open, so a new standby's takeover is quick only after about seven seconds.
 * - A controller before 0.6 does not object. It waits for the stated duration, and takes over within 14 s.
 * - A controller that stops releases the Lease, unless a write has failed within the last duration and may still be done.
 * - A deleted Lease is waited out for its last known duration. A controller that never saw it waits 3 s, and may then write beside a
 *   lone leader until that one renews. The claims cover this case.
 */
import {
  type LeadTimes,
  type LeaseAnswer,
  type LeaseRequest,
  type LeaseView,
  MAY_WRITE,
  RENEW,
  RENEW_ALONE,
  REQUEST,
} from './lease.ts'

export interface Lead {
  /** Unique to this process, so that a Lease of a former life is another's. */
  readonly me: string
  readonly times: LeadTimes
  /** It wants the Lease; until then it only looks, so that its wait is half over when it does. */
  readonly joins: boolean
  readonly lease: LeaseView | 'absent' | undefined
  /** When we saw it become so. */
  readonly since: number
  /** It may be another one by now: it is read before anything is written. */
  readonly doubt: boolean
  readonly asking: { readonly request: LeaseRequest; readonly sent: number } | undefined
  /** When to do something, unless something is under way. */
  readonly due: number
  /** Our hold is known to have followed another's end. */
  readonly holds: boolean
  /** No write is begun before, nor from `until` on; those begun are over at `ends`. */
  readonly from: number
  readonly until: number
  readonly ends: number
  /** The duration that the server's speed calls for. */
  readonly seconds: number
  /** Writes may be open until then, so no duration that we state ends sooner. */
  readonly coveredUntil: number
  /** Renewals say `alone` from then on. */
  readonly saysAloneAt: number
  /** Since when our `alone` stands in the Lease. */
  readonly aloneSince: number | undefined
  /** The duration stays long until then: a server that stalled will probably stall again. */
  readonly calmAt: number
  readonly stopped: boolean
}

/** `dice` is from 0 up to 1. */
export type LeadEvent =
  | { readonly type: 'tick'; readonly now: number; readonly dice: number }
  | { readonly type: 'answer'; readonly now: number; readonly dice: number; readonly answer: LeaseAnswer }
  | { readonly type: 'join'; readonly now: number }
  /** `idle`: every write that was sent has been answered, so whoever comes next need not wait. */
  | { readonly type: 'stop'; readonly now: number; readonly idle: boolean }

export function startLead(me: string, times: LeadTimes, now: number, joins = true): Lead {
  return {
    me,
    times,
    joins,
    lease: undefined,
    since: now,
    doubt: true,
    asking: undefined,
    due: now,
    ...NOTHING,
    seconds: times.shortest,
    coveredUntil: now,
    calmAt: now,
    stopped: false,
  }
}

const CALM_AFTER_MS = 60_000
const OBJECTION_WITHIN_MS = 5_000
const SAY_ALONE_AGAIN_MS = 60_000
const LONG_AGO = Number.NEGATIVE_INFINITY
const NOTHING = { holds: false, from: LONG_AGO, until: LONG_AGO, ends: LONG_AGO, saysAloneAt: LONG_AGO, aloneSince: undefined }

/** Whether a write may be begun at this moment: the last thing looked at before it is sent. */
export function mayWrite({ holds, from, until, stopped }: Lead, now: number): boolean {
  return holds && !stopped && now >= from && now < until
}

/** Milliseconds after which a write begun now must be given up. */
export function writeWithin({ ends }: Lead, now: number): number {
  return Math.max(0, ends - now)
}

/** Milliseconds after which a request of the election itself counts as lost. */
export function askWithin({ seconds }: Lead): number {
  return seconds * 1_000 * RENEW * 2
}

export function stepLead(lead: Lead, event: LeadEvent): readonly [Lead, LeaseRequest | undefined] {
  if (event.type === 'stop') return stop(lead, event.now, event.idle)
  if (lead.stopped) return [lead, undefined]
  if (event.type === 'join') return [{ ...lead, joins: true, due: Math.min(lead.due, event.now) }, undefined]
  if (event.type === 'answer') return [hear(lead, event.answer, event.now, event.dice), undefined]
  if (lead.asking !== undefined || event.now < lead.due) return [lead, undefined]
  const request = next(lead, event.now)
  return [{ ...lead, asking: { request, sent: event.now } }, request]
}

function next(lead: Lead, now: number): LeaseRequest {
  const { me, joins, lease, since, doubt } = lead
  if (lease === undefined || doubt || !joins) return { do: 'read' }
  const seconds = Math.max(wantedSeconds(lead, now), Math.ceil((lead.coveredUntil - now) / 1_000))
  if (lease === 'absent') return { do: 'create', holder: me, seconds }
  const { version, transitions } = lease
  if (lease.holder === me)
    return { do: 'renew', holder: me, seconds, transitions, version, ...(now >= lead.saysAloneAt && { alone: true }) }
  if (isFree(lease, since, now)) return { do: 'take', holder: me, seconds, transitions: transitions + 1, version }
  return lease.alone ? { do: 'object', version } : { do: 'read' }
}

function isAlone({ aloneSince }: Lead, now: number): boolean {
  return aloneSince !== undefined && now >= aloneSince + OBJECTION_WITHIN_MS
}

function wantedSeconds(lead: Lead, now: number): number {
  return isAlone(lead, now) ? Math.max(lead.times.alone, lead.seconds) : lead.seconds
}

function isFree(lease: LeaseView, since: number, now: number): boolean {
  return lease.holder === '' || now >= since + lease.seconds * 1_000
}

function hear(lead: Lead, answer: LeaseAnswer, now: number, dice: number): Lead {
  const { asking } = lead
  if (asking === undefined) return lead
  const { request, sent } = asking
  const waiting = { ...lead, asking: undefined }
  if ('failure' in answer) {
    const slow = answer.failure === 'lost' && now - sent > lead.seconds * 1_000 * RENEW
    return { ...(slow ? stretched(waiting, now) : waiting), doubt: true, due: now + retryAfter(lead, dice) }
  }
  const { lease } = answer
  // The precondition of our objection proves that the holder has not renewed.
  const same = request.do === 'object' || sameLease(lead.lease, lease)
  const seen = { ...waiting, lease, since: same ? lead.since : now, doubt: false }
  if (lease === 'absent') return watch({ ...letGo(seen), coveredUntil: endOfDeleted(lead, now) }, now, dice)
  if (lease.holder !== lead.me) {
    const objectsNow = lease.alone && lead.joins && request.do === 'read'
    return objectsNow ? { ...letGo(seen), due: now } : watch(letGo(seen), now, dice)
  }
  return noteAlone('seconds' in request ? hold(seen, request, sent, now, dice) : { ...seen, due: now }, lease, now)
}

/** The holder of a deleted Lease may have renewed it a moment ago. */
function endOfDeleted({ lease, coveredUntil }: Lead, now: number): number {
  return typeof lease === 'object' ? Math.max(coveredUntil, now + lease.seconds * 1_000) : coveredUntil
}

function noteAlone(lead: Lead, lease: LeaseView, now: number): Lead {
  if (lease.alone) return { ...lead, aloneSince: lead.aloneSince ?? now }
  return lead.aloneSince === undefined ? lead : { ...lead, aloneSince: undefined, saysAloneAt: now + SAY_ALONE_AGAIN_MS }
}

function sameLease(a: Lead['lease'], b: LeaseView | 'absent'): boolean {
  return a === b || (typeof a === 'object' && typeof b === 'object' && a.version === b.version)
}

/** Another controller holds it, or none. */
function letGo(lead: Lead): Lead {
  return { ...lead, ...NOTHING, seconds: lead.times.shortest }
}

function watch(lead: Lead, now: number, dice: number): Lead {
  const { joins, lease, since, times } = lead
  if (!joins) return { ...lead, due: now + times.shortest * 1_000 * RENEW }
  if (typeof lease !== 'object' || lease.holder === '') return { ...lead, due: now }
  const poll = now + times.shortest * 1_000 * RENEW * (0.7 + dice * 0.4)
  const free = since + (lease.seconds + times.shortest * dice * 0.1) * 1_000
  return { ...lead, due: Math.min(poll, free) }
}

/** A write of ours is done, and we hold the Lease. */
function hold(lead: Lead, request: Extract<LeaseRequest, { seconds: number }>, sent: number, now: number, dice: number): Lead {
  const { seconds } = request
  const span = wantedSeconds(lead, sent) * 1_000
  const renewAfter = span * (isAlone(lead, sent) ? RENEW_ALONE : RENEW)
  const first = lead.holds ? {} : { holds: true, from: request.do === 'take' ? now : now + seconds * 1_000 }
  const held = {
    ...lead,
    ...first,
    until: sent + span * MAY_WRITE,
    ends: sent + span * (MAY_WRITE + REQUEST),
    coveredUntil: Math.max(lead.coveredUntil, sent + span),
    due: Math.max(now, sent + renewAfter * (0.9 + dice * 0.2)),
  }
  const [took, slowFrom] = [now - sent, lead.seconds * 1_000 * RENEW]
  if (took > slowFrom) return stretched(held, now)
  return took >= slowFrom / 4 || now < lead.calmAt ? held : shortened(held)
}

/** The server is slow: what is renewed in time must last longer. */
function stretched(lead: Lead, now: number): Lead {
  return { ...lead, seconds: Math.min(lead.times.longest, lead.seconds * 2), calmAt: now + CALM_AFTER_MS }
}

function shortened(lead: Lead): Lead {
  return { ...lead, seconds: Math.max(lead.times.shortest, Math.ceil(lead.seconds / 2)) }
}

function retryAfter({ times }: Lead, dice: number): number {
  return times.shortest * 1_000 * RENEW * (0.2 + dice * 0.2)
}

/** Ends at once. A Lease that is released is free for the next one; of one that is not, it waits for the end. */
function stop(lead: Lead, now: number, idle: boolean): readonly [Lead, LeaseRequest | undefined] {
  const { lease, me, stopped } = lead
  const ended = { ...lead, stopped: true }
  if (stopped || !idle || typeof lease !== 'object' || lease.holder !== me) return [ended, undefined]
  const request: LeaseRequest = { do: 'release', version: lease.version }
  return [{ ...ended, asking: { request, sent: now } }, request]
}
