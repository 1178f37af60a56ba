/** A cluster on a LAN of namespaces: a folder of manifests, a controller, an echo and a speaker on each node. */
import { randomBytes } from 'node:crypto'
import { serve } from '../instruments/instruments.ts'
import { unreadDatagrams } from '../judges/unread-datagrams.ts'
import type { Lifetime } from '../machine/lifetime.ts'
import type { LogLine } from '../machine/log-lines.ts'
import type { Program } from '../machine/processes.ts'
import { run } from '../machine/run.ts'
import { type Faults, faultsOf } from '../network/faults.ts'
import { addClusterNetwork, buildLan, type Host, type Lan } from '../network/topology.ts'
import { clusterManifests, HTTP_PORT, UDP_PORT, WEB } from './manifests.ts'
import { DIST, openPrograms, type Programs } from './programs.ts'

const READY_WITHIN_MS = 30_000
const POOL = '192.0.2.128/25'

export interface LanClusterOptions {
  /** The prefix for the names of the network namespaces. */
  readonly prefix: string
  readonly nodes: number
  readonly lifetime: Lifetime
  /** The folder with the bundles that the cluster starts with. The default is this working tree's. */
  readonly dist?: string
  /** The last so many nodes start switched off: they have a Node object, but neither cable nor speaker. */
  readonly off?: number
  /** Whether the nodes gossip on a second network, apart from the clients' LAN. */
  readonly twoNetworks?: boolean
  /** Further flags of each speaker. */
  readonly flags?: readonly string[]
  /** Puts the cluster on an existing LAN. By default it builds its own, with its own secret and pool. */
  readonly shared?: SharedLan
}

/** The settings of one of several clusters on the same LAN. */
export interface SharedLan {
  /** Its `nodes` are those of this cluster. */
  readonly lan: Lan
  readonly secret: string
  readonly pool: string
  /** The UID of the Service `default/kubernetes`, by which speakers tell the clusters apart. */
  readonly clusterUid: string
}

export interface LanCluster {
  readonly lan: Lan
  readonly lifetime: Lifetime
  readonly faults: Faults
  readonly programs: Programs
  /** Text of the gossip secret. */
  readonly secret: string
  /** The address of shop/web, with an echo on port 7. */
  readonly address: string
  /** Applies `change` to a manifest's original text, and writes the result. Without `change` it restores the original. */
  edit(name: string, change?: (text: string) => string): void
  /** Returns the node with the IP, MAC and switch port that it gossips through. With `twoNetworks` those are not on the LAN. */
  member(node: Host): Host
  speaker(node: Host): Program
  /**
   * Resolves when any speaker has announced the IP. That need not be its final owner, because a better candidate may take over.
   */
  announced(ip: string): Promise<unknown>
  /** Starts the node's speaker, which must not run; resolves when it has joined the others. */
  start(node: Host, dist?: string): Promise<void>
  kill(node: Host): Promise<unknown>
  /** Starts or restarts the controller, and resolves when it has logged the IP of shop/web. */
  startController(dist?: string): Promise<void>
  stopController(): Promise<unknown>
  /** Counts the datagrams that the nodes have dropped so far because a receive buffer was full. */
  unread(): Promise<number>
}

export async function openLanCluster(options: LanClusterOptions): Promise<LanCluster> {
  const { prefix, nodes, lifetime, dist: defaultDist = DIST, off = 0, flags = [], shared } = options
  const lan = shared?.lan ?? buildLan({ prefix, nodes, lifetime })
  const programs = openPrograms(lifetime)
  const { secret = randomBytes(16).toString('base64'), pool = POOL, clusterUid } = shared ?? {}
  const members = options.twoNetworks === true ? addClusterNetwork(lan) : lan.nodes
  const manifests = clusterManifests({ nodes: members, addresses: [pool], secret, clusterUid })
  for (const [name, text] of manifests) programs.write(name, text)
  const speakers = new Map<string, Program>()
  let controller: Program | undefined
  let address = ''

  const cluster = {
    lan,
    lifetime,
    faults: faultsOf(lan),
    programs,
    secret,
    edit(name: string, change = (text: string) => text) {
      const text = manifests.get(name)
      if (text === undefined) throw new Error(`the cluster has no ${name}`)
      programs.write(name, change(text))
    },
    member: ({ name }: Host) => members.find((member) => member.name === name) ?? lan.node(name),
    speaker(node: Host) {
      const found = speakers.get(node.name)
      if (found === undefined) throw new Error(`${node.name} has no speaker`)
      return found
    },
    announced(ip: string) {
      const isGain = ({ fields }: LogLine) => fields.op === 'announce' && fields.ip === ip
      const wait = { what: `an announcement of ${ip}`, within: READY_WITHIN_MS }
      return Promise.any(Array.from(speakers.values(), ({ log }) => log.waitFor(isGain, wait)))
    },
    kill: (node: Host) => cluster.speaker(node).kill(),
    async start(node: Host, dist = defaultDist) {
      const speaker = programs.speaker(cluster.member(node), flags, [], dist)
      speakers.set(node.name, speaker)
      await speaker.log.message('joined', { within: READY_WITHIN_MS })
    },
    async startController(dist = defaultDist) {
      await controller?.stop()
      controller = programs.controller({ ns: lan.switchNs }, [], dist)
      // The first controller allocates the IP, and a restarted one finds it assigned.
      const what = address === '' ? 'ip allocated' : 'ip kept'
      const { fields } = await controller.log.message(what, { within: READY_WITHIN_MS }, (f) => f.service === WEB)
      address = String(Array.isArray(fields.ips) ? fields.ips[0] : '')
    },
    stopController: async () => controller?.stop(),
    unread: async () =>
      lan.nodes.reduce((sum, { ns }) => sum + unreadDatagrams((file) => run('ip', ['netns', 'exec', ns, 'cat', file])), 0),
  }
  const [on, others] = [lan.nodes.slice(0, nodes - off), lan.nodes.slice(nodes - off)]
  for (const node of others) cluster.faults.pullCable(node)
  await cluster.startController()
  await Promise.all(lan.nodes.map((node) => serve(node, { http: HTTP_PORT, udp: UDP_PORT }, lifetime)))
  await Promise.all(on.map((node) => cluster.start(node)))
  return { ...cluster, address }
}
