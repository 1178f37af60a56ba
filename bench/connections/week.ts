/** The events of an ordinary week, for a client of Traefik. Each leaves the cluster whole. */
import { setTimeout as sleep } from 'node:timers/promises'
import { faultsOf } from '@clarion/lab/network/faults'
import { EXCLUDE_LABEL } from '../../packages/core/src/announce/candidates.ts'
import type { KubeCluster, KubeNode } from '../../test/kubernetes/cluster.ts'
import {
  asDeployment,
  type Ingress,
  type IngressEvent,
  type IngressValues,
  RECIPE,
  scaleIngressDown,
  updateIngress,
} from '../../test/kubernetes/connections/ingress.ts'
import { findOwner, updateSpeakers, waitForPods } from '../../test/kubernetes/connections/site.ts'

const SHUTDOWN_MS = 5_000
const BOOT_MS = 10_000

export const WEEK: Readonly<Record<string, readonly [IngressValues, IngressEvent]>> = {
  recipe: [RECIPE, updateIngress],
  'one-replica': [asDeployment(1, true), updateIngress],
  'two-replicas': [asDeployment(2, true), updateIngress],
  'scale-down': [asDeployment(2, true), scaleIngressDown],
  'one-replica-abrupt': [asDeployment(1, false), updateIngress],
  'two-replicas-abrupt': [asDeployment(2, false), updateIngress],
  'scale-down-abrupt': [asDeployment(2, false), scaleIngressDown],
  speakers: [RECIPE, ({ cluster }) => updateSpeakers(cluster)],
  cordon: [RECIPE, cordonOwner],
  reboots: [RECIPE, (ingress) => rebootAll(ingress, false)],
  'reboots-excluded': [RECIPE, (ingress) => rebootAll(ingress, true)],
}

/** With BGP each node has a share of the traffic. */
async function cordonOwner({ cluster, address, traffic }: Ingress): Promise<void> {
  const { name } = (await findOwner(cluster, [address])) ?? cluster.lan.node('n1')
  for (const verb of ['cordon', 'uncordon']) {
    await cluster.kubectl(`${verb} ${name}`)
    await traffic.waitForCalm()
  }
}

async function rebootAll({ cluster, traffic }: Ingress, excludes: boolean): Promise<void> {
  for (const node of cluster.nodes) {
    if (excludes) await cluster.kubectl(`label node ${node.host.name} ${EXCLUDE_LABEL}=`)
    await cluster.kubectl(`drain ${node.host.name} --ignore-daemonsets --delete-emptydir-data --timeout=120s`)
    await reboot(cluster, node)
    await cluster.kubectl(`uncordon ${node.host.name}`)
    await waitForPods(cluster)
    if (excludes) await cluster.kubectl(`label node ${node.host.name} ${EXCLUDE_LABEL}-`)
    await traffic.waitForCalm()
  }
}

/** The machine's programs and containers get SIGTERM at once, as without the kubelet's graceful node shutdown. */
async function reboot(cluster: KubeCluster, node: KubeNode): Promise<void> {
  const faults = faultsOf(cluster.lan)
  const ingress = `pods -l app=ingress --field-selector spec.nodeName=${node.host.name}`
  node.machine.terminateAll()
  await sleep(SHUTDOWN_MS)
  faults.pullCable(node.host)
  await Promise.all([node.machine.powerOff(), sleep(BOOT_MS)])
  faults.plugCable(node.host)
  await cluster.powerOn(node)
  // The pods count as ready until the new kubelet has reported them.
  await cluster.kubectl(`wait ${ingress} --for=jsonpath={.status.containerStatuses[0].restartCount}=1 --timeout=120s`)
}
