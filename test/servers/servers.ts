/** Two servers with speakers on the lab's LAN, and a client that judges them. Starting Node is slow in a guest, so no controller runs. */
import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import type { TestContext } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { rankBy } from '@clarion/core'
import { clusterManifests, NAMESPACE } from '@clarion/lab/cluster/manifests'
import { openPrograms } from '@clarion/lab/cluster/programs'
import { eventually } from '@clarion/lab/machine/eventually'
import { type Lifetime, openLifetime } from '@clarion/lab/machine/lifetime'
import { judge, type Program } from '@clarion/lab/machine/processes'
import { ipBatch, run } from '@clarion/lab/machine/run'
import { buildLan, type Host, type Lan, setSysctl } from '@clarion/lab/network/topology'
import { ip } from '../../packages/inet/src/testing/addresses.ts'

export const ADDRESS = '192.0.2.128'
export const PATIENCE_MS = 90_000
/**
 * All nodes share the guest's one CPU, as on an overloaded hypervisor. So the first candidate may start too late for the address, and its
 * failback must come well within PATIENCE_MS.
 */
const FLAGS = ['--failover-profile', 'steady', '--failover-return-after', '10']
/** With this profile a silent node has lost its addresses well before. */
const CALM_FOR_MS = 4_000

const rank = rankBy((text) => createHash('sha256').update(text).digest('hex'))

export const resource = (kind: string, spec: object, version = 'v1beta1', name = 'lan', annotations: object = {}): string =>
  `---\n${JSON.stringify({ apiVersion: `metallb.io/${version}`, kind, metadata: { name, namespace: NAMESPACE, annotations }, spec })}\n`

const SERVICE = `apiVersion: v1
kind: Service
metadata: {name: web, namespace: shop}
spec: {type: LoadBalancer, ports: [{port: 80}]}
status: {loadBalancer: {ingress: [{ip: ${ADDRESS}}]}}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: web-1, namespace: shop, labels: {kubernetes.io/service-name: web}}
addressType: IPv4
endpoints: [{addresses: [10.0.0.1], nodeName: n1, conditions: {ready: true}}]
`

export interface ServerOptions {
  /** Builds the links of one node before its speaker starts. */
  readonly wire?: (node: Host, lan: Lan, lifetime: Lifetime) => void | Promise<void>
  /** Returns the nodes with their gossip addresses, if those are not on the LAN. */
  readonly members?: (lan: Lan) => readonly Host[]
  readonly advertisement?: string
}

export interface Servers {
  readonly lan: Lan
  readonly lifetime: Lifetime
  speakerOf(node: Host): Program
}

export async function openServers(t: TestContext, options: ServerOptions): Promise<Servers> {
  const { wire, members, advertisement = resource('L2Advertisement', {}) } = options
  const lifetime = openLifetime()
  t.after(() => lifetime.end())
  const lan = buildLan({ prefix: 'clarion-servers', nodes: 2, lifetime })
  for (const node of lan.nodes) {
    setSysctl(node.ns, 'ipv4/conf/all/rp_filter', 2) // as systemd sets it
    await wire?.(node, lan, lifetime)
  }
  const nodes = members?.(lan) ?? lan.nodes
  const programs = openPrograms(lifetime)
  for (const [name, text] of clusterManifests({ nodes, addresses: [], secret: btoa('0123456789abcdef') }))
    programs.write(name, text)
  programs.write('pool.yaml', resource('IPAddressPool', { addresses: [`${ADDRESS}/25`] }) + advertisement)
  programs.write('services.yaml', SERVICE)
  const speakers = new Map(nodes.map((node) => [node.name, programs.speaker(node, FLAGS)]))
  await Promise.all(speakers.values().map(({ log }) => log.message('joined', { within: PATIENCE_MS })))
  return { lan, lifetime, speakerOf: ({ name }) => speakers.get(name) ?? assert.fail(name) }
}

/** The MACs that answer a broadcast request of the client. */
export function askLan({ client }: Lan): readonly string[] {
  const { output } = judge(client, 'arping', ['-r', '-c', '2', '-W', '0.3', '-i', 'eth0', ADDRESS])
  return [...new Set(output.match(/(\w\w:){5}\w\w/g))]
}

/** Nothing listens there, so a refusal shows that a segment has reached a node's kernel and that its answer has come back. */
export const reachesByTcp = ({ client }: Lan): boolean =>
  judge(client, 'timeout', ['2', 'bash', '--norc', '-c', `exec 3<>/dev/tcp/${ADDRESS}/80`]).output.includes('refused')

/** Waits until one card of one of these nodes answers, and TCP arrives. All MACs of a node end with the same byte. */
export async function untilOneAnswers(lan: Lan, nodes = lan.nodes): Promise<Host> {
  let owner: Host | undefined
  const isAnswered = async () => {
    const macs = askLan(lan)
    owner = macs.length === 1 ? nodes.find(({ mac }) => macs[0]?.endsWith(mac.slice(-2))) : undefined
    return owner !== undefined && reachesByTcp(lan)
  }
  await eventually(`one answer of ${nodes.map(({ name }) => name).join(' or ')}, and TCP`, isAnswered, PATIENCE_MS)
  return owner ?? assert.fail()
}

/** The address stays on its node through the fault. The test begins at the node that is first in the election, so no failback is due. */
export async function assertStays({ lan, speakerOf }: Servers, fault: (owner: Host) => void): Promise<void> {
  const [first, other] = lan.nodes.toSorted((a, b) => (rank(a.name, ip(ADDRESS)) < rank(b.name, ip(ADDRESS)) ? -1 : 1))
  assert.ok(first !== undefined && other !== undefined)
  await untilOneAnswers(lan, [first])
  const since = new Date().toISOString()
  fault(first)
  await sleep(CALM_FOR_MS)
  assert.equal((await untilOneAnswers(lan)).name, first.name)
  const moves = speakerOf(other).log.lines.filter(({ fields }) => fields.msg === 'took over' && String(fields.ts) > since)
  assert.deepEqual(moves, [])
}

/** The other node takes over after the fault. By default the owner loses its only cable. */
export async function assertFailsOver({ lan }: Servers, fault = (owner: Host) => pullCables(lan, owner.port)): Promise<void> {
  const owner = await untilOneAnswers(lan)
  fault(owner)
  await untilOneAnswers(
    lan,
    lan.nodes.filter((node) => node !== owner),
  )
}

export const pullCables = ({ switchNs }: Lan, ...ports: readonly string[]): void =>
  ipBatch(
    switchNs,
    ports.map((port) => `link set ${port} down`),
  )

export const runOn = (ns: string, line: string): string => run('ip', ['netns', 'exec', ns, 'sh', '-ec', line])

/** Moves the node's address from eth0 to the link. */
export const moveAddress = (node: Host, link: string): void =>
  ipBatch(node.ns, ['address flush dev eth0', `link set ${link} up`, `address add ${node.ip}/24 dev ${link}`])

/** The switch's port of a node's second card. */
export const secondPort = ({ name }: Host): string => `s-${name}`

/** Gives the node a second card on the LAN, and makes bond0 of both. */
export function addBond(node: Host, { switchNs }: Lan, mode: string): void {
  ipBatch(switchNs, [`link add ${secondPort(node)} up master br0 type veth peer name eth1 netns ${node.ns}`])
  const enslave = ['eth0', 'eth1'].flatMap((card) => [`link set ${card} down`, `link set ${card} master bond0`])
  ipBatch(node.ns, [`link add bond0 type bond miimon 100 ${mode}`, ...enslave, 'link set bond0 up'])
}

/** The address stays when the first card of the owner's bond fails, and moves when the second one fails too. */
export async function assertBondHolds(servers: Servers): Promise<void> {
  await assertStays(servers, (owner) => pullCables(servers.lan, owner.port))
  await assertFailsOver(servers, (owner) => pullCables(servers.lan, secondPort(owner)))
}
