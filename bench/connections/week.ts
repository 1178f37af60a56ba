/** The events of an ordinary week, for a client of Traefik. Each leaves the cluster whole. */
import { EXCLUDE_LABEL } from '../../packages/core/src/announce/candidates.ts'
import {
  asDeployment,
  type Ingress,
  type IngressEvent,
  type IngressValues,
  RECIPE,
  scaleIngressDown,
  updateIngress,
} from '../../test/kubernetes/connections/ingress.ts'
import { drainAndReboot } from '../../test/kubernetes/connections/reboot.ts'
import { findOwner, updateSpeakers } from '../../test/kubernetes/connections/site.ts'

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
    await drainAndReboot(cluster, node, 'ingress')
    if (excludes) await cluster.kubectl(`label node ${node.host.name} ${EXCLUDE_LABEL}-`)
    await traffic.waitForCalm()
  }
}
