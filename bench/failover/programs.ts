/** The columns of the tables that compare Clarion with others. Each program has its default settings. */
import { randomBytes } from 'node:crypto'
import { join } from 'node:path'
import { secretObject } from '@clarion/lab/bgp/objects'
import { prepareCluster, type ServiceIps, waitForMembers, writeServices } from '@clarion/lab/cluster/announce-services'
import { NAMESPACE, SPEAKER_LABELS } from '@clarion/lab/cluster/manifests'
import { DIST, OWN_CPU_SHARE } from '@clarion/lab/cluster/programs'
import type { Lifetime } from '@clarion/lab/machine/lifetime'
import { nodeProgram, start } from '@clarion/lab/machine/processes'
import { DOCUMENTATION, type Lan } from '@clarion/lab/network/topology'
import { makeObject } from '../../test/apiserver/metallb/metallb.ts'
import { MERGE, openLane, SERVICES_AT, serviceObject } from '../../test/apiserver/support/lane.ts'
import { makeNode, makeServed } from '../../test/apiserver/support/nodes.ts'
import { makeReachable } from '../../test/apiserver/support/reach.ts'
import { prepareKeepalived, prepareMetalLB } from './contenders.ts'

export interface Program {
  /** Its nodes share the IPs. Otherwise one node has all. */
  readonly spreads: boolean
  /** Returns the function that ends what the lifetime does not end. `further` has objects of MetalLB's kinds. */
  start(
    lan: Lan,
    services: ServiceIps,
    lifetime: Lifetime,
    further?: readonly object[],
  ): Promise<(() => Promise<unknown>) | undefined>
}

export const PROGRAMS: Readonly<Record<string, Program>> = {
  Clarion: {
    spreads: true,
    async start({ nodes }, services, lifetime, further = []) {
      const programs = prepareCluster(nodes, lifetime)
      programs.write('further.json', JSON.stringify({ apiVersion: 'v1', kind: 'List', items: further }))
      await waitForMembers(nodes.map((node) => programs.speaker(node)))
      writeServices(programs, services)
      return undefined
    },
  },
  MetalLB: {
    spreads: true,
    async start(lan, services, lifetime, further) {
      const { begin, end } = await prepareMetalLB(lan, services, lifetime, further)
      for (const node of lan.nodes) begin(node)
      return end
    },
  },
  keepalived: {
    spreads: false,
    start: async (lan, services, lifetime) => void lan.nodes.map(prepareKeepalived(services.flat(), lifetime)),
  },
}

/** Its Services get their IPs from this function, so that no controller has to run. */
export const CLARION_AT_API_SERVER: Program = {
  spreads: true,
  async start({ nodes }, services, lifetime) {
    const lane = await openLane()
    const { folder, kubeconfig, port } = lane.server
    const secret = secretObject('memberlist', { secretkey: randomBytes(16).toString('base64') })
    await lane.admin('POST', `/api/v1/namespaces/${NAMESPACE}/secrets`, secret)
    await makeObject(lane, 'IPAddressPool', 'lan', { addresses: DOCUMENTATION.pools })
    await makeObject(lane, 'L2Advertisement', 'lan', {})
    for (const node of nodes) await makeNode(lane, node)
    await makeReachable(port, nodes, join(folder, 'reach'), lifetime)
    const env = { METALLB_NAMESPACE: NAMESPACE }
    const common = ['--kubeconfig', kubeconfig('speaker'), '--ml-labels', SPEAKER_LABELS]
    const speakers = nodes.map((host) => {
      const words = nodeProgram(join(DIST, 'speaker.mjs'), [...common, '--node-name', host.name, '--ml-bindaddr', host.ip])
      return start({ name: `speaker ${host.name}`, host, inside: OWN_CPU_SHARE, env, ...words }, lifetime)
    })
    await waitForMembers(speakers)
    for (const [i, ips] of services.entries()) {
      await makeServed(
        { lane, makeService: (name, spec) => lane.admin('POST', SERVICES_AT, serviceObject(name, spec)) },
        `s${i}`,
        nodes,
      )
      const status = { loadBalancer: { ingress: ips.map((ip) => ({ ip })) } }
      await lane.admin('PATCH', `${SERVICES_AT}/s${i}/status`, { status }, MERGE)
    }
    return () => lane.end()
  },
}
