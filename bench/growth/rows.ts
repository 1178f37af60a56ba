/** The rows of the benchmark, by the shape of the cluster that grows. */
import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { join } from 'node:path'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { eventually } from '@clarion/lab/machine/eventually'
import type { SimAdmin } from '@clarion/lab/sim/api/admin'
import { type AskedKind, KIND_AT } from '../../packages/controller/src/webhook/routes.ts'
import { mergePatch } from '../../packages/kinds/src/index.ts'
import type { PlainObject } from '../../packages/kinds/src/plain.ts'
import { type Cost, cpuMsDuring, measureCommand, measureEdits, measureProgram, measureRequests } from './measure.ts'
import {
  createService,
  inSystem,
  installCooldowns,
  installPeers,
  installReservations,
  installTeams,
  ipAt,
  range,
  rangeOfTeam,
  USUAL,
} from './objects.ts'
import { awaitRest } from './rest.ts'
import { isPending, PORTS, type Site } from './site.ts'

export interface Row {
  readonly name: string
  /** The goal: at ten times the size, the work costs at most so many times as much. */
  readonly maxRatio: number
  measure(site: Site): Promise<Cost>
}

export interface Shape {
  readonly name: string
  readonly grows: string
  install(admin: SimAdmin, factor: number): void
  readonly rows: readonly Row[]
}

interface Verdict {
  readonly allowed: boolean
  readonly status?: { readonly code: number }
  readonly warnings?: readonly string[]
}

type Work = (site: Site, round: number) => unknown

const MAX_RATIO = { edit: 2, readingAll: 10 }
const AT_ONCE = { edits: 30, withinMs: 2_000 }

const request = (name: string, send: Work, maxRatio = MAX_RATIO.edit): Row => ({
  name,
  maxRatio,
  measure: (site) => measureRequests(site, (round) => send(site, round)),
})

const edit = (program: 'controller' | 'speaker' | 'page', name: string, work: Work): Row => ({
  name: `${program}: ${name}`,
  maxRatio: MAX_RATIO.edit,
  measure: async (site) => measureEdits(site, await site[program](), (round) => work(site, round)),
})

const command = (line: string): Row => ({
  name: `clarion ${line}`,
  maxRatio: MAX_RATIO.readingAll,
  measure: (site) => measureCommand(site, line.replace('FILE', join(site.folder, 'backup.yaml')).split(' ')),
})

/** Asks the webhook about a patch of a stored object, as the API server does. */
async function askWebhook(site: Site, kind: AskedKind, key: string, patch: PlainObject, dryRun: boolean): Promise<Verdict> {
  const oldObject = site.admin.get(kind, key)
  assert(oldObject !== undefined, key)
  const [path = ''] = Object.entries(KIND_AT).find(([, served]) => served === kind) ?? []
  const namespace = key.includes('/') ? NAMESPACE : ''
  const object = mergePatch(oldObject, patch)
  const asked = { uid: randomUUID(), kind: { kind }, operation: 'UPDATE', namespace, object, oldObject, dryRun }
  const answer = await site.ask(PORTS.webhook, path, {
    apiVersion: 'admission.k8s.io/v1',
    kind: 'AdmissionReview',
    request: asked,
  })
  return JSON.parse(answer).response
}

/** Sends a dry run, which must be admitted, and warn only with `warns`. */
async function review(site: Site, kind: AskedKind, key: string, patch: PlainObject, { warns = false } = {}): Promise<void> {
  const verdict = await eventually('a verdict', async () => {
    const answer = await askWebhook(site, kind, key, patch, true)
    return answer.status?.code !== 500 && answer // On a busy machine, the webhook's own list can time out.
  })
  assert(verdict.allowed && 'warnings' in verdict === warns, JSON.stringify(verdict))
}

const teamAt = (round: number): number => round % USUAL.teams
const keyOfTeam = (round: number): string => inSystem(`team-${teamAt(round)}`)
const resize = (round: number, size: number): PlainObject => ({ spec: { addresses: [rangeOfTeam(teamAt(round), size)] } })
let edits = 0
/** Each call changes the object, also after another row has. */
const enlargePool: Work = ({ admin }, round) => admin.patch('IPAddressPool', keyOfTeam(round), resize(round, 33 + (++edits % 23)))
const editPeer: Work = ({ admin }) => admin.patch('BGPPeer', inSystem('tor-1'), { spec: { holdTime: `${100 + ++edits}s` } })
const moveDoor = (round: number): PlainObject => ({ spec: { addresses: [ipAt(0x1001 + 4 * round)] } })

async function assignIp({ admin }: Site, namespace: string): Promise<string> {
  const name = `new-${++edits}`
  createService(admin, namespace, name)
  await eventually('a new IP', () => !isPending(admin.get('Service', `${namespace}/${name}`)))
  return `${namespace}/${name}`
}

/** All edits are stored as soon as they are admitted, so the controller follows them while it answers the others. */
async function measureEditsAtOnce(site: Site): Promise<Cost> {
  const controller = await site.controller()
  const since = controller.log.mark()
  const begun = performance.now()
  let lastAnswerMs = 0
  let refused = 0
  const enlarge = async (team: number) => {
    const { allowed } = await askWebhook(site, 'IPAddressPool', keyOfTeam(team), resize(team, 64), false)
    lastAnswerMs = performance.now() - begun
    if (allowed) site.admin.patch('IPAddressPool', keyOfTeam(team), resize(team, 64))
    else refused++
  }
  const cost = await measureProgram(site, controller, () =>
    cpuMsDuring(controller, async () => {
      await Promise.all(range(AT_ONCE.edits).map(enlarge))
      await awaitRest(site.server, controller, AT_ONCE.withinMs)
    }),
  )
  const hasLed = !controller.log.lines.slice(since).some(({ fields }) => fields.op === 'leaderElection')
  const faults = [...(refused > 0 ? [`${refused} refused`] : []), ...(hasLed ? [] : ['trouble with the Lease'])]
  const remark = [`answered in ${(lastAnswerMs / 1_000).toFixed(1)} s`, ...faults].join(', ')
  return { ...cost, remark, isMissed: lastAnswerMs > AT_ONCE.withinMs || faults.length > 0 }
}

const TEAMS: Shape = {
  name: 'teams',
  grows: '30 → 300 pools, 300 → 3,000 Services',
  install: installTeams,
  rows: [
    request('webhook: an unchanged pool', (site, round) => review(site, 'IPAddressPool', keyOfTeam(round), {})),
    request('webhook: an unchanged advertisement', (site, round) => review(site, 'L2Advertisement', keyOfTeam(round), {})),
    request('webhook: a larger pool', (site, round) => review(site, 'IPAddressPool', keyOfTeam(round), resize(round, 64))),
    request('webhook: a pool that loses IPs in use', (site, round) =>
      review(site, 'IPAddressPool', keyOfTeam(round), resize(round, 8), { warns: true }),
    ),
    request('webhook: an edited advertisement', (site, round) =>
      review(site, 'L2Advertisement', keyOfTeam(round), { spec: { interfaces: ['eth1'] } }),
    ),
    request('/metrics', (site) => site.ask(PORTS.metrics, '/metrics'), MAX_RATIO.readingAll),
    { name: 'controller: 30 larger pools at once', maxRatio: Number.POSITIVE_INFINITY, measure: measureEditsAtOnce },
    edit('controller', 'a new IP', (site, round) => assignIp(site, `team-${teamAt(round)}`)),
    edit('controller', 'a resized pool', enlargePool),
    edit('controller', 'a new quota', ({ admin }, round) =>
      admin.create('AddressQuota', `team-${round}`, {
        spec: { scope: 'EachNamespace', namespaces: [`team-${round}`], ipv4: 30 },
      }),
    ),
    command('pools'),
    command('doctor --no-connect'),
    command('backup FILE'),
    edit('speaker', 'a new IP', (site, round) => assignIp(site, `team-${teamAt(round)}`)),
    edit('speaker', 'a resized pool', enlargePool),
    edit('page', 'a new IP', (site, round) => assignIp(site, `team-${teamAt(round)}`)),
  ],
}

const COOLDOWNS: Shape = {
  name: 'cool-downs',
  grows: '2,000 → 20,000 IPs in cool-down',
  install: installCooldowns,
  rows: [
    edit('controller', 'create and delete a Service', async (site) =>
      site.admin.delete('Service', await assignIp(site, 'default')),
    ),
    command('pools'),
  ],
}

const RESERVATIONS: Shape = {
  name: 'reservations',
  grows: '100 → 1,000 reservations',
  install: installReservations,
  rows: [
    request('webhook: an edited reservation', (site, round) =>
      review(site, 'AddressReservation', `door-${round}`, moveDoor(round)),
    ),
    edit('controller', 'a new IP', (site) => assignIp(site, 'default')),
    edit('controller', 'an edited reservation', ({ admin }, round) =>
      admin.patch('AddressReservation', `door-${round}`, moveDoor(round)),
    ),
  ],
}

const PEERS: Shape = {
  name: 'peers',
  grows: '30 → 300 nodes, peers, advertisements',
  install: installPeers,
  rows: [
    request('webhook: an edited peer', (site) => review(site, 'BGPPeer', inSystem('tor-1'), { spec: { holdTime: '30s' } })),
    edit('controller', 'an edited peer', editPeer),
    command('doctor --no-connect'),
    edit('speaker', 'an edited peer of another node', editPeer),
  ],
}

export const SHAPES: readonly Shape[] = [TEAMS, COOLDOWNS, RESERVATIONS, PEERS]
