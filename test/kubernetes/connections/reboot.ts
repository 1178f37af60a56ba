import { setTimeout as sleep } from 'node:timers/promises'
import { faultsOf } from '@clarion/lab/network/faults'
import type { KubeCluster, KubeNode } from '../cluster.ts'
import { waitForPods } from './site.ts'

const SHUTDOWN_MS = 5_000
const BOOT_MS = 10_000

/**
 * Drains the node, reboots it, and uncordons it. The machine's programs and containers get SIGTERM at once, as without the kubelet's graceful
 * node shutdown. `app` is the label of a DaemonSet, whose pod shows when the node is back.
 */
export async function drainAndReboot(cluster: KubeCluster, node: KubeNode, app: string): Promise<void> {
  const faults = faultsOf(cluster.lan)
  const { name } = node.host
  const pod = `pods -l app=${app} --field-selector spec.nodeName=${name}`
  const restartCount = '.status.containerStatuses[0].restartCount'
  await cluster.kubectl(`drain ${name} --ignore-daemonsets --delete-emptydir-data --timeout=120s`)
  const restarts = Number(await cluster.kubectl(`get ${pod} -o jsonpath={.items[0]${restartCount}}`))
  node.machine.terminateAll()
  await sleep(SHUTDOWN_MS)
  faults.pullCable(node.host)
  await Promise.all([node.machine.powerOff(), sleep(BOOT_MS)])
  faults.plugCable(node.host)
  await cluster.powerOn(node)
  // The pods count as ready until the new kubelet has reported them.
  await cluster.kubectl(`wait ${pod} --for=jsonpath={${restartCount}}=${restarts + 1} --timeout=120s`)
  await cluster.kubectl(`uncordon ${name}`)
  await waitForPods(cluster)
}
