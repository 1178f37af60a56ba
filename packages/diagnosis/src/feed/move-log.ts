/** The moves that the speakers have reported. They stay here when a speaker restarts and forgets them. */
import type { AddressMove } from '@clarion/core'
import type { Move } from './report.ts'

const MAX_ADDRESSES = 20_000
const MAX_MOVES = 200
const SAME_MOVE_MS = 2_000
/** One node takes addresses from many for these reasons. For the others, one node gives addresses to many. */
const CAUSED_BY_TAKER: ReadonlySet<string> = new Set(['BetterCandidate', 'MemberJoined', 'Started', 'LinksBack'])

export class MoveLog {
  readonly #byKey = new Map<string, AddressMove>()
  #grouped: readonly Move[] | undefined
  /** Moves until this time may have been dropped for lack of room. */
  droppedUntil = ''

  add = (key: string, move: AddressMove): void => {
    this.#byKey.set(key, { ...move, at: this.#byKey.get(key)?.at ?? move.at })
    this.#grouped = undefined
    if (this.#byKey.size <= MAX_ADDRESSES) return
    const oldest = [...this.#byKey].sort(([, a], [, b]) => byTime(a, b)).slice(0, MAX_ADDRESSES / 4)
    for (const [old] of oldest) this.#byKey.delete(old)
    this.#noteDropped(oldest.at(-1)?.[1].at)
  }

  retract(isWrong: (move: AddressMove) => boolean): void {
    for (const [key, move] of this.#byKey) {
      if (!isWrong(move)) continue
      this.#byKey.delete(key)
      this.#grouped = undefined
    }
  }

  /** The newest comes first. */
  list(): readonly Move[] {
    this.#grouped ??= groupMoves([...this.#byKey.values()].sort(byTime)).reverse()
    this.#noteDropped(this.#grouped[MAX_MOVES]?.at)
    return this.#grouped.slice(0, MAX_MOVES)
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
  const latest = new Map<string, Group>()
  for (const move of sorted) {
    const group = latest.get(causeOf(move))
    if (group !== undefined && Date.parse(move.at) - Date.parse(group.at(-1)?.at ?? '') <= SAME_MOVE_MS) group.push(move)
    else {
      const next: Group = [move]
      groups.push(next)
      latest.set(causeOf(move), next)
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
    addresses,
  }
}
