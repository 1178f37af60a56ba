/** Checks everything that can be checked from its place, and names the skipped checks. */

import { readFileSync } from 'node:fs'
import { networkInterfaces } from 'node:os'
import type { SpeakerState } from '@clarion/core'
import { BITS, cidrContains, familyOf, type Ip, parseIp } from '@clarion/inet'
import type { ClusterFacts } from '@clarion/kube'
import { netlinkFault, packetSocketFault } from '@clarion/link/net'
import { reachHere } from '../../cluster/ask-speakers.ts'
import { type ClusterConnection, NEEDED, whyUnread } from '../../cluster/connection.ts'
import { listOwnAddresses } from '../../cluster/dial.ts'
import { nameSome, readStates, type SpeakerStates } from '../../cluster/speaker-answers.ts'
import type { CommonOptions, ConnectOptions } from '../../options.ts'
import { CommandRefused } from '../../output/answer.ts'
import { reportOwners } from '../../reports/owners.ts'
import { type Evidence, gatherEvidence, hasOtherAnnouncer } from '../../troubles/evidence.ts'
import { findTroubles } from '../../troubles/find-troubles.ts'
import type { Trouble, TroubleKind } from '../../troubles/trouble.ts'
import { askByRoute } from './ask-by-route.ts'
import { announcingLinks, askArp, askEcho } from './ask-lan.ts'
import { calicoFindings } from './calico-findings.ts'
import { clusterFindings } from './cluster-findings.ts'
import { connectFindings, trySample } from './connect-findings.ts'
import { type Examination, type Finding, inOrder, skipped } from './finding.ts'
import { gossipPortFindings } from './gossip-port.ts'
import { arpFindings, echoFindings } from './lan-findings.ts'
import { limitFindings } from './limit-findings.ts'
import { findWantedNodes, neighbourFindings } from './neighbour-findings.ts'
import { netBoxFindings } from './netbox-findings.ts'
import { kernelFindings, nodeFindings, type ReadText, runsIpvs } from './node-findings.ts'
import { readNeighbours } from './read-neighbours.ts'
import { listSelections, reversePathFindings } from './reverse-path-findings.ts'
import { routeFindings } from './route-findings.ts'
import { sessionFindings } from './session-findings.ts'
import { webhookFindings } from './webhook-findings.ts'

const MOST_ASKED = 16 // addresses of a family, if none is named
const MOST_BY_ROUTE = 64

/** The kinds of trouble with which a Service is down. */
const DOWN: readonly TroubleKind[] = ['waiting', 'other-class', 'unanswered', 'idle']

/** The things that the checks of this machine need to know. */
interface Surroundings {
  readonly named: readonly Ip[]
  /** The speaker of this machine. */
  readonly here: SpeakerState | undefined
  readonly states: readonly SpeakerState[]
  readonly troubles: readonly Trouble[]
}

export async function examine(
  connection: ClusterConnection,
  options: ConnectOptions,
  words: readonly string[],
): Promise<Examination> {
  const named = words.map(addressOf)
  const [replies, local] = await Promise.all([
    connection.ask('/state'),
    process.platform === 'linux' ? reachHere(options.healthPort).ask('/state') : [],
  ])
  const [here] = readStates(local).states
  // A speaker's account may not read claims and reservations, and yet the speaker's pod is the place to check a node.
  const forbidden = NEEDED.map((kind) => connection.unread.get(kind)).find((one) => one?.why === 'Forbidden')
  if (forbidden !== undefined && here === undefined) throw new CommandRefused(whyUnread(forbidden))
  const answers = readStates(forbidden === undefined ? replies : local)
  const refusal = `this account may not list ${forbidden?.unread} objects. Run clarion doctor with your own kubeconfig`
  const { findings, troubles, evidence } =
    forbidden === undefined
      ? await examineCluster(connection, answers, options)
      : { findings: [skipped('cluster', refusal)], troubles: [], evidence: undefined }
  const hasLeader = evidence !== undefined && !troubles.some(({ kind }) => kind === 'no-leader')
  const [connections, ofWebhook, ofMachine] = await Promise.all([
    evidence && options.connect ? trySample(evidence, named) : [],
    hasLeader ? webhookFindings(connection) : [],
    examineMachine(connection, options, { named, here, states: answers.states, troubles }),
  ])
  const announced = evidence?.services.announced.length ?? 0
  const ofConnections = options.connect ? connectFindings(connections, announced) : [skipped('connect', 'you gave --no-connect')]
  return {
    findings: inOrder([...findings, ...ofWebhook, ...ofConnections, ...ofMachine]),
    down: listDown(troubles),
    announced,
    connections,
  }
}

const listDown = (troubles: readonly Trouble[]): readonly string[] =>
  troubles.filter(({ kind }) => DOWN.includes(kind)).map(({ name }) => name)

async function examineCluster(
  connection: ClusterConnection,
  answers: SpeakerStates,
  options: CommonOptions,
): Promise<{ readonly findings: readonly Finding[]; readonly troubles: readonly Trouble[]; readonly evidence: Evidence }> {
  const [gathered, neighbours] = await Promise.all([gatherEvidence(connection, answers, options), readNeighbours(connection)])
  const evidence = { ...gathered, wantedNodes: neighbours && findWantedNodes(connection, neighbours, options) }
  const troubles = findTroubles(evidence)
  const findings = [
    ...clusterFindings(evidence, troubles, answers.silent),
    ...limitFindings(connection.facts, answers.states),
    ...sessionFindings(connection),
    ...(await calicoFindings(connection)),
    ...netBoxFindings(connection, Date.now()),
    ...(neighbours === undefined ? [] : neighbourFindings(connection, neighbours, answers.states, options)),
  ]
  return { findings, troubles, evidence }
}

/** It leaves out the speakers and the Services that have a trouble already. */
async function examineMachine(
  connection: ClusterConnection,
  options: CommonOptions,
  { named, here, states, troubles }: Surroundings,
): Promise<readonly Finding[]> {
  const addresses = [...new Set(named.length > 0 ? named : shownBy(connection, new Set(listDown(troubles))))]
  const subnets = listOwnAddresses().map(({ subnet }) => subnet)
  const isElsewhere = here === undefined && isOutsideCluster(connection.facts, networkInterfaces())
  const excuse = (findings: readonly Finding[]) => (isElsewhere ? findings.map(excuseOutsideCluster) : findings)
  const unfit = new Set(troubles.filter(({ kind }) => ['gossip-key', 'speaker', 'lost'].includes(kind)).map(({ name }) => name))
  const ofPorts = isElsewhere
    ? [skipped('gossip-port', `only nodes need to reach it, and this machine is none. ${ON_A_NODE}`)]
    : await gossipPortFindings(connection.facts.speakers.values().filter(({ node }) => !unfit.has(node)))
  if (process.platform !== 'linux')
    return [...ofPorts, skipped('node', `the checks of a node, ARP and ping need Linux. ${ON_A_NODE}`)]

  const selections = listSelections(connection, here?.node, options.lbClass)
  const counted = await announcingLinks(new Set(selections.flatMap(({ interfaces }) => (interfaces === 'all' ? [] : interfaces))))
  const links = counted?.counting
  const byRoute = askByRoute(addresses.slice(0, MOST_BY_ROUTE))
  const routed = reportOwners(connection, states, options.lbClass).filter(({ from }) => from === 'bgp')
  const mayUseArp = named.length > 0 || !hasOtherAnnouncer(connection)
  const onLan = addresses.filter((ip) => mayUseArp && isIpv4(ip) && !routed.some(({ address }) => address === ip))
  const isFar = (ip: Ip) => isElsewhere && named.length === 0 && !subnets.some((subnet) => cidrContains(subnet, ip))
  const [near, far] = [onLan.filter((ip) => !isFar(ip)), onLan.filter(isFar)]
  const found = links === undefined ? { failure: 'its links cannot be listed' } : await askArp(near, links)
  const echoes = 'failure' in found ? found : await askEcho(found.answers, links ?? [])
  const names = links?.map(({ name }) => name) ?? []
  const announced = [...connection.facts.services.values()].flatMap(({ ips }) => ips)
  const answered = 'failure' in echoes ? new Set<Ip>() : echoes.answered
  const ofRoutes = routeFindings(await byRoute, answered, subnets, addresses.length - MOST_BY_ROUTE)
  return [
    ...ofPorts,
    ...(here === undefined
      ? [skipped('node', 'no speaker runs on this machine: the findings below are about this machine alone')]
      : []),
    ...excuse(kernelFindings({ packet: packetSocketFault(), netlink: netlinkFault() }, readText, names, announced)),
    ...excuse([...nodeFindings(readText), ...reversePathFindings(readText, counted, selections)]),
    ...(far.length > 0 ? [skipped('arp', `no subnet of this machine has ${nameSome(far)}. ${ON_A_NODE}`)] : []),
    ...(far.length > 0 && near.length === 0 ? [] : arpFindings(found, here, states)),
    ...echoFindings(echoes, runsIpvs(readText)),
    ...(named.length === 0 ? excuse(ofRoutes) : ofRoutes),
  ]
}

const ON_A_NODE = 'Run clarion doctor on a node to check this'

/** A node whose speaker has crashed is still a node. If no address of a node is known, this machine may be one. */
export function isOutsideCluster(
  { nodes, speakers }: ClusterFacts,
  links: NodeJS.Dict<readonly { readonly address: string }[]>,
): boolean {
  const own = Object.values(links).flatMap((addresses = []) => addresses.flatMap(({ address }) => parseIp(address) ?? []))
  const ofPods = Array.from(speakers.values(), ({ ip }) => ip)
  const networks = [...nodes.values()].flatMap(({ networks = [] }) =>
    networks.filter(({ family, length }) => length === BITS[family]),
  )
  const isNode = own.some((ip) => ofPods.includes(ip) || networks.some((cidr) => cidrContains(cidr, ip)))
  return ofPods.length + networks.length > 0 && !isNode
}

/** The settings and routes of a laptop say nothing about the cluster. */
const excuseOutsideCluster = (finding: Finding): Finding =>
  finding.level === 'problem'
    ? skipped(finding.check, `${finding.message}. That is no problem, because this machine is no node`)
    : finding

const isIpv4 = (ip: Ip): boolean => familyOf(ip) === 'ipv4'

function shownBy({ facts }: ClusterConnection, down: ReadonlySet<string>): readonly Ip[] {
  const all = [...facts.services.values()].flatMap(({ key, ips }) => (down.has(key) ? [] : ips))
  return [all.filter(isIpv4), all.filter((ip) => !isIpv4(ip))].flatMap((ips) => ips.slice(0, MOST_ASKED))
}

function addressOf(text: string): Ip {
  const ip = parseIp(text)
  if (ip === undefined) throw new CommandRefused(`${JSON.stringify(text)} is not an IP address.`)
  return ip
}

const readText: ReadText = (path) => {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    return undefined
  }
}
