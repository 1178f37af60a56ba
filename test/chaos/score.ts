/**
 * The score measures what clients get, all the time and without excuses. The meter only watches, so it changes no history.
 *
 *     unserved   no node would answer the client, or it keeps the MAC of a card that cannot serve, while another node could
 *     outage     the unserved time of one client and address, until that client is served again
 *     move       the client's traffic goes to another node that can serve, which resets its connections
 *     ARP peak   the most ARP frames that the speakers make one port send within a second
 */

/** A second of outage counts for as much as a move. Both are means over the clients and addresses of a history. */
export interface Score {
  readonly unservedS: number
  readonly moves: number
  readonly longest: Outage
  readonly arpPeak?: number
}

export interface Outage {
  readonly ms: number
  readonly client: string
  readonly address: string
  readonly from: number
  readonly until: number
}

export const NO_OUTAGE: Outage = { ms: 0, client: '', address: '', from: 0, until: 0 }

/** One client and one address, for the `ms` before `at`. */
export interface Sample {
  readonly at: number
  readonly ms: number
  /** The nodes by the MACs at which the client's traffic would be served. */
  readonly serving: ReadonlyMap<string, string>
  /** One of these nodes has a running speaker, and may have the address. */
  readonly isServable: boolean
  /** The MACs of the cards that would answer a request of the client. */
  readonly answering: readonly string[]
}

/** The client has learnt a MAC for the address. */
export interface Entry {
  readonly at: number
  readonly mac: string
}

interface Pair {
  readonly client: string
  readonly address: string
  readonly samples: Sample[]
  readonly entries: Entry[]
}

export class Meter {
  /** One for each wait of the history. */
  readonly arpPeaks: number[] = []
  /** By client, and then by address. */
  readonly #pairs = new Map<string, Map<string, Pair>>()

  sample(client: string, address: string, sample: Sample): void {
    this.#pairOf(client, address).samples.push(sample)
  }

  /** Entries come in the order of their times, but may come later than the samples. */
  learn(client: string, address: string, entry: Entry): void {
    this.#pairOf(client, address).entries.push(entry)
  }

  get score(): Score {
    const pairs = [...this.#pairs.values()].flatMap((byAddress) => [...byAddress.values()])
    const scores = pairs.filter(({ samples }) => samples.length > 0).map(scorePair)
    const mean = (of: (score: Score) => number) => scores.reduce((sum, score) => sum + of(score) / scores.length, 0)
    return {
      unservedS: mean(({ unservedS }) => unservedS),
      moves: mean(({ moves }) => moves),
      longest: scores.map(({ longest }) => longest).reduce(longer, NO_OUTAGE),
      ...(this.arpPeaks.length > 0 && { arpPeak: Math.max(...this.arpPeaks) }),
    }
  }

  #pairOf(client: string, address: string): Pair {
    const byAddress = this.#pairs.get(client) ?? new Map<string, Pair>()
    const known = byAddress.get(address)
    if (known !== undefined) return known
    const pair: Pair = { client, address, samples: [], entries: [] }
    this.#pairs.set(client, byAddress.set(address, pair))
    return pair
  }
}

const longer = (a: Outage, b: Outage): Outage => (b.ms > a.ms ? b : a)

/** An outage does not end while no node could serve: a speaker that stalls would otherwise cut it into short ones. */
function scorePair({ client, address, samples, entries }: Pair): Score {
  let [unservedMs, moves, next] = [0, 0, 0]
  let [longest, outage] = [NO_OUTAGE, NO_OUTAGE]
  let mac: string | undefined
  let servedBy: string | undefined
  for (const { at, ms, serving, isServable, answering } of samples) {
    // An entry at the time of a sample belongs to the next one: an announcement leaves a queue at the instant when its stall ends.
    for (let entry = entries[next]; entry !== undefined && entry.at < at; entry = entries[++next]) {
      mac = entry.mac
      const node = serving.get(mac) ?? servedBy
      if (servedBy !== undefined && node !== servedBy) moves++
      servedBy = node
    }
    const sentTo = mac ?? answering.find((one) => serving.has(one))
    if (answering.length > 0 && serving.has(sentTo ?? '')) outage = NO_OUTAGE
    else if (isServable) {
      unservedMs += ms
      outage = { client, address, ms: outage.ms + ms, from: outage === NO_OUTAGE ? at - ms : outage.from, until: at }
      longest = longer(longest, outage)
    }
  }
  return { unservedS: unservedMs / 1_000, moves, longest }
}

/** The promise: no outage lasts this much longer than the longest one of gossip alone in the same history. */
export const BEYOND_GOSSIP_MS = 2_000

/** ARP inspection by default shuts a port that sends more ARP frames in a second. */
export const ARP_LIMIT = 15

export const formatSeconds = (ms: number): string => `${(ms / 1_000).toFixed(2)} s`
