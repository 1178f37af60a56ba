/**
 * The configuration that was in force before this speaker started, as the controller kept it. Pools or advertisements may be gone by now,
 * and a speaker that knew less than its peers would win elections and stay silent.
 */

import { type Cluster, staleKinds } from '@clarion/cluster'
import { type ConfigObjects, DELIBERATE_MS } from '@clarion/core'
import type { Clock, Log } from '@clarion/program'

/** The controller writes it a moment after it has decided that the deletion of advertisements was meant. */
const WRITTEN_MS = 5_000
/**
 * A failed first read is repeated, but only briefly: neither a damaged copy nor a silent server may keep the speaker from serving. A busy
 * or failing server gets the whole time, because a speaker without the copy does not announce held Services.
 */
const FIRST_READ = { repeats: 3, everyMs: 1_000, withinMs: 15_000 }

export interface FormerConfigSource {
  readonly cluster: Cluster
  readonly clock: Clock
  readonly log: Log
}

/**
 * Resolves when enough is known to serve: with the kept configuration, or with undefined if the present one is enough. If there is neither,
 * because the kinds are missing and none was kept, it waits, and the peers continue to serve. It listens to the cluster until it resolves.
 */
export async function findFormerConfig({ cluster, clock, log }: FormerConfigSource): Promise<ConfigObjects | undefined> {
  const wait = (ms: number): Promise<void> => new Promise((over) => clock.after(ms, over))
  const repeatUntil = clock.now() + FIRST_READ.withinMs
  const read = async (repeats = 0): Promise<ConfigObjects | undefined> => {
    const answer = await cluster.keptConfig?.()
    if (answer === undefined || 'objects' in answer) return answer?.objects
    if ((repeats > 0 || answer.isTransient) && clock.now() < repeatUntil) {
      log.info('reading the kept configuration again', { op: 'startup', error: answer.unread })
      await wait(FIRST_READ.everyMs)
      return read(repeats - 1)
    }
    log.warn('kept configuration not read', { op: 'startup', error: answer.unread })
    return undefined
  }
  const former = await read(FIRST_READ.repeats)
  const { pools, l2Advertisements } = cluster.facts.config
  if (former === undefined) {
    if (isMissing(cluster))
      log.warn('waiting for the configuration: its CRDs are missing, and no copy was kept', { op: 'startup' })
    while (isMissing(cluster)) await nextChange(cluster)
    return undefined
  }
  const wereMeantToGo = pools.length > 0 && l2Advertisements.length === 0 && former.l2Advertisements.length > 0
  if (!wereMeantToGo || isMissing(cluster)) return former
  log.info('all advertisements are gone: checking whether they were deleted on purpose', { op: 'startup' })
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

function isMissing(cluster: Cluster): boolean {
  return staleKinds(cluster).some(
    ({ kind, why }) => why === 'Missing' && (kind === 'IPAddressPool' || kind === 'L2Advertisement'),
  )
}
