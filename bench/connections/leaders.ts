/** Finds and moves the leaders of a cluster whose nodes are control planes. */
import { leaseName } from '@clarion/core'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { eventually } from '@clarion/lab/machine/eventually'
import type { KubeCluster, KubeNode } from '../../test/kubernetes/cluster.ts'
import { callEtcd } from '../../test/kubernetes/control-plane.ts'

const ELECTED_WITHIN_MS = 90_000

/** The holder of a Lease is the name of its pod or host, and a random suffix. */
async function readHolder({ kubectl }: KubeCluster, namespace: string, lease: string): Promise<string> {
  const identity = await kubectl(`-n ${namespace} get lease ${lease} -o jsonpath={.spec.holderIdentity}`)
  return identity.replace(/_.*/, '')
}

export async function findLeadingController(cluster: KubeCluster): Promise<KubeNode> {
  const pod = await readHolder(cluster, NAMESPACE, leaseName(''))
  return cluster.node(await cluster.kubectl(`-n ${NAMESPACE} get pod ${pod} -o jsonpath={.spec.nodeName}`))
}

/** Makes kube-controller-manager lead from one of these nodes. */
export async function moveManager(cluster: KubeCluster, to: readonly KubeNode[]): Promise<void> {
  const isThere = async () => to.includes(cluster.node(await readHolder(cluster, 'kube-system', 'kube-controller-manager')))
  if (await isThere()) return
  const others = cluster.nodes.filter((node) => !to.includes(node)).map(({ host }) => host)
  await cluster.withoutManagers(others, () => eventually('kube-controller-manager to move', isThere, ELECTED_WITHIN_MS))
}

export async function moveEtcdLeader({ nodes }: KubeCluster, to: KubeNode): Promise<void> {
  const readStatus = async ({ host }: KubeNode) => {
    const { header, leader } = JSON.parse(await callEtcd(host, 'maintenance/status', {}))
    return { host, id: header.member_id, leads: header.member_id === leader }
  }
  await eventually('the leader of etcd to move', async () => {
    const { id, leads } = await readStatus(to)
    const leader = leads ? undefined : (await Promise.all(nodes.map(readStatus))).find((member) => member.leads)
    if (leader !== undefined) await callEtcd(leader.host, 'maintenance/transfer-leadership', { targetID: id })
    return leads
  })
}
