/**
 * Checks this node as a cloud's load balancer would, and tells the worker, which gives the verdict. Nothing is sent to applications, so
 * their faults move nothing.
 */

import { readFileSync } from 'node:fs'
import { type Cluster, staleKinds } from '@clarion/cluster'
import { whyUnfit } from '@clarion/core'
import type { Check } from '@clarion/heartbeat'
import { type Family, familyOf } from '@clarion/inet'
import type { Clock } from '@clarion/program'
import type { AnnouncerOptions } from '../announcer.ts'

const READ_EVERY_MS = 2_000
const ASK_PROXY_EVERY_MS = 5_000
const SYSCTLS = { ipv4: '/proc/sys/net/ipv4/ip_forward', ipv6: '/proc/sys/net/ipv6/conf/all/forwarding' } as const

/** These never throw or reject. */
export interface NodeChecks {
  /** The family of the node's own address. */
  readonly family: Family
  forwards(family: Family): boolean
  isProxyHealthy(): Promise<boolean>
}

type WatchOptions = Pick<AnnouncerOptions, 'node' | 'ignoreExcludeLB' | 'cluster' | 'clock' | 'send'>

/** It reads at once, because a hung disk can occupy all threads of Node's pool. A setting that cannot be read is no fault. */
export function readForwarding(family: Family): boolean {
  try {
    return readFileSync(SYSCTLS[family], 'utf8').trim() !== '0'
  } catch {
    return true
  }
}

/** Returns a function that ends the checks. */
export function watchNode(checks: NodeChecks, { node, ignoreExcludeLB, cluster, clock, send }: WatchOptions): () => void {
  const otherFamily = checks.family === 'ipv4' ? 'ipv6' : 'ipv4'
  let isProxyHealthy: boolean | undefined
  let sent: string | undefined
  let isStopped = false

  /** Healthy nodes differ in the family that the cluster does not need, and some have no IPv6 at all. */
  const needsOtherFamily = (): boolean =>
    cluster.facts.nodes.get(node)?.networks?.some(({ family }) => family === otherFamily) === true &&
    cluster.facts.services.values().some(({ ips }) => ips.some((ip) => familyOf(ip) === otherFamily))

  /** A node that announces nothing, such as a control plane, must not count as better than the others. */
  const listFailed = (): readonly Check[] | undefined => {
    const self = cluster.facts.nodes.get(node)
    if (self !== undefined && whyUnfit(self, ignoreExcludeLB) === 'NodeLabeledExcludeBalancers') return undefined
    const failed: Check[] = []
    if (!checks.forwards(checks.family)) failed.push('ForwardingOff')
    if (!checks.forwards(otherFamily) && needsOtherFamily()) failed.push('OtherFamilyOff')
    if (!isProxyHealthy) failed.push('ProxyUnhealthy')
    if (isViewStale(cluster)) failed.push('ClusterViewStale')
    return failed
  }

  const sendResult = (): void => {
    if (isProxyHealthy === undefined || isStopped) return
    const failed = listFailed()
    if (failed?.join() !== sent) send({ type: 'checks', failed })
    sent = failed?.join()
  }

  const askProxy = async (): Promise<void> => {
    isProxyHealthy = await checks.isProxyHealthy()
    sendResult()
  }

  const stops = [repeat(clock, ASK_PROXY_EVERY_MS, askProxy), repeat(clock, READ_EVERY_MS, sendResult)]
  return () => {
    isStopped = true
    for (const stop of stops) stop()
  }
}

/** A proxy that has lost the API server still answers 200, so the speaker's watches stand for it. A missing permission says nothing about it. */
const isViewStale = (cluster: Cluster): boolean =>
  staleKinds(cluster).some(({ kind, why }) => (kind === 'Service' || kind === 'EndpointSlice') && why === 'Unavailable')

function repeat(clock: Clock, everyMs: number, run: () => unknown): () => void {
  const runAndWait = (): void => {
    cancel = clock.after(everyMs, runAndWait)
    run()
  }
  let cancel = clock.after(0, runAndWait)
  return () => cancel()
}
