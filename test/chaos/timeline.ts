/**
 * A stored history may have a timeline. After each wait but the first, a block then lists what has happened during that wait:
 *
 *     power-off n3
 *     after 10s
 *     ----
 *     0.30 n1,n2: n3 is Lost
 *     0.30 n1: takes over (MemberLost)
 *     0.30 c1,c2: told by n1 until 4.70
 *
 * The times are seconds since the wait began. A client is `told` by an announcement and its repetitions. A wait in which nothing happens
 * has no block, unless it is the last. record-events.ts collects the events.
 */
import { TIMELINE_BLOCK, waitOf } from './history.ts'

export interface TimelineEvent {
  /** The time on the stage's clock. */
  readonly at: number
  /** The time of the event's last repetition. */
  readonly until?: number
  /** A node or a client. */
  readonly who: string
  readonly what: string
  readonly address?: string | undefined
}

export interface Recording {
  /** When each wait of the history began. */
  readonly waits: readonly number[]
  readonly events: readonly TimelineEvent[]
}

/** Times are rounded, so that a timeline survives a small shift of a timer. */
const ROUNDED_TO_MS = 50

export const hasTimeline = (text: string): boolean => text.search(TIMELINE_BLOCK) >= 0

/** Returns the text of a history with the recorded timeline in place of the one that it has. */
export function withTimeline(text: string, { waits, events }: Recording): string {
  const namesAddresses = new Set(events.flatMap(({ address }) => address ?? [])).size > 1
  const inOrder = events.toSorted((a, b) => a.at - b.at)
  const written: string[] = []
  let wait = 0
  for (const line of text.replace(TIMELINE_BLOCK, '').trimEnd().split('\n')) {
    written.push(line)
    if (waitOf(line.replace(/#.*/, '').trim()) === undefined) continue
    const [from = 0, until = Infinity] = waits.slice(wait++)
    const during = inOrder.filter(({ at }) => from <= at && at < until)
    // The last block stays even if it is empty. Otherwise a history in which nothing happens would lose its timeline.
    const isLast = wait === waits.length
    if (isLast || (wait > 1 && during.length > 0)) written.push('----', ...describe(during, from, namesAddresses), '')
  }
  return `${written.join('\n').trimEnd()}\n`
}

/** Returns one line for all events that differ only in their address, or in who has seen them. */
function describe(events: readonly TimelineEvent[], from: number, namesAddresses: boolean): readonly string[] {
  const secondsOf = (at: number): string => ((Math.round((at - from) / ROUNDED_TO_MS) * ROUNDED_TO_MS) / 1_000).toFixed(2)
  const textOf = ({ at, until = at, what }: TimelineEvent): string =>
    secondsOf(until) === secondsOf(at) ? what : `${what} until ${secondsOf(until)}`
  const lines: string[] = []
  for (const [seconds, simultaneous] of Map.groupBy(events, ({ at }) => secondsOf(at)))
    for (const [text, alike] of Map.groupBy(simultaneous, textOf)) {
      const observers = [...new Set(alike.map(({ who }) => who))].sort()
      const addressesOf = (observer: string): string =>
        namesAddresses ? nameAddresses(alike.filter(({ who }) => who === observer)) : ''
      for (const [addresses, who] of Map.groupBy(observers, addressesOf))
        lines.push(`${seconds} ${who.join()}: ${text}${addresses}`)
    }
  return lines
}

function nameAddresses(events: readonly TimelineEvent[]): string {
  const addresses = [...new Set(events.flatMap(({ address }) => address ?? []))]
  if (addresses.length === 0) return ''
  return addresses.length === 1 ? `, for ${addresses[0]}` : `, for ${addresses.length} addresses`
}
