/** Checks in a running test that one node answers for an IP all the time, as far as the machine lets the speakers run. */
import { epoch } from '../instruments/epoch.ts'
import type { ArpWatch } from '../instruments/instruments.ts'
import type { StallWatch } from '../instruments/stalls.ts'
import { discountStalls } from './discount-stalls.ts'
import { type Breach, neverTwoAnswerersLongerThan, neverUnansweredLongerThan } from './history.ts'

const NEXT_FRAME_WITHIN_MS = 30_000

export interface AnswerBounds {
  readonly from: number
  /** By default now. */
  readonly until?: number
  readonly unansweredMs: number
  /** Without it, two answerers are no breach. */
  readonly twoAnswerersMs?: number
  /** A node that is silent for longer has stopped answering. */
  readonly silenceMs?: number
}

/** `stalls` must follow the speakers. Rejects if nobody answers for the IP after the span. */
export async function findUnsteadyAnswers(
  watch: ArpWatch,
  stalls: StallWatch,
  ip: string,
  { from, until = epoch(), unansweredMs, twoAnswerersMs, silenceMs }: AnswerBounds,
): Promise<readonly Breach[]> {
  // A busy test process reads the records late, and unread ones would look like a gap. They arrive in order, so a later one proves them read.
  await watch.waitFor((claim) => claim.ip === ip && claim.at > until, `anybody to answer for ${ip}`, NEXT_FRAME_WITHIN_MS)
  const records = watch.records().filter(({ at }) => at >= from && at <= until)
  const stalled = await stalls.read()
  const gaps = discountStalls(neverUnansweredLongerThan(unansweredMs, records, ip, { from, until }), stalled, unansweredMs)
  if (twoAnswerersMs === undefined) return gaps
  const overlaps = neverTwoAnswerersLongerThan(twoAnswerersMs, records, ip, silenceMs)
  return [...gaps, ...discountStalls(overlaps, stalled, twoAnswerersMs)]
}
