/** Collects everything that helps to understand an installation from outside, as far as it may be read, and removes the secrets. */

import { findRole, type Settings } from '@clarion/diagnosis'
import { at, BGP_KINDS, isPlainObject, type Kind, type PlainObject, pathOf, textAt } from '@clarion/kinds'
import { type ApiClient, type ApiRequest, readObjects } from '@clarion/kube'
import { forwardedGet } from '@clarion/kube/forward'
import { CommandRefused } from '@clarion/program'
import { countOf } from '@clarion/ui'
import { redact, redactText } from './redact.ts'

const WITHIN = 15_000 // ms for each request
const LOG_BYTES = 2 * 2 ** 20
const LARGEST_FILE = 8 * 2 ** 20 // bytes; of a longer answer only the beginning
const MAX_PODS = 20
const MAX_OBJECTS = 2_000

/** Secrets and ConfigMaps are never read. */
const OF_CLUSTER: readonly Kind[] = ['Node', 'AddressClaim', 'AddressReservation', 'AddressQuota']
const OF_NAMESPACE: readonly Kind[] = ['IPAddressPool', 'L2Advertisement', ...BGP_KINDS]
const REPORTS: readonly Kind[] = ['ConfigurationState', 'ServiceL2Status', 'ServiceBGPStatus']
/** Pages of the speakers on their loopback address. */
const SPEAKER_PAGES = ['state', 'metrics']
/** Kubernetes names ReplicaSets and pods after their workload, and appends words without vowels. */
const GENERATED_SUFFIX = /(-[^aeiou-]{5,}){1,2}$/

export interface Collected {
  readonly files: ReadonlyMap<string, string>
  /** The objects that could not be read, and why. */
  readonly missing: readonly string[]
  /** The things that belong to other programs, or that exceed a limit. */
  readonly leftOut: readonly string[]
}

/** It takes `lines` from the end of each log. */
export async function collect(
  client: ApiClient,
  { namespace, lbClass, healthPort }: Settings,
  lines: number,
): Promise<Collected> {
  const files = new Map<string, string>()
  const missing: string[] = []
  const leftOut: string[] = []
  const request = (apiRequest: ApiRequest) => client.request({ ...apiRequest, within: () => WITHIN })
  const keep = (file: string, value: unknown) => {
    const text = typeof value === 'string' ? redactText(value) : `${JSON.stringify(redact(value), undefined, 1)}\n`
    if (text.length > LARGEST_FILE) leftOut.push(`${file}: everything after ${LARGEST_FILE / 2 ** 20} MiB`)
    files.set(file, text.length > LARGEST_FILE ? `${text.slice(0, LARGEST_FILE)}\n[cut]\n` : text)
  }
  const keepList = async (path: string, isOurs = (_: PlainObject) => true, name = path.split('/').at(-1), fields = '') => {
    const listed = await readObjects({ request }, `${path}?limit=${MAX_OBJECTS}`, fields)
    if ('failure' in listed) {
      missing.push(`${name}.json: ${listed.failure}`)
      return []
    }
    const items = listed.objects.filter(isOurs)
    const others = listed.objects.length - items.length
    if (others > 0) leftOut.push(`${name}.json: ${countOf(others, 'object')} of other programs`)
    if (listed.isCut) leftOut.push(`${name}.json: all objects after the first ${MAX_OBJECTS}`)
    keep(`${name}.json`, { items })
    return items
  }
  const keepLog = async (pod: string, container: string, previous: boolean) => {
    const name = `${pod}.${container}${previous ? '.previous' : ''}`.slice(0, 80)
    const query = `container=${container}&tailLines=${lines}&limitBytes=${LOG_BYTES}&timestamps=true&previous=${previous}`
    const said: string[] = []
    const end = await client.watch({
      path: `/api/v1/namespaces/${namespace}/pods/${pod}/log?${query}`,
      silence: WITHIN,
      signal: AbortSignal.timeout(WITHIN),
      isFinite: true,
      opened() {},
      line: (text) => void said.push(text),
    })
    if (!end.ok) missing.push(`logs/${name}.log: ${end.message}`)
    if (said.length > 0) keep(`logs/${name}.log`, `${said.join('\n')}\n`)
  }
  const keepPage = async (pod: string, page: string) => {
    const answer = await forwardedGet({ client, namespace, pod, port: healthPort, path: `/${page}`, within: WITHIN })
    if (answer.ok && answer.status === 200) keep(`${page}/${pod}.json`.slice(0, 80), answer.body)
    else missing.push(`${page}/${pod}.json: ${answer.ok ? `the speaker answered ${answer.status}` : answer.message}`)
  }
  const keepOutput = (pod: PlainObject) => [
    ...listAt(pod, 'spec', 'containers').map(({ name }) => keepLog(nameOf(pod), String(name), false)),
    ...listRestarted(pod).map(({ name }) => keepLog(nameOf(pod), String(name), true)),
    ...(findRole(pod) === 'speaker' ? SPEAKER_PAGES.map((page) => keepPage(nameOf(pod), page)) : []),
  ]

  const version = await request({ method: 'GET', path: '/version' })
  if (!version.ok) throw new CommandRefused(`The cluster cannot be read: ${redactText(version.message)}.`)
  keep('version.json', version.body)
  const inside = `namespaces/${namespace}`
  const runsClarion = (workload: PlainObject) => findRole(at(workload, 'spec', 'template') ?? workload) !== undefined
  const hasOurClass = (service: PlainObject) => at(service, 'spec', 'loadBalancerClass') === lbClass
  const [services, pods, ...others] = await Promise.all([
    keepList('/api/v1/services', hasOurClass, 'services', 'spec.type=LoadBalancer'),
    keepList(`/api/v1/${inside}/pods`, runsClarion),
    ...['deployments', 'daemonsets'].map((plural) => keepList(`/apis/apps/v1/${inside}/${plural}`, runsClarion)),
    keepList(`/apis/coordination.k8s.io/v1/${inside}/leases`, (lease) => nameOf(lease).startsWith('clarion-')),
  ])
  const names = new Set([...pods, ...others.flat()].map((object) => nameOf(object).replace(GENERATED_SUFFIX, '')))
  const isAboutClarion = ({ involvedObject: about }: PlainObject) =>
    /^(metallb\.io|clarion\.dev)\//.test(String(at(about, 'apiVersion'))) ||
    names.has(String(at(about, 'name')).replace(GENERATED_SUFFIX, ''))
  const uids = new Set(services.map((service) => at(service, 'metadata', 'uid')))
  const isAboutService = (event: PlainObject) => uids.has(at(event, 'involvedObject', 'uid'))
  const ranked = pods.toSorted((a, b) => rankPod(a) - rankPod(b))
  if (ranked.length > MAX_PODS) leftOut.push(`the logs and states of ${ranked.slice(MAX_PODS).map(nameOf).join(', ')}`)
  await Promise.all([
    ...OF_CLUSTER.map((kind) => keepList(pathOf(kind))),
    ...[...OF_NAMESPACE, ...REPORTS].map((kind) => keepList(pathOf(kind, namespace))),
    keepList(`/api/v1/${inside}/events`, isAboutClarion, 'namespace-events'),
    keepList('/api/v1/events', isAboutService, 'service-events', 'involvedObject.kind=Service'),
    ...ranked.slice(0, MAX_PODS).flatMap(keepOutput),
  ])
  if (pods.length === 0) missing.push(`logs: no pod of Clarion was found in the namespace ${namespace}`)
  return { files, missing: missing.map(redactText).sort(), leftOut: leftOut.sort() }
}

/** The few controllers and NetBox syncs come first, and then the speakers in trouble. An evicted pod has no log any more. */
function rankPod(pod: PlainObject): number {
  if (at(pod, 'status', 'reason') === 'Evicted') return 4
  if (findRole(pod) !== 'speaker') return 0
  if (!listAt(pod, 'status', 'conditions').some(({ type, status }) => type === 'Ready' && status === 'True')) return 1
  return listRestarted(pod).length > 0 ? 2 : 3
}

const nameOf = (object: PlainObject): string => textAt(object, 'metadata', 'name') ?? ''
const listAt = (object: PlainObject, ...path: string[]): readonly PlainObject[] =>
  [at(object, ...path)].flat().filter(isPlainObject)
const listRestarted = (pod: PlainObject): readonly PlainObject[] =>
  listAt(pod, 'status', 'containerStatuses').filter(({ restartCount }) => Number(restartCount) > 0)
