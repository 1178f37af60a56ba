/**
 * Keeps the history of IPs that moved between nodes, grouped by cause. It outlives a speaker that restarts and forgets its moves.
 */
import type { AddressMove } from '@clarion/core'
import type { Move } from './report.ts'

const MAX_ADDRESS_MOVES = 20_000
const MAX_GROUPS = 200
/** IPs that move for the same cause, each within this time of the one before, form one group. */
const SAME_MOVE_MS = 2_000
/** For these reasons one node takes IPs from many, so the moves are grouped by their new owner, and not by the former one. */
const CAUSED_BY_TAKER: ReadonlySet<string> = new Set(['BetterCandidate', 'MemberJoined', 'Started', 'LinksBack'])

export class MoveLog {
  readonly #byKey = new Map<string, AddressMove>()
  #grouped: readonly Move[] | undefined
  /** Moves until this time may have been dropped for lack of room. */
  droppedUntil = ''

  /** Records the move of one IP. A move that is reported again keeps its first time. A full log drops its oldest quarter. */
  add = (key: string, move: AddressMove): void => {
    this.#byKey.set(key, { ...move, at: this.#byKey.get(key)?.at ?? move.at })
    this.#grouped = undefined
    if (this.#byKey.size <= MAX_ADDRESS_MOVES) return
    const oldest = [...this.#byKey].sort(([, a], [, b]) => byTime(a, b)).slice(0, MAX_ADDRESS_MOVES / 4)
    for (const [old] of oldest) this.#byKey.delete(old)
    this.#noteDropped(oldest.at(-1)?.[1].at)
  }

  /** Deletes the entries that turned out not to be real moves, such as the first placement of a new IP. */
  retract(isWrong: (move: AddressMove) => boolean): void {
    for (const [key, move] of this.#byKey) {
      if (!isWrong(move)) continue
      this.#byKey.delete(key)
      this.#grouped = undefined
    }
  }

  /** Returns the latest MAX_GROUPS groups of moves, newest first. */
  list(): readonly Move[] {
    this.#grouped ??= groupMoves([...this.#byKey.values()].sort(byTime)).reverse()
    this.#noteDropped(this.#grouped[MAX_GROUPS]?.at)
    return this.#grouped.slice(0, MAX_GROUPS)
  }

  #noteDropped(at = ''): void {
    if (at > this.droppedUntil) this.droppedUntil = at
  }
}

const byTime = (a: AddressMove, b: AddressMove): number => Number(a.at > b.at) - Number(a.at < b.at)
const causeOf = ({ because, from, to }: AddressMove): string => `${because} ${CAUSED_BY_TAKER.has(because) ? to : from}`

type Group = [AddressMove, ...AddressMove[]]

function groupMoves(sorted: readonly AddressMove[]): Move[] {
  const groups: Group[] = []
  const latestByCause = new Map<string, Group>()
  for (const move of sorted) {
    const group = latestByCause.get(causeOf(move))
    if (group !== undefined && Date.parse(move.at) - Date.parse(group.at(-1)?.at ?? '') <= SAME_MOVE_MS) group.push(move)
    else {
      const next: Group = [move]
      groups.push(next)
      latestByCause.set(causeOf(move), next)
    }
  }
  return groups.map(describeGroup)
}

function describeGroup(addresses: Group): Move {
  const [first] = addresses
  const outages = addresses.flatMap(({ outageMs }) => outageMs ?? [])
  const nodes = (side: 'from' | 'to') => [...new Set(addresses.map((move) => move[side]))].sort()
  return {
    id: `${first.at} ${causeOf(first)}`,
    at: first.at,
    because: first.because,
    from: nodes('from'),
    to: nodes('to'),
    outageMs: outages.length === 0 ? null : Math.max(...outages),
    isUnconfirmed: addresses.some(({ doubt }) => doubt === 'Unconfirmed'),
    addresses,
  }
}
