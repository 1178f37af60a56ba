/**
 * Follows all speakers that can be reached, because only a node itself knows its links and the outages that it ended.
 * For example, if node n1 loses power:
 *
 *     followed-speaker.ts     the stream of n1 falls silent; that of n2 says that n1 is lost, and that n2 has taken 192.0.2.40
 *     ../ownership/           n1 has not been heard since, so only n2 answers for the address
 *     move-log.ts             the addresses that n2 and n3 took from n1 become one move
 */
import { OWNERS_PING_MS } from '@clarion/core'
import { type Clock, systemClock } from '@clarion/program'
import type { ClusterConnection } from '../cluster/connection.ts'
import { hasOtherAnnouncer } from '../evidence/survey.ts'
import { HANDOVER_MS, type Testimony } from '../ownership/testimony.ts'
import { FollowedSpeaker, type FollowerDeps, MIN_SKEW_MS } from './followed-speaker.ts'
import { MoveLog } from './move-log.ts'
import { RecentCuts } from './recent-cuts.ts'
import type { SpeakersReport } from './report.ts'
import { reportSpeakers, type Testimonies } from './report-speakers.ts'

const READY_WITHIN_MS = 3_000
const SYNC_INTERVAL_MS = 500
const BETWEEN_STARTS_MS = 5
const MIN_PAUSE_MS = 1_000
/** The pause grows with the number of speakers, so that retries and polls send the API server at most 25 requests a second. */
const PAUSE_PER_SPEAKER_MS = 40
/**
 * All speakers count as silent if none has sent anything for this long. If they stop together, their streams time out one by one,
 * and the last of them must not pass for the only one that is left.
 */
const ALL_SILENT_AFTER_MS = 2 * OWNERS_PING_MS + 500

export interface FeedOptions {
  /** Called when a speaker reports a change, fails or is removed. The caller must watch the cluster's objects itself. */
  readonly onChange: () => void
  readonly clock?: Clock
  readonly wallNow?: () => number
}

export interface SpeakerFeed {
  /** Resolves when every speaker has answered or failed, or after 3 s. */
  readonly ready: Promise<void>
  /** Computes the report from the present facts of the connection. */
  report(): SpeakersReport
  close(): void
}

export function followSpeakers(connection: ClusterConnection, options: FeedOptions): SpeakerFeed {
  const { onChange, clock = systemClock, wallNow = Date.now } = options
  const followed = new Map<string, FollowedSpeaker>()
  const moves = new MoveLog()
  const cuts = new RecentCuts(clock, onChange)
  const startedAt = new Date(wallNow()).toISOString()
  const ready = Promise.withResolvers<void>()
  const cancelWait = clock.after(READY_WITHIN_MS, ready.resolve)
  let cancelSync = (): void => {}
  let changedAt = 0
  /** The testimonies at the last moment at which a speaker was heard. */
  let lastHeard: readonly Testimony[] = []
  let lastHeardAt = 0

  const listTestimonies = (): readonly Testimony[] => [...followed.values()].flatMap(({ testimony }) => testimony ?? [])
  const areAllSilent = (): boolean =>
    clock.now() - lastHeardAt >= ALL_SILENT_AFTER_MS || !followed.values().some(({ testimony }) => testimony !== undefined)
  const chooseTestimonies = (): Testimonies => {
    // If the speakers were uninstalled, nobody is expected to answer.
    const areOld = lastHeard.length > 0 && areAllSilent() && !hasOtherAnnouncer(connection)
    return { testimonies: areOld ? lastHeard : listTestimonies(), areOld }
  }

  /** Whether speakers should answer, but none ever has. A refused permission is no silence, and a folder need not have a local speaker. */
  const areUnheard = (): boolean =>
    lastHeard.length === 0 &&
    connection.speakers().some(({ pod }) => pod !== undefined) &&
    !followed.values().some(({ isForbidden }) => isForbidden)

  const following: FollowerDeps = {
    clock,
    wallNow,
    pauseMs: () => Math.max(MIN_PAUSE_MS, followed.size * PAUSE_PER_SPEAKER_MS),
    onMove: moves.add,
    onHeard() {
      const endsSilence = lastHeard.length > 0 && clock.now() - lastHeardAt >= ALL_SILENT_AFTER_MS
      lastHeard = listTestimonies()
      lastHeardAt = clock.now()
      if (endsSilence) onChange()
    },
    onChange() {
      changedAt = wallNow()
      if (followed.values().every(({ testimony, failure }) => (testimony ?? failure) !== undefined)) ready.resolve()
      onChange()
    },
    onPing(heardBeforeAt) {
      // After a move, the former owner's report is ignored until it is heard again. So even a ping can change the result, unless
      // the speaker was already heard after the latest handover had ended, by either clock.
      if (heardBeforeAt < changedAt + HANDOVER_MS + MIN_SKEW_MS) onChange()
    },
  }

  /** Starts following new pods, and stops following deleted ones. It reschedules itself. */
  const syncWithPods = (): void => {
    const ports = new Map(connection.speakers().map((port) => [`${port.from} ${port.pod}`, port]))
    const gone = [...followed].filter(([key]) => !ports.has(key))
    for (const [key, speaker] of gone) {
      speaker.close()
      followed.delete(key)
    }
    const added = [...ports].filter(([key]) => !followed.has(key))
    for (const [i, [key, port]] of added.entries()) followed.set(key, new FollowedSpeaker(port, following, i * BETWEEN_STARTS_MS))
    cancelSync = clock.after(SYNC_INTERVAL_MS, syncWithPods)
    if (gone.length > 0) following.onChange()
  }
  syncWithPods()
  if (followed.size === 0) ready.resolve()

  return {
    ready: ready.promise,
    report: () => ({
      ...reportSpeakers(connection, [...followed.values()], chooseTestimonies(), { moves, cuts }),
      unheardSince: areUnheard() ? startedAt : undefined,
    }),
    close() {
      cancelWait()
      cancelSync()
      cuts.stop()
      ready.resolve()
      for (const speaker of followed.values()) speaker.close()
    },
  }
}
