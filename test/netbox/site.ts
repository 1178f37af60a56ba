/** A cluster for passes: the controller's real loop on a virtual clock, and the real client up to the socket of a fake NetBox. */
import { spanText } from '@clarion/core'
import { NETBOX_REPORT, netBoxReportText } from '@clarion/kube'
import { parse } from 'yaml'
import { type HttpRequest, netBoxClient, type SendHttp } from '../../packages/cli/src/commands/netbox/client.ts'
import { type PassCluster, type PassOptions, type PassResult, runPass } from '../../packages/cli/src/commands/netbox/pass.ts'
import { NAMESPACE } from '../lab/cluster/manifests.ts'
import { poolYaml, type ServiceWords, serviceYaml } from '../sim/manifests.ts'
import { type Simulation, simulate } from '../sim/simulate.ts'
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
  pool(name: string, addresses: readonly string[], annotations?: Readonly<Record<string, string>>): void
  reserve(name: string, spec: object): void
  /** Resolves with the addresses that the Service shop/NAME gets. */
  create(name: string, words?: ServiceWords): Promise<readonly string[]>
  remove(name: string): Promise<void>
  addressesOf(name: string): readonly string[]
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
  const { folder } = sim
  const requests: string[] = []
  const settle = () => sim.after(1_000)
  const addressesOf = (name: string) => folder.facts.services.get(`shop/${name}`)?.ips ?? []
  const writeReservation = (metadata: { readonly name: string; readonly annotations?: object }, spec: object) =>
    folder.write(
      `${metadata.name}.yaml`,
      JSON.stringify({ apiVersion: 'clarion.dev/v1alpha1', kind: 'AddressReservation', metadata, spec }),
    )
  sim.startController()

  const clusterFor = (gate: Gate): PassCluster => ({
    id,
    namespace: NAMESPACE,
    lbClass: undefined,
    facts: folder.facts,
    writeExclusion: (name, addresses, report) =>
      gate(`APPLY ${name}`, () => {
        writeReservation({ name, annotations: { [NETBOX_REPORT]: netBoxReportText(report) } }, { mode: 'Exclude', addresses })
        return settle()
      }),
    growPool: ({ name, written }, more) =>
      gate(`GROW ${name}`, () => {
        const { annotations } = parse(folder.read(`pool-${name}.yaml`) ?? '').metadata
        folder.write(`pool-${name}.yaml`, poolYaml(name, { addresses: [...written, ...more.map(spanText)] }, annotations))
        return settle()
      }),
  })

  return {
    id,
    sim,
    requests,
    addressesOf,
    pool: (name, addresses, annotations = { 'clarion.dev/netbox-tag': 'clarion-prod' }) =>
      folder.write(`pool-${name}.yaml`, poolYaml(name, { addresses }, annotations)),
    reserve: (name, spec) => writeReservation({ name }, spec),
    async create(name, words) {
      folder.write(`service-${name}.yaml`, serviceYaml(`shop/${name}`, words))
      await settle()
      return addressesOf(name)
    },
    remove(name) {
      folder.write(`service-${name}.yaml`, undefined)
      return settle()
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
