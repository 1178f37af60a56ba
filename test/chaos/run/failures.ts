import type { History } from '../history.ts'
import type { Breach } from '../judge-answers.ts'
import { listBreaches } from '../play.ts'
import { shrinkHistory } from '../shrink.ts'
import { collectBreaches } from './collect-breaches.ts'

/** One fault can cause a breach for each client and address of a history. */
const MAX_PRINTED = 12

/** Prints and counts the histories that fail, by the kind of their first breach. */
export class Failures {
  readonly #byKind = new Map<string, History[]>()

  add(name: string, history: History, breaches: readonly Breach[]): void {
    const [first] = breaches
    if (first === undefined) return
    for (const { kind, text } of breaches.slice(0, MAX_PRINTED)) console.log(`${name}: ${kind}: ${text}`)
    this.#byKind.set(first.kind, [...(this.#byKind.get(first.kind) ?? []), history])
  }

  get count(): number {
    return [...this.#byKind.values()].flat().length
  }

  get summary(): string {
    return Array.from(this.#byKind, ([kind, { length }]) => `${length} ${kind}`).join(', ') || 'no breach'
  }

  async printShrunk(maxOfEachKind: number): Promise<void> {
    for (const [kind, histories] of this.#byKind)
      for (const history of histories.slice(0, maxOfEachKind)) console.log(`\n${await describeShrunk(history, kind)}\n`)
  }
}

/** Shrinking takes a hundred plays, so it is always simulated. */
async function describeShrunk(history: History, kind: string): Promise<string> {
  const isOfKind = (breach: Breach): boolean => breach.kind === kind
  const findIn = async (lines: History): Promise<Breach | undefined> =>
    (await collectBreaches(listBreaches(lines), isOfKind)).find(isOfKind)
  const fails = async (lines: History): Promise<boolean> => (await findIn(lines)) !== undefined
  if (!(await fails(history))) return `# The simulation does not show this breach.\n${history.join('\n')}`
  const shrunk = await shrinkHistory(history, fails)
  return `# ${kind}: ${(await findIn(shrunk))?.text}\n${shrunk.join('\n')}`
}
