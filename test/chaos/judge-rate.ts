/**
 * Judges many histories together. The accepted limits (docs/design/rare-limits.md) cause a brief breach in a few histories of a
 * thousand, and any change of timing redraws in which ones. So a single brief breach says nothing about the code, but their rate does.
 *
 *     AboveRelease   clearly more histories have a brief breach than with the last release
 *     AboveCeiling   clearly more have one than the accepted rate, which keeps small increases from adding up over releases
 */
import type { Breach } from './judge-answers.ts'

/** Each of the two rules fails code that is no worse in at most this share of runs. */
export const FALSE_ALARM_LEVEL = 0.005
/** This share of histories may have a brief breach. README.md has the measured rates. */
export const ACCEPTED_RATE = 0.01

/** Neither is an outage: after a needless move new connections work at once, and an owner restores its deleted status. */
export const isBrief = ({ kind }: Breach): boolean => kind === 'NeedlessMove' || kind === 'LostStatus'

/** Says for one seed which side has a brief breach. A history counts once, because one fault can move a hundred addresses. */
export interface Pair {
  readonly ours: boolean
  readonly released: boolean
}

export function judgeRate(pairs: readonly Pair[]): readonly Breach[] {
  const breaches: Breach[] = []
  if (isAboveRelease(pairs)) {
    const { onlyOurs, onlyReleased } = countDifferences(pairs)
    const text = `${onlyOurs} histories have a brief breach only with this code, and ${onlyReleased} only with the last release`
    breaches.push({ kind: 'AboveRelease', text })
  }
  const [count, ceiling] = [pairs.filter(({ ours }) => ours).length, ceilingOf(pairs.length)]
  if (count > ceiling) {
    const text = `${count} of ${pairs.length} histories have a brief breach, and at most ${ceiling} may`
    breaches.push({ kind: 'AboveCeiling', text })
  }
  return breaches
}

/** McNemar's exact test, one-sided: if the two are equally good, a seed in which only one breaches is as likely to be either's. */
export function isAboveRelease(pairs: readonly Pair[]): boolean {
  const { onlyOurs, onlyReleased } = countDifferences(pairs)
  return onlyOurs > mostByChance(onlyOurs + onlyReleased, 0.5)
}

const countDifferences = (pairs: readonly Pair[]): Record<'onlyOurs' | 'onlyReleased', number> => ({
  onlyOurs: pairs.filter(({ ours, released }) => ours && !released).length,
  onlyReleased: pairs.filter(({ ours, released }) => released && !ours).length,
})

/** Returns how many of so many histories may have a brief breach. */
export const ceilingOf = (histories: number): number => mostByChance(histories, ACCEPTED_RATE)

/** Returns the lowest number of hits that the trials exceed with a probability of at most FALSE_ALARM_LEVEL. */
function mostByChance(trials: number, chance: number): number {
  // The binomial terms are kept as logarithms, because the first ones underflow with many trials.
  let logOfTerm = trials * Math.log1p(-chance)
  let sum = 0
  for (let hits = 0; hits < trials; hits++) {
    sum += Math.exp(logOfTerm)
    if (1 - sum <= FALSE_ALARM_LEVEL) return hits
    logOfTerm += Math.log(((trials - hits) / (hits + 1)) * (chance / (1 - chance)))
  }
  return trials
}
