/**
 * Runs the leader election on a Lease. The rules are in core's lead/lead.ts: this file sends their requests, runs their timer, and tells the
 * other parts whether this controller may write.
 */
import {
  askWithin,
  LEAD_TIMES,
  type Lead,
  type LeadEvent,
  type LeadTimes,
  type LeaseAnswer,
  type LeaseRequest,
  type LeaseView,
  mayWrite,
  startLead,
  stepLead,
  writeWithin,
} from '@clarion/core'
import { isNewer, type LeasePort } from '@clarion/kube'
import type { Clock } from '@clarion/program'

export const NOT_LEADING = 'another controller may be leading'

export interface LeaderOptions {
  readonly requestLease: LeasePort
  /** The holder identity for the Lease. It must be unique to this process, because a new pod can have the same name. */
  readonly me: string
  readonly clock: Clock
  readonly random: () => number
  readonly times?: LeadTimes
  /** Is called whenever the Lease is seen with another holder, or is found to be absent. */
  readonly onHolderChanged?: (lease: LeaseView | 'absent') => void
}

export interface Leader {
  leads(): boolean
  /**
   * Identifies this controller's term as the holder of the Lease. A late renewal keeps the term, unless the Lease was taken or deleted.
   */
  readonly term: () => number
  /** Whether that term lasts, as far as this controller knows. Unlike `leads()`, it stays true while a renewal is late. */
  readonly isInTerm: () => boolean
  /** Begins to compete for the Lease. Until then the controller only watches who holds it. */
  join(): void
  /** Calls the listener whenever `leads()` changes, and at once if this controller leads. Returns a function that unsubscribes. */
  onChange(listener: (leads: boolean) => void): () => void
  /**
   * Sets the listener for a restore of etcd. The Lease is renewed every few seconds, so a snapshot has an older one than the one
   * last seen. A leader reads that Lease before it can renew, so the listener is called before the leadership returns. If the
   * snapshot names another holder, it may not be called, but the next leader then begins a new term.
   */
  readonly onRestored: (listener: () => void) => void
  /** Returns why no write may be sent now, or undefined if this controller leads. Writes that need the Lease check it last. */
  readonly whyNotWrite: () => string | undefined
  /** Returns the timeout in milliseconds for a write that begins now, so that it ends before another controller can lead. */
  readonly writeWithin: () => number
  /** Ends the leadership. The Lease is released only if `settled` resolves to true, which says that no write can still be applied. */
  stop(settled: () => Promise<boolean>): Promise<void>
}

/** The election, as the other parts see it. Those that write from the watch cache get it through fresh-lead.ts. */
export type Election = Pick<Leader, 'leads' | 'onChange' | 'term' | 'onRestored'>

export function startLeader({
  requestLease,
  me,
  clock,
  random,
  times = LEAD_TIMES,
  onHolderChanged = () => {},
}: LeaderOptions): Leader {
  /** The state of the election. The pure `stepLead` returns the next one, and perhaps a request to send. */
  let lead: Lead = startLead(me, times, clock.now(), false)
  const listeners = new Set<(leads: boolean) => void>()
  let reportRestore = () => {}
  let wasLeading = false
  let cancelTimer = () => {}
  let requestInFlight = Promise.resolve()
  let isStopping = false

  const leads = () => !isStopping && mayWrite(lead, clock.now())

  const step = (event: LeadEvent) => {
    notifyListeners() // The right to write may have lapsed before its timer fired. Listeners must hear that, or they would not resume afterwards.
    const before = lead.lease
    const [after, request] = stepLead(lead, event)
    lead = after
    if (hasGoneBack(before, lead.lease)) reportRestore()
    if (lead.lease !== undefined && holderOf(lead.lease) !== holderOf(before)) onHolderChanged(lead.lease)
    if (request !== undefined) requestInFlight = send(request)
    setTimer()
    notifyListeners()
  }

  const notifyListeners = () => {
    if (leads() === wasLeading) return
    wasLeading = !wasLeading
    for (const listener of [...listeners]) listener(wasLeading)
  }

  /** Sets the timer for the next request to the Lease, or for the moment at which the right to write begins or ends. */
  const setTimer = () => {
    cancelTimer()
    if (isStopping) return
    const now = clock.now()
    const isAsking = lead.inFlight !== undefined
    const upcoming = [lead.writesFrom, lead.writesUntil, ...(isAsking ? [] : [lead.due])].filter((at) => at > now)
    const isRequestOverdue = !isAsking && lead.due <= now
    const waitMs = isRequestOverdue ? 0 : Math.min(...upcoming) - now
    if (waitMs === Number.POSITIVE_INFINITY) return
    cancelTimer = clock.after(waitMs, () => step({ type: 'tick', now: clock.now(), dice: random() }))
  }

  const send = async (request: LeaseRequest) => {
    const answer = await requestWithTimeout(request, askWithin(lead))
    step({ type: 'answer', now: clock.now(), dice: random(), answer })
  }

  /** Sends a request with a timeout. A late answer is ignored, because the next read of the Lease shows whether it was applied. */
  const requestWithTimeout = (request: LeaseRequest, within: number) =>
    new Promise<LeaseAnswer>((resolve) => {
      const giveUp = clock.after(within, () => resolve({ failure: 'lost' }))
      void requestLease(request, within).then((answer) => {
        giveUp()
        resolve(answer)
      })
    })

  step({ type: 'tick', now: clock.now(), dice: random() })
  return {
    leads,
    // The time from which this controller may write is set once, when it takes the Lease.
    term: () => lead.writesFrom,
    isInTerm: () => !isStopping && lead.isHolder,
    join: () => step({ type: 'join', now: clock.now() }),
    onChange(listener) {
      listeners.add(listener)
      if (wasLeading) listener(true)
      return () => void listeners.delete(listener)
    },
    onRestored(listener) {
      reportRestore = listener
    },
    whyNotWrite: () => (leads() ? undefined : NOT_LEADING),
    writeWithin: () => writeWithin(lead, clock.now()),
    async stop(settled) {
      await close()
      const idle = await settled()
      const [stopped, request] = stepLead(lead, { type: 'stop', now: clock.now(), idle })
      lead = stopped
      if (request !== undefined) await release(request)
    },
  }

  /**
   * Releases the Lease, and tries once more after a conflict. In a rolling update the successor may just have written to the Lease to
   * announce itself, so our version is outdated.
   */
  async function release(request: LeaseRequest): Promise<void> {
    const within = askWithin(lead)
    const answer = await requestWithTimeout(request, within)
    if ('lease' in answer || answer.failure === 'lost') return
    const read = await requestWithTimeout({ do: 'read' }, within)
    if ('lease' in read && read.lease !== 'absent' && read.lease.holder === me)
      await requestWithTimeout({ do: 'release', version: read.lease.version }, within)
  }

  /** Stops leading, and waits for a renewal in flight, because the release needs the Lease's new version. */
  async function close(): Promise<void> {
    isStopping = true
    cancelTimer()
    notifyListeners()
    await requestInFlight
  }
}

const holderOf = (lease: Lead['lease']) => (typeof lease === 'object' ? lease.holder : lease)

/**
 * Whether the Lease is older than the one seen before. Its version may not show that: a standby can object to the restored Lease
 * before the leader reads it, and that write gets a new version. An objection keeps the old renewal time, so that is compared too.
 * If the holder's wall clock is set back, this costs one needless relist in each controller.
 */
function hasGoneBack(before: Lead['lease'], after: Lead['lease']): boolean {
  if (typeof before !== 'object' || typeof after !== 'object') return false
  if (isNewer(before.version, after.version)) return true
  if (before.renewedAt === undefined || after.renewedAt === undefined) return false
  return after.holder === before.holder && after.renewedAt < before.renewedAt
}
