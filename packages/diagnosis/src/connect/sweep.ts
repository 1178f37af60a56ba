/**
 * Decides how many test connections each Service gets, and when. There are three phases:
 *
 * 1. The first SAMPLE_SIZE Services are tested thoroughly, to find a single broken node. They start early, before the other
 *    connections can use up a rate limit.
 * 2. The other Services get at most one connection for each IP.
 * 3. Those that failed in phase 2 are tried again, beside "controls": single connections to Services that have worked.
 *
 * If controls fail too, a rate limit may block this machine, so the failures prove nothing.
 */
import { setTimeout as delay } from 'node:timers/promises'
import type { ServiceView } from '@clarion/core'
import { stagger } from './shares.ts'
import { isOpen, isTried, type Trial, type Untried } from './trial.ts'

export const SAMPLE_SIZE = 16
/** With more controls than this, one may fail without suggesting a rate limit, because it may be a lost packet. */
const FEW_CONTROLS = 4
const PACE = { headStartMs: 2_000, inSampleMs: 50, betweenServicesMs: 20 }
const PROBABLY_RATE_LIMITED = 'Services that had worked failed at the same time, so a rate limit probably blocks this machine'
const FAILED_EARLIER = 'an earlier connection failed, perhaps because of a rate limit or one broken pod'

/** How thoroughly a Service is tested. `each node` is `each port` with repeated connections, to reach the pods of more nodes. */
export type Depth = 'one connection' | 'each port' | 'each node'
export type OnProgress = (done: number, all: number) => void
type Outcome = Trial | Untried
type TryService = (service: ServiceView, depth: Depth) => Promise<Outcome>

const hasFailed = (outcome: Outcome | undefined): outcome is Trial =>
  outcome !== undefined && isTried(outcome) && outcome.failure !== undefined

/** Tests the Services, and returns their outcomes in the same order. */
export async function sweepServices(
  services: readonly ServiceView[],
  tryService: TryService,
  onProgress?: OnProgress,
  { headStartMs, inSampleMs, betweenServicesMs } = PACE,
): Promise<readonly Outcome[]> {
  const sample = services.slice(0, SAMPLE_SIZE)
  const others = services.slice(SAMPLE_SIZE)
  const outcomes = new Map<ServiceView, Outcome>()
  let done = 0
  async function tryAndRecord(service: ServiceView, depth: Depth): Promise<void> {
    const outcome = await tryService(service, depth)
    outcomes.set(service, outcome)
    // A Service that will be retried is not done yet.
    if (depth !== 'one connection' || !hasFailed(outcome)) onProgress?.(++done, services.length)
  }

  const sampling = stagger(sample, (service) => tryAndRecord(service, 'each node'), inSampleMs)
  await Promise.race([sampling, delay(headStartMs, undefined, { ref: false })])
  await Promise.all([sampling, stagger(others, (service) => tryAndRecord(service, 'one connection'), betweenServicesMs)])

  const failed = others.filter((service) => hasFailed(outcomes.get(service)))
  const controlServices = chooseControls(sample, others, outcomes).slice(0, Math.min(failed.length, SAMPLE_SIZE))
  const [, controls] = await Promise.all([
    stagger(failed, (service, i) => tryAndRecord(service, i < SAMPLE_SIZE ? 'each node' : 'each port'), betweenServicesMs),
    stagger(
      controlServices,
      (service) => tryService(service, 'one connection'),
      // The controls are spread over the time that the retries take.
      (failed.length * betweenServicesMs) / controlServices.length,
    ),
  ])
  // A rate limit makes the failed retries inconclusive. A ban, under which all controls fail, does so for every failure.
  const isLimited = controls.filter(hasFailed).length >= (controls.length > FEW_CONTROLS ? 2 : 1)
  const isBanned = controls.length > 1 && controls.every(hasFailed)

  return services.flatMap((service) => {
    const outcome = outcomes.get(service)
    if (outcome === undefined || !isTried(outcome)) return outcome ?? []
    const isRetried = failed.includes(service)
    if (outcome.failure === undefined) return isRetried ? { ...outcome, whyInconclusive: FAILED_EARLIER } : outcome
    return isBanned || (isLimited && isRetried) ? { ...outcome, whyInconclusive: PROBABLY_RATE_LIMITED } : outcome
  })
}

/**
 * Chooses the Services for control connections. The best have accepted all of many connections. There are fallbacks, because a
 * rate limit may have cut off the whole sample, or all of it may be broken.
 */
function chooseControls(
  sample: readonly ServiceView[],
  others: readonly ServiceView[],
  outcomes: ReadonlyMap<ServiceView, Outcome>,
): readonly ServiceView[] {
  const hasWorked = (service: ServiceView): boolean => {
    const outcome = outcomes.get(service)
    return outcome !== undefined && isTried(outcome) && outcome.ports.every(isOpen) && !outcome.allPortsMayBan
  }
  const working = sample.filter(hasWorked)
  const flawless = working.filter((service) => !hasFailed(outcomes.get(service)))
  if (flawless.length > 0) return flawless
  return working.length > 0 ? working : others.filter(hasWorked)
}
