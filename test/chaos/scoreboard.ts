/** Adds up the scores of many histories, for this code and for what it is compared with. */
import { ARP_LIMIT, formatSeconds, type Score } from './score.ts'

const WORST = 3

export const THIS_CODE = 'this code'
export const GOSSIP_ALONE = 'gossip alone'

interface Row {
  readonly name: string
  readonly scores: ReadonlyMap<string, Score>
}

export class Scoreboard {
  readonly #rows: Row[] = []
  readonly #excuses = new Map<string, { readonly uses: number; readonly histories: number }>()

  add(name: string, scores: ReadonlyMap<string, Score>, excuses: readonly string[]): void {
    this.#rows.push({ name, scores })
    for (const [excuse, all] of Map.groupBy(excuses, String)) {
      const { uses = 0, histories = 0 } = this.#excuses.get(excuse) ?? {}
      this.#excuses.set(excuse, { uses: uses + all.length, histories: histories + 1 })
    }
  }

  *lines(): Iterable<string> {
    const players = [...(this.#rows[0]?.scores.keys() ?? [])]
    yield `${'for each address and history'.padEnd(30)}unserved    moves  longest outage  median ARP peak`
    for (const player of players) {
      const scores = this.#rows.flatMap((row) => row.scores.get(player) ?? [])
      const mean = (of: (score: Score) => number) => (scores.reduce((sum, one) => sum + of(one), 0) / scores.length).toFixed(3)
      const longest = formatSeconds(scores.reduce((most, score) => Math.max(most, score.longest.ms), 0))
      yield `${player.padEnd(30)}${mean((one) => one.unservedS).padStart(6)} s${mean((one) => one.moves).padStart(9)}${longest.padStart(16)}  ${formatArpPeaks(scores)}`
    }
    for (const player of players.filter((one) => one !== THIS_CODE)) yield `worst beside ${player}: ${this.#listWorst(player)}`
    for (const [excuse, { uses, histories }] of [...this.#excuses].sort(([, a], [, b]) => b.uses - a.uses))
      yield `excused ${uses} times in ${histories} histories: ${excuse}`
  }

  /** A second of outage counts for as much as a move. */
  #listWorst(player: string): string {
    const costOf = (score: Score | undefined): number => (score?.unservedS ?? 0) + (score?.moves ?? 0)
    const losses = this.#rows.map(({ name, scores }) => ({
      name,
      loss: costOf(scores.get(THIS_CODE)) - costOf(scores.get(player)),
    }))
    const worst = losses.filter(({ loss }) => loss > 0).sort((a, b) => b.loss - a.loss)
    const named = worst.slice(0, WORST).map(({ name, loss }) => `${name} (+${loss.toFixed(2)})`)
    return named.join(', ') || 'none'
  }
}

function formatArpPeaks(scores: readonly Score[]): string {
  const peaks = scores.flatMap(({ arpPeak }) => arpPeak ?? []).sort((a, b) => a - b)
  if (peaks.length === 0) return 'not counted'
  return `${peaks[peaks.length >> 1]}, above ${ARP_LIMIT} in ${peaks.filter((peak) => peak > ARP_LIMIT).length} histories`
}
