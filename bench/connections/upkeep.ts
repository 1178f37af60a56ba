/**
 * The upkeep of nodes, during which nothing fails. How often an address moves depends on its order of the nodes, so the client uses one for
 * each of the six orders. Their policy is Local, so a connection breaks only if its address moves. Each run has new addresses, because a
 * load balancer without failback would begin it where the last one has ended.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { electionOrder } from '@clarion/lab/cluster/election'
import { faultsOf } from '@clarion/lab/network/faults'
import type { KubeCluster, KubeNode } from '../../test/kubernetes/cluster.ts'
import { cutPower } from '../../test/kubernetes/connections/power-cut.ts'
import { drainAndReboot } from '../../test/kubernetes/connections/reboot.ts'
import { LAN_POOL, renderService, waitForPods } from '../../test/kubernetes/connections/site.ts'
import { type Harm, startTraffic, type Traffic } from '../../test/kubernetes/connections/traffic.ts'
import { RETURN_WITHIN_MS } from './events.ts'

export const UPKEEP = { cordons: measureCordons, join: measureJoin, round: measureRound }

function measureCordons(cluster: KubeCluster): Promise<Harm> {
  return measureUpkeep(cluster, async (traffic) => {
    for (const { host } of cluster.nodes) {
      for (const verb of ['cordon', 'uncordon']) {
        await cluster.kubectl(`${verb} ${host.name}`)
        await traffic.waitForCalm()
      }
    }
  })
}

async function measureJoin(cluster: KubeCluster): Promise<Harm> {
  const node = cluster.node('n3')
  await cutPower(cluster, node)
  await cluster.kubectl(`delete node ${node.host.name}`)
  await cluster.kubectl(`delete pods --all-namespaces --field-selector spec.nodeName=${node.host.name} --force`)
  return measureUpkeep(cluster, () => joinCluster(cluster, node))
}

/** Resolves when the node has registered, and its pods are ready. */
async function joinCluster(cluster: KubeCluster, node: KubeNode): Promise<void> {
  faultsOf(cluster.lan).plugCable(node.host)
  await cluster.powerOn(node)
  await cluster.kubectl(`wait node ${node.host.name} --for=create --timeout=90s`)
  // Both programs have started without their Node. When it appears, kube-proxy can exit, and here no DaemonSet restarts it. The kubelet
  // backs off for two minutes before it reports the node as ready.
  await Promise.all([node.proxy.kill(), node.kubelet.kill()])
  cluster.startProxy(node)
  cluster.startKubelet(node)
  await waitForPods(cluster)
}

function measureRound(cluster: KubeCluster): Promise<Harm> {
  return measureUpkeep(cluster, async (traffic) => {
    for (const node of cluster.nodes) {
      await drainAndReboot(cluster, node, 'echo')
      await traffic.waitForCalm()
    }
  })
}

/** The client is watched until any failback would have come. */
async function measureUpkeep(cluster: KubeCluster, act: (traffic: Traffic) => Promise<void>): Promise<Harm> {
  const traffic = startTraffic(cluster, await exposeEachOrder(cluster))
  try {
    return await traffic.measureHarm(() => act(traffic).then(() => sleep(RETURN_WITHIN_MS)))
  } finally {
    await traffic.stop()
  }
}

/** Creates a Service for each order of the nodes, and returns their addresses. */
async function exposeEachOrder(cluster: KubeCluster): Promise<readonly string[]> {
  const { kubectl, lan } = cluster
  await waitForPods(cluster)
  await kubectl.apply(LAN_POOL)
  const taken = (await kubectl('get services -o jsonpath={.items[*].spec.loadBalancerIP}')).split(/\s+/)
  const free = Array.from({ length: 120 }, (_, i) => `192.0.2.${130 + i}`).filter((address) => !taken.includes(address))
  const orderOf = (address: string) => Array.from(electionOrder(lan, address), ({ name }) => name).join()
  const addresses = [...new Map(free.map((address) => [orderOf(address), address])).values()]
  const render = (address: string) =>
    renderService(`echo-${address.replaceAll('.', '-')}`, address, { externalTrafficPolicy: 'Local' })
  await kubectl.apply(addresses.map(render).join(''))
  await kubectl('wait service -l app=echo --for=jsonpath={.status.loadBalancer.ingress} --timeout=60s')
  return addresses
}
