/**
 * The Service `kubernetes` as a LoadBalancer, by the command of the manual, with three control planes and the real kube-proxy. As the manual
 * demands, the nodes' programs reach the API another way: by a fourth server, which is no endpoint.
 */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { eventually } from '@clarion/lab/machine/eventually'
import { start } from '@clarion/lab/machine/processes'
import { ensure } from '@clarion/lab/machine/requirements'
import { type Host, setSysctl } from '@clarion/lab/network/topology'
import { openPageFolder } from '../../handbook/folder.ts'
import { readCommands } from '../../kubernetes/shell.ts'
import { ADVERTISEMENT } from '../doctor/healthy-rows.ts'
import { openSite, type Site } from '../doctor/site.ts'
import { whyNoKubectl } from '../kubernetes/kubectl.ts'
import { installOldestKubernetes } from '../kubernetes/oldest.ts'
import { saidToAnswer } from '../support/nodes.ts'
import { makeReachable } from '../support/reach.ts'
import { CURL, type Death, measureOutage, type Outage, openControlPlanes, PAGE, SETTLES_WITHIN_MS } from './control-planes.ts'

export const SERVICE_IP = '192.0.2.129'
const SLICE_AT = '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/kubernetes'
/** The limits of connection tracking are shared by all namespaces, so kube-proxy must leave them alone. */
const PROXY_FLAGS = [
  '--proxy-mode=nftables',
  '--conntrack-max-per-core=0',
  '--conntrack-tcp-timeout-established=0',
  '--conntrack-tcp-timeout-close-wait=0',
]

export interface ServiceRecipe {
  readonly site: Site
  /** Resolves when all three servers are endpoints, and the client's connections to the IP work. */
  awaitServed(): Promise<void>
  /** No API server runs for a moment. */
  restartAllServers(): Promise<void>
  /** Lets the node that announces the IP die, or its server, and repairs it afterwards. */
  measure(death: Death): Promise<Outage>
}

/** kube-proxy comes with the oldest Kubernetes, so that no test has to build it. */
export function whyNoServiceRecipe(): string | undefined {
  if (installOldestKubernetes(console.error) === undefined) return 'kube-proxy comes from conda-forge, which needs micromamba.'
  return whyNoKubectl() ?? ensure([CURL], console.error)
}

/** The caller ends `site.stage`. */
export async function openServiceRecipe(): Promise<ServiceRecipe> {
  const site = await openSite()
  return setUpRecipe(site).catch(async (failure: unknown) => {
    await site.stage.end()
    throw failure
  })
}

async function setUpRecipe(site: Site): Promise<ServiceRecipe> {
  const { stage, lan, faults } = site
  const { lane, lifetime } = stage
  const kubeconfig = lane.server.kubeconfig('admin')
  await makeReachable(lane.server.etcdPort, lan.nodes, join(lane.server.folder, 'reach-etcd'), lifetime)
  const planes = await openControlPlanes(lane.server, lan, lifetime)
  const command = join(installOldestKubernetes(console.error) ?? '', 'kube-proxy')
  for (const host of lan.nodes) {
    setSysctl(host.ns, 'ipv4/ip_forward', 1)
    const args = [`--kubeconfig=${kubeconfig}`, `--hostname-override=${host.name}`, ...PROXY_FLAGS]
    start({ name: `kube-proxy ${host.name}`, host, command, args }, lifetime)
  }
  await site.apply(ADVERTISEMENT)
  await Promise.all([site.startController(), site.startSpeakers()])
  const awaitReady = (): Promise<unknown> => eventually('ready programs', site.probePods, SETTLES_WITHIN_MS, 500)
  await awaitReady()
  const { code, printed } = await openPageFolder(kubeconfig, lifetime).run(readCommands(PAGE, 'Use a Service').join(''))
  assert.equal(code, 0, printed)

  const awaitEndpoints = (nodes: readonly Host[]): Promise<unknown> =>
    eventually(
      `the endpoints ${nodes.map(({ name }) => name)}`,
      async () => {
        const { text } = await lane.ask('GET', SLICE_AT)
        return lan.nodes.every((node) => text.includes(`"${node.ip}"`) === nodes.includes(node))
      },
      SETTLES_WITHIN_MS,
      250,
    )
  const measureDuring = (fault: () => Promise<unknown>): Promise<Outage> =>
    measureOutage({ url: `https://${SERVICE_IP}/version`, token: lane.server.token('viewer') }, lan.client, lifetime, fault)
  const findOwner = async (): Promise<Host | undefined> => {
    const [name, another] = await saidToAnswer(stage, 'kubernetes')
    return name === undefined || another !== undefined ? undefined : lan.node(name)
  }

  return {
    site,
    async awaitServed() {
      await awaitEndpoints(lan.nodes)
      await measureDuring(awaitReady)
    },
    async restartAllServers() {
      await Promise.all([lane.server.stop(), ...lan.nodes.map((node) => planes.serverOn(node).stop())])
      await Promise.all([lane.server.start(), planes.startServers(lan.nodes)])
    },
    async measure(death) {
      await awaitEndpoints(lan.nodes)
      const owner = await eventually('one owner', findOwner, SETTLES_WITHIN_MS)
      const outage = await measureDuring(async () => {
        if (death === 'power lost') faults.pullCable(owner)
        planes.serverOn(owner).signal(death === 'server hangs' ? 'SIGSTOP' : 'SIGKILL')
        if (death === 'power lost') await site.stop(owner.name, 'kill')
        await awaitEndpoints(lan.nodes.filter((node) => node !== owner))
      })
      await planes.serverOn(owner).kill()
      if (death === 'power lost') {
        faults.plugCable(owner)
        await site.startSpeakers([owner.name])
      }
      await planes.startServers([owner])
      await awaitReady()
      return outage
    },
  }
}
