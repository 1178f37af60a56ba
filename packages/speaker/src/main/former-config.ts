/**
 * Reads the controller's copy of the configuration that was in force before this speaker started. Running speakers may still use pools or
 * advertisements that have been deleted since. A new speaker that did not know them could win MetalLB's gossip election for their IPs, and
 * stay silent.
 */

import { type Cluster, type KeptConfigAnswer, staleKinds } from '@clarion/cluster'
import { DELIBERATE_MS, type KeptCopy } from '@clarion/core'
import type { Clock, Log } from '@clarion/program'

/** The time that the controller gets to update its copy, after it has decided that advertisements were deleted on purpose. */
const WRITTEN_MS = 5_000
/** The start waits this long for a copy that cannot be read. Neither a damaged copy nor a busy API server may keep the speaker from serving. */
const START_WITHOUT_COPY_MS = 3_000
const FIRST_RETRY_MS = 1_000
const LATER_RETRY_MS = 10_000

export interface FormerConfigSource {
  readonly cluster: Cluster
  readonly clock: Clock
  readonly log: Log
  /** Is called with a copy that could be read only after the speaker had started without it. */
  readonly adoptLate: (copy: KeptCopy) => void
  readonly stop?: AbortSignal | undefined
}

/**
 * Resolves with the controller's copy of the configuration, or with undefined if the present objects must do. If there is no copy and the
 * CRDs are missing too, it waits for either. The other speakers keep serving meanwhile.
 */
export async function findFormerConfig(source: FormerConfigSource): Promise<KeptCopy | undefined> {
  const { cluster, clock, log } = source
  const startAt = clock.now() + START_WITHOUT_COPY_MS
  let answer = await readCopy(cluster)
  while ('unread' in answer && clock.now() < startAt) {
    log.info('reading the kept configuration again', { op: 'startup', error: answer.unread })
    await wait(FIRST_RETRY_MS, source)
    answer = await readCopy(cluster)
  }
  if ('objects' in answer && answer.objects !== undefined) return awaitDecision(answer, source)

  if ('unread' in answer) log.warn('kept configuration not read', { op: 'startup', error: answer.unread })
  const lateCopy = 'unread' in answer ? keepReading(source) : new Promise<never>(() => {})
  if (areCrdsMissing(cluster)) {
    log.warn('waiting for the configuration: its CRDs are missing, and no copy was read', { op: 'startup' })
    const copy = await Promise.race([lateCopy, awaitCrds(cluster)])
    if (copy !== undefined) return copy
    await awaitCrds(cluster)
  }
  void lateCopy.then((copy) => copy && source.adoptLate(copy))
  return undefined
}

/** Reads until the API server returns the copy, or says that there is none. */
async function keepReading(source: FormerConfigSource): Promise<KeptCopy | undefined> {
  const { cluster, log } = source
  for (;;) {
    await wait(LATER_RETRY_MS, source)
    const answer = await readCopy(cluster)
    if ('unread' in answer) continue
    log.info('kept configuration read', { op: 'startup' })
    return answer.objects && awaitDecision(answer, source)
  }
}

/**
 * Returns the copy, unless all L2Advertisements have been deleted since it was written. The controller then decides after DELIBERATE_MS
 * whether that was deliberate (core's keep-config.ts), and if so updates its copy, which is returned instead.
 */
async function awaitDecision(copy: KeptCopy, source: FormerConfigSource): Promise<KeptCopy> {
  const { cluster, log } = source
  const { pools, l2Advertisements } = cluster.facts.config
  const onlyAdvertisementsAreGone = pools.length > 0 && l2Advertisements.length === 0 && copy.objects.l2Advertisements.length > 0
  if (!onlyAdvertisementsAreGone || areCrdsMissing(cluster)) return copy
  log.info('all advertisements are gone: checking whether they were deleted on purpose', { op: 'startup' })
  await wait(DELIBERATE_MS + WRITTEN_MS, source)
  const answer = await readCopy(cluster)
  return 'objects' in answer && answer.objects !== undefined ? answer : copy
}

const readCopy = async (cluster: Cluster): Promise<KeptConfigAnswer> => (await cluster.keptConfig?.()) ?? { objects: undefined }

/** Never resolves once the speaker stops. */
function wait(ms: number, { clock, stop }: FormerConfigSource): Promise<void> {
  return new Promise((over) => {
    if (stop?.aborted) return
    const cancel = clock.after(ms, () => {
      stop?.removeEventListener('abort', cancel)
      over()
    })
    stop?.addEventListener('abort', cancel)
  })
}

async function awaitCrds(cluster: Cluster): Promise<undefined> {
  while (areCrdsMissing(cluster)) await nextChange(cluster)
}

function nextChange(cluster: Cluster): Promise<void> {
  return new Promise((changed) => {
    const stop = cluster.onChange(() => {
      stop()
      changed()
    })
  })
}

function areCrdsMissing(cluster: Cluster): boolean {
  return staleKinds(cluster).some(
    ({ kind, why }) => why === 'Missing' && (kind === 'IPAddressPool' || kind === 'L2Advertisement'),
  )
}
