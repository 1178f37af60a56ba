/** A node of the site loses power, while a client opens new connections to the echoes of several Services. */
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { electionOrder } from '@clarion/lab/cluster/election'
import { faultsOf } from '@clarion/lab/network/faults'
import type { KubeCluster, KubeNode } from '../cluster.ts'
import { waitForPods } from './site.ts'
import { type Harm, startTraffic } from './traffic.ts'

/** Kubernetes gives a silent node up after 40 to 55 s. */
export const UNTIL_NOTICED_MS = 65_000

/** The kernel of a machine outlives its programs, so the cable goes first. */
export function cutPower({ lan }: KubeCluster, { host, machine }: KubeNode): Promise<void> {
  faultsOf(lan).pullCable(host)
  return machine.powerOff()
}

/** Resolves when the node and all pods are ready again. */
export async function restorePower(cluster: KubeCluster, node: KubeNode): Promise<void> {
  faultsOf(cluster.lan).plugCable(node.host)
  await cluster.powerOn(node)
  await waitForPods(cluster)
}

/** Waits until all addresses answer, cuts the power, and returns the harm at each address. The node stays off. */
export async function measurePowerCut(
  cluster: KubeCluster,
  node: KubeNode,
  addresses: readonly string[],
  watchedMs = UNTIL_NOTICED_MS,
): Promise<ReadonlyMap<string, Harm>> {
  const traffic = startTraffic(cluster, addresses, 0)
  try {
    return await traffic.measureEach(() => Promise.all([cutPower(cluster, node), sleep(watchedMs)]))
  } finally {
    await traffic.stop()
  }
}

/** Returns an address of the LAN's pool that is not taken, and for which this node comes first. */
export function findAddressOf({ lan }: KubeCluster, { host }: KubeNode, taken: readonly string[]): string {
  const free = Array.from({ length: 120 }, (_, i) => `192.0.2.${130 + i}`).filter((address) => !taken.includes(address))
  return free.find((address) => electionOrder(lan, address)[0] === host) ?? assert.fail(`${host.name} has no further address`)
}
