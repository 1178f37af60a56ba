/**
 * Random edits of interfaces, node selectors, the exclusion label, and pools for the IPs of another load balancer. `clarion plan` predicts
 * each. Then a whole controller and whole speakers get it, and a client asks for every IP by ARP on two LANs in memory.
 */
import type { ClusterConnection } from '@clarion/diagnosis'
import { objectsOf } from '@clarion/folder'
import type { Mac } from '@clarion/inet'
import type { Kind, PlainObject } from '@clarion/kinds'
import { type ApiNode, SimApiCluster } from '@clarion/lab/sim/api/cluster'
import { followFacts } from '@clarion/lab/sim/api/instant-api'
import { linkOf, simClient } from '@clarion/lab/sim/client'
import { dice } from '@clarion/lab/sim/dice'
import { ipOf } from '@clarion/lab/sim/speaker'
import { type MemoryLan, memoryLan } from '@clarion/link/net'
import { readLinks } from '../../packages/cli/src/commands/plan/interfaces.ts'
import { isFailure, type PlanOptions, planEdit } from '../../packages/cli/src/commands/plan/plan.ts'
import type { PlanReport } from '../../packages/cli/src/commands/plan/report.ts'
import { NAMESPACE } from './stage.ts'

const EDITS_PER_SEED = 4
const NODES = ['n1', 'n2', 'n3']
/** Each LAN is named after the interface by which nodes reach it. No node has an eth2. */
const LANS = ['eth0', 'eth1']
const SERVICES = { web: '10.0.0.129', dns: '10.0.0.130' }
const EXCLUDE_LABEL = 'node.kubernetes.io/exclude-from-external-load-balancers'
/** This covers the start of the programs, and the hand-over of an IP. */
const SETTLE_MS = 12_000
const ANSWER_MS = 500
const PLAN_OPTIONS = { namespace: NAMESPACE, filename: ['edit'] as readonly string[], cluster: { at: 'api' }, maxOrders: 0 }

type Manifest = PlainObject & { readonly kind: Kind; readonly metadata: { readonly name: string; readonly namespace?: string } }

/** The LANs on which each Service's IP is answered. */
type Wire = ReadonlyMap<string, readonly string[]>

const metalLB = (kind: Kind, name: string, spec: PlainObject): Manifest => ({
  apiVersion: 'metallb.io/v1beta1',
  kind,
  metadata: { name, namespace: NAMESPACE },
  spec,
})
const POOL = metalLB('IPAddressPool', 'lan', { addresses: ['10.0.0.128/28'] })

function randomManifests(random: () => number) {
  const oneOf = <T>(...values: readonly T[]): T => values[Math.floor(random() * values.length)] as T
  const advertisement = (name: string): Manifest => {
    const interfaces = oneOf([], [], ['eth0'], ['eth0'], ['eth1'], ['eth2'], ['eth0', 'eth1'], ['eth1', 'eth2'])
    const labels = oneOf<PlainObject | undefined>(undefined, undefined, { rack: oneOf('a', 'b', 'c') }, { name: oneOf(...NODES) })
    return metalLB('L2Advertisement', name, { interfaces, nodeSelectors: labels ? [{ matchLabels: labels }] : [] })
  }
  const node = (name: string): Manifest => {
    const exclusion = oneOf<PlainObject>({}, {}, { [EXCLUDE_LABEL]: oneOf('', 'true', 'false') })
    const metadata = { name, labels: { name, rack: oneOf('a', 'b'), ...exclusion } }
    return { apiVersion: 'v1', kind: 'Node', metadata }
  }
  const anyEdit = (): Manifest => oneOf(advertisement('one'), advertisement('one'), advertisement('two'), node(oneOf(...NODES)))
  return { oneOf, advertisement, node, anyEdit }
}

/** Creates Services that have their IPs from another load balancer. The endpoint of dns may name no node, as that of Cilium's Gateway. */
function createServices({ admin }: SimApiCluster, endpointNode: string | undefined): void {
  for (const [name, ip] of Object.entries(SERVICES)) {
    const spec = { type: 'LoadBalancer', ports: [{ port: 80 }], externalTrafficPolicy: name === 'dns' ? 'Local' : 'Cluster' }
    admin.create('Service', `default/${name}`, { spec, status: { loadBalancer: { ingress: [{ ip }] } } })
    admin.create('EndpointSlice', `default/${name}`, {
      metadata: { labels: { 'kubernetes.io/service-name': name } },
      addressType: 'IPv4',
      endpoints: [{ addresses: ['10.244.0.1'], conditions: { ready: true }, ...(endpointNode && { nodeName: endpointNode }) }],
    })
  }
}

/** Connects the node to the first LAN, and perhaps to the second. */
function attach(node: ApiNode, lans: readonly MemoryLan[]): ApiNode {
  const host = NODES.indexOf(node.name) + 1
  const [port = node.port, ...morePorts] = lans.map((lan, i) => {
    const link = linkOf(2 + i, `eth${i}`, `02:00:00:00:0${i}:0${host}` as Mac)
    return lan.attach({ ...link, addresses: [{ ip: ipOf(`10.0.${i}.${host}`), prefixLength: 24 }] })
  })
  return { ...node, port, morePorts }
}

/** Lists where the plan differs from the wire. `before` is undefined while another load balancer answers. */
function judge(report: PlanReport, before: Wire | undefined, after: Wire, seen: Map<string, number>): readonly string[] {
  const count = (what: string) => seen.set(what, (seen.get(what) ?? 0) + 1)
  const wrong: string[] = []
  for (const [key, lans] of after) {
    const change = report.changes.find(({ service }) => service === key)
    const goesDark = lans.length === 0 && before?.get(key)?.length !== 0
    const left = lans.length === 0 ? [] : (before?.get(key) ?? []).filter((lan) => !lans.includes(lan))
    const warning = report.warnings.find((text) => text.includes(key) && text.includes('no longer announced on')) ?? ''
    const saidToLeave = LANS.filter((lan) => warning.includes(lan))
    if (goesDark !== (change?.problem === 'NobodyAnnounces'))
      wrong.push(`${key} is answered on [${lans}], and is ${change?.change}`)
    if (goesDark && !isFailure(report, false)) wrong.push(`${key} goes dark, and the plan passes`)
    if (String(left) !== String(saidToLeave)) wrong.push(`${key} leaves [${left}], and not [${saidToLeave}]`)
    if (goesDark) count(before === undefined ? 'taken over and dark' : `dark by ${change?.no?.why}`)
    else if (lans.length > 0) count(left.length > 0 ? 'narrowed' : 'answered')
  }
  return wrong
}

/** Returns the wrong predictions of one seed, and adds to `seen` how often each outcome has occurred. */
export async function tryWireEdits(seed: number, seen: Map<string, number>): Promise<readonly string[]> {
  const { oneOf, advertisement, node, anyEdit } = randomManifests(dice(seed))
  const cluster = new SimApiCluster({ seed, nodes: NODES })
  const { admin, clock } = cluster
  const facts = followFacts(cluster.server)
  const lans = new Map(LANS.map((name) => [name, memoryLan(clock)]))
  const apply = (manifest: Manifest) =>
    admin.apply(manifest.kind, [manifest.metadata.namespace ?? [], manifest.metadata.name].flat().join('/'), manifest)
  for (const name of NODES) apply(node(name))
  createServices(cluster, oneOf(...NODES, undefined))
  const withoutSpeaker = oneOf(undefined, undefined, 'n3')
  if (withoutSpeaker !== undefined) admin.delete('Pod', `${NAMESPACE}/speaker-${withoutSpeaker}`)
  const controller = cluster.startController()
  const speakers = cluster.nodes
    .filter(({ name }) => name !== withoutSpeaker)
    .map((host) => cluster.startSpeaker(attach(host, [...lans.values()].slice(0, oneOf(1, 2, 2))), []))
  const client = simClient({ lans, mac: '02:00:00:00:09:09' as Mac, ip: '10.0.0.200', clock, everyMs: 1e9, addresses: () => [] })

  const readWire = async (): Promise<Wire> => {
    const heardBefore = client.heard.length
    for (const ip of Object.values(SERVICES)) client.ask(ip)
    await clock.pass(ANSWER_MS)
    const answers = client.heard.slice(heardBefore).filter(({ kind }) => kind === 'answer')
    const listLans = (ip: string) => LANS.filter((lan) => answers.some((answer) => answer.ip === ip && answer.lan === lan))
    return new Map(Object.entries(SERVICES).map(([name, ip]) => [`default/${name}`, listLans(ip)]))
  }
  const plan = async (edit: readonly Manifest[]): Promise<PlanReport> => {
    const ask = async () => speakers.map(({ name, readState }) => ({ from: name, answer: { status: 200, body: readState() } }))
    const connection = { name: 'the cluster', facts, unread: new Map(), client: {}, ask } as unknown as ClusterConnection
    const sources = { files: new Map([['edit', { objects: edit.map((value) => ({ line: 1, value })) }]]), unread: [] }
    const options = { ...PLAN_OPTIONS, now: clock.now() } as PlanOptions
    return planEdit({ ...objectsOf(sources), sources }, connection, options, undefined, await readLinks(connection, edit))
  }

  const wrong: string[] = []
  await clock.pass(SETTLE_MS)
  let before: Wire | undefined
  for (let step = 0; step < EDITS_PER_SEED; step++) {
    const edit = step === 0 ? [POOL, advertisement('one')] : [anyEdit()]
    const report = await plan(edit)
    for (const manifest of edit) apply(manifest)
    await clock.pass(SETTLE_MS)
    const after = await readWire()
    const faults = [...report.faults, ...judge(report, before, after, seen)]
    wrong.push(...faults.map((fault) => `seed ${seed}, edit ${step} (${JSON.stringify(edit.at(-1))}): ${fault}`))
    before = after
  }
  for (const program of [controller, ...speakers]) program.kill()
  return wrong
}
