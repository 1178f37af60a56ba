/** Thousands of Services that have their addresses already, all with an endpoint on n1. */

import type { LanCluster } from '@clarion/lab/cluster/lan-cluster'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { MANY_ADDRESSES, manyAddress, servicesWithAddresses } from '@clarion/lab/cluster/many-services'
import { epoch } from '@clarion/lab/instruments/epoch'
import { type ArpWatch, watchArp } from '@clarion/lab/instruments/instruments'
import type { Claim } from '@clarion/lab/judges/history'
import { eventually } from '@clarion/lab/machine/eventually'
import { judge } from '@clarion/lab/machine/processes'

const MAX_READING_MS = 300_000
/** A speaker announces at most 100 times a second after the first time, and refreshes with a quarter of it (packages/l2/src/rules). */
const MAX_MS_EACH = 120
const ANNOUNCING = { frames: 100, withinMs: 2_000 }

/** Adds Services, and resolves when each address was announced once. */
export async function addServices({ programs }: LanCluster, watch: ArpWatch, count: number): Promise<void> {
  const missing = new Set(Array.from({ length: count }, (_, i) => manyAddress(i)))
  programs.write('many.yaml', services(count))
  const isLast = ({ kind, ip }: Claim) => kind === 'gratuitous' && missing.delete(ip) && missing.size === 0
  await watch.waitFor(isLast, `${count} addresses to be announced`, MAX_READING_MS)
}

/** Resolves when the speaker only refreshes: until then it repeats the announcements of each address. */
export async function announcementsEnded(watch: ArpWatch, count: number): Promise<void> {
  const isEnded = async () => {
    const last = watch.records().slice(-2 * ANNOUNCING.frames)
    const since = epoch() - ANNOUNCING.withinMs
    return last.filter(({ kind, at }) => kind === 'gratuitous' && at > since).length < ANNOUNCING.frames
  }
  await eventually('the announcements to end', isEnded, MAX_READING_MS + 10 * count * MAX_MS_EACH)
}

/**
 * Hears all announcements, and asks the node's kernel ten times a second: a speaker announces all its addresses again with the first frame
 * after a silence of the LAN, and so it would with the first request of a measurement.
 */
export const watchAnnouncements = ({ lan, lifetime }: LanCluster): Promise<ArpWatch> =>
  watchArp(lan.watcher, [lan.node('n1').ip], 100, lifetime)

/** Deletes all others, and resolves when the speaker does not answer for them. */
export async function keepServices({ lan, programs }: LanCluster, count: number): Promise<void> {
  programs.write('many.yaml', services(count))
  const ask = ['-c', '1', '-W', '0.2', '-i', 'eth0', manyAddress(count)]
  await eventually(`no answer for ${manyAddress(count)}`, async () => judge(lan.client, 'arping', ask).code !== 0, MAX_READING_MS)
}

const services = (count: number) => `apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: {name: many, namespace: ${NAMESPACE}}
spec: {addresses: [${MANY_ADDRESSES}], autoAssign: false}
---
apiVersion: metallb.io/v1beta1
kind: L2Advertisement
metadata: {name: many, namespace: ${NAMESPACE}}
spec: {ipAddressPools: [many]}
---
${servicesWithAddresses(count, () => 'n1').join('---\n')}`
