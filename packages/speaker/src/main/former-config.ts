/**
 * Reads the controller's copy of the configuration that was in force before this speaker started. Running speakers may still use pools or
 * advertisements that have been deleted since. A new speaker that did not know them could win MetalLB's gossip election for their IPs, and
 * stay silent.
 */

import { type Cluster, staleKinds } from '@clarion/cluster'
import { type ConfigObjects, DELIBERATE_MS } from '@clarion/core'
import type { Clock, Log } from '@clarion/program'

/** The time that the controller gets to update its copy, after it has decided that advertisements were deleted on purpose. */
const WRITTEN_MS = 5_000
/**
 * A failed first read of the copy is retried only `repeats` times, because neither a damaged copy nor a silent API server may keep the
 * speaker from serving. Transient errors, as from a busy or failing server, are retried for all of `withinMs`, because without the copy the
 * speaker does not announce Services whose pool is gone. No retry is scheduled after `withinMs`.
 */
const FIRST_READ = { repeats: 3, everyMs: 1_000, withinMs: 15_000 }

export interface FormerConfigSource {
  readonly cluster: Cluster
  readonly clock: Clock
  readonly log: Log
}

/**
 * Resolves with the controller's copy of the configuration, or with undefined if none can be read and the present objects must do. If the
 * CRDs are then missing too, it watches the cluster until they are back. The other speakers keep serving meanwhile.
 */
export async function findFormerConfig({ cluster, clock, log }: FormerConfigSource): Promise<ConfigObjects | undefined> {
  const wait = (ms: number): Promise<void> => new Promise((over) => clock.after(ms, over))
  const repeatUntil = clock.now() + FIRST_READ.withinMs
  const read = async (retriesLeft = 0): Promise<ConfigObjects | undefined> => {
    const answer = await cluster.keptConfig?.()
    if (answer === undefined || 'objects' in answer) return answer?.objects
    const mayRetry = retriesLeft > 0 || answer.isTransient
    if (mayRetry && clock.now() < repeatUntil) {
      log.info('reading the kept configuration again', { op: 'startup', error: answer.unread })
      await wait(FIRST_READ.everyMs)
      return read(retriesLeft - 1)
    }
    log.warn('kept configuration not read', { op: 'startup', error: answer.unread })
    return undefined
  }
  const former = await read(FIRST_READ.repeats)
  const { pools, l2Advertisements } = cluster.facts.config
  if (former === undefined) {
    if (areCrdsMissing(cluster))
      log.warn('waiting for the configuration: its CRDs are missing, and no copy was kept', { op: 'startup' })
    while (areCrdsMissing(cluster)) await nextChange(cluster)
    return undefined
  }
  const onlyAdvertisementsAreGone = pools.length > 0 && l2Advertisements.length === 0 && former.l2Advertisements.length > 0
  if (!onlyAdvertisementsAreGone || areCrdsMissing(cluster)) return former
  log.info('all advertisements are gone: checking whether they were deleted on purpose', { op: 'startup' })
  // The controller decides after DELIBERATE_MS whether the deletion was deliberate (core's keep-config.ts), and if so updates its copy.
  await wait(DELIBERATE_MS + WRITTEN_MS)
  return (await read()) ?? former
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
