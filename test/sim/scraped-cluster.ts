/** A simulated cluster whose metrics a test reads whole: three nodes, six Services, and a controller that marks the pods of lost nodes. */

import { DONE, refuse } from '@clarion/cluster'
import { type ControllerMetrics, controllerMetrics } from '@clarion/controller'
import type { MarkingFacts } from '@clarion/core'
import { simLog } from '@clarion/lab/sim/log'
import { type Simulation, simulate } from '@clarion/lab/sim/simulate'
import { speakerMetrics } from '@clarion/speaker'
import { Marker } from '../../packages/controller/src/marking/marker.ts'
import { readLostNodes } from '../../packages/kinds/src/metallb/configuration-state.ts'
import * as manifests from './manifests.ts'

const NODES = ['n1', 'n2', 'n3']
const SERVICES = ['a', 'b', 'c', 'd', 'e', 'f'].map((name) => `shop/${name}`)
const SETTLED_MS = 10_000
const READ_REPORTS_EVERY_MS = 100
/** A speaker's pod has the name of its node. */
export const PODS = ['controller', ...NODES]

export interface ScrapedCluster {
  readonly sim: Simulation
  /** Returns the page `/metrics` of a pod. */
  scrape(pod: string): Promise<string>
}

/** Resolves when all Services are announced. The speakers' timers are `lateMs` late, because no real one is on time. */
export async function openScrapedCluster(lateMs: number): Promise<ScrapedCluster> {
  const controller = controllerMetrics('test')
  const speakers = new Map(NODES.map((node) => [node, speakerMetrics('test', node)]))
  const sim = simulate({
    nodes: NODES,
    args: ['--report-lost-nodes'],
    askEveryMs: 1_000,
    lateMs,
    metrics: { controller, speakers },
  })
  const { api } = sim
  api.write('secret.yaml', manifests.gossipSecret('0123456789abcdef'))
  api.write('pool.yaml', manifests.poolYaml('lan', { addresses: ['192.0.2.16/28'] }))
  api.write('advertisement.yaml', manifests.advertisementYaml('lan', {}))
  for (const { name, ip } of sim.nodes.values()) api.write(`${name}.yaml`, manifests.nodeYaml(name, ip))
  for (const [i, key] of SERVICES.entries())
    api.write(`service-${i}.yaml`, `${manifests.serviceYaml(key)}---\n${manifests.endpointsYaml(key, NODES)}`)
  sim.startController()
  startMarker(sim, controller)
  for (const node of NODES) sim.startSpeaker(node)
  await sim.after(SETTLED_MS)
  return {
    sim,
    scrape(pod) {
      sim.setGauges()
      return (speakers.get(pod) ?? controller).registry.metrics()
    },
  }
}

/** The first Service has a pod on each node. The API server refuses the first mark, and accepts the next. */
function startMarker({ api, facts: { services }, nodes, clock }: Simulation, metrics: ControllerMetrics): Marker {
  const [service = ''] = SERVICES
  const marked = new Set<string>()
  let writes = 0
  const reportOf = (node: string): readonly string[] =>
    readLostNodes(api.admin.get('ConfigurationState', `metallb-system/speaker-${node}`)) ?? []
  const facts = (): MarkingFacts => {
    const backends = NODES.map((node) => ({
      node,
      pod: { namespace: 'shop', name: node, uid: node },
      isReady: !marked.has(node),
    }))
    return {
      applicationServices: new Map(),
      reports: new Map(NODES.map((node) => [node, reportOf(node)])),
      speakers: new Map(Array.from(nodes, ([node, { ip }]) => [node, { node, ip }])),
      nodes: new Map(),
      services,
      slices: new Map([[service, { service, ports: ['IPv4/'], backends }]]),
      isStale: false,
    }
  }
  const open = (onChange: () => void): void => {
    onChange()
    clock.after(READ_REPORTS_EVERY_MS, () => open(onChange))
  }
  return new Marker({
    lbClass: undefined,
    namespaces: [],
    clusterIpNamespaces: [],
    clock,
    metrics,
    log: simLog('controller', clock.now, () => {}),
    async probe(host, _, withinMs) {
      if (nodes.values().some(({ ip, isPlugged }) => ip === host && isPlugged('eth0'))) return 'accepted'
      return new Promise((resolve) => clock.after(withinMs, () => resolve('silent')))
    },
    port: {
      facts,
      open,
      listWorkloads: async () => ({ workloads: [] }),
      async mark({ uid }) {
        if (++writes === 1) return refuse('Unavailable', 'the API server is busy')
        marked.add(uid)
        return DONE
      },
      close() {},
    },
  })
}
