/**
 * Tracks which frame each address of one link sends next. An announcement is in one stage at a time, and each stage has a queue.
 * link-schedule.ts chooses the queue whose turn it is.
 *
 *     event                                                      next stage
 *     `start` or `remind`, and another machine uses the address  urgent
 *     `start`                                                    takeover
 *     `remind`, unless the stage is takeover                     reminder
 *     `noteLanClaim` in the stage takeover or reminder           urgent
 *     `refresh` or `correct` of an idle address                  next round
 *     a first round has begun, and its update is next            first update
 *     a frame was sent, and its round has more                   in round
 *     a round is complete, and another is to come                next round
 *     the last round is complete, or `stop`                      ended
 *
 * For example, an IPv4 address with a router passes takeover (request), first update (update), in round (reply), next round (request), in
 * round (update), and so on. An "update" is the frame that an EVPN switch, or leaf, passes on to the other leaves.
 */
import type { Ip } from '@clarion/inet'
import { type Announcement, type AnnouncementForm, ROUNDS, type Schedule } from './announcement.ts'
import { createQueue, type Queue } from './queue.ts'

export const ROUND_INTERVAL_MS = 1_100

/** The stages in which no frame has been sent yet. */
type FirstStage = 'urgent' | 'takeover' | 'reminder'
export type Stage = FirstStage | 'first update' | 'in round' | 'next round'

export interface QueuedAnnouncement {
  readonly address: Ip
  /** When the latest round began. For an address that was idle, it is the time of `refresh` or `correct`. */
  readonly roundStart: number
}

interface RunningAnnouncement extends QueuedAnnouncement {
  /** An ended announcement stays in its queue, and is dropped when it reaches the front. */
  stage: Stage | 'ended'
  roundsBegun: number
  roundStart: number
  /** The frames of the current round that remain to be sent. */
  forms: readonly AnnouncementForm[]
  /** The router that the address's updates are for. Each first round chooses it anew. */
  router: Ip | undefined
  /** Whether the next round has the frames of a first round, because clients may have a wrong MAC. */
  needsFirstRound: boolean
  /** Whether no round has begun since the last `start`, `remind`, `refresh` or `correct`. The next request is then no repetition. */
  isRequestOwed: boolean
}

export interface RoundPlanner {
  /** Called when a first round begins. Returns the router if the address gets updates. */
  tellRouter(address: Ip, now: number): Ip | undefined
  chooseSchedule(address: Ip, router: Ip | undefined): Schedule
}

/** A link that may not repeat its announcements skips the repetitions. */
export interface Necessity {
  readonly isRepetition: boolean
}
export const ESSENTIAL: Necessity = { isRepetition: false }
export const REPETITION: Necessity = { isRepetition: true }

export class AnnouncementQueues {
  readonly #planner: RoundPlanner
  /** The announcements that have frames left to send. */
  readonly #running = new Map<Ip, RunningAnnouncement>()
  /** The addresses that another machine has used in an ARP or NDP frame since our last round. */
  readonly #claimedOnLan = new Set<Ip>()
  readonly #queues: Readonly<Record<Stage, Queue<RunningAnnouncement>>> = {
    urgent: createQueue(),
    takeover: createQueue(),
    reminder: createQueue(),
    'first update': createQueue(),
    'in round': createQueue(),
    'next round': createQueue(),
  }

  constructor(planner: RoundPlanner) {
    this.#planner = planner
  }

  // Queries

  /** The number of addresses that have frames left to send. */
  get size(): number {
    return this.#running.size
  }

  get isEmpty(): boolean {
    return this.#running.size === 0 && this.#claimedOnLan.size === 0
  }

  /** Returns the announcement that entered the stage first. */
  peek(stage: Stage): QueuedAnnouncement | undefined {
    return skipEnded(this.#queues[stage])
  }

  // Events. announcement-schedule.ts describes their meaning.

  start(address: Ip): void {
    this.#restart(address, 'takeover')
  }

  remind(address: Ip): void {
    this.#restart(address, this.#running.get(address)?.stage === 'takeover' ? 'takeover' : 'reminder')
  }

  noteLanClaim(address: Ip): void {
    this.#claimedOnLan.add(address)
    const stage = this.#running.get(address)?.stage
    if (stage === 'takeover' || stage === 'reminder') this.#restart(address, 'urgent')
  }

  refresh(address: Ip, now: number): void {
    const announcement = this.#running.get(address) ?? this.#addLastRound(address, now)
    announcement.isRequestOwed = true
  }

  correct(address: Ip, now: number): void {
    const announcement = this.#running.get(address) ?? this.#addLastRound(address, now)
    announcement.isRequestOwed = true
    announcement.needsFirstRound = true
  }

  stop(address: Ip): void {
    this.#end(address)
    this.#claimedOnLan.delete(address)
  }

  stopAll(): void {
    for (const address of this.#running.keys()) this.#end(address)
    this.#claimedOnLan.clear()
  }

  /** Sends the next frame of the announcement that `peek` returns, and moves it to its next stage. */
  sendNext(stage: Stage, send: (frame: Announcement, necessity: Necessity) => void, now: number): void {
    const announcement = skipEnded(this.#queues[stage])
    if (announcement === undefined) return
    this.#queues[stage].skip()
    const beginsRound = announcement.forms.length === 0
    const beginsFirstRound = beginsRound && announcement.needsFirstRound
    if (beginsRound) this.#beginRound(announcement, now)

    const { address, router, forms, isRequestOwed } = announcement
    const [form, ...remaining] = forms
    // Only the request is essential, because it moves most clients by itself.
    if (form === 'request') send({ form, address }, isRequestOwed ? ESSENTIAL : REPETITION)
    if (form === 'reply') send({ form, address }, REPETITION)
    if (form === 'update' && router !== undefined) send({ form, address, router }, REPETITION)
    if (beginsRound) announcement.isRequestOwed = false
    announcement.forms = remaining

    if (beginsFirstRound && remaining[0] === 'update') this.#enter(announcement, 'first update')
    else if (remaining.length > 0) this.#enter(announcement, 'in round')
    else if (announcement.roundsBegun < ROUNDS || announcement.needsFirstRound) this.#enter(announcement, 'next round')
    else this.#end(address)
  }

  #beginRound(announcement: RunningAnnouncement, now: number): void {
    const { address, needsFirstRound, roundsBegun } = announcement
    if (needsFirstRound) announcement.router = this.#planner.tellRouter(address, now)
    const schedule = this.#planner.chooseSchedule(address, announcement.router)
    announcement.forms = schedule[needsFirstRound ? 0 : roundsBegun] ?? []
    announcement.roundsBegun++
    announcement.roundStart = now
    announcement.needsFirstRound = false
    this.#claimedOnLan.delete(address)
  }

  /** Starts again from the first round. An announcement that is in the right stage already keeps its place in the queue. */
  #restart(address: Ip, unlessClaimed: FirstStage): void {
    const stage = this.#claimedOnLan.has(address) ? 'urgent' : unlessClaimed
    if (this.#running.get(address)?.stage === stage) return
    this.#end(address)
    this.#add(address, { stage, roundsBegun: 0, roundStart: 0, needsFirstRound: true })
  }

  #addLastRound(address: Ip, now: number): RunningAnnouncement {
    return this.#add(address, { stage: 'next round', roundsBegun: ROUNDS - 1, roundStart: now, needsFirstRound: false })
  }

  #add(
    address: Ip,
    start: { readonly stage: Stage } & Pick<RunningAnnouncement, 'roundsBegun' | 'roundStart' | 'needsFirstRound'>,
  ): RunningAnnouncement {
    const announcement: RunningAnnouncement = { address, router: undefined, forms: [], isRequestOwed: true, ...start }
    this.#running.set(address, announcement)
    this.#enter(announcement, start.stage)
    return announcement
  }

  #enter(announcement: RunningAnnouncement, stage: Stage): void {
    announcement.stage = stage
    this.#queues[stage].push(announcement)
  }

  #end(address: Ip): void {
    const announcement = this.#running.get(address)
    if (announcement !== undefined) announcement.stage = 'ended'
    this.#running.delete(address)
  }
}

/** Drops the ended announcements at the front of the queue, and returns the first other one. */
function skipEnded(queue: Queue<RunningAnnouncement>): RunningAnnouncement | undefined {
  while (queue.peek()?.stage === 'ended') queue.skip()
  return queue.peek()
}
