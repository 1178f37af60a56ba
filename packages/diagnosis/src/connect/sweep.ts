/**
 * Decides how many connections each Service gets, and when.
 *
 *     the sample      enough connections to find one broken node, before the others can use up a rate limit
 *     the others      one connection each
 *     their failures  a second trial, beside controls: single connections to Services that have worked
 *
 * If controls fail too, the fault may lie in the number of our connections, so the failures prove nothing. One of many may be a lost packet.
 */
import { setTimeout as delay } from 'node:timers/promises'
import type { ServiceView } from '@clarion/core'
import { stagger } from './shares.ts'
import { isOpen, isTried, type Trial, type Untried } from './trial.ts'

export const SAMPLE_SIZE = 16
const FEW_CONTROLS = 4
const PACE = { headStartMs: 2_000, inSampleMs: 50, betweenServicesMs: 20 }
const LIMITED = 'Services that had worked failed at the same time, so a rate limit probably blocks this machine'
const PASSING = 'an earlier connection failed, perhaps because of a rate limit or one broken pod'

export type Depth = 'one connection' | 'each port' | 'each node'
export type OnProgress = (done: number, all: number) => void
type Outcome = Trial | Untried
type TryService = (view: ServiceView, depth: Depth) => Promise<Outcome>

const hasFailed = (outcome: Outcome | undefined): outcome is Trial =>
  outcome !== undefined && isTried(outcome) && outcome.failure !== undefined

/** The first Services are the sample. */
export async function sweepServices(
  views: readonly ServiceView[],
  tryService: TryService,
  onProgress?: OnProgress,
  { headStartMs, inSampleMs, betweenServicesMs } = PACE,
): Promise<readonly Outcome[]> {
  const [sample, others] = [views.slice(0, SAMPLE_SIZE), views.slice(SAMPLE_SIZE)]
  const outcomes = new Map<ServiceView, Outcome>()
  let done = 0
  async function record(view: ServiceView, depth: Depth): Promise<void> {
    const outcome = await tryService(view, depth)
    outcomes.set(view, outcome)
    if (depth !== 'one connection' || !hasFailed(outcome)) onProgress?.(++done, views.length)
  }

  const sampling = stagger(sample, (view) => record(view, 'each node'), inSampleMs)
  await Promise.race([sampling, delay(headStartMs, undefined, { ref: false })])
  await Promise.all([sampling, stagger(others, (view) => record(view, 'one connection'), betweenServicesMs)])

  const failed = others.filter((view) => hasFailed(outcomes.get(view)))
  const witnesses = chooseWitnesses(sample, others, outcomes).slice(0, Math.min(failed.length, SAMPLE_SIZE))
  const [, controls] = await Promise.all([
    stagger(failed, (view, i) => record(view, i < SAMPLE_SIZE ? 'each node' : 'each port'), betweenServicesMs),
    stagger(witnesses, (view) => tryService(view, 'one connection'), (failed.length * betweenServicesMs) / witnesses.length),
  ])
  const isLimited = controls.filter(hasFailed).length >= (controls.length > FEW_CONTROLS ? 2 : 1)
  const isBanned = controls.length > 1 && controls.every(hasFailed)

  return views.flatMap((view) => {
    const outcome = outcomes.get(view)
    if (outcome === undefined || !isTried(outcome)) return outcome ?? []
    const isRetried = failed.includes(view)
    if (outcome.failure === undefined) return isRetried ? { ...outcome, doubt: PASSING } : outcome
    return isBanned || (isLimited && isRetried) ? { ...outcome, doubt: LIMITED } : outcome
  })
}

/** The best witnesses have accepted many connections. A limit may have cut off the whole sample, though, or all of it may be broken. */
function chooseWitnesses(
  sample: readonly ServiceView[],
  others: readonly ServiceView[],
  outcomes: ReadonlyMap<ServiceView, Outcome>,
): readonly ServiceView[] {
  const hasWorked = (view: ServiceView): boolean => {
    const outcome = outcomes.get(view)
    return outcome !== undefined && isTried(outcome) && outcome.ports.every(isOpen) && !outcome.hasOnlyGuardedPorts
  }
  const working = sample.filter(hasWorked)
  const flawless = working.filter((view) => !hasFailed(outcomes.get(view)))
  return [flawless, working].find(({ length }) => length > 0) ?? others.filter(hasWorked)
}
