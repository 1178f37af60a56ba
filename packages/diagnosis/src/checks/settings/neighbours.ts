/** Findings about other programs of the cluster: the load balancer of K3s, kube-router, Cilium, and taints that keep speakers away. */
import type { SpeakerState } from '@clarion/core'
import { CILIUM_IPAM } from '@clarion/core'
import { type Cidr, cidrLast, parseAddresses, parseCidr } from '@clarion/inet'
import type { ClusterConnection } from '../../cluster/connection.ts'
import {
  type CniRouter,
  type Container,
  type DaemonSet,
  listKubeRouters,
  type Neighbours,
  type Taint,
  type Toleration,
} from '../../cluster/read-neighbours.ts'
import { ifRead, isUnread } from '../../cluster/reading.ts'
import type { Settings } from '../../cluster/settings.ts'
import { nameSome } from '../../cluster/speaker-answers.ts'
import type { Evidence } from '../../evidence/evidence.ts'
import { isOnlyRouted } from '../../evidence/survey.ts'
import { type Finding, note, ok, problem, skipped } from '../finding.ts'
import { sharedRouterFindings } from './shared-router.ts'

type Cluster = Pick<ClusterConnection, 'facts' | 'settings'>
type CiliumConfig = Readonly<Record<string, string>>

const CILIUM_TAINT = 'node.cilium.io/agent-not-ready'
const PROXY_HEALTH_PORT = '10256'

export function checkNeighbours(evidence: Evidence): readonly Finding[] {
  const { connection: cluster, neighbours, states } = evidence
  if (cluster.client === undefined) return []
  if (isUnread(neighbours)) return [skipped(`K3s, kube-router and Cilium are not checked: ${neighbours.failure}`)]
  const { daemonSets, cilium } = neighbours
  const router = listKubeRouters(daemonSets).find((daemonSet) => isOn(daemonSet, 'run-service-proxy'))
  // If Cilium's settings could not be read, `cilium` is the error message.
  const config = typeof cilium === 'string' ? undefined : cilium?.config
  const hasKubeProxy = daemonSets.some(({ metadata }) => metadata.name === 'kube-proxy')
  const speaker = findSpeakerDaemonSet(cluster, daemonSets)?.spec.template.spec.containers[0]
  const findings = [...serviceLbFindings(daemonSets, cluster.settings)]
  if (router !== undefined) findings.push(...kubeRouterFindings(cluster, router))
  if (typeof cilium === 'string') findings.push(skipped(`Cilium is not checked: ${cilium}`))
  if (config !== undefined) {
    if (!isOnlyRouted(evidence)) findings.push(...hostFirewallFindings(cluster, config, states))
    findings.push(...vlanFindings(cluster, config, states))
  }
  if (!hasKubeProxy && waitsForProxy(speaker)) findings.push(...healthPortFindings(router, config))
  if (config !== undefined) findings.push(...taintFindings(config, speaker))
  return findings
}

export const describeNeighbours = ({ neighbours }: Evidence): readonly Finding[] =>
  isUnread(neighbours) || typeof neighbours.cilium === 'string'
    ? []
    : [ok('no setting of K3s, kube-router or Cilium is in the way')]

/** Reports that Cilium assigns IPs too. It reports nothing if Clarion has a class, because Cilium ignores such Services. */
export function findOtherAllocator({ neighbours, connection }: Evidence): readonly Finding[] {
  const cilium = ifRead(neighbours)?.cilium
  const pools = typeof cilium === 'object' ? cilium.pools : []
  if (pools.length === 0 || connection.settings.lbClass) return []
  const message = `CiliumLoadBalancerIPPool ${nameSome(pools)} turns on its address management, which removes or replaces the IPs of all Services without a class`
  return [{ level: 'problem', name: 'Cilium', state: 'assigns IPs too', message, remedy: CILIUM_IPAM.remedy }]
}

export function checkKubeRouterPeers({ connection, neighbours }: Evidence): readonly Finding[] {
  const hasPeers = connection.client !== undefined && Boolean(connection.facts.config.bgp?.peers.length)
  if (isUnread(neighbours)) return hasPeers ? [skipped('it cannot be read whether kube-router peers with the same routers')] : []
  const rivals = listKubeRouters(neighbours.daemonSets).flatMap((daemonSet) => listRivals(daemonSet, neighbours.annotatedRouters))
  return sharedRouterFindings(connection, 'kube-router', rivals)
}

/**
 * Returns the nodes on which the DaemonSet wants a speaker, or undefined if it is not found or has a node affinity. The taints
 * `node.kubernetes.io/*` are ignored, because Kubernetes adds tolerations for most of them to the pods of a DaemonSet. It adds
 * none for `out-of-service`, and those for `not-ready` and `unreachable` cover only the effect NoExecute.
 */
export function findWantedNodes(cluster: Cluster, { daemonSets, taints }: Neighbours): ReadonlySet<string> | undefined {
  const pod = findSpeakerDaemonSet(cluster, daemonSets)?.spec.template.spec
  if (pod === undefined || pod.affinity?.nodeAffinity !== undefined) return undefined
  const isSelected = (node: string): boolean =>
    Object.entries(pod.nodeSelector).every(([key, value]) => cluster.facts.nodes.get(node)?.labels.get(key) === value)
  const keepsSpeakerOff = (taint: Taint): boolean =>
    taint.effect !== 'PreferNoSchedule' &&
    !taint.key.startsWith('node.kubernetes.io/') &&
    !pod.tolerations.some((toleration) => tolerates(toleration, taint))
  return new Set([...taints].flatMap(([node, all]) => (isSelected(node) && !all.some(keepsSpeakerOff) ? node : [])))
}

function tolerates({ key, operator, value = '', effect }: Toleration, taint: Taint): boolean {
  if ((effect && effect !== taint.effect) || (key && key !== taint.key)) return false
  return operator === 'Exists' || value === (taint.value ?? '')
}

function findSpeakerDaemonSet(
  { settings: { namespace, speakerLabels } }: Cluster,
  daemonSets: readonly DaemonSet[],
): DaemonSet | undefined {
  const wanted = speakerLabels.split(',').map((label) => label.split(/==?/))
  return daemonSets.find(
    ({ metadata, spec }) =>
      metadata.namespace === namespace && wanted.every(([key = '', value]) => spec.template.metadata.labels[key] === value),
  )
}

/** Detects ServiceLB, the load balancer of K3s, by the DaemonSet that it makes for each Service without a class. */
function serviceLbFindings(daemonSets: readonly DaemonSet[], { lbClass }: Settings): readonly Finding[] {
  const services = daemonSets.flatMap(({ metadata }) => metadata.labels['svccontroller.k3s.cattle.io/svcname'] ?? [])
  if (services.length === 0 || lbClass) return []
  const message = `the load balancer of K3s handles ${nameSome(services)} too, and writes the addresses of nodes as external IPs`
  return [problem(message, 'start every K3s server with --disable=servicelb')]
}

/** Finds the pools outside kube-router's --loadbalancer-ip-range, whose IPs its service proxy ignores since version 2.8. */
function kubeRouterFindings({ facts }: Cluster, router: Container): readonly Finding[] {
  // The pattern matches the image tags 0.x, 1.x and 2.0 to 2.7. An image without a version counts as new.
  const acceptsAnyIp = /:v?([01]\.|2\.[0-7](\D|$))/.test(router.image.split('/').at(-1)?.split('@')[0] ?? '')
  if (acceptsAnyIp || !isOn(router, 'strict-external-ip-validation')) return []
  const ranges = readFlag(router, 'loadbalancer-ip-range').flatMap((list) =>
    list.split(',').flatMap((text) => parseCidr(text) ?? []),
  )
  const isAllowed = (entry: string): boolean => {
    const cidrs = parseAddresses(entry)
    return 'fault' in cidrs || cidrs.every((cidr) => covers(ranges, cidr))
  }
  const outside = facts.config.pools.filter(({ spec }) => !spec.addresses.every(isAllowed)).map(({ name }) => name)
  if (outside.length === 0) return []
  const message = `kube-router forwards no address outside its ranges, which do not cover the pool ${nameSome(outside)}`
  return [problem(message, 'add the networks of the pools to --loadbalancer-ip-range of kube-router')]
}

/** Lists the routers with which kube-router peers, from its flag and from the annotations of Nodes. */
function listRivals(kubeRouter: Container, annotated: readonly CniRouter[]): readonly CniRouter[] {
  if (!isOn(kubeRouter, 'run-router')) return []
  const byFlag = readFlag(kubeRouter, 'peer-router-ips').flatMap((list) => list.split(','))
  return [...byFlag.map((address) => ({ setting: '--peer-router-ips', address })), ...annotated]
}

/** Whether the ranges together contain every address of `cidr`. */
function covers(ranges: readonly Cidr[], cidr: Cidr): boolean {
  let firstUncovered = cidr.first
  for (const range of ranges.toSorted((a, b) => Number(a.first - b.first)))
    if (range.family === cidr.family && range.first <= firstUncovered && firstUncovered <= cidrLast(range))
      firstUncovered = cidrLast(range) + 1n
  return firstUncovered > cidrLast(cidr)
}

/** Reports that Cilium's host firewall drops heartbeats, unless the speakers say that they hear heartbeats, or send none. */
function hostFirewallFindings({ facts }: Cluster, config: CiliumConfig, states: readonly SpeakerState[]): readonly Finding[] {
  const isDeaf = states.length === 0 || states.some(({ heartbeatsFrom }) => heartbeatsFrom?.items.length === 0)
  if (config['enable-host-firewall'] !== 'true' || facts.speakers.size < 2 || !isDeaf) return []
  const remedy = 'set hostFirewall.enabled=false for Cilium, or speaker.fastFailureDetection=false to do without heartbeats'
  return [problem('the host firewall of Cilium drops heartbeats, so failover takes seconds', remedy)]
}

/**
 * Finds the VLAN interfaces that Cilium does not manage, and whose frames it therefore drops. The VLAN's tag is guessed from the
 * interface's name, such as eth0.20 or vlan20.
 */
function vlanFindings({ facts }: Cluster, config: CiliumConfig, states: readonly SpeakerState[]): readonly Finding[] {
  const listOf = (key: string): readonly string[] => config[key]?.match(/[^\s,"[\]]+/g) ?? []
  const bypassed = listOf('vlan-bpf-bypass')
  const devices = listOf('devices')
  const names = new Set([
    ...facts.config.l2Advertisements.flatMap(({ spec }) => spec.interfaces),
    ...states.flatMap(({ addresses }) => addresses.items.flatMap(({ interfaces }) => interfaces)),
  ])
  return [...names].flatMap((name) => {
    const tag = /(?:\.|^vlan)(\d+)$/.exec(name)?.[1]
    if (tag === undefined || bypassed.includes('0') || bypassed.includes(tag) || isManaged(name, devices)) return []
    const remedy = `add ${tag} to bpf.vlanBypass of Cilium, or 0 for all tags if a node has more than five VLANs`
    return devices.length > 0
      ? problem(`Cilium does not manage ${name}, so it drops the frames of VLAN ${tag} on a NIC that it manages`, remedy)
      : skipped(`Cilium drops the frames of VLAN ${tag} unless it has detected ${name} at its start. To be safe, ${remedy}`)
  })
}

/** Whether Cilium's `devices` has the interface. A trailing `+` is a wildcard. */
const isManaged = (name: string, devices: readonly string[]): boolean =>
  devices.some((device) => (device.endsWith('+') ? name.startsWith(device.slice(0, -1)) : name === device))

/**
 * Notes if kube-router or Cilium answers on kube-proxy's health port. Both do so before they forward anything, which ends a
 * speaker's wait too early. Without an answer on that port, a speaker waits 30 s after a boot.
 */
function healthPortFindings(router: Container | undefined, cilium: CiliumConfig | undefined): readonly Finding[] {
  const noteEarlyAnnouncement = (program: string, remedy: string) => [
    note(
      `${program} reports health on port ${PROXY_HEALTH_PORT} before it has any rule, so a speaker may announce too early after a boot. ${remedy}`,
    ),
  ]
  if (router !== undefined && readFlag(router, 'health-port').at(-1) === PROXY_HEALTH_PORT)
    return noteEarlyAnnouncement('kube-router', 'Give kube-router and its probes another --health-port')
  if (cilium?.['kube-proxy-replacement-healthz-bind-address']?.endsWith(`:${PROXY_HEALTH_PORT}`))
    return noteEarlyAnnouncement('Cilium', 'Unset its kubeProxyReplacementHealthzBindAddr')
  return []
}

/**
 * Notes the settings that keep a speaker from waiting for Cilium's agent after a boot. The speaker waits while Cilium taints the node.
 * A configuration from Cilium's chart always has the taint's name, and it lacks `set-cilium-node-taints` if tainting is off.
 */
function taintFindings(config: CiliumConfig, speaker: Container | undefined): readonly Finding[] {
  const taint = config['agent-not-ready-taint-key']
  if (taint === undefined) return []
  const noteEarlyAnnouncement = (cause: string, remedy: string) => [
    note(`${cause}, so after a boot a speaker may announce before Cilium forwards. ${remedy}`),
  ]
  if (!waitsForProxy(speaker))
    return noteEarlyAnnouncement('--wait-for-proxy=false makes the speakers ignore Cilium’s taint', 'Remove that flag')
  if (config['set-cilium-node-taints'] !== 'true')
    return noteEarlyAnnouncement('Cilium does not taint a node whose agent is not ready', 'Set its operator.setNodeTaints=true')
  return taint === CILIUM_TAINT
    ? []
    : noteEarlyAnnouncement(`speakers do not know Cilium’s taint ${taint}`, 'Unset its agentNotReadyTaintKey')
}

const waitsForProxy = (speaker: Container | undefined): boolean =>
  speaker === undefined ||
  (isOn(speaker, 'wait-for-proxy') &&
    !speaker.env.some(({ name, value }) => name === 'CLARION_WAIT_FOR_PROXY' && value === 'false'))

/** Returns the values of `--name=value` and `--name value`. */
function readFlag({ command, args }: Container, name: string): readonly string[] {
  const words = [...command, ...args]
  return words.flatMap((word, i) => {
    if (word === `--${name}`) return words[i + 1] ?? ''
    return word.startsWith(`--${name}=`) ? word.slice(name.length + 3) : []
  })
}

/** Reads a switch that is on by default. */
const isOn = (container: Container, name: string): boolean => !/^(false|f|0)$/i.test(readFlag(container, name).at(-1) ?? '')
