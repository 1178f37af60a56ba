/** Whether a speaker answers every request while its main thread reads thousands of new Services and other programs keep all cores busy. */

import type { LanCluster } from '@clarion/lab/cluster/lan-cluster'
import { epoch } from '@clarion/lab/instruments/epoch'
import { occupyCores } from '@clarion/lab/machine/busy-cores'
import { askFromMany, type FamilyTimes, type Requests } from './ask-from-many.ts'
import { addServices, watchAnnouncements } from './many.ts'

export interface SyncResult extends FamilyTimes {
  /** From the arrival of the Services until the speaker has announced all their addresses. */
  readonly seconds: number
}

/** `count` Services arrive. */
export async function measureSync(cluster: LanCluster, count: number, requests: Requests): Promise<SyncResult> {
  const endBusy = occupyCores(cluster.lifetime)
  const stop = await askFromMany(cluster, requests)
  const watch = await watchAnnouncements(cluster)
  const from = epoch()
  await addServices(cluster, watch, count)
  const seconds = (epoch() - from) / 1_000
  const times = await stop()
  await endBusy()
  return { seconds, ...times }
}
