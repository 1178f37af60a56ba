/** Runs the election: requests the Lease when the rules want it, and knows at every moment whether this controller may write. */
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
import type { LeasePort } from '@clarion/kube'
import type { Clock } from '@clarion/program'

export const NOT_LEADING = 'another controller may be leading'

export interface LeaderOptions {
  readonly requestLease: LeasePort
  /** Unique to this process: pods of one name can come again. */
  readonly me: string
  readonly clock: Clock
  readonly random: () => number
  readonly times?: LeadTimes
  /** The leader, or undefined if it is not known; only on change. */
  readonly seen?: (lease: LeaseView | 'absent') => void
}

export interface Leader {
  leads(): boolean
  /** Identifies this controller's term as the holder of the Lease. A late renewal keeps the term, unless another controller took the Lease. */
  readonly term: () => number
  /** From now on it wants to lead; before, it only reads the Lease. */
  join(): void
  /** Reports every change, and at once if it leads already. Returns a function that stops it. */
  onChange(listener: (leads: boolean) => void): () => void
  /** The last check before each write: a sentence why no write may be sent at this moment. */
  readonly mayNot: () => string | undefined
  /** Milliseconds that a write may take if it begins now. */
  readonly writeWithin: () => number
  /** No write may be sent from now on. The Lease is released if every write was answered (`settled`). */
  stop(settled: () => Promise<boolean>): Promise<void>
}

/** Several controllers read; one of them plans and writes. */
export type LeaderView = Pick<Leader, 'leads' | 'onChange'>
export type Election = LeaderView & Pick<Leader, 'term'>

export function startLeader({ requestLease, me, clock, random, times = LEAD_TIMES, seen = () => {} }: LeaderOptions): Leader {
  let lead: Lead = startLead(me, times, clock.now(), false)
  const listeners = new Set<(leads: boolean) => void>()
  let led = false
  let cancel = () => {}
  let answered = Promise.resolve()
  let stopping = false

  const leads = () => !stopping && mayWrite(lead, clock.now())

  const step = (event: LeadEvent) => {
    notify() // the time may have ended before its timer ran: work that stopped goes on with the next report only
    const before = lead.lease
    const [after, request] = stepLead(lead, event)
    lead = after
    if (lead.lease !== undefined && holderOf(lead.lease) !== holderOf(before)) seen(lead.lease)
    if (request !== undefined) answered = send(request)
    arm()
    notify()
  }

  const notify = () => {
    if (leads() === led) return
    led = !led
    for (const listener of [...listeners]) listener(led)
  }

  /** Wakes for the next request, or when the right to write changes. */
  const arm = () => {
    cancel()
    if (stopping) return
    const now = clock.now()
    const times = [lead.from, lead.until, ...(lead.asking === undefined ? [lead.due] : [])].filter((at) => at > now)
    const overdue = lead.asking === undefined && lead.due <= now
    const wait = overdue ? 0 : Math.min(...times) - now
    if (wait !== Number.POSITIVE_INFINITY)
      cancel = clock.after(wait, () => step({ type: 'tick', now: clock.now(), dice: random() }))
  }

  const send = async (request: LeaseRequest) => {
    const answer = await inTime(request, askWithin(lead))
    step({ type: 'answer', now: clock.now(), dice: random(), answer })
  }

  /** A late answer counts as none: the Lease shows its effect. */
  const inTime = (request: LeaseRequest, within: number) =>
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
    term: () => lead.from,
    join: () => step({ type: 'join', now: clock.now() }),
    onChange(listener) {
      listeners.add(listener)
      if (led) listener(true)
      return () => void listeners.delete(listener)
    },
    mayNot: () => (leads() ? undefined : NOT_LEADING),
    writeWithin: () => writeWithin(lead, clock.now()),
    async stop(settled) {
      await close()
      const idle = await settled()
      const [stopped, request] = stepLead(lead, { type: 'stop', now: clock.now(), idle })
      lead = stopped
      if (request !== undefined) await release(request)
    },
  }

  /** In a rolling update the successor has just objected, which gave the Lease a version that we have not seen. */
  async function release(request: LeaseRequest): Promise<void> {
    const within = askWithin(lead)
    const answer = await inTime(request, within)
    if ('lease' in answer || answer.failure === 'lost') return
    const read = await inTime({ do: 'read' }, within)
    if ('lease' in read && read.lease !== 'absent' && read.lease.holder === me)
      await inTime({ do: 'release', version: read.lease.version }, within)
  }

  /** An open renewal gets its answer first: the Lease is released in its new version. */
  async function close(): Promise<void> {
    stopping = true
    cancel()
    notify()
    await answered
  }
}

const holderOf = (lease: Lead['lease']) => (typeof lease === 'object' ? lease.holder : lease)
