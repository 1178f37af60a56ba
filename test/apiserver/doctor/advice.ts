/** Collects what `doctor`, `explain` and `plan --node-failure` advise in a healthy cluster, and follows the advice that many rows get. */
import assert from 'node:assert/strict'
import { type Explanation, needsFix } from '../../../packages/diagnosis/src/reports/explanation.ts'
import { at, isPlainObject, type PlainObject, textAt } from '../../../packages/kinds/src/plain.ts'
import { MERGE, SERVICES_AT } from '../support/lane.ts'
import { type Advice, byHand, command, edit, type Fix, lookUp, nextTest } from './fix.ts'
import { forwardOnAllNodes } from './network.ts'
import { advertisement, endpoints, labelNodes, listServices } from './row.ts'
import { NODES, type Place, type Site } from './site.ts'

/** `plan` covers all Services, and further ones of a large row are alike. */
const MAX_EXPLAINED = 3

/** Finds every `remedy` in the JSON of a command. It concerns the Service and the node that the nearest object around it names. */
function findAdvice(value: unknown, around: Omit<Advice, 'remedy'>): readonly Advice[] {
  if (Array.isArray(value)) return value.flatMap((item) => findAdvice(item, around))
  if (!isPlainObject(value)) return []
  const service = textAt(value, 'service')?.replace('default/', '') ?? around.service
  const subject = { ...around, service, node: textAt(value, 'node') ?? around.node }
  const remedy = textAt(value, 'remedy')
  const nested = findAdvice(Object.values(value), subject)
  return remedy ? [{ ...subject, remedy: lookUp(remedy) }, ...nested] : nested
}

export async function collectAdvice(site: Site, placeOfDoctor: Place): Promise<readonly Advice[]> {
  async function readAdvice(place: Place, ...words: readonly string[]): Promise<readonly Advice[]> {
    const { printed } = await site.clarion(place, ...words, '-o', 'json')
    return findAdvice(JSON.parse(printed), { place })
  }
  /** The JSON has a remedy for every node, and the text shows only those that the Service needs. */
  async function readExplanation(name: string): Promise<readonly Advice[]> {
    const { printed } = await site.clarion('lan', 'explain', `default/${name}`, '-o', 'json')
    const { announcement, ...rest }: Explanation = JSON.parse(printed)
    const candidates = announcement.candidates.filter((candidate) => needsFix(candidate, announcement))
    return findAdvice({ ...rest, announcement: { ...announcement, candidates } }, { place: 'lan' })
  }
  const explained = listServices(site).slice(0, MAX_EXPLAINED)
  const found = await Promise.all([
    readAdvice(placeOfDoctor, 'doctor'),
    ...explained.map(readExplanation),
    readAdvice('lan', 'plan', '--node-failure'),
  ])
  return [...new Map(found.flat().map((advice) => [JSON.stringify(advice), advice])).values()]
}

/** Changes fields of a Service's spec until the row ends. */
async function setSpec(site: Site, { service }: Advice, spec: PlainObject): Promise<void> {
  const { lane } = site.stage
  const path = `${SERVICES_AT}/${service ?? assert.fail('the advice names no Service')}`
  const before = await lane.admin('GET', path)
  const former = Object.fromEntries(Object.keys(spec).map((field) => [field, textAt(before, 'spec', field) ?? null]))
  await lane.admin('PATCH', path, { spec }, MERGE)
  site.afterRow(() => lane.ask('PATCH', path, { spec: former }, MERGE))
}

/** Plays the scheduler and the EndpointSlice controller, which give the Service a ready pod on each of these nodes too. */
async function addPods(site: Site, { service = '' }: Advice, nodes: readonly string[]): Promise<void> {
  const slice = await site.stage.lane.admin('GET', `/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/${service}`)
  const listed = at(slice, 'endpoints')
  const present = Array.isArray(listed) ? listed.flatMap((endpoint) => textAt(endpoint, 'nodeName') ?? []) : []
  await site.apply(endpoints(service, [...new Set([...present, ...nodes])]))
}

const FORWARD = command(/\belsewhere run: (sysctl \S+\.forwarding=1)$/)

const LOCAL = { externalTrafficPolicy: 'Local' }
const SAME_NODE = { trafficDistribution: 'PreferSameNode' }

export const USUAL_ADVICE: readonly Fix[] = [
  edit(/^set externalTrafficPolicy: Local in the Service\. /, (site, _, advice) => setSpec(site, advice, LOCAL)),
  edit(/^set trafficDistribution: PreferSameNode in the Service$/, (site, _, advice) => setSpec(site, advice, SAME_NODE)),
  edit(/^run a pod on every node, and set trafficDistribution: PreferSameNode in the Service$/, async (site, _, advice) => {
    await addPods(site, advice, NODES)
    await setSpec(site, advice, SAME_NODE)
  }),
  edit(/^run its pods on two nodes \(\S+\)$/, (site, _, advice) => addPods(site, advice, ['n2', 'n3'])),
  edit(/^run a ready pod on the node\b/, (site, _, advice) => addPods(site, advice, [advice.node ?? ''])),
  edit(/^remove the label (\S+) from the node\b/, (site, [label = ''], { node = '' }) =>
    labelNodes(site, [node], { [label]: null }),
  ),
  edit(/^uncordon the node\b/, (site, _, { node = '' }) =>
    site.apply({ apiVersion: 'v1', kind: 'Node', metadata: { name: node }, spec: { unschedulable: false } }),
  ),
  edit(/^Create an L2Advertisement for the pool\b/, (site) => site.apply(advertisement('extra', { ipAddressPools: ['extra'] }))),
  { ...FORWARD, follow: (site, named, advice) => FORWARD.follow(site, named, advice).then(() => forwardOnAllNodes(site)) },
  nextTest(/^let a second node (?:with a pod )?announce it: (clarion explain .*) shows why none may$/),
  byHand(/^run a speaker there\b/, 'a further node'),
  byHand(/\blet ARP pass in the switch\b/, 'a switch'),
  byHand(/^check the node’s power and cable\b/, 'a look at the node'),
  byHand(/^repeat this command on a machine in the clients’ network\b/, 'another machine'),
  byHand(/^nothing\b/, 'nothing'),
]
