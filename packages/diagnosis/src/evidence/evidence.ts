/**
 * Gathers everything that the checks evaluate, in three steps. A field that a step has not filled says why.
 *
 *     survey       objects and the speakers' reports          the page follows them
 *     inspection   further objects, and the pods' own words   the page repeats it from time to time
 *     probes       packets from this machine, and a dry run   only `doctor` and `explain --connect` send them
 */

import type { HealthByNode, ServiceKey, ServiceView } from '@clarion/core'
import type { Ip } from '@clarion/inet'
import type { ApiAnswer, ApiClient } from '@clarion/kube'
import { askControllers, type ControllerState, leaderOf } from '../cluster/ask-controllers.ts'
import { type ClusterConnection, findForbidden } from '../cluster/connection.ts'
import type { Decided } from '../cluster/decide.ts'
import { confirmLease } from '../cluster/follow-lease.ts'
import type { Installation } from '../cluster/installation.ts'
import { type FrrConfiguration, readFrrConfigurations } from '../cluster/read-frr-configurations.ts'
import { type Neighbours, type Rival, readCalicoRouters, readNeighbours } from '../cluster/read-neighbours.ts'
import { ifRead, isUnread, type NotRead, type Reading } from '../cluster/reading.ts'
import { readWorkloads, type Workloads } from '../cluster/service-objects.ts'
import type { SpeakerStates } from '../cluster/speaker-answers.ts'
import { type OnProgress, SAMPLE_SIZE } from '../connect/sweep.ts'
import type { Trial, Untried } from '../connect/trial.ts'
import { TrialMemory } from '../connect/trial-memory.ts'
import { tryServices } from '../connect/try-services.ts'
import { assumeBackends, type Backends, fetchBackends } from '../prediction/read-backends.ts'
import { describeSite } from '../prediction/site.ts'
import { isInScope } from '../reports/owners.ts'
import { listHeldNodes } from '../reports/peers.ts'
import { findDeadNodes, findLifeless, listExposed } from './dead-nodes.ts'
import type { Machine } from './machine.ts'
import { type ClusterSurvey, hasNoLeader, listLost, surveyOnce } from './survey.ts'

export interface Evidence extends ClusterSurvey, Inspection, Probes {
  /** Whether a Service is in the scope of the command. */
  readonly includes: (key: ServiceKey) => boolean
  /** The one Service that is explained. */
  readonly focus: Reading<{ readonly view: ServiceView; readonly decided: Decided }>
  readonly deadNodes: ReadonlySet<string>
  /** The verdicts of the speakers that are not lost. */
  readonly health: HealthByNode
  readonly now: number
}

/** The speakers' streams to the page lack the state of gossip and heartbeats, so their full answers belong here. */
export interface Inspection extends SpeakerStates {
  /** The page does not follow the flags of the pods, so these replace those that its connection has read at the start. */
  readonly installation: Reading<Installation>
  readonly controllers: Reading<readonly ControllerState[]>
  /** The workloads of the Services without a ready pod. */
  readonly workloads: Workloads
  readonly neighbours: Reading<Neighbours>
  readonly calicoRouters: Reading<readonly Rival[]>
  /** They are read only while another program holds a session. */
  readonly frrConfigurations: Reading<readonly FrrConfiguration[]>
  readonly markingRole: Reading<{ readonly exists: boolean }>
  /** The nodes with a lost speaker whose machines do not answer either. */
  readonly lifeless: ReadonlySet<string>
  readonly backends: Reading<Backends>
}

export interface Probes {
  readonly webhook: Reading<{ readonly answer: ApiAnswer }>
  readonly machine: Reading<Machine>
  readonly sample: Reading<Sample>
}

const UNASKED: NotRead = { failure: 'it was not asked for' }
const IN_FOLDER: NotRead = { failure: 'a folder has no API server' }
export const NOT_INSPECTED: Inspection = {
  states: [],
  silent: [],
  installation: UNASKED,
  controllers: UNASKED,
  workloads: new Map(),
  neighbours: UNASKED,
  calicoRouters: UNASKED,
  frrConfigurations: [],
  markingRole: UNASKED,
  lifeless: new Set(),
  backends: UNASKED,
}

/** The inspection may be older than the survey, so it does not count for a node that has come or gone since. */
export function joinEvidence(survey: ClusterSurvey, inspection = NOT_INSPECTED): Evidence {
  const lost = listLost(survey.speakers.nodes)
  const states = inspection.states.filter(({ node }) => !lost.includes(node))
  const deadNodes = findDeadNodes(survey, inspection.lifeless)
  const probes: Probes = { webhook: UNASKED, machine: UNASKED, sample: UNASKED }
  const { installation } = inspection
  const connection = isUnread(installation) ? survey.connection : { ...survey.connection, installation }
  const health = new Map(
    survey.speakers.nodes.flatMap((node) => (node.health && node.lost === null ? [[node.name, node.health]] : [])),
  )
  const present = { connection, health, states, deadNodes }
  return { ...survey, ...inspection, ...probes, ...present, focus: UNASKED, includes: () => true, now: Date.now() }
}

/** With `only`, the scope is one Service. Otherwise it is the namespace of -n, or the whole cluster. */
export async function gatherEvidence(
  connection: ClusterConnection,
  answers: SpeakerStates,
  only?: ServiceKey,
): Promise<Evidence> {
  const includes = (service: ServiceKey): boolean => (only === undefined ? isInScope({ service }, connection) : service === only)
  const survey = surveyOnce(connection, answers.states, includes)
  if (findForbidden(connection)) return { ...joinEvidence(survey, { ...NOT_INSPECTED, ...answers }), includes }
  const inspection = await inspectCluster(survey, answers)
  const leader = ifRead(inspection.controllers)?.find(({ pod }) => pod === leaderOf(connection.lease))
  // A renewal takes seconds, and a Service that has its address does not depend on it.
  const needsLeader = only === undefined || survey.services.waiting.length > 0
  const lease = needsLeader ? await confirmLease(connection, leader?.missing?.length === 0) : connection.lease
  return { ...joinEvidence(survey, inspection), includes, connection: { ...connection, lease } }
}

export async function inspectCluster(survey: ClusterSurvey, answers: SpeakerStates): Promise<Inspection> {
  const { connection, services, speakers } = survey
  const { client, facts, installation = IN_FOLDER } = connection
  const [controllers, neighbours, calicoRouters, frrConfigurations, markingRole, workloads, lifeless] = await Promise.all([
    client ? askControllers(connection) : IN_FOLDER,
    client ? readNeighbours(client, facts) : IN_FOLDER,
    client && facts.config.bgp?.peers.length ? readCalicoRouters(client) : [],
    client && listHeldNodes(speakers.sessions).length > 0 ? readFrrConfigurations(client) : [],
    client ? readMarkingRole(client) : IN_FOLDER,
    readWorkloads(services.idle, client),
    findLifeless(facts, listLost(speakers.nodes)),
  ])
  const exposed = listExposed(survey, findDeadNodes(survey, lifeless))
  const backends = client && exposed.length > 0 ? await fetchBackends(connection, client, exposed) : UNASKED
  return {
    ...answers,
    installation,
    controllers,
    neighbours,
    calicoRouters,
    frrConfigurations,
    markingRole,
    workloads,
    lifeless,
    backends,
  }
}

export const MARKING_ROLE = 'clarion-mark-pods'

async function readMarkingRole(client: ApiClient): Promise<Inspection['markingRole']> {
  const answer = await client.request({ method: 'GET', path: `/apis/rbac.authorization.k8s.io/v1/clusterroles/${MARKING_ROLE}` })
  return answer.ok || answer.status === 404 ? { exists: answer.ok } : { failure: answer.message }
}

/** Behind a firewall that drops, the call would outlast our client's timeout. */
export const WEBHOOK_SECONDS = 5

/** Only the API server knows whether it reaches the webhook. A dry run makes it call, and stores nothing. */
export async function probeWebhook(connection: ClusterConnection): Promise<Probes['webhook']> {
  const { client, namespace } = connection
  if (client === undefined) return IN_FOLDER
  if (hasNoLeader(connection)) return { failure: 'no controller leads' }
  const path = `/apis/metallb.io/v1beta1/namespaces/${encodeURIComponent(namespace)}/l2advertisements?dryRun=All&timeout=${WEBHOOK_SECONDS}s`
  const body = { apiVersion: 'metallb.io/v1beta1', kind: 'L2Advertisement', metadata: { generateName: 'clarion-doctor-' } }
  return { answer: await client.request({ method: 'POST', path, body }) }
}

export const MAX_TRIED = 500

export interface Sample {
  readonly trials: readonly (Trial | Untried)[]
  /** The Services that were too many. */
  readonly others: readonly ServiceKey[]
}

export interface ProbeOptions {
  /** Only this port is tried. */
  readonly port?: number | undefined
  readonly memory?: TrialMemory
  /** No further round of `doctor --wait` follows. */
  readonly isLast?: boolean
  readonly onProgress?: OnProgress
}

/** Tries the announced Services, or those with the named addresses. Each pool gets its turn, because pools fail as a whole. */
export async function probeServices(
  { services, connection, states, speakers, deadNodes, health, allocation: { config } }: Evidence,
  named: readonly Ip[],
  { port, memory = new TrialMemory(), isLast = true, onProgress }: ProbeOptions,
): Promise<Sample> {
  const views = services.announced
    .map((view) => ({ ...view, ips: view.ips.filter((ip) => named.length === 0 || named.includes(ip)) }))
    .filter((view) => view.ips.length > 0)
  const inTurn = [...Map.groupBy(views, ({ allocatedFromPool }) => allocatedFromPool).values()]
    .flatMap((ofPool) => [...ofPool.entries()])
    .sort(([a], [b]) => a - b)
    .map(([, view]) => view)
  // A node that has only lost the API server is not ready, and yet keeps its IPs.
  const living = new Set(connection.facts.nodes.keys().filter((node) => !deadNodes.has(node)))
  const site = config && { ...describeSite(connection, config, assumeBackends(connection.facts), living), health }
  const sample = inTurn.slice(0, SAMPLE_SIZE).map(({ key }) => key)
  // A comparison of nodes reaches pods that work, so it is made only once.
  const knowledge = { states, owners: speakers.owners, sample, port, site: isLast ? site : undefined, onProgress }
  const trials = await memory.tryDue(inTurn.slice(0, MAX_TRIED), isLast, (due) => tryServices(due, connection, knowledge))
  return { trials, others: inTurn.slice(MAX_TRIED).map(({ key }) => key) }
}
