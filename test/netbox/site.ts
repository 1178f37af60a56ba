/** A cluster for passes: the controller's real loop on a virtual clock, and the real client up to the socket of a fake NetBox. */
import { spanText } from '@clarion/core'
import { NETBOX_REPORT, netBoxReportText } from '@clarion/kinds'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { type Simulation, simulate } from '@clarion/lab/sim/simulate'
import { parse } from 'yaml'
import { readSaved } from '../../packages/cli/src/commands/backup/backup.ts'
import { type RestoreTarget, restoreSaved } from '../../packages/cli/src/commands/backup/restore.ts'
import type { RestoreReport } from '../../packages/cli/src/commands/backup/restore-report.ts'
import { factsAfter } from '../../packages/cli/src/commands/backup/restored-facts.ts'
import { mergePatch } from '../../packages/kinds/src/plain.ts'
import type { Saved } from '../../packages/kube/src/backup-port.ts'
import { type HttpRequest, netBoxClient, type SendHttp } from '../../packages/netbox/src/client.ts'
import { type PassCluster, type PassOptions, type PassResult, runPass } from '../../packages/netbox/src/pass.ts'
import { type PoolWords, poolYaml, type ServiceWords, serviceYaml } from '../sim/manifests.ts'
import { type FakeNetBox, TOKEN, textOf } from './fake.ts'

/** It stands between the pass and each request, to NetBox or to the cluster. `what` is a method and a path. */
export type Gate = <T>(what: string, request: () => Promise<T>) => Promise<T>

const OPEN_GATE: Gate = (_, request) => request()

export interface SiteOptions {
  readonly id?: string
  readonly token?: string
  readonly now?: () => number
}

export interface Site {
  readonly id: string
  readonly sim: Simulation
  /** The requests of the last pass. */
  readonly requests: string[]
  pool(
    name: string,
    addresses: readonly string[],
    annotations?: Readonly<Record<string, string>>,
    spec?: Partial<PoolWords>,
  ): void
  /** Runs `action` while the pool does not follow NetBox, as for Services that are older than its tag. */
  untagged<T>(pool: string, action: () => Promise<T>): Promise<T>
  reserve(name: string, spec: object): void
  /** Resolves with the addresses that the Service shop/NAME gets. */
  create(name: string, words?: ServiceWords): Promise<readonly string[]>
  remove(name: string): Promise<void>
  addressesOf(name: string): readonly string[]
  backUp(): Promise<readonly Saved[]>
  restore(
    saved: readonly Saved[],
    options?: Partial<Pick<RestoreTarget, 'dryRun' | 'move' | 'stop' | 'tell'>> & { readonly gate?: Gate },
  ): Promise<RestoreReport>
  pass(options?: Partial<PassOptions> & { readonly gate?: Gate; readonly send?: SendHttp }): Promise<PassResult>
}

export const sendTo =
  (netbox: FakeNetBox): SendHttp =>
  async ({ method, url, headers, body }: HttpRequest) => {
    const answer = netbox.answer({ method, path: url.pathname + url.search, headers, body: body && JSON.parse(body) })
    return { status: answer.status, text: textOf(answer) }
  }

export function openSite(netbox: FakeNetBox, { id = '1a2b3c4d', token = TOKEN, now = Date.now }: SiteOptions = {}): Site {
  const sim = simulate({ nodes: [], askEveryMs: 2 ** 30 })
  const { api, facts } = sim
  const requests: string[] = []
  const settle = () => sim.after(1_000)
  const addressesOf = (name: string) => facts.services.get(`shop/${name}`)?.ips ?? []
  const writeReservation = (metadata: { readonly name: string; readonly annotations?: object }, spec: object) =>
    api.write(
      `${metadata.name}.yaml`,
      JSON.stringify({ apiVersion: 'clarion.dev/v1alpha1', kind: 'AddressReservation', metadata, spec }),
    )
  const client = api.network.connect('clarion', sim.clock)
  sim.startController()

  const clusterFor = (gate: Gate): PassCluster => ({
    id,
    namespace: NAMESPACE,
    lbClass: undefined,
    facts,
    writeExclusion: (name, addresses, report) =>
      gate(`APPLY ${name}`, () => {
        writeReservation({ name, annotations: { [NETBOX_REPORT]: netBoxReportText(report) } }, { mode: 'Exclude', addresses })
        return settle()
      }),
    growPool: ({ name, written }, more) =>
      gate(`GROW ${name}`, () => {
        const { annotations } = parse(api.read(`pool-${name}.yaml`) ?? '').metadata
        api.write(`pool-${name}.yaml`, poolYaml(name, { addresses: [...written, ...more.map(spanText)] }, annotations))
        return settle()
      }),
  })

  return {
    id,
    sim,
    requests,
    addressesOf,
    pool: (name, addresses, annotations = { 'clarion.dev/netbox-tag': 'clarion-prod' }, spec = {}) =>
      api.write(`pool-${name}.yaml`, poolYaml(name, { addresses, ...spec }, annotations)),
    async untagged(pool, action) {
      const file = `pool-${pool}.yaml`
      const tagged = api.read(file) ?? ''
      api.write(
        file,
        JSON.stringify(mergePatch(parse(tagged), { metadata: { annotations: { 'clarion.dev/netbox-tag': null } } })),
      )
      const result = await action()
      api.write(file, tagged)
      return result
    },
    reserve: (name, spec) => writeReservation({ name }, spec),
    async create(name, words) {
      const service = mergePatch(parse(serviceYaml(`shop/${name}`, words)), { metadata: { uid: `${id}-${sim.clock.now()}` } })
      api.write(`service-${name}.yaml`, JSON.stringify(service))
      await settle()
      return addressesOf(name)
    },
    remove(name) {
      api.write(`service-${name}.yaml`, undefined)
      return settle()
    },
    backUp: async () => (await readSaved(client, NAMESPACE)).saved,
    async restore(
      saved,
      { dryRun = false, move = false, gate = OPEN_GATE, stop = new AbortController().signal, tell = async () => {} } = {},
    ) {
      const read = () => ({ ...factsAfter(facts, [], 0), services: new Map(facts.services) })
      const report = await restoreSaved(saved, {
        client: { request: (request) => gate(`${request.method} ${request.path}`, () => client.request(request)) },
        facts: read(),
        readAfter: (ms) => gate('WAIT', () => sim.after(ms).then(read)),
        namespace: NAMESPACE,
        lbClass: undefined,
        dryRun,
        move,
        stop,
        tell,
        moveCommand: 'clarion restore saved.yaml --move',
        withdrawCommand: 'kubectl annotate',
        now: sim.clock.now(),
      })
      if (!dryRun) await settle()
      return { ...report, ignored: [] }
    },
    async pass({ gate = OPEN_GATE, send = sendTo(netbox), ...options } = {}) {
      await settle()
      requests.length = 0
      const noting: Gate = (what, request) => {
        requests.push(what)
        return gate(what, request)
      }
      const ask = netBoxClient(new URL('https://netbox.example/'), token, (request) =>
        noting(`${request.method} ${request.url.pathname}`, () => send(request)),
      )
      return runPass(clusterFor(noting), ask, { pools: [], dryRun: false, grow: false, now, ...options })
    },
  }
}

export const writesOf = ({ requests }: Site): readonly string[] => requests.filter((one) => !one.startsWith('GET '))
