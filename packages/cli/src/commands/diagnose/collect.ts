/** Collects an installation's objects, logs and speaker states, as far as they may be read, and redacts them (redact.ts). */

import { findRole, type Settings } from '@clarion/diagnosis'
import { at, BGP_KINDS, isPlainObject, type Kind, type PlainObject, pathOf, textAt } from '@clarion/kinds'
import { type ApiClient, type ApiRequest, readObjects } from '@clarion/kube'
import { forwardedGet } from '@clarion/kube/forward'
import { CommandRefused } from '@clarion/program'
import { countOf } from '@clarion/ui'
import { redact, redactText } from './redact.ts'

const REQUEST_TIMEOUT_MS = 15_000
const MAX_LOG_BYTES = 2 * 2 ** 20
const MAX_FILE_CHARS = 8 * 2 ** 20
const MAX_PODS = 20
const MAX_OBJECTS = 2_000

// Secrets and ConfigMaps are deliberately missing from these lists.
const CLUSTER_KINDS: readonly Kind[] = ['Node', 'AddressClaim', 'AddressReservation', 'AddressQuota']
const NAMESPACED_KINDS: readonly Kind[] = ['IPAddressPool', 'L2Advertisement', ...BGP_KINDS]
const STATUS_KINDS: readonly Kind[] = ['ConfigurationState', 'ServiceL2Status', 'ServiceBGPStatus']
/** The HTTP paths that are fetched from each speaker's loopback address, through a port-forward. */
const SPEAKER_PAGES = ['state', 'metrics']
/** Matches what Kubernetes appends to a workload's name for its ReplicaSets and pods: one or two words without vowels. */
const GENERATED_SUFFIX = /(-[^aeiou-]{5,}){1,2}$/

export interface Collected {
  /** The content of each file, by its path in the archive. */
  readonly files: ReadonlyMap<string, string>
  /** The objects that could not be read, and why. */
  readonly missing: readonly string[]
  /** Describes what was omitted because it belongs to other programs or exceeds a limit. */
  readonly leftOut: readonly string[]
}

export async function collect(
  client: ApiClient,
  { namespace, lbClass, healthPort }: Settings,
  tailLines: number,
): Promise<Collected> {
  const files = new Map<string, string>()
  const missing: string[] = []
  const leftOut: string[] = []
  const request = (apiRequest: ApiRequest) => client.request({ ...apiRequest, within: () => REQUEST_TIMEOUT_MS })
  const addFile = (file: string, value: unknown) => {
    const text = typeof value === 'string' ? redactText(value) : `${JSON.stringify(redact(value), undefined, 1)}\n`
    if (text.length > MAX_FILE_CHARS) leftOut.push(`${file}: everything after ${MAX_FILE_CHARS / 2 ** 20} MiB`)
    files.set(file, text.length > MAX_FILE_CHARS ? `${text.slice(0, MAX_FILE_CHARS)}\n[cut]\n` : text)
  }
  /** Writes the listed objects that pass `isOurs` to NAME.json, and returns them. A failure is noted, and gives an empty list. */
  const collectList = async (
    path: string,
    isOurs = (_: PlainObject) => true,
    name = path.split('/').at(-1),
    fieldSelector = '',
  ) => {
    const listed = await readObjects({ request }, `${path}?limit=${MAX_OBJECTS}`, fieldSelector)
    if ('failure' in listed) {
      missing.push(`${name}.json: ${listed.failure}`)
      return []
    }
    const items = listed.objects.filter(isOurs)
    const foreignCount = listed.objects.length - items.length
    if (foreignCount > 0) leftOut.push(`${name}.json: ${countOf(foreignCount, 'object')} of other programs`)
    if (listed.isCut) leftOut.push(`${name}.json: all objects after the first ${MAX_OBJECTS}`)
    addFile(`${name}.json`, { items })
    return items
  }
  const collectLog = async (pod: string, container: string, { previous = false } = {}) => {
    const name = `${pod}.${container}${previous ? '.previous' : ''}`.slice(0, 80)
    const query = `container=${container}&tailLines=${tailLines}&limitBytes=${MAX_LOG_BYTES}&timestamps=true&previous=${previous}`
    const logLines: string[] = []
    const end = await client.watch({
      path: `/api/v1/namespaces/${namespace}/pods/${pod}/log?${query}`,
      idleTimeoutMs: REQUEST_TIMEOUT_MS,
      signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS),
      isFinite: true,
      opened() {},
      line: (text) => void logLines.push(text),
    })
    if (!end.ok) missing.push(`logs/${name}.log: ${end.message}`)
    if (logLines.length > 0) addFile(`logs/${name}.log`, `${logLines.join('\n')}\n`)
  }
  const collectPage = async (pod: string, page: string) => {
    const answer = await forwardedGet({ client, namespace, pod, port: healthPort, path: `/${page}`, within: REQUEST_TIMEOUT_MS })
    if (answer.ok && answer.status === 200) addFile(`${page}/${pod}.json`.slice(0, 80), answer.body)
    else missing.push(`${page}/${pod}.json: ${answer.ok ? `the speaker answered ${answer.status}` : answer.message}`)
  }
  const collectFromPod = (pod: PlainObject) => [
    ...listAt(pod, 'spec', 'containers').map(({ name }) => collectLog(nameOf(pod), String(name))),
    ...listRestarted(pod).map(({ name }) => collectLog(nameOf(pod), String(name), { previous: true })),
    ...(findRole(pod) === 'speaker' ? SPEAKER_PAGES.map((page) => collectPage(nameOf(pod), page)) : []),
  ]

  const version = await request({ method: 'GET', path: '/version' })
  if (!version.ok) throw new CommandRefused(`The cluster cannot be read: ${redactText(version.message)}.`)
  addFile('version.json', version.body)
  const namespacePath = `namespaces/${namespace}`
  const runsClarion = (workload: PlainObject) => findRole(at(workload, 'spec', 'template') ?? workload) !== undefined
  const hasOurClass = (service: PlainObject) => at(service, 'spec', 'loadBalancerClass') === lbClass
  const [services, pods, ...workloadsAndLeases] = await Promise.all([
    collectList('/api/v1/services', hasOurClass, 'services', 'spec.type=LoadBalancer'),
    collectList(`/api/v1/${namespacePath}/pods`, runsClarion),
    ...['deployments', 'daemonsets'].map((plural) => collectList(`/apis/apps/v1/${namespacePath}/${plural}`, runsClarion)),
    collectList(`/apis/coordination.k8s.io/v1/${namespacePath}/leases`, (lease) => nameOf(lease).startsWith('clarion-')),
  ])
  // Events are matched by name without the generated suffix, so that those of deleted pods and of ReplicaSets are included.
  const ownNames = new Set([...pods, ...workloadsAndLeases.flat()].map((object) => nameOf(object).replace(GENERATED_SUFFIX, '')))
  const isAboutClarion = ({ involvedObject: about }: PlainObject) =>
    /^(metallb\.io|clarion\.dev)\//.test(String(at(about, 'apiVersion'))) ||
    ownNames.has(String(at(about, 'name')).replace(GENERATED_SUFFIX, ''))
  const uids = new Set(services.map((service) => at(service, 'metadata', 'uid')))
  const isAboutService = (event: PlainObject) => uids.has(at(event, 'involvedObject', 'uid'))
  const rankedPods = pods.toSorted((a, b) => rankPod(a) - rankPod(b))
  if (rankedPods.length > MAX_PODS) leftOut.push(`the logs and states of ${rankedPods.slice(MAX_PODS).map(nameOf).join(', ')}`)
  await Promise.all([
    ...CLUSTER_KINDS.map((kind) => collectList(pathOf(kind))),
    ...[...NAMESPACED_KINDS, ...STATUS_KINDS].map((kind) => collectList(pathOf(kind, namespace))),
    collectList(`/api/v1/${namespacePath}/events`, isAboutClarion, 'namespace-events'),
    collectList('/api/v1/events', isAboutService, 'service-events', 'involvedObject.kind=Service'),
    ...rankedPods.slice(0, MAX_PODS).flatMap(collectFromPod),
  ])
  if (pods.length === 0) missing.push(`logs: no pod of Clarion was found in the namespace ${namespace}`)
  return { files, missing: missing.map(redactText).sort(), leftOut: leftOut.sort() }
}

/**
 * Ranks a pod for the collection of logs, lowest first: the few controllers and NetBox syncs, then speakers that are not ready or
 * have restarted. Evicted pods come last, because their logs are gone.
 */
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
