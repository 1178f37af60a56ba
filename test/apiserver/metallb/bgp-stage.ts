/** One API server with MetalLB's manifest, for comparing its speaker with Clarion's on the nodes of a routed LAN. */
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { metallbObject, serviceObjects } from '@clarion/lab/bgp/objects'
import { ROUTED_POOLS, type RoutedLan } from '@clarion/lab/bgp/routed-lan'
import { startRouter, whyNoRouter, withFrrFolder } from '@clarion/lab/bgp/routers'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { DIST, OWN_CPU_SHARE } from '@clarion/lab/cluster/programs'
import type { Lifetime } from '@clarion/lab/machine/lifetime'
import { type Program, start } from '@clarion/lab/machine/processes'
import { ensure } from '@clarion/lab/machine/requirements'
import type { Host } from '@clarion/lab/network/topology'
import { NODE_FLAG, NODE_SURROUNDINGS } from '../../../scripts/build.ts'
import { askKubectl } from '../kubernetes/ask-kubectl.ts'
import { type ApiServerLane, MERGE, openLane, SERVICES_AT } from '../support/lane.ts'
import { MANIFEST } from '../support/manifest.ts'
import { makeNode } from '../support/nodes.ts'
import { makeReachable } from '../support/reach.ts'
import { type BgpMode, manifestOf } from './manifest.ts'
import { metallbModule, whyNoMetalLB } from './module.ts'

export const SLICES_AT = '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices'

export interface BgpStage {
  readonly lane: ApiServerLane
  apply(objects: readonly object[]): void
  /** Applies a manifest without its webhooks, because no pod runs here. */
  install(kind: 'clarion' | BgpMode): void
  /** The Service has an endpoint on each node. */
  addService(name: string, ip: string): Promise<void>
  /** Speakers run without gossip, which BGP does not need. */
  startSpeaker(kind: 'clarion' | BgpMode, host: Host): Promise<Program>
}

export const whyNoFrrMode = (): string | undefined =>
  whyNoMetalLB() ??
  whyNoRouter('frr') ??
  ensure([{ command: '/usr/lib/frr/frr-reload.py', apt: 'frr-pythontools' }], console.error)

export async function openBgpStage({ nodes }: RoutedLan, lifetime: Lifetime, mode: BgpMode = 'native'): Promise<BgpStage> {
  const module = await metallbModule(console.log)
  const lane = await openLane({ bare: true })
  const kubectl = askKubectl(lane.server)
  const apply = (items: readonly object[]) =>
    void kubectl(['apply', '-f', '-'], JSON.stringify({ apiVersion: 'v1', kind: 'List', items }))
  const install: BgpStage['install'] = (kind) => {
    const objects = kind === 'clarion' ? MANIFEST : manifestOf(module, kind)
    apply(objects.filter((one) => one.kind !== 'ValidatingWebhookConfiguration'))
    kubectl(['wait', '--for=condition=Established', 'crd', '--all', '--timeout=30s'])
  }
  install(mode)
  apply([metallbObject('IPAddressPool', 'routed', { addresses: ROUTED_POOLS })])
  for (const node of nodes) await makeNode(lane, node)
  await makeReachable(lane.server.port, nodes, join(lane.server.folder, 'reach'), lifetime)
  const common = ['--namespace', NAMESPACE, '--kubeconfig', lane.server.kubeconfig('speaker')]
  return {
    lane,
    apply,
    install,
    async addService(name, ip) {
      const [service, slice] = serviceObjects(name, [ip], nodes)
      await lane.admin('POST', SERVICES_AT, service)
      await lane.admin('PATCH', `${SERVICES_AT}/${name}/status`, { status: service.status }, MERGE)
      await lane.admin('POST', SLICES_AT, slice)
    },
    async startSpeaker(kind, host) {
      const args = [...common, '--node-name', host.name, '--pod-name', `speaker-${host.name}`]
      const native = { name: `${kind} ${host.name}`, host, inside: OWN_CPU_SHARE, command: module.speaker, args }
      if (kind === 'native') return start(native, lifetime)
      if (kind === 'clarion')
        return start(
          { ...native, command: process.execPath, args: [NODE_FLAG, join(DIST, 'speaker.mjs'), ...args], env: NODE_SURROUNDINGS },
          lifetime,
        )
      const { folder, program: frr } = await startRouter('frr', host, '', lifetime)
      const shared = join(folder, 'reloader')
      mkdirSync(shared)
      const env = {
        METALLB_BGP_TYPE: 'frr',
        SHARED_VOLUME: shared,
        FRR_CONFIG_FILE: join(shared, 'frr.conf'),
        FRR_RELOADER_PID_FILE: join(shared, 'reloader.pid'),
      }
      const withReloader = ['sh', '-c', 'bash "$0" & exec "$@"', join(module.source, 'frr-tools', 'reloader', 'frr-reloader.sh')]
      const speaker = start({ ...native, inside: [...OWN_CPU_SHARE, ...withFrrFolder(folder), ...withReloader], env }, lifetime)
      // FRR runs in the speaker's pod, and ends with it.
      return { ...speaker, stop: (grace) => speaker.stop(grace).finally(frr.kill) }
    },
  }
}
