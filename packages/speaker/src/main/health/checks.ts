/**
 * Runs this node's health checks (IP forwarding, kube-proxy, access to the API server), as a cloud's load balancer would. The results go
 * to the worker, which decides whether the node is unhealthy. Applications are not probed, so their failures move no address.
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
/** The sysctls that enable forwarding for the whole `host`, and for `one` interface. IPv6 has the latter since Linux 6.17. */
const SYSCTLS = {
  ipv4: { host: 'ip_forward', one: 'forwarding' },
  ipv6: { host: 'conf/all/forwarding', one: 'force_forwarding' },
} as const

/** The checks' access to the host. No method throws or rejects. */
export interface NodeChecks {
  /** The family of the node's own address. */
  readonly family: Family
  readonly uptimeMs: number
  forwards(family: Family, nodeInterface: string | undefined): boolean
  isProxyHealthy(families: readonly Family[]): Promise<boolean>
}

interface WatchOptions extends Pick<AnnouncerOptions, 'node' | 'ignoreExcludeLB' | 'cluster' | 'clock' | 'send'> {
  /** The addresses that gossip was told to bind to. It is undefined if gossip is off. */
  readonly ownAddresses: readonly string[] | undefined
  /** Returns the name of this host's interface that has the address. */
  readonly interfaceOf: (address: string) => string | undefined
}

/**
 * Whether the node forwards this IP family, by the host's sysctl or by that of the node's interface. The latter counts because OpenShift
 * turns the host's setting off, and forwards on chosen interfaces. Turning the host's setting off later clears the interfaces' settings
 * too, so a real fault still shows. If the host's setting cannot be read, the check passes.
 */
export function readForwarding(family: Family, nodeInterface: string | undefined, root = '/proc/sys/net'): boolean {
  const { host, one: perInterface } = SYSCTLS[family]
  if (readSwitch(`${root}/${family}/${host}`) !== false) return true
  return nodeInterface !== undefined && readSwitch(`${root}/${family}/conf/${nodeInterface}/${perInterface}`) === true
}

/** Reads an on/off sysctl, or returns undefined if it cannot. The read is synchronous, because a hung disk can block Node's thread pool. */
function readSwitch(path: string): boolean | undefined {
  try {
    return readFileSync(path, 'utf8').trim() !== '0'
  } catch {
    return undefined
  }
}

/** Returns the interface with the node's address. The speaker's pod has that address, and gossip usually binds to it. */
function findNodeInterface({ node, cluster, ownAddresses = [], interfaceOf }: WatchOptions): string | undefined {
  const pod = cluster.facts.speakers.values().find((speaker) => speaker.node === node)
  return (pod && interfaceOf(pod.ip)) ?? interfaceOf(ownAddresses[0] ?? '')
}

/** Starts the periodic checks, and sends their results to the worker whenever they change. Returns a function that stops them. */
export function watchNode(checks: NodeChecks, options: WatchOptions): () => void {
  const { node, ignoreExcludeLB, cluster, clock, send } = options
  const otherFamily = checks.family === 'ipv4' ? 'ipv6' : 'ipv4'
  // Undefined until kube-proxy has been asked once. No result is sent before that.
  let isProxyHealthy: boolean | undefined
  // True from a boot until kube-proxy first passes its check. Until then the kernel may have no rules for Services.
  let lacksRules = checks.uptimeMs < JUST_BOOTED_MS
  let sent: CheckResults | undefined
  let isStopped = false

  /**
   * Whether this node and some Service both use the second IP family. Otherwise that family is not checked, because healthy nodes differ
   * in it, and some have no IPv6 at all.
   */
  const needsOtherFamily = (): boolean =>
    cluster.facts.nodes.get(node)?.networks?.some(({ family }) => family === otherFamily) === true &&
    cluster.facts.services.values().some(({ ips }) => ips.some((ip) => familyOf(ip) === otherFamily))

  /**
   * Returns the failed checks, or undefined if the node is labelled as excluded from load balancers, like a control plane node. Such
   * a node announces nothing, so it must not count as healthier than the others.
   */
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

/**
 * Whether the speaker's watch of Services or EndpointSlices cannot reach the API server. The node's kube-proxy then probably cannot reach
 * it either, but its health check answers 200 even so. A watch that only lacks a permission says nothing about kube-proxy, and does not
 * count.
 */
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
