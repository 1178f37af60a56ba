/**
 * A real Prometheus on a host of a LAN, configured like in docs/reference/prometheus.md, with a ServiceAccount's token like a pod. Debian's build
 * lacks kubernetes_sd_configs: a file has the targets that it would find, with the same labels.
 */

import assert from 'node:assert/strict'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { getHttp } from '@clarion/lab/instruments/instruments'
import type { Lifetime } from '@clarion/lab/machine/lifetime'
import { start } from '@clarion/lab/machine/processes'
import type { Host } from '@clarion/lab/network/topology'
import { parse, stringify } from 'yaml'
import type { PlainObject } from '../../../packages/kinds/src/plain.ts'
import { at, textAt } from '../../../packages/kinds/src/plain.ts'
import { openPageFolder } from '../../handbook/folder.ts'
import { readPage } from '../../handbook/page.ts'
import { type ApiServerLane, objectOf } from '../support/lane.ts'

const PAGE = join(import.meta.dirname, '..', '..', '..', 'docs', 'reference', 'prometheus.md')
/** The path of a pod's token. */
const MOUNTED = '/var/run/secrets/kubernetes.io/serviceaccount'
const TOKEN_AT = '/api/v1/namespaces/monitoring/serviceaccounts/prometheus/token'
const URL = 'http://127.0.0.1:9090/api/v1'

export interface RuleState {
  readonly name: string
  readonly type: 'alerting' | 'recording'
  /** `ok`, after an evaluation without an error. */
  readonly health: string
  readonly lastError?: string
  /** The state of an alert: inactive, pending, firing. */
  readonly state?: string
}

export interface PrometheusSeries {
  readonly metric: Readonly<Record<string, string>>
  /** One moment, or several: seconds, and the number as text. */
  readonly value?: readonly [number, string]
  readonly values?: readonly (readonly [number, string])[]
}

export interface Prometheus {
  query(expr: string): Promise<readonly PrometheusSeries[]>
  range(expr: string, from: number, to: number, step: number): Promise<readonly PrometheusSeries[]>
  rules(): Promise<readonly RuleState[]>
}

export interface PrometheusOptions {
  readonly program: string
  /** From a host that reaches the API server at 127.0.0.1. */
  readonly host: Host
  readonly rules: readonly PlainObject[]
  /** Seconds between two scrapes, and between two evaluations. */
  readonly every: number
}

/** Gives it the rights of the page, and starts it with the page's job. */
export async function startPrometheus(
  { server, admin }: ApiServerLane,
  { program, host, rules, every }: PrometheusOptions,
  lifetime: Lifetime,
): Promise<Prometheus> {
  await admin('POST', '/api/v1/namespaces', { metadata: { name: 'monitoring' } })
  await admin('POST', '/api/v1/namespaces/monitoring/serviceaccounts', { metadata: { name: 'prometheus' } })
  const granted = await openPageFolder(server.kubeconfig('admin'), lifetime).run(commandsForRights())
  assert.equal(granted.code, 0, granted.printed)
  const token = textAt(await admin('POST', TOKEN_AT, { spec: {} }), 'status', 'token')
  assert.ok(token !== undefined)

  const folder = join(server.folder, 'prometheus')
  mkdirSync(folder)
  writeFileSync(join(folder, 'token'), token)
  writeFileSync(join(folder, 'rules.yml'), stringify({ groups: [{ name: 'all', rules }] }))
  const pods = await getHttp(host, `${server.url}/api/v1/namespaces/${NAMESPACE}/pods`, lifetime, token)
  assert.equal(pods.status, 200, pods.body)
  writeFileSync(join(folder, 'pods.json'), JSON.stringify(itemsOf(JSON.parse(pods.body)).flatMap(discovered)))
  const job = objectOf(parse(fileOfPage('prometheus.yaml')))
  const jobs = itemsOf(job, 'scrape_configs').map(({ kubernetes_sd_configs: _, ...rest }) => ({
    ...rest,
    file_sd_configs: FOUND,
  }))
  const global = { scrape_interval: `${every}s`, scrape_timeout: `${every}s`, evaluation_interval: `${every}s` }
  writeFileSync(join(folder, 'prometheus.yml'), stringify({ ...job, global, rule_files: ['rules.yml'], scrape_configs: jobs }))

  const mount = [
    'mount -t tmpfs prometheus /var/run', // a host of the LAN has mounts of its own
    `mkdir -p ${MOUNTED}`,
    `cp ${folder}/token ${MOUNTED}`,
    'exec "$@"',
  ].join(' && ')
  const args = [
    `--config.file=${folder}/prometheus.yml`,
    `--storage.tsdb.path=${folder}/data`,
    '--web.listen-address=127.0.0.1:9090',
  ]
  const running = start({ name: 'prometheus', host, inside: ['sh', '-ec', mount, 'sh'], command: program, args }, lifetime)
  await running.complaints.waitFor(({ text }) => text.includes('ready to receive'), { what: 'Prometheus', within: 20_000 })

  const ask = async (path: string, words: Readonly<Record<string, string>> = {}) => {
    const { status, body } = await getHttp(host, `${URL}/${path}?${new URLSearchParams(words)}`, lifetime)
    assert.equal(status, 200, body)
    return objectOf(at(JSON.parse(body), 'data'))
  }
  return {
    query: async (query) => seriesOf(await ask('query', { query })),
    range: async (query, from, to, step) =>
      seriesOf(await ask('query_range', { query, start: String(from), end: String(to), step: String(step) })),
    async rules() {
      const { groups } = await ask('rules')
      return Array.isArray(groups) ? groups.flatMap(({ rules: some }) => some) : []
    },
  }
}

/** The targets that kubernetes_sd_configs of role `pod` makes of a pod, with the labels that the page's job uses: one for each port. */
function discovered(pod: PlainObject) {
  const [namespace, name, ip] = [
    textAt(pod, 'metadata', 'namespace'),
    textAt(pod, 'metadata', 'name'),
    textAt(pod, 'status', 'podIP'),
  ]
  return itemsOf(objectOf(pod.spec), 'containers').flatMap((container) =>
    itemsOf(container, 'ports').map((port) => ({
      targets: [`${ip}:${port.containerPort}`],
      labels: {
        __meta_kubernetes_namespace: namespace,
        __meta_kubernetes_pod_name: name,
        __meta_kubernetes_pod_container_port_name: port.name,
      },
    })),
  )
}

const FOUND = [{ files: ['pods.json'] }]

function itemsOf(object: unknown, key = 'items'): readonly PlainObject[] {
  const items = at(object, key)
  return Array.isArray(items) ? items.map(objectOf) : []
}

const seriesOf = ({ result }: PlainObject): readonly PrometheusSeries[] => (Array.isArray(result) ? result : [])

function commandsForRights(): string {
  const { steps } = readPage(readFileSync(PAGE, 'utf8'))
  const [found] = steps.flatMap((step) => (step.do === 'run' && step.script.includes('create rolebinding') ? [step.script] : []))
  assert.ok(found !== undefined)
  return found
}

/** The block of the page for this file. */
function fileOfPage(name: string): string {
  const { steps } = readPage(readFileSync(PAGE, 'utf8'))
  const [found] = steps.flatMap((step) => (step.do === 'write' && step.file === name ? [step.text] : []))
  assert.ok(found !== undefined, name)
  return found
}
