/** The cluster in which edits are played: a controller and two speakers at the API server in memory. */
import assert from 'node:assert/strict'
import type { ClusterFacts } from '@clarion/cluster'
import type { Ip } from '@clarion/inet'
import { type Kind, type PlainObject, textAt } from '@clarion/kinds'
import { type ControllerProcess, SimApiCluster, type SpeakerProcess } from '@clarion/lab/sim/api/cluster'
import { followFacts, keyOf } from '@clarion/lab/sim/api/instant-api'
import type { SimLine } from '@clarion/lab/sim/log'
import type { VirtualClock } from '../../packages/memberlist-ts/src/net/virtual-clock.ts'
import { NAMESPACE } from '../plan/stage.ts'
import { endpointsOf, NODES, type Site, splitByAge, type Write } from './site.ts'

export interface Backend {
  readonly clock: VirtualClock
  /** The cluster as it is stored, which is what the webhook and `clarion plan` read. */
  readonly facts: ClusterFacts
  /** The programs' log lines so far. */
  readonly lines: readonly SimLine[]
  /** Creates the old Services, lets the controller assign their IPs, and hours later creates the young ones. */
  install(): Promise<void>
  write(write: Write): void
  /** The listener gets each further write of the controller. */
  onWrite(listener: (write: object) => void): void
  answering(node: string): ReadonlyMap<Ip, unknown> | undefined
  /** Returns the controller's ConfigurationState. */
  readState(): PlainObject | undefined
  /** Returns the Events about Services. */
  listEvents(): readonly PlainObject[]
  /** Kills the controller, and starts another one. */
  restartController(): void
  /** Resolves when the controller may write. */
  awaitLeader(): Promise<void>
}

const FIRST_ASSIGNMENTS_MS = 5_000
const ESTABLISHED_AGE_MS = 2 * 3_600_000
/** A new controller waits for the Lease of a killed one to expire. */
const MAX_ELECTION_MS = 20_000

export function openBackend(site: Site): Backend {
  const lines: SimLine[] = []
  const cluster = new SimApiCluster({ seed: 1, nodes: NODES, onLine: (line) => lines.push(line) })
  const { clock, server, admin } = cluster
  const facts = followFacts(server)
  const write = ({ verb, manifest }: Write): void => {
    const object: PlainObject = JSON.parse(JSON.stringify(manifest))
    if (verb === 'apply') admin.apply(manifest.kind as Kind, keyOf(object), object)
    else admin.delete(manifest.kind as Kind, keyOf(object))
  }
  const { old, young } = splitByAge(site)
  for (const manifest of old) write({ verb: 'apply', manifest })
  let controller: ControllerProcess = cluster.startController()
  const speakers = new Map<string, SpeakerProcess>()
  return {
    async install() {
      await clock.pass(FIRST_ASSIGNMENTS_MS)
      controller.kill()
      clock.sleep(ESTABLISHED_AGE_MS)
      for (const manifest of young) write({ verb: 'apply', manifest })
      for (const manifest of endpointsOf(site)) write({ verb: 'apply', manifest })
      controller = cluster.startController()
      for (const node of cluster.nodes)
        speakers.set(node.name, cluster.startSpeaker(node, ['--fast-failure-detection=false'], false))
      await this.awaitLeader()
    },
    listEvents: () => server.all('events').filter((event) => textAt(event, 'involvedObject', 'kind') === 'Service'),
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
