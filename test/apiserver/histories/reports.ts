/** Everything that the programs report: statuses, conditions, the kept configuration and gauges. */
import { get } from 'node:https'
import { text } from 'node:stream/consumers'
import { at, conditionsOf, type PlainObject, textAt } from '@clarion/kinds'
import type { Host } from '@clarion/lab/network/topology'
import { nameOf, RESERVATIONS_AT } from '../allocation/backup.ts'
import { MERGE, METALLB_AT, SERVICES_AT } from '../support/lane.ts'
import { listOf, POOLS_AT, STATES_AT, type Stage } from '../support/stage.ts'
import { METRICS_PORTS, type Rig } from './rig.ts'
import { KEPT_AT } from './routed-site.ts'

const L2_STATUSES_AT = `${METALLB_AT}/servicel2statuses`
const BGP_STATUSES_AT = `${METALLB_AT}/servicebgpstatuses`
export const ANNOUNCED = 'clarion.dev/Announced'
const SCRAPE_WITHIN_MS = 15_000
/** These gauges describe the recent past. */
const OF_THE_PAST = ['clarion_failover_recent_losses', 'clarion_gossip_health_score']

export interface Reports {
  readonly l2Statuses: readonly PlainObject[]
  readonly bgpStatuses: readonly PlainObject[]
  /** Services, pools, reservations and ConfigurationStates. */
  readonly objects: readonly PlainObject[]
  readonly kept: string
  /** Each series that is not zero, after its program: `n1`, `leader` or `standby`. */
  readonly gauges: readonly string[]
}

export const labelOf = (status: PlainObject, label: 'node' | 'service-name'): string =>
  textAt(status, 'metadata', 'labels', `metallb.io/${label}`) ?? ''

/** The ConfigurationState and the ServiceBGPStatus objects of a dead node stay until its pod is deleted, so they are left out. */
export async function readReports(rig: Rig, living: readonly Host[]): Promise<Reports> {
  const { stage } = rig
  const list = async (path: string) => listOf(await stage.lane.admin('GET', path))
  const names = living.map(({ name }) => name)
  const states = stage.witness.now(STATES_AT).filter((one) => ['controller', ...names].some((name) => nameOf(one).endsWith(name)))
  return {
    l2Statuses: await list(L2_STATUSES_AT),
    bgpStatuses: (await list(BGP_STATUSES_AT)).filter((one) => names.includes(labelOf(one, 'node'))),
    objects: [...stage.services(), ...stage.witness.now(POOLS_AT), ...(await list(RESERVATIONS_AT)), ...states],
    kept: JSON.stringify(at((await stage.lane.ask('GET', KEPT_AT)).json, 'data') ?? {}),
    gauges: (await Promise.all(living.map((node) => readGaugesOn(rig, node)))).flat(),
  }
}

/** Deletes the reports that programs compute at their start. Those from which they start stay: IPs, reservations and the kept configuration. */
export async function deleteReports({ lane, services, witness }: Stage): Promise<void> {
  for (const path of [L2_STATUSES_AT, BGP_STATUSES_AT, STATES_AT]) await lane.admin('DELETE', path)
  for (const pool of witness.now(POOLS_AT))
    await lane.admin('PATCH', `${POOLS_AT}/${nameOf(pool)}/status`, { status: null }, MERGE)
  for (const service of services()) {
    const conditions = conditionsOf(service).filter(({ type }) => type !== ANNOUNCED)
    await lane.admin('PATCH', `${SERVICES_AT}/${nameOf(service)}/status`, { status: { conditions } }, MERGE)
  }
}

/** One line for each report. It leaves out what a restart may change: times, the owner in layer 2, and its last move. */
export function listComparable({ l2Statuses, bgpStatuses, objects, kept, gauges }: Reports): readonly string[] {
  const describeL2 = (one: PlainObject) =>
    `${labelOf(one, 'service-name')} ${JSON.stringify([at(one, 'status', 'interfaces'), at(one, 'metadata', 'annotations', 'clarion.dev/unanswered')])}`
  return [
    ...l2Statuses.map((one) => `ServiceL2Status ${describeL2(one)}`),
    ...bgpStatuses.map((one) => `ServiceBGPStatus ${JSON.stringify(one.status)}`),
    ...objects.flatMap(describeStatus),
    `kept configuration ${kept}`,
    ...gauges.filter((line) => !line.includes('protocol="layer2"')),
  ]
}

function describeStatus(object: PlainObject): readonly string[] {
  const status = JSON.stringify(object.status, (key, value) => (key === 'conditions' ? undefined : value))
  const conditions = conditionsOf(object).map(({ type, status, reason, message }) =>
    `${type} ${status} ${reason}: ${message}`.replace(/node n\d on (\w+)( \(\w+ n\d\))?/, 'its owner on $1'),
  )
  return [status, ...conditions].map((line) => `${nameOf(object)} ${line}`)
}

async function readGaugesOn({ stage, controllers }: Rig, { name, ip }: Host): Promise<readonly string[]> {
  const read = (port: number) =>
    scrape(ip, port, stage.lane.server.token('admin')).then(pickGauges, (error: unknown) => [`NoMetrics: ${error}`])
  const ofSpeaker = await read(METRICS_PORTS.speaker)
  const ofController = controllers.has(name) ? await read(METRICS_PORTS.controller) : []
  const role = ofController.includes('clarion_leader 1') ? 'leader' : 'standby'
  return [...ofSpeaker.map((line) => `${name} ${line}`), ...ofController.map((line) => `${role} ${line}`)]
}

function pickGauges(page: string): readonly string[] {
  const names = Array.from(page.matchAll(/^# TYPE ((?:clarion|metallb)_\w+) gauge$/gm), ([, name = '']) => name)
  const compared = new Set(names.filter((name) => !OF_THE_PAST.includes(name)))
  return page.split('\n').filter((line) => compared.has(line.replace(/[{ ].*/, '')) && !line.endsWith(' 0'))
}

/** The programs make their own certificates. */
function scrape(host: string, port: number, token: string): Promise<string> {
  const [headers, signal] = [{ authorization: `Bearer ${token}` }, AbortSignal.timeout(SCRAPE_WITHIN_MS)]
  return new Promise((resolve, reject) => {
    get({ host, port, path: '/metrics', headers, signal, agent: false, rejectUnauthorized: false }, (answer) => {
      if (answer.statusCode === 200) resolve(text(answer))
      else reject(new Error(`status ${answer.resume().statusCode}`))
    }).on('error', reject)
  })
}
