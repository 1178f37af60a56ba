/**
 * A small cluster with several control planes. Two API servers stand behind the Service `kubernetes`, which each node reaches by DNAT as
 * with kube-proxy. The Service goes on listing a dead server. A third API server on the same etcd belongs to the test, and never fails.
 *
 *     n1                    n2                    n3         this namespace
 *     controller, speaker   controller, speaker   speaker    192.0.2.1:6443, 192.0.2.2:6443, etcd
 *    ─┴─────────────────────┴─────────────────────┴──────────┴─  the LAN
 */
import { join } from 'node:path'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { nodeProgram, type Program, start } from '@clarion/lab/machine/processes'
import { ipBatch, run } from '@clarion/lab/machine/run'
import { type Faults, faultsOf } from '@clarion/lab/network/faults'
import { buildLan, type Host, type Lan } from '@clarion/lab/network/topology'
import { METALLB_AT } from '../support/lane.ts'
import { makeNode } from '../support/nodes.ts'
import { AGED } from '../support/programs.ts'
import { openStage, type Stage } from '../support/stage.ts'

export const SERVERS = ['192.0.2.1', '192.0.2.2'] as const
export const LAN_POOL = '192.0.2.128/28'
export const PORT = 6443
export const METRICS_PORTS = { speaker: 9120, controller: 9121 }
const KUBERNETES = '10.96.0.1'
const CONTROLLER = join(import.meta.dirname, '..', '..', '..', 'dist', 'controller.mjs')
/** A program may have to wait for an API server that starts on a busy machine. */
const READY_MS = 180_000

export interface RigOptions {
  readonly controllerArgs?: readonly string[]
  readonly speakerArgs?: readonly string[]
  /** The port at the servers' addresses to which a node connects, if a proxy listens at another one. */
  readonly portOf?: (node: Host) => number
  /** Runs before the programs start. */
  readonly prepare?: (stage: Stage) => Promise<void>
}

/** A program that can be started again. */
export interface Unit {
  readonly name: string
  /** All its lives, the present one last. */
  readonly lives: readonly Program[]
  readonly program: Program
  /** Resolves when it works. */
  start(): Promise<void>
}

export interface Rig {
  readonly stage: Stage
  readonly lan: Lan
  readonly faults: Faults
  /** By address, and the others by node. */
  readonly servers: ReadonlyMap<string, Unit>
  readonly controllers: ReadonlyMap<string, Unit>
  readonly speakers: ReadonlyMap<string, Unit>
  /** Drops all packets between the API servers and the LAN that come from this address or go to it. Returns a function that ends it. */
  cutOff(address: string): () => void
  /** New connections of all nodes go to these servers. */
  listServers(addresses: readonly string[]): void
}

export async function openRig(options: RigOptions = {}): Promise<Rig> {
  const stage = await openStage([LAN_POOL])
  try {
    const rig = buildRig(stage, options)
    const { admin } = stage.lane
    await admin('POST', `${METALLB_AT}/l2advertisements`, {
      apiVersion: 'metallb.io/v1beta1',
      kind: 'L2Advertisement',
      metadata: { name: 'all' },
    })
    for (const node of rig.lan.nodes) await makeNode(stage.lane, node)
    await options.prepare?.(stage)
    rig.listServers(SERVERS)
    await startAll(rig.servers.values())
    await startAll([...rig.controllers.values(), ...rig.speakers.values()])
    return rig
  } catch (failure) {
    await stage.end()
    throw failure
  }
}

export async function startAll(units: Iterable<Unit>): Promise<void> {
  await Promise.all(Array.from(units, (unit) => unit.start()))
}

export const unitsOn = ({ controllers, speakers }: Rig, nodes: readonly Host[]): readonly Unit[] =>
  nodes.flatMap(({ name }) => [controllers.get(name) ?? [], speakers.get(name) ?? []].flat())

function buildRig(stage: Stage, { controllerArgs = [], speakerArgs = [], portOf = () => PORT }: RigOptions): Rig {
  const { lifetime, lane, programs } = stage
  const lan = buildLan({ prefix: 'clarion-cpl', nodes: 3, lifetime })
  joinLan(lan)
  const at = `https://${KUBERNETES}:443`
  const [ofController, ofSpeaker] = [lane.server.kubeconfig('controller', at), lane.server.kubeconfig('speaker', at)]
  const startController = async (host: Host): Promise<Program> => {
    const ports = ['--port', String(METRICS_PORTS.controller), '--health-probe-port', '17473', '--webhook-mode', 'disabled']
    const args = ['--kubeconfig', ofController, '--ml-secret-name', 'memberlist', ...ports, ...controllerArgs]
    // The Services of routed-site.ts are established, so that the deletion of their pools is held.
    const env = { METALLB_NAMESPACE: NAMESPACE, NODE_OPTIONS: `--import ${AGED}?prefix=local` }
    return awaitLine(
      start({ name: `controller ${host.name}`, host, ...nodeProgram(CONTROLLER, args), env }, lifetime),
      'config loaded',
    )
  }
  // As in the manifests, a speaker with this flag waits for the gossip Secret. Without it, an early one would gossip without a key.
  const flags = ['--ml-secret-key-path', lane.server.folder, ...speakerArgs]
  const startSpeaker = (host: Host) => awaitLine(programs.speaker(host, ofSpeaker, flags), 'joined')
  let cuts = 0
  return {
    stage,
    lan,
    faults: faultsOf(lan),
    servers: new Map(
      SERVERS.map((address) => [address, unitOf(`server ${address}`, () => lane.server.startReplica(address, PORT))]),
    ),
    controllers: new Map(
      lan.nodes.slice(0, 2).map((host) => [host.name, unitOf(`controller ${host.name}`, () => startController(host))]),
    ),
    speakers: new Map(lan.nodes.map((host) => [host.name, unitOf(`speaker ${host.name}`, () => startSpeaker(host))])),
    cutOff(address) {
      const table = `ip cut${++cuts}`
      const drop = (hook: string, cable: string) =>
        `chain ${hook} { type filter hook ${hook} priority 0; ${cable} "eth0" ip saddr ${address} drop; ${cable} "eth0" ip daddr ${address} drop; };`
      run('nft', ['-f', '-'], `table ${table} { ${drop('input', 'iifname')} ${drop('output', 'oifname')} }`)
      return () => void run('nft', [`delete table ${table}`])
    },
    listServers(addresses) {
      const choice = `numgen random mod ${addresses.length} map { ${addresses.map((address, i) => `${i} : ${address}`).join(', ')} }`
      const scriptFor = (port: number) => [
        'table ip proxy { chain out { type nat hook output priority -100; }; }',
        'flush chain ip proxy out',
        `add rule ip proxy out ip daddr ${KUBERNETES} tcp dport 443 dnat to ${choice} : ${port}`,
      ]
      for (const node of lan.nodes)
        run('ip', ['netns', 'exec', node.ns, 'nft', '-f', '-'], `${scriptFor(portOf(node)).join('\n')}\n`)
    },
  }
}

function joinLan({ switchNs, nodes }: Lan): void {
  const addresses = SERVERS.map((address) => `address add ${address}/24 dev eth0`)
  ipBatch(undefined, [`link add eth0 type veth peer name p-servers netns ${switchNs}`, ...addresses, 'link set eth0 up'])
  ipBatch(switchNs, ['link set p-servers master br0', 'link set p-servers up'])
  for (const { ns } of nodes) ipBatch(ns, [`route add ${KUBERNETES} dev eth0`])
}

async function awaitLine(program: Program, message: string): Promise<Program> {
  await program.log.message(message, { within: READY_MS })
  return program
}

function unitOf(name: string, begin: () => Promise<Program>): Unit {
  const lives: Program[] = []
  return {
    name,
    lives,
    get program() {
      const last = lives.at(-1)
      if (last === undefined) throw new Error(`${name} was not started`)
      return last
    },
    start: async () => void lives.push(await begin()),
  }
}
