/** Checks everything that can be checked from its place, and names the skipped checks. */

import {
  type ClusterConnection,
  clusterFindings,
  connectCluster,
  connectFindings,
  type Evidence,
  type Examination,
  examineMachine,
  examineSettings,
  type Finding,
  findForbidden,
  findTroubles,
  findWantedNodes,
  gatherEvidence,
  indexKnownFaults,
  inOrder,
  isDown,
  isInScope,
  isProblem,
  judgeInstallation,
  nameSome,
  note,
  reachHere,
  readStates,
  readWorkloads,
  type SpeakerStates,
  sessionFindings,
  skipped,
  type Trouble,
  trySample,
  webhookFindings,
  whyUnread,
} from '@clarion/diagnosis'
import { type Ip, parseIp } from '@clarion/inet'
import { BGP_KINDS } from '@clarion/kinds'
import { CommandRefused } from '@clarion/program'
import type { CommonOptions, ConnectOptions } from '../../options.ts'
import { repeatUntilHealthy } from './repeat.ts'

export interface DoctorOptions extends ConnectOptions {
  /** In milliseconds. */
  readonly wait?: number
}

export function runDoctor(words: readonly string[], options: DoctorOptions, warn: (text: string) => void): Promise<Examination> {
  const named = words.map(addressOf)
  return repeatUntilHealthy(options.wait ?? 0, warn, async (isLast) => {
    const connection = await connectCluster(options, { also: [...BGP_KINDS, 'ConfigurationState'], mayBeForbidden: true })
    const result = await examine(connection, { ...options, ...connection.settings }, named, isLast).finally(connection.close)
    return { result, obstacle: result.findings.find(isProblem)?.message ?? describeStarting(connection) }
  })
}

/** A speaker that has just started is no problem, but the installation is not complete yet. */
function describeStarting({ facts }: ClusterConnection): string | undefined {
  const nodes = [...facts.speakers.values()].filter(({ state }) => state === 'starting').map(({ node }) => node)
  return nodes.length === 0 ? undefined : `speakers are starting on ${nameSome(nodes)}`
}

async function examine(
  connection: ClusterConnection,
  options: ConnectOptions,
  named: readonly Ip[],
  isLast: boolean,
): Promise<Examination> {
  const [replies, local] = await Promise.all([
    connection.ask('/state'),
    process.platform === 'linux' ? reachHere(options.healthPort).ask('/state') : [],
  ])
  const [here] = readStates(local).states
  // A speaker's account may not read claims and reservations, and yet the speaker's pod is the place to check a node.
  const forbidden = findForbidden(connection)
  if (forbidden !== undefined && here === undefined) throw new CommandRefused(whyUnread(forbidden))
  const answers = readStates(forbidden === undefined ? replies : local)
  const refusal = `this account may not list ${forbidden?.unread} objects. Run clarion doctor with your own kubeconfig`
  const { findings, troubles, evidence } =
    forbidden === undefined
      ? await examineCluster(connection, answers, options)
      : { findings: [skipped('cluster', refusal)], troubles: [], evidence: undefined }
  const hasLeader = evidence !== undefined && !troubles.some(({ kind }) => kind === 'no-leader')
  // Some servers count empty connections, so a round of --wait that will be repeated anyway opens none.
  const connects = options.connect && (isLast || !findings.some(isProblem))
  const known = indexKnownFaults(troubles)
  const [connections, ofWebhook, ofMachine] = await Promise.all([
    evidence && connects ? trySample(evidence, named, known) : [],
    hasLeader ? webhookFindings(connection) : [],
    examineMachine(connection, { named, here, states: answers.states, troubles, neighbours: evidence?.neighbours }),
  ])
  const announced = evidence?.services.announced.length
  const ofConnections = options.connect
    ? connectFindings(connections, announced ?? 0, known)
    : [skipped('connect', 'you gave --no-connect')]
  const all = inOrder([...findings, ...ofWebhook, ...ofConnections, ...ofMachine])
  const down = troubles.filter(isDown).map(({ name }) => name)
  const unjudged = troubles.filter(({ kind }) => kind === 'idle-unjudged').map(({ name }) => name)
  const verdict = judgeInstallation({ problems: all.filter(isProblem).length, down, unjudged, announced, connections })
  return { verdict, findings: all, down, announced: announced ?? 0, connections }
}

async function examineCluster(
  connection: ClusterConnection,
  answers: SpeakerStates,
  options: CommonOptions,
): Promise<{ readonly findings: readonly Finding[]; readonly troubles: readonly Trouble[]; readonly evidence: Evidence }> {
  const gathered = narrowToScope(await gatherEvidence(connection, answers))
  const { neighbours, services } = gathered
  const wantedNodes = neighbours && findWantedNodes(connection, neighbours, options)
  const evidence = { ...gathered, wantedNodes, workloads: await readWorkloads(services.idle, connection.client) }
  const troubles = findTroubles(evidence).filter(({ is, name }) => is !== 'service' || isInScope({ service: name }, connection))
  const findings = [
    ...describeScope(connection, options),
    ...clusterFindings(evidence, troubles, answers.silent),
    ...sessionFindings(connection),
    ...(await examineSettings(connection, neighbours, answers.states, options)),
  ]
  return { findings, troubles, evidence }
}

/** With -n, the Services of other namespaces are neither counted nor tried. */
function narrowToScope(evidence: Evidence): Evidence {
  const { connection, services, speakers } = evidence
  const isChosen = ({ key }: { readonly key: string }) => isInScope({ service: key }, connection)
  return {
    ...evidence,
    services: { ...services, announced: services.announced.filter(isChosen), idle: services.idle.filter(isChosen) },
    speakers: { ...speakers, owners: speakers.owners.filter((owner) => isInScope(owner, connection)) },
  }
}

function describeScope(
  { facts, namespace }: ClusterConnection,
  { given, serviceNamespace: only }: CommonOptions,
): readonly Finding[] {
  if (!given.has('namespace')) return []
  if (only === undefined)
    return [note('cluster', `${namespace} is taken as Clarion’s namespace, and the Services of all namespaces are checked`)]
  const isEmpty = !facts.services.values().some((view) => view.namespace === only)
  return [
    note(
      'cluster',
      `only the Services in the namespace ${only} are checked${isEmpty ? ', and it has none of type LoadBalancer' : ''}`,
    ),
  ]
}

function addressOf(text: string): Ip {
  const ip = parseIp(text)
  if (ip === undefined) throw new CommandRefused(`${JSON.stringify(text)} is not an IP address.`)
  return ip
}
