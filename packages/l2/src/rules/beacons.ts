/**
 * Decides which announcements are due on which link. After an address is taken over it is announced at 0, 1.1, 2.2, 3.3 and 4.4 s, each
 * time in both forms of ARP or by one neighbour advertisement. Switches guard themselves against storms, so every link has a budget: the
 * first frame of each address, the one that moves clients, goes at the takeover rate, all others share a lower one. If the budget is short,
 * addresses that another machine has claimed go first, then the frame that has waited longest.
 *
 * A few addresses stay below the limit of ARP inspection: frames that move no client wait for room in the budget that they share with probes.
 */
import { familyOf, type Ip } from '@clarion/inet'
import type { AnnouncementForm } from './announcement.ts'
import { createQueue, type Queue } from './queue.ts'
import { createRateLimit } from './rate-limit.ts'

export const ROUNDS = 5
export const ROUND_INTERVAL_MS = 1_100
const BURST_SECONDS = 0.05 // a timer late by 50 ms loses nothing

/** Frames per second and link. */
export interface BeaconBudget {
  readonly takeover: number
  readonly other: number
}

/** Switches may limit ARP frames (network.md#switches). */
export const DEFAULT_BUDGET: BeaconBudget = { takeover: 1_000, other: 100 }

/** A reminder is the first frame for an address that was ours before, and that nobody has claimed. A repetition is any further frame. */
type WaitingFrame = 'reminder' | 'repetition'

/** The ARP frames of a link's port, which a switch counts whatever their purpose. */
export interface PortBudget {
  roomAt(link: string, frame: WaitingFrame): number
  count(link: string, now: number): void
}

const AT_ONCE = Number.NEGATIVE_INFINITY
const UNLIMITED_PORT: PortBudget = { roomAt: () => AT_ONCE, count() {} }
/** The first frames of more addresses exceed the limit of a port anyway, even if half of them are of IPv6. */
const FEW_ADDRESSES = 24

export interface DueBeacon {
  readonly link: string
  readonly address: Ip
  readonly form: AnnouncementForm
}

/** `now` in ms, never going back. */
export interface Beacons {
  /** Begins, or begins again: clients may have a wrong entry for the address. One that waits for its first frame keeps its place. */
  start(link: string, address: Ip): void
  /** The same for an address that clients should know already. Its first frame may wait for the port's budget. */
  remind(link: string, address: Ip): void
  /** Another machine claims the address, so clients have a wrong entry: its next first frame goes before those of other addresses. */
  claimed(link: string, address: Ip): void
  /** One round, soon; if the address is being announced anyway, its next one. */
  refresh(link: string, address: Ip, now: number): void
  stop(link: string, address: Ip): void
  stopLink(link: string): void
  /** The frames to send now. They count as sent, and so do all but the first of an address on a link that may not repeat. */
  due(now: number, mayRepeat?: (link: string) => boolean): readonly DueBeacon[]
  /** The time for the next call of `due`, possibly in the past; undefined: nothing is waiting. */
  wakeAt(): number | undefined
}

interface Beacon {
  readonly address: Ip
  round: number
  /** Its first frame was sent. */
  isRepeated?: true
  roundStart: number
  /** The queue in which it waits for its first frame. */
  waitsIn: Queue<Beacon> | undefined
  /** Removed from its queue when it reaches the front. */
  stopped: boolean
}

/** The next frame of a queue, and its due time. */
interface Step {
  readonly queue: Queue<Beacon>
  readonly beacon: Beacon
  readonly at: number
}

export function createBeacons(budget: BeaconBudget = DEFAULT_BUDGET, port: PortBudget = UNLIMITED_PORT): Beacons {
  const links = new Map<string, LinkBeacons>()
  const on = (link: string): LinkBeacons => {
    const known = links.get(link)
    if (known !== undefined) return known
    const made = createLinkBeacons(budget, (frame) => port.roomAt(link, frame))
    links.set(link, made)
    return made
  }
  return {
    start: (link, address) => on(link).start(address),
    remind: (link, address) => on(link).start(address, true),
    claimed: (link, address) => on(link).claimed(address),
    refresh: (link, address, now) => on(link).refresh(address, now),
    stop: (link, address) => links.get(link)?.stop(address),
    stopLink: (link) => links.get(link)?.stopAll(),
    due(now, mayRepeat = () => true) {
      const due: DueBeacon[] = []
      for (const [link, beacons] of links) {
        beacons.due(now, ({ address, isRepeated }, form) => {
          if ((isRepeated || form === 'reply') && !mayRepeat(link)) return
          due.push({ link, address, form })
          if (beacons.sharesBudget(address)) port.count(link, now)
        })
        if (beacons.idle(now)) links.delete(link)
      }
      return due
    },
    wakeAt() {
      let earliest: number | undefined
      for (const beacons of links.values()) {
        const at = beacons.wakeAt()
        if (at !== undefined && (earliest === undefined || at < earliest)) earliest = at
      }
      return earliest
    },
  }
}

interface LinkBeacons {
  start(address: Ip, isReminder?: boolean): void
  claimed(address: Ip): void
  refresh(address: Ip, now: number): void
  stop(address: Ip): void
  stopAll(): void
  sharesBudget(address: Ip): boolean
  due(now: number, emit: (beacon: Beacon, form: AnnouncementForm) => void): void
  wakeAt(): number | undefined
  /** Nothing runs and the budget is full again: a link that flaps has no more of it than another. */
  idle(now: number): boolean
}

function createLinkBeacons(budget: BeaconBudget, portRoomAt: (frame: WaitingFrame) => number): LinkBeacons {
  const running = new Map<Ip, Beacon>()
  const claimed = new Set<Ip>() // by another machine, since the last request of ours
  const takeoverRate = createRateLimit(budget.takeover, Math.max(1, budget.takeover * BURST_SECONDS))
  const otherRate = createRateLimit(budget.other, Math.max(1, budget.other * BURST_SECONDS))
  // A beacon is in one queue at a time, and each queue is in the order of its due times.
  const first = createQueue<Beacon>() // nothing sent yet
  const urgent = createQueue<Beacon>() // the same, for claimed addresses
  const reminders = createQueue<Beacon>() // the same, for addresses that were ours before
  const replies = createQueue<Beacon>() // the request of this round was sent, its reply was not
  const rounds = createQueue<Beacon>() // waits for its next round

  const end = (address: Ip): void => {
    const beacon = running.get(address)
    if (beacon === undefined) return
    beacon.stopped = true
    running.delete(address)
  }
  const stop = (address: Ip): void => {
    end(address)
    claimed.delete(address)
  }
  const start = (address: Ip, isReminder = false): void => {
    const waitsIn = running.get(address)?.waitsIn
    const unclaimed = isReminder && waitsIn !== first ? reminders : first
    const queue = claimed.has(address) ? urgent : unclaimed
    if (waitsIn === queue) return
    end(address)
    const beacon: Beacon = { address, round: 0, roundStart: 0, waitsIn: queue, stopped: false }
    running.set(address, beacon)
    queue.push(beacon)
  }
  const sharesBudget = (address: Ip): boolean => running.size <= FEW_ADDRESSES && familyOf(address) === 'ipv4'
  const whenRoom = ({ address }: Beacon, at: number, frame: WaitingFrame = 'repetition'): number =>
    sharesBudget(address) ? Math.max(at, portRoomAt(frame)) : at

  const nextFirst = (): Step | undefined => {
    const queue = [urgent, first].find((one) => head(one) !== undefined) ?? reminders
    const beacon = head(queue)
    return beacon && { queue, beacon, at: queue === reminders ? whenRoom(beacon, AT_ONCE, 'reminder') : AT_ONCE }
  }

  /** The reply or round that has waited longest. Ties go to the reply: a round is finished before the next begins. */
  const next = (): Step | undefined => {
    const reply = head(replies)
    const round = head(rounds)
    if (round !== undefined && (reply === undefined || round.roundStart + ROUND_INTERVAL_MS < reply.roundStart)) {
      return { queue: rounds, beacon: round, at: whenRoom(round, round.roundStart + ROUND_INTERVAL_MS) }
    }
    return reply === undefined ? undefined : { queue: replies, beacon: reply, at: whenRoom(reply, reply.roundStart) }
  }

  return {
    start,
    claimed(address) {
      claimed.add(address)
      if (running.get(address)?.waitsIn !== undefined) start(address)
    },
    refresh(address, now) {
      const known = running.get(address)
      if (known !== undefined) return void delete known.isRepeated
      // As if the last but one had just been sent.
      const beacon: Beacon = { address, round: ROUNDS - 1, roundStart: now, waitsIn: undefined, stopped: false }
      running.set(address, beacon)
      rounds.push(beacon)
    },
    stop,
    sharesBudget,
    stopAll() {
      for (const address of running.keys()) end(address)
      claimed.clear()
    },
    idle: (now) => running.size + claimed.size === 0 && takeoverRate.forgottenAt() <= now && otherRate.forgottenAt() <= now,
    due(now, emit) {
      const endRound = (beacon: Beacon): void => {
        beacon.round++
        if (beacon.round < ROUNDS) rounds.push(beacon)
        else running.delete(beacon.address)
      }
      const sendRequest = (beacon: Beacon, queue: Queue<Beacon>): void => {
        queue.skip()
        emit(beacon, 'request')
        claimed.delete(beacon.address)
        beacon.isRepeated = true
        beacon.waitsIn = undefined
        beacon.roundStart = now
        if (familyOf(beacon.address) === 'ipv4') replies.push(beacon)
        else endRound(beacon)
      }
      const sendReply = (beacon: Beacon): void => {
        replies.skip()
        emit(beacon, 'reply')
        endRound(beacon)
      }
      for (let step = nextFirst(); step !== undefined && step.at <= now && takeoverRate.take(now); step = nextFirst()) {
        sendRequest(step.beacon, step.queue)
      }
      for (let step = next(); step !== undefined && step.at <= now && otherRate.take(now); step = next()) {
        if (step.queue === rounds) sendRequest(step.beacon, rounds)
        else sendReply(step.beacon)
      }
    },
    wakeAt() {
      const [firstStep, step] = [nextFirst(), next()]
      const takeoverAt = firstStep === undefined ? undefined : Math.max(firstStep.at, takeoverRate.readyAt())
      const otherAt = step === undefined ? undefined : Math.max(step.at, otherRate.readyAt())
      if (takeoverAt === undefined || otherAt === undefined) return takeoverAt ?? otherAt
      return Math.min(takeoverAt, otherAt)
    },
  }
}

/** The first that was not stopped. */
function head(queue: Queue<Beacon>): Beacon | undefined {
  let beacon = queue.peek()
  while (beacon?.stopped) {
    queue.skip()
    beacon = queue.peek()
  }
  return beacon
}
