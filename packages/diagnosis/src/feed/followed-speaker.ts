/** Follows one speaker: reads its stream `/owners`, or polls `/state` of an earlier release, and connects again after a failure. */

import type { AddressMove, AddressState, OwnersLine, SpeakerState, SpeakerSummary } from '@clarion/core'
import { readJson, readJsonLines } from '@clarion/kube/forward'
import type { Clock } from '@clarion/program'
import type { SpeakerPort } from '../cluster/ask-speakers.ts'
import { type Read, readOwnersLine, readSpeakerState, summarizeState } from '../cluster/speaker-answers.ts'
import type { Testimony } from '../cluster/weigh-testimonies.ts'

/** Three pings are missing. */
const SILENT_AFTER_MS = 10_000
/** The pause after a refusal doubles up to this: an API server that has just started refuses everybody for a moment. */
const LONGEST_PAUSE_MS = 60_000
/** A smaller difference between the speaker's clock and ours may be the delay of the line, so it is not corrected. */
export const MIN_SKEW_MS = 1_000
/** If all lines seem late for so long, one of the two clocks has jumped. */
const SKEW_LASTS_MS = 30_000

/** The present report of a speaker. Its times are those of our clock. */

export interface Following {
  readonly clock: Clock
  readonly wallNow: () => number
  /** The time between two requests to one speaker. */
  readonly pauseMs: () => number
  /** A move has the same key each time that it is reported. */
  readonly onMove: (key: string, move: AddressMove) => void
  readonly onChange: () => void
  /** The speaker has said that nothing has changed since that time. */
  readonly onPing: (since: number) => void
}

export class FollowedSpeaker {
  readonly from: string
  /** It is undefined before the first answer, and during a failure. */
  testimony: Testimony | undefined
  failure: string | undefined
  isForbidden = false
  heardAt: number | undefined
  readonly #port: SpeakerPort
  readonly #following: Following
  #request = new AbortController()
  #cancelTimer = (): void => {}
  #isClosed = false
  #refusals = 0
  /** The last answer to `/state`, as long as the speaker is polled. */
  #polled: string | undefined

  constructor(port: SpeakerPort, following: Following, startInMs: number) {
    this.from = port.from
    this.#port = port
    this.#following = following
    this.#setTimer(startInMs, this.#connect)
  }

  close(): void {
    this.#isClosed = true
    this.#cancelTimer()
    this.#request.abort()
  }

  #setTimer(ms: number, run: () => void): void {
    this.#cancelTimer()
    if (!this.#isClosed) this.#cancelTimer = this.#following.clock.after(ms, run)
  }

  #expectAnswer = (): void => this.#setTimer(SILENT_AFTER_MS, () => this.#request.abort())

  #connect = async (): Promise<void> => {
    this.#request = new AbortController()
    this.#expectAnswer()
    try {
      if (this.#polled === undefined) await this.#readStream()
      await this.#pollState()
    } catch (error) {
      const why = error instanceof Error ? error.message : String(error)
      this.#noteFailure(this.#request.signal.aborted ? `no answer within ${SILENT_AFTER_MS / 1_000} s` : why)
    }
    this.#request.abort()
    this.#refusals = this.isForbidden ? this.#refusals + 1 : 0
    this.#setTimer(Math.min(LONGEST_PAUSE_MS, this.#following.pauseMs() * 2 ** this.#refusals), this.#connect)
  }

  async #open(path: string): Promise<{ readonly status: number; readonly body: AsyncIterable<Buffer> }> {
    const answer = await this.#port.open(path, this.#request.signal)
    this.isForbidden = !answer.ok && answer.status === 403
    if (!answer.ok) throw new Error(answer.message)
    return answer
  }

  /** Returns only if the speaker has no stream. */
  async #readStream(): Promise<void> {
    const { status, body } = await this.#open(this.#port.pod === undefined ? '/owners?all' : '/owners')
    if (status === 404) return
    if (status !== 200) throw new Error(status === 503 ? 'too many clients follow it' : `it answers with HTTP ${status}`)
    const applyLine = this.#beginTestimony()
    for await (const json of readJsonLines(body)) {
      this.#expectAnswer()
      applyLine(stateOf(readOwnersLine(json)))
    }
    throw new Error('the connection has ended')
  }

  async #pollState(): Promise<void> {
    const state = stateOf(readSpeakerState(await readJson((await this.#open('/state')).body)))
    const before = this.testimony
    const text = JSON.stringify({ ...state, at: undefined })
    if (before !== undefined && text === this.#polled) this.#noteHeard(before, false)
    else this.#beginTestimony()(convertState(state))
    // A speaker of another version may have the stream.
    this.#polled = before === undefined || before.speaker.version === state.version ? text : undefined
  }

  /** Returns the function that applies the lines of one answer. */
  #beginTestimony(): (line: OwnersLine) => void {
    const { clock, wallNow, onMove } = this.#following
    const addresses = new Map<string, AddressState>()
    let speaker: SpeakerSummary | undefined
    let skewMs: number | undefined
    let confirmedAt = clock.now()
    const toOurTime = (time: string): string =>
      skewMs === undefined || Math.abs(skewMs) < MIN_SKEW_MS ? time : new Date(Date.parse(time) + skewMs).toISOString()
    return (line) => {
      // The line with the least delay shows the skew best.
      const seenMs = wallNow() - Date.parse(line.at)
      skewMs = skewMs === undefined || clock.now() - confirmedAt > SKEW_LASTS_MS ? seenMs : Math.min(skewMs, seenMs)
      if (seenMs - skewMs < MIN_SKEW_MS) confirmedAt = clock.now()
      if (line.speaker !== undefined) {
        const lost = line.speaker.lost.map(({ node, since }) => ({ node, since: toOurTime(since) }))
        speaker = { ...line.speaker, lost, movesSince: line.speaker.movesSince && toOurTime(line.speaker.movesSince) }
      }
      for (const addressState of line.addresses ?? [])
        addresses.set(addressState.address, { ...addressState, since: toOurTime(addressState.since) })
      for (const address of line.dropped ?? []) addresses.delete(address)
      for (const move of line.moves ?? []) onMove(`${move.address} ${move.to} ${move.at}`, { ...move, at: toOurTime(move.at) })
      const hasChanges = (line.speaker ?? line.addresses ?? line.dropped ?? line.moves) !== undefined
      if (speaker !== undefined && line.more !== true) this.#noteHeard({ speaker, addresses }, hasChanges)
    }
  }

  #noteHeard(said: Omit<Testimony, 'heardAt'>, hasChanges: boolean): void {
    const { wallNow, onChange, onPing } = this.#following
    const before = this.heardAt ?? 0
    this.heardAt = wallNow()
    this.testimony = { ...said, heardAt: this.heardAt }
    this.failure = undefined
    if (hasChanges) onChange()
    else onPing(before)
  }

  #noteFailure(failure: string): void {
    if (this.#isClosed || failure === this.failure) return
    this.failure = failure
    this.testimony = undefined
    this.#polled = undefined
    this.#following.onChange()
  }
}

function stateOf<T>(read: Read<T>): T {
  if ('failure' in read) throw new Error(read.failure)
  return read.state
}

/** `/state` shows only the last move of each address, and only if it names the former link owner. */
function convertState(state: SpeakerState): OwnersLine {
  const { apiVersion, at, node, addresses } = state
  const moves = addresses.items.flatMap(({ address, service, member, since, because }) =>
    member === null || member === node || because === 'MemberJoined'
      ? []
      : { address, service, from: member, to: node, at: since, because, outageMs: null },
  )
  return { apiVersion, at, speaker: summarizeState(state), addresses: addresses.items, moves }
}
