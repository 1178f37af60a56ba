/** Collects everything that helps to understand a cluster from outside, as far as it may be read, and removes the secrets. */

import { isPlainObject, type PlainObject } from '@clarion/kinds'
import type { ApiClient } from '@clarion/kube'
import { forwardedGet } from '@clarion/kube/forward'
import { redact, redactText } from './redact.ts'

const WITHIN = 15_000 // ms for each request
const LOG_BYTES = 2 * 2 ** 20
const LARGEST_FILE = 8 * 2 ** 20 // bytes; of a longer answer only the beginning
const MOST_PODS = 20

export interface CollectOptions {
  readonly client: ApiClient
  readonly namespace: string
  readonly lbClass: string | undefined
  /** From the end of each log. */
  readonly lines: number
  readonly healthPort: number
}

export interface Collected {
  readonly files: ReadonlyMap<string, string>
  /** The objects that could not be read, and why. */
  readonly missing: readonly string[]
}

export async function collect({ client, namespace, lbClass, lines, healthPort }: CollectOptions): Promise<Collected> {
  const files = new Map<string, string>()
  const missing: string[] = []
  const keep = (file: string, value: unknown) => {
    const text = typeof value === 'string' ? redactText(value) : `${JSON.stringify(redact(value), undefined, 1)}\n`
    files.set(file, text.length > LARGEST_FILE ? `${text.slice(0, LARGEST_FILE)}\n[cut]\n` : text)
  }
  const ask = async ({ file, path }: CollectedFile): Promise<unknown> => {
    const answer = await client.request({ method: 'GET', path, within: () => WITHIN })
    if (answer.ok) return answer.body
    missing.push(`${file}: ${answer.message}`)
    return undefined
  }
  const log = async (pod: string, container: string, previous: boolean) => {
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
  const ofSpeaker = async (pod: string, page: string) => {
    const answer = await forwardedGet({ client, namespace, pod, port: healthPort, path: `/${page}`, within: WITHIN })
    if (answer.ok && answer.status === 200) keep(`${page}/${pod}.json`.slice(0, 80), answer.body)
    else missing.push(`${page}/${pod}.json: ${answer.ok ? `the speaker answered ${answer.status}` : answer.message}`)
  }

  await Promise.all(
    sourcesIn(namespace).map(async (source) => {
      const body = await ask(source)
      if (body !== undefined) keep(source.file, body)
      if (source.file === 'pods.json') await Promise.all(podsOf(body).flatMap((pod) => ofPod(pod, log, ofSpeaker)))
    }),
  )
  const services = itemsOf(await ask(SERVICES)).filter(({ spec }) => classOf(spec) === lbClass)
  keep(SERVICES.file, { items: services })
  const ours = new Set(services.map(({ metadata }) => fieldOf(metadata, 'uid')))
  const events = itemsOf(await ask(SERVICE_EVENTS)).filter(({ involvedObject }) => ours.has(fieldOf(involvedObject, 'uid')))
  keep(SERVICE_EVENTS.file, { items: events })
  return { files, missing: missing.map(redactText).sort() }
}

type Log = (pod: string, container: string, previous: boolean) => Promise<void>

/** Pages of the speakers on their loopback address. */
const SPEAKER_PAGES = ['state', 'metrics']

function ofPod(pod: PlainObject, log: Log, ofSpeaker: (pod: string, page: string) => Promise<void>): readonly Promise<void>[] {
  const name = String(fieldOf(pod.metadata, 'name'))
  const labels = fieldOf(pod.metadata, 'labels')
  const components = [fieldOf(labels, 'component'), fieldOf(labels, 'app.kubernetes.io/component')]
  const statuses = listOf(fieldOf(pod.status, 'containerStatuses'))
  const logs = listOf(fieldOf(pod.spec, 'containers')).flatMap((container) => {
    const of = String(container.name)
    const restarts = statuses.find((one) => one.name === of)?.restartCount
    return [log(name, of, false), ...(typeof restarts === 'number' && restarts > 0 ? [log(name, of, true)] : [])]
  })
  return [...logs, ...(components.includes('speaker') ? SPEAKER_PAGES.map((page) => ofSpeaker(name, page)) : [])]
}

const classOf = (spec: unknown) => fieldOf(spec, 'loadBalancerClass')
const podsOf = (body: unknown) => itemsOf(body).slice(0, MOST_PODS)
const itemsOf = (body: unknown) => listOf(fieldOf(body, 'items'))
const listOf = (value: unknown): readonly PlainObject[] => (Array.isArray(value) ? value.filter(isPlainObject) : [])
const fieldOf = (value: unknown, key: string): unknown => (isPlainObject(value) ? value[key] : undefined)

/** The requests, and the file for each answer. Never Secrets, never ConfigMaps. */
export interface CollectedFile {
  readonly file: string
  readonly path: string
}

/** Objects of a list that are kept; for a longer list the number of the others is noted. */
export const MOST_OBJECTS = 2_000

const METALLB = [
  'ipaddresspools',
  'l2advertisements',
  'bgpadvertisements',
  'bgppeers',
  'bfdprofiles',
  'communities',
  'configurationstates',
  'servicel2statuses',
  'servicebgpstatuses',
]

function sourcesIn(namespace: string): readonly CollectedFile[] {
  const list = (file: string, path: string): CollectedFile => ({
    file: `${file}.json`,
    path: `${path}${path.includes('?') ? '&' : '?'}limit=${MOST_OBJECTS}`,
  })
  const ours = `namespaces/${namespace}`
  return [
    { file: 'version.json', path: '/version' },
    list('nodes', '/api/v1/nodes'),
    list('namespace-events', `/api/v1/${ours}/events`),
    list('pods', `/api/v1/${ours}/pods`),
    ...['deployments', 'daemonsets'].map((kind) => list(kind, `/apis/apps/v1/${ours}/${kind}`)),
    ...METALLB.map((kind) => list(kind, `/apis/metallb.io/${kind === 'bgppeers' ? 'v1beta2' : 'v1beta1'}/${ours}/${kind}`)),
    ...['addressclaims', 'addressreservations', 'addressquotas'].map((kind) => list(kind, `/apis/clarion.dev/v1alpha1/${kind}`)),
    list('leases', `/apis/coordination.k8s.io/v1/${ours}/leases`),
  ]
}

export const SERVICES: CollectedFile = {
  file: 'services.json',
  path: `/api/v1/services?fieldSelector=spec.type%3DLoadBalancer&limit=${MOST_OBJECTS}`,
}
const SERVICE_EVENTS: CollectedFile = {
  file: 'service-events.json',
  path: `/api/v1/events?fieldSelector=involvedObject.kind%3DService&limit=${MOST_OBJECTS}`,
}
