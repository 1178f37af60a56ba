/**
 * A dual-stack cluster with Kubernetes' default timers and an echo pod on each node. The watcher of the LAN is the client's router.
 *
 *     client ── 198.51.100.0/24 ── router ── LAN ── n1, n2, n3, control plane
 */
import assert from 'node:assert/strict'
import { electionOrder } from '@clarion/lab/cluster/election'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { ipBatch, run } from '@clarion/lab/machine/run'
import { type Host, type Lan, setSysctl } from '@clarion/lab/network/topology'
import { ROOT } from '../../../scripts/tools.ts'
import { ownerSeenBy, POOL, POOL_MANIFEST } from '../clarion.ts'
import { type ClusterOptions, type KubeCluster, openCluster } from '../cluster.ts'
import { openClusterHelm } from '../helm.ts'
import { WEB_IMAGE } from '../images.ts'
import type { ProxyMode } from '../kube-proxy.ts'

const POOL6 = '2001:db8:1:0:8000::/80'
export const GOSSIP_PORT = 7946
export const ROUTED_POOL = '203.0.113.0/24'
export const LAN_POOL = `${POOL_MANIFEST.replace(POOL, `${POOL}', '${POOL6}`)}spec: {ipAddressPools: [lan]}`
export const SPEAKERS = `-n ${NAMESPACE} -l app.kubernetes.io/component=speaker`

/** The Helm values that keep connections. */
export const OPTIONS_ON = {
  markPodsOfLostNodes: { enabled: true },
}

/** A drain does not evict the pods of a DaemonSet, so only the load balancer can break their connections. */
const ECHO_PODS = `apiVersion: apps/v1
kind: DaemonSet
metadata: {name: echo}
spec:
  selector: {matchLabels: {app: echo}}
  template:
    metadata: {labels: {app: echo}}
    spec:
      containers: [{name: echo, image: '${WEB_IMAGE}', resources: {requests: {cpu: 500m}}}]
`

export async function openSite(mode: ProxyMode, shape: ClusterOptions = {}): Promise<KubeCluster> {
  const cluster = await openCluster(mode, { ...shape, isDualStack: true, hasDefaultTimers: true })
  try {
    putClientBehindRouter(cluster.lan)
    await cluster.kubectl.apply(ECHO_PODS)
    return cluster
  } catch (failure) {
    await cluster.end()
    throw failure
  }
}

function putClientBehindRouter({ client, watcher: router, nodes }: Lan): void {
  const [v4, v6] = ['198.51.100.', '2001:db8:2::']
  ipBatch(undefined, [`link add eth1 netns ${client.ns} type veth peer name eth1 netns ${router.ns}`])
  for (const [i, { ns }] of [router, client].entries())
    ipBatch(ns, ['link set eth1 up', `address add ${v4}${i + 1}/24 dev eth1`, `address add ${v6}${i + 1}/64 dev eth1 nodad`])
  for (const name of ['ipv4/ip_forward', 'ipv6/conf/all/forwarding', 'ipv4/fib_multipath_hash_policy'])
    setSysctl(router.ns, name, 1)
  ipBatch(client.ns, [`route add ${POOL} via ${v4}1`, `route add ${ROUTED_POOL} via ${v4}1`, `route add ${POOL6} via ${v6}1`])
  for (const { ns } of nodes) ipBatch(ns, [`route add ${v4}0/24 via ${router.ip}`, `route add ${v6}/64 via ${router.ip6}`])
}

export async function installChart(cluster: KubeCluster, values: object, checkout = ROOT): Promise<void> {
  const helm = openClusterHelm(cluster, NAMESPACE)
  await helm(
    `install clarion ${checkout}/charts/clarion --create-namespace --wait --timeout 180s --values -`,
    JSON.stringify(values),
  )
}

export const renderService = (name: string, address: string, spec: object = {}): string =>
  JSON.stringify({
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name, labels: { app: 'echo' } },
    spec: { type: 'LoadBalancer', loadBalancerIP: address, selector: { app: 'echo' }, ports: [{ port: 7 }], ...spec },
  })

/** Creates Services with IPv4, IPv6 and policy Local. Their addresses have one order of election, so one fault hits all three. */
export async function exposeEchoes(cluster: KubeCluster): Promise<readonly string[]> {
  const { kubectl, lan } = cluster
  const listAddresses = (prefix: string) =>
    Array.from({ length: 100 }, (_, i) => `${prefix}${130 + i}`).filter((address) =>
      electionOrder(lan, address).every((node, rank) => node === lan.nodes[rank]),
    )
  const [[ipv4, local], [ipv6]] = [listAddresses('192.0.2.'), listAddresses('2001:db8:1:0:8000::')]
  assert.ok(ipv4 !== undefined && ipv6 !== undefined && local !== undefined)
  await waitForPods(cluster)
  await kubectl.apply(LAN_POOL)
  await kubectl.apply(
    renderService('ipv4', ipv4) +
      renderService('ipv6', ipv6, { ipFamilies: ['IPv6'] }) +
      renderService('local', local, { externalTrafficPolicy: 'Local' }),
  )
  await kubectl('wait service -l app=echo --for=jsonpath={.status.loadBalancer.ingress} --timeout=60s')
  return [ipv4, ipv6, local]
}

/** Resolves when all pods of the echo and the load balancer are ready and up to date. */
export async function waitForPods({ kubectl }: KubeCluster): Promise<void> {
  await kubectl('wait node --all --for=condition=Ready --timeout=180s')
  for (const namespace of ['default', NAMESPACE])
    await kubectl(`-n ${namespace} rollout status daemonset,deployment --timeout=180s`)
}

export async function updateSpeakers({ kubectl }: KubeCluster): Promise<void> {
  await kubectl(`rollout restart daemonset ${SPEAKERS}`)
  await kubectl(`rollout status daemonset ${SPEAKERS} --timeout=180s`)
}

/** The node to which the router sends the packets of all the addresses, if there is one such node. */
export async function findOwner(cluster: KubeCluster, addresses: readonly string[]): Promise<Host | undefined> {
  const owners = await Promise.all(addresses.map((address) => ownerSeenBy(cluster, cluster.lan.watcher, address)))
  return cluster.lan.nodes.find(({ name }) => owners.every((owner) => owner === name))
}

/** Returns the id of the process that has the gossip port in the node's network namespace. */
export function findSpeaker({ ns, name }: Host): number {
  const listener = run('ss', ['--net', ns, '-ltnp', `sport = ${GOSSIP_PORT}`])
  return Number(/pid=(\d+)/.exec(listener)?.[1] ?? assert.fail(`${name} has no speaker`))
}
