/**
 * Decides which announcements are due on which link. After an address is taken over it is announced at 0, 1.1, 2.2, 3.3 and 4.4 s, each
 * time in both forms of ARP or by one neighbour advertisement. Switches guard themselves against storms, so every link has a budget: the
 * first frame of each address, the one that moves clients, goes at the takeover rate, all others share a lower one. If the budget is short,
 * addresses that another machine has claimed go first, then the frame that has waited longest.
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

export interface DueBeacon {
  readonly link: string
  readonly address: Ip
  readonly form: AnnouncementForm
}

/** `now` in ms, never going back. */
export interface Beacons {
  /** Begins, or begins again: clients may have a wrong entry for the address. One that waits for its first frame keeps its place. */
  start(link: string, address: Ip): void
  /** Another machine claims the address, so clients have a wrong entry: its next first frame goes before those of other addresses. */
  claimed(link: string, address: Ip): void
  /** One round, soon; if the address is being announced anyway, its next one. */
  refresh(link: string, address: Ip, now: number): void
  stop(link: string, address: Ip): void
  stopLink(link: string): void
  /** The frames to send now. They count as sent, and so do the later rounds on a link that may not repeat. */
  due(now: number, mayRepeat?: (link: string) => boolean): readonly DueBeacon[]
  /** The time for the next call of `due`, possibly in the past; undefined: nothing is waiting. */
  wakeAt(): number | undefined
}

interface Beacon {
  readonly address: Ip
  round: number
  /** One of its rounds is over. */
  isRepeated?: true
  roundStart: number
  /** The queue in which it waits for its first frame. */
  waitsIn: Queue<Beacon> | undefined
  /** Removed from its queue when it reaches the front. */
  stopped: boolean
}

export function createBeacons(budget: BeaconBudget = DEFAULT_BUDGET): Beacons {
  const links = new Map<string, LinkBeacons>()
  const on = (link: string): LinkBeacons => {
    const known = links.get(link)
    if (known !== undefined) return known
    const made = createLinkBeacons(budget)
    links.set(link, made)
    return made
  }
  return {
    start: (link, address) => on(link).start(address),
    claimed: (link, address) => on(link).claimed(address),
    refresh: (link, address, now) => on(link).refresh(address, now),
    stop: (link, address) => links.get(link)?.stop(address),
    stopLink: (link) => links.get(link)?.stopAll(),
    due(now, mayRepeat = () => true) {
      const due: DueBeacon[] = []
      for (const [link, beacons] of links) {
        beacons.due(now, ({ address, isRepeated }, form) => (!isRepeated || mayRepeat(link)) && due.push({ link, address, form }))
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
  start(address: Ip): void
  claimed(address: Ip): void
  refresh(address: Ip, now: number): void
  stop(address: Ip): void
  stopAll(): void
  due(now: number, emit: (beacon: Beacon, form: AnnouncementForm) => void): void
  wakeAt(): number | undefined
  /** Nothing runs and the budget is full again: a link that flaps has no more of it than another. */
  idle(now: number): boolean
}

function createLinkBeacons(budget: BeaconBudget): LinkBeacons {
  const running = new Map<Ip, Beacon>()
  const claimed = new Set<Ip>() // by another machine, since the last request of ours
  const takeoverRate = createRateLimit(budget.takeover, Math.max(1, budget.takeover * BURST_SECONDS))
  const otherRate = createRateLimit(budget.other, Math.max(1, budget.other * BURST_SECONDS))
  // A beacon is in one queue at a time, and each queue is in the order of its due times.
  const first = createQueue<Beacon>() // nothing sent yet
  const urgent = createQueue<Beacon>() // the same, for claimed addresses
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
  const start = (address: Ip): void => {
    const queue = claimed.has(address) ? urgent : first
    if (running.get(address)?.waitsIn === queue) return
    end(address)
    const beacon: Beacon = { address, round: 0, roundStart: 0, waitsIn: queue, stopped: false }
    running.set(address, beacon)
    queue.push(beacon)
  }
  const nextFirst = () => (head(urgent) === undefined ? first : urgent)

  /** The reply or round that has waited longest. Ties go to the reply: a round is finished before the next begins. */
  const next = (): { readonly queue: Queue<Beacon>; readonly beacon: Beacon; readonly at: number } | undefined => {
    const reply = head(replies)
    const round = head(rounds)
    if (round !== undefined && (reply === undefined || round.roundStart + ROUND_INTERVAL_MS < reply.roundStart)) {
      return { queue: rounds, beacon: round, at: round.roundStart + ROUND_INTERVAL_MS }
    }
    return reply === undefined ? undefined : { queue: replies, beacon: reply, at: reply.roundStart }
  }

  return {
    start,
    claimed(address) {
      claimed.add(address)
      if (running.get(address)?.waitsIn === first) start(address)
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
    stopAll() {
      for (const address of running.keys()) end(address)
      claimed.clear()
    },
    idle: (now) => running.size + claimed.size === 0 && takeoverRate.forgottenAt() <= now && otherRate.forgottenAt() <= now,
    due(now, emit) {
      const endRound = (beacon: Beacon): void => {
        beacon.round++
        beacon.isRepeated = true
        if (beacon.round < ROUNDS) rounds.push(beacon)
        else running.delete(beacon.address)
      }
      const sendRequest = (beacon: Beacon, queue: Queue<Beacon>): void => {
        queue.skip()
        emit(beacon, 'request')
        claimed.delete(beacon.address)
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
      for (let beacon = head(nextFirst()); beacon !== undefined && takeoverRate.take(now); beacon = head(nextFirst())) {
        sendRequest(beacon, nextFirst())
      }
      for (let step = next(); step !== undefined && step.at <= now && otherRate.take(now); step = next()) {
        if (step.queue === rounds) sendRequest(step.beacon, rounds)
        else sendReply(step.beacon)
      }
    },
    wakeAt() {
      const takeoverAt = head(nextFirst()) === undefined ? undefined : takeoverRate.readyAt()
      const step = next()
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
