/**
 * Evaluates the records of instruments/arp-watch.ts: which machine answered for an IP when, and when two or none did. An ARP
 * frame claims its sender IP for its sender MAC. The watcher must poll the IP all the time, because otherwise neither a missing
 * answer nor a second one shows. `historyOf` evaluates a whole run.
 */

/** One ARP frame with a claim of an address. */
export interface ArpRecord {
  /** Milliseconds since the epoch, with fractions: the kernel's time of arrival. */
  readonly at: number
  readonly kind: 'answer' | 'gratuitous' | 'question'
  readonly ip: string
  /** Sender hardware address: the machine that claims the address (a request also claims its sender's). */
  readonly mac: string
}

/** An ARP record as arp-watch.ts prints it. */
export interface Claim extends ArpRecord {
  /** For a first answer: microseconds since the request. */
  readonly micros?: number
}

/** From its first to its last frame one machine claimed the address, without a long silence in between. */
export interface Ownership {
  readonly ip: string
  readonly mac: string
  readonly from: number
  readonly until: number
  readonly frames: number
}

/** Two machines had the same address at the same time. */
export interface Conflict {
  readonly ip: string
  readonly macs: readonly [string, string]
  readonly from: number
  readonly until: number
}

/** No machine was heard for the address. */
export interface Gap {
  readonly ip: string
  readonly from: number
  readonly until: number
}

/**
 * A machine that is silent for longer no longer counts as an owner. This exceeds the 1.1 s between a speaker's gratuitous ARPs,
 * so that a machine which only announces counts without interruption.
 */
export const SILENCE_MS = 1_500

const inOrder = (records: readonly ArpRecord[], ip: string) => records.filter((r) => r.ip === ip).toSorted((a, b) => a.at - b.at)

/** Returns the periods in which a machine claimed the IP, sorted by their start. Records may come in any order. */
export function owners(records: readonly ArpRecord[], ip: string, silence = SILENCE_MS): readonly Ownership[] {
  const done: Ownership[] = []
  const current = new Map<string, Ownership>()
  for (const { mac, at } of inOrder(records, ip)) {
    const held = current.get(mac)
    if (held !== undefined && at - held.until <= silence) {
      current.set(mac, { ...held, until: at, frames: held.frames + 1 })
    } else {
      if (held !== undefined) done.push(held)
      current.set(mac, { ip, mac, from: at, until: at, frames: 1 })
    }
  }
  return [...done, ...current.values()].toSorted((a, b) => a.from - b.from)
}

/** Returns every overlap of two owners, however short. A single foreign frame among the owner's is a conflict of length 0. */
export function conflicts(records: readonly ArpRecord[], ip: string, silence = SILENCE_MS): readonly Conflict[] {
  const held = owners(records, ip, silence) // periods of one machine never overlap
  return held.flatMap((ownership, i) =>
    held.slice(i + 1).flatMap((other): Conflict[] => {
      const from = Math.max(ownership.from, other.from)
      const until = Math.min(ownership.until, other.until)
      return from <= until ? [{ ip, macs: [ownership.mac, other.mac], from, until }] : []
    }),
  )
}

/** A failed check. NothingHeard counts as one, because a recording without frames proves nothing. */
export type Breach =
  | { readonly breach: 'NothingHeard'; readonly ip: string }
  | ({ readonly breach: 'TwoAnswerers'; readonly ms: number } & Conflict)
  | ({ readonly breach: 'NobodyAnswered'; readonly ms: number } & Gap)

/**
 * Returns a breach for each time that two machines claimed the IP for longer than `ms`, by ARP frames of any kind. If no frame
 * claims the IP, it returns NothingHeard.
 */
export function neverTwoAnswerersLongerThan(
  ms: number,
  records: readonly ArpRecord[],
  ip: string,
  silence = SILENCE_MS,
): readonly Breach[] {
  if (!records.some((r) => r.ip === ip)) return [{ breach: 'NothingHeard', ip }]
  return conflicts(records, ip, silence)
    .filter((c) => c.until - c.from > ms)
    .map((c) => ({ breach: 'TwoAnswerers', ms: c.until - c.from, ...c }))
}

/** Returns the intervals between consecutive frames for the IP, including those from `from` and up to `until`. */
export function gaps(
  records: readonly ArpRecord[],
  ip: string,
  { from, until }: { readonly from: number; readonly until: number },
): readonly Gap[] {
  const heard = inOrder(records, ip)
    .map((r) => r.at)
    .filter((at) => at > from && at < until)
  const marks = [from, ...heard, until]
  return marks.slice(1).map((mark, i) => ({ ip, from: marks[i] ?? from, until: mark }))
}

/** Returns a breach for each time that nobody was heard for longer than `ms`. */
export function neverUnansweredLongerThan(
  ms: number,
  records: readonly ArpRecord[],
  ip: string,
  within: { readonly from: number; readonly until: number },
): readonly Breach[] {
  return gaps(records, ip, within)
    .filter((gap) => gap.until - gap.from > ms)
    .map((gap) => ({ breach: 'NobodyAnswered', ms: gap.until - gap.from, ...gap }))
}

/** The last machine that was heard for the address at this moment or before. */
export const ownerAt = (records: readonly ArpRecord[], ip: string, at: number): string | undefined =>
  inOrder(records, ip).findLast((r) => r.at <= at)?.mac

/** Finds the first frame after the time `after` that comes from another machine than the owner at that time. */
export function firstOfNewOwner(records: readonly ArpRecord[], ip: string, after: number): ArpRecord | undefined {
  const before = ownerAt(records, ip, after)
  return inOrder(records, ip).find((r) => r.at > after && r.mac !== before)
}

/** A machine that answers nothing for this long has stopped. At the usual 20 ms, that is more than ten ignored requests. */
const LET_GO_MS = 250

/** The records of one watcher about an address in a run. A divided LAN has a watcher, and a history, on each side. */
export interface History {
  readonly ip: string
  readonly from: number
  readonly until: number
  /** The periods in which a machine answered, sorted by their start. */
  readonly owners: readonly Ownership[]
  /** The longest time with two answering machines, in milliseconds. */
  readonly both: number
  /** The longest time without an answer, in milliseconds. */
  readonly silence: number
  /** Gratuitous ARPs from a machine that did not answer requests around that time. They send clients to the wrong node. */
  readonly strays: readonly ArpRecord[]
}

/** Evaluates the time between two moments; the watcher must have sent requests all the time. */
export function historyOf(records: readonly ArpRecord[], ip: string, from: number, until: number): History {
  const heard = records.filter((r) => r.ip === ip && r.at >= from && r.at <= until)
  const answers = heard.filter(({ kind }) => kind === 'answer')
  const held = owners(answers, ip, LET_GO_MS)
  const answeredAround = (mac: string, at: number) =>
    held.some((ownership) => ownership.mac === mac && ownership.from - LET_GO_MS <= at && at <= ownership.until + LET_GO_MS)
  return {
    ip,
    from,
    until,
    owners: held,
    both: Math.max(0, ...conflicts(answers, ip, LET_GO_MS).map((two) => two.until - two.from)),
    silence: Math.max(...gaps(answers, ip, { from, until }).map((gap) => gap.until - gap.from)),
    strays: heard.filter(({ kind, mac, at }) => kind === 'gratuitous' && !answeredAround(mac, at)),
  }
}

/** One line: `n1 0.0–4.1 s, n2 4.1–9.0 s; two answered for 12 ms at most, nobody for 41 ms`. */
export function historyInWords({ from, owners, both, silence, strays }: History, nameOf: (mac: string) => string): string {
  const seconds = (at: number) => ((at - from) / 1_000).toFixed(1)
  const turns = owners.map(({ mac, from: since, until }) => `${nameOf(mac)} ${seconds(since)}–${seconds(until)} s`)
  const extent = `two answered for ${Math.round(both)} ms at most, nobody for ${Math.round(silence)} ms`
  const announced = strays.length === 0 ? '' : `, ${strays.length} announcements by others`
  return `${turns.join(', ') || 'never answered'}; ${extent}${announced}`
}
