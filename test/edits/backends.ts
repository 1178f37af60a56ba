/** The two clusters in which edits are played: a folder in memory, and an API server in memory. Each runs a controller and two speakers. */
import assert from 'node:assert/strict'
import type { ClusterFacts } from '@clarion/cluster'
import type { Ip } from '@clarion/inet'
import { KINDS, type Kind, type PlainObject, textAt, type WatchedKind } from '@clarion/kinds'
import { type ControllerProcess, SimApiCluster, type SpeakerProcess } from '@clarion/lab/sim/api/cluster'
import type { StoredWrite } from '@clarion/lab/sim/api/server'
import type { SimLine } from '@clarion/lab/sim/log'
import { simulate } from '@clarion/lab/sim/simulate'
import { parse } from 'yaml'
import { ApiFacts } from '../../packages/kube/src/facts/api-facts.ts'
import type { VirtualClock } from '../../packages/memberlist-ts/src/net/virtual-clock.ts'
import { idOf, NAMESPACE } from '../plan/stage.ts'
import { endpointsYaml, nodeYaml } from '../sim/manifests.ts'
import { NODES, type Site, splitByAge, type Write } from './site.ts'

export interface Backend {
  readonly clock: VirtualClock
  /** The cluster as it is stored, which is what the webhook and `clarion plan` read. */
  readonly facts: ClusterFacts
  /** The programs' log lines so far. */
  readonly lines: readonly SimLine[]
  write(write: Write): void
  /** The listener gets each further write of the controller. */
  onWrite(listener: (write: object) => void): void
  answering(node: string): ReadonlyMap<Ip, unknown> | undefined
  /** Returns the controller's ConfigurationState. */
  readState(): PlainObject | undefined
  /** Kills the controller, and starts another one. */
  restartController(): void
  /** Resolves when the controller may write. */
  awaitLeader(): Promise<void>
}

const ESTABLISHED_AGE_MS = 2 * 3_600_000
const NEVER_MS = 1e9
/** A new controller waits for the Lease of a killed one to expire. */
const MAX_ELECTION_MS = 20_000

const listEndpoints = ({ services }: Site): readonly string[] =>
  Object.entries(services).map(([name, { namespace }]) => endpointsYaml(`${namespace}/${name}`, [NODES[0]]))

function install(site: Site, clock: VirtualClock, write: (write: Write) => void): void {
  const { old, young } = splitByAge(site)
  for (const manifest of old) write({ verb: 'apply', manifest })
  clock.sleep(ESTABLISHED_AGE_MS)
  for (const manifest of young) write({ verb: 'apply', manifest })
}

export function openFolderBackend(site: Site): Backend {
  const sim = simulate({ nodes: NODES, heartbeats: false, askEveryMs: NEVER_MS })
  const { clock, folder, nodes, lines } = sim
  const ages = new Map<string, string>()
  const write = ({ verb, manifest }: Write): void => {
    const id = idOf(manifest)
    const creationTimestamp = ages.get(id) ?? new Date(clock.now() + (ages.size + 1) * 1_000).toISOString()
    ages.set(id, creationTimestamp)
    const text = JSON.stringify({ ...manifest, metadata: { ...manifest.metadata, creationTimestamp } })
    folder.write(id, verb === 'apply' ? text : undefined)
  }
  for (const { name, ip } of nodes.values()) folder.write(name, nodeYaml(name, ip, { name }))
  folder.write('endpoints', listEndpoints(site).join('---\n'))
  install(site, clock, write)
  sim.startController()
  for (const node of NODES) sim.startSpeaker(node, false)
  return {
    clock,
    facts: folder.facts,
    lines,
    write,
    onWrite: (listener) =>
      sim.beforeEachEffect((effect) => {
        listener(effect)
        return true
      }),
    answering: (node) => nodes.get(node)?.speaker?.answering(),
    readState: () => folder.state.get('.clarion/controller/configurationstates/controller.yaml'),
    restartController: sim.startController,
    async awaitLeader() {},
  }
}

export function openApiBackend(site: Site): Backend {
  const lines: SimLine[] = []
  const cluster = new SimApiCluster({ seed: 1, nodes: NODES, onLine: (line) => lines.push(line) })
  const { clock, server, admin } = cluster
  const facts = followFacts(cluster)
  const write = ({ verb, manifest }: Write): void => {
    const object: PlainObject = JSON.parse(JSON.stringify(manifest))
    const key = ['namespace', 'name'].flatMap((field) => textAt(object, 'metadata', field) ?? []).join('/')
    if (verb === 'apply') admin.apply(manifest.kind as Kind, key, object)
    else admin.delete(manifest.kind as Kind, key)
  }
  install(site, clock, write)
  for (const text of listEndpoints(site)) write({ verb: 'apply', manifest: parse(text) })
  let controller: ControllerProcess = cluster.startController()
  const speakers = new Map<string, SpeakerProcess>(
    cluster.nodes.map((node) => [node.name, cluster.startSpeaker(node, ['--fast-failure-detection=false'], false)]),
  )
  return {
    clock,
    facts,
    lines,
    write,
    onWrite: (listener) => void server.onWrite(listener),
    answering: (node) => speakers.get(node)?.answering(),
    readState: () => admin.get('ConfigurationState', `${NAMESPACE}/controller`),
    restartController() {
      controller.kill()
      controller = cluster.startController()
    },
    async awaitLeader() {
      const deadline = clock.now() + MAX_ELECTION_MS
      while (!controller.leads()) {
        assert(clock.now() < deadline, 'the controller does not get the Lease')
        await clock.pass(100)
      }
    },
  }
}

/** Returns facts that have each stored object at once. */
function followFacts({ server }: SimApiCluster): ClusterFacts {
  const ignore = (): void => {}
  const facts = new ApiFacts({ namespace: NAMESPACE, changed: ignore, emptied: ignore, newService: ignore, lookUp: undefined })
  const stores = new Map(Object.entries(facts.stores).map(([kind, store]) => [KINDS[kind as WatchedKind].plural, store]))
  for (const [plural, store] of stores) for (const object of server.all(plural)) store.put(object)
  facts.beginBgp()
  server.onWrite(({ plural, before, after }: StoredWrite) => {
    if (after === undefined) stores.get(plural)?.remove(before)
    else stores.get(plural)?.put(after)
  })
  return facts
}
