/**
 * Checks this node as a cloud's load balancer would, and tells the worker, which gives the verdict. Nothing is sent to applications, so
 * their faults move nothing.
 */

import { readFileSync } from 'node:fs'
import { isDeepStrictEqual } from 'node:util'
import { type Cluster, staleKinds } from '@clarion/cluster'
import { whyUnfit } from '@clarion/core'
import type { Check, CheckResults } from '@clarion/heartbeat'
import { type Family, familyOf } from '@clarion/inet'
import type { Clock } from '@clarion/program'
import type { AnnouncerOptions } from '../announcer.ts'
import { JUST_BOOTED_MS } from '../proxy/readiness.ts'

const READ_EVERY_MS = 2_000
const ASK_PROXY_EVERY_MS = 5_000
/** The setting of the whole host, and that of one interface. IPv6 has the second one since Linux 6.17. */
const SYSCTLS = {
  ipv4: { host: 'ip_forward', one: 'forwarding' },
  ipv6: { host: 'conf/all/forwarding', one: 'force_forwarding' },
} as const

/** These never throw or reject. */
export interface NodeChecks {
  /** The family of the node's own address. */
  readonly family: Family
  readonly uptimeMs: number
  forwards(family: Family, nodeInterface: string | undefined): boolean
  isProxyHealthy(families: readonly Family[]): Promise<boolean>
}

interface WatchOptions extends Pick<AnnouncerOptions, 'node' | 'ignoreExcludeLB' | 'cluster' | 'clock' | 'send'> {
  /** The addresses that gossip was told to bind to. */
  readonly ownAddresses: readonly string[] | undefined
  readonly interfaceOf: (address: string) => string | undefined
}

/**
 * OpenShift turns the host's setting off, and forwards on chosen interfaces. Turning it off later clears theirs too, so a real fault still
 * shows. A host's setting that cannot be read is no fault.
 */
export function readForwarding(family: Family, nodeInterface: string | undefined, root = '/proc/sys/net'): boolean {
  const { host, one } = SYSCTLS[family]
  if (readSwitch(`${root}/${family}/${host}`) !== false) return true
  return nodeInterface !== undefined && readSwitch(`${root}/${family}/conf/${nodeInterface}/${one}`) === true
}

/** It reads at once, because a hung disk can occupy all threads of Node's pool. */
function readSwitch(path: string): boolean | undefined {
  try {
    return readFileSync(path, 'utf8').trim() !== '0'
  } catch {
    return undefined
  }
}

/** Returns the interface with the node's address. The speaker's pod has that address, and gossip usually binds to it. */
function findNodeInterface({ node, cluster, ownAddresses = [], interfaceOf }: WatchOptions): string | undefined {
  const pod = cluster.facts.speakers.values().find((one) => one.node === node)
  return (pod && interfaceOf(pod.ip)) ?? interfaceOf(ownAddresses[0] ?? '')
}

/** Returns a function that ends the checks. */
export function watchNode(checks: NodeChecks, options: WatchOptions): () => void {
  const { node, ignoreExcludeLB, cluster, clock, send } = options
  const otherFamily = checks.family === 'ipv4' ? 'ipv6' : 'ipv4'
  let isProxyHealthy: boolean | undefined
  let lacksRules = checks.uptimeMs < JUST_BOOTED_MS
  let sent: CheckResults | undefined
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
    const nodeInterface = findNodeInterface(options)
    if (!checks.forwards(checks.family, nodeInterface)) failed.push('ForwardingOff')
    if (needsOtherFamily() && !checks.forwards(otherFamily, nodeInterface)) failed.push('OtherFamilyOff')
    if (!isProxyHealthy) failed.push('ProxyUnhealthy')
    if (isViewStale(cluster)) failed.push('ClusterViewStale')
    return failed
  }

  const sendResult = (): void => {
    if (isProxyHealthy === undefined || isStopped) return
    const failed = listFailed()
    const results = failed && { failed, lacksRules }
    if (!isDeepStrictEqual(results, sent)) send({ type: 'checks', results })
    sent = results
  }

  const askProxy = async (): Promise<void> => {
    isProxyHealthy = await checks.isProxyHealthy(needsOtherFamily() ? [checks.family, otherFamily] : [checks.family])
    if (isProxyHealthy) lacksRules = false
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
