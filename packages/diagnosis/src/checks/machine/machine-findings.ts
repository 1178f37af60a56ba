/** The checks that depend on the machine on which `doctor` runs: its kernel, and what it sees on its own links. */

import { readFileSync } from 'node:fs'
import type { SpeakerState } from '@clarion/core'
import { familyOf, type Ip } from '@clarion/inet'
import { netlinkFault, packetSocketFault } from '@clarion/link/net'
import { isInSubnet } from '@clarion/link/rules'
import type { ClusterConnection } from '../../cluster/connection.ts'
import { listOwnAddresses, type OwnAddress } from '../../cluster/dial.ts'
import type { Neighbours } from '../../cluster/read-neighbours.ts'
import { nameSome } from '../../cluster/speaker-answers.ts'
import { findVantage, listNodeIps, reachNode } from '../../connect/vantage.ts'
import { askByRoute } from '../../evidence/ask-by-route.ts'
import { announcingLinks, askArp, askEcho } from '../../evidence/ask-lan.ts'
import { hasOtherAnnouncer } from '../../evidence/evidence.ts'
import { isInScope, reportOwners } from '../../reports/owners.ts'
import { type Finding, isProblem, skipped } from '../finding.ts'
import { isDown, type Trouble } from '../trouble.ts'
import { gossipPortFindings } from './gossip-port.ts'
import { arpFindings, echoFindings } from './lan-findings.ts'
import { kernelFindings, nodeFindings, type ReadText, runsIpvs } from './node-findings.ts'
import { listSelections, reversePathFindings } from './reverse-path-findings.ts'
import { routeFindings } from './route-findings.ts'

const MOST_ASKED = 16 // addresses of a family, if none is named
const MOST_BY_ROUTE = 64
const MOST_NODES_TRIED = 5

/** The things that the checks of this machine need to know. */
interface Surroundings {
  readonly named: readonly Ip[]
  /** The speaker of this machine. */
  readonly here: SpeakerState | undefined
  readonly states: readonly SpeakerState[]
  readonly troubles: readonly Trouble[]
  readonly neighbours: Neighbours | undefined
}

/** It leaves out the speakers and the Services that have a trouble already. */
export async function examineMachine(
  connection: ClusterConnection,
  { named, here, states, troubles, neighbours }: Surroundings,
): Promise<readonly Finding[]> {
  const addresses = [...new Set(named.length > 0 ? named : shownBy(connection, troubles))]
  const own = listOwnAddresses()
  const subnets = own.map(({ subnet }) => subnet)
  const isElsewhere = here === undefined && isNoNode(connection, own)
  const excuse = (findings: readonly Finding[]) => (isElsewhere ? findings.map(excuseOutsideCluster) : findings)
  const unfit = new Set(troubles.filter(({ kind }) => ['gossip-key', 'speaker', 'lost'].includes(kind)).map(({ name }) => name))
  const ofPorts = isElsewhere
    ? [skipped('gossip-port', `only nodes need to reach it, and this machine is not a node. ${ON_A_NODE}`)]
    : await gossipPortFindings(connection.facts.speakers.values().filter(({ node }) => !unfit.has(node)))
  if (process.platform !== 'linux')
    return [...ofPorts, skipped('node', `the checks of a node, ARP and ping need Linux. ${ON_A_NODE}`)]

  const selections = listSelections(connection, here?.node)
  const counted = await announcingLinks(new Set(selections.flatMap(({ interfaces }) => (interfaces === 'all' ? [] : interfaces))))
  const links = counted?.counting
  const byRoute = askByRoute(addresses.slice(0, MOST_BY_ROUTE))
  const routed = reportOwners(connection, states).filter(({ from }) => from === 'bgp')
  const mayUseArp = named.length > 0 || !hasOtherAnnouncer(connection)
  const onLan = addresses.filter((ip) => mayUseArp && isIpv4(ip) && !routed.some(({ address }) => address === ip))
  const isFar = (ip: Ip) => isElsewhere && named.length === 0 && !links?.some((link) => isInSubnet(link, ip))
  const [near, far] = [onLan.filter((ip) => !isFar(ip)), onLan.filter(isFar)]
  const found = links === undefined ? { failure: 'its links cannot be listed' } : await askArp(near, links)
  const echoes = 'failure' in found ? found : await askEcho(found.answers, links ?? [])
  const names = links?.map(({ name }) => name) ?? []
  const announced = [...connection.facts.services.values()].flatMap(({ ips }) => ips)
  const answered = 'failure' in echoes ? new Set<Ip>() : echoes.answered
  const ofRoutes = routeFindings(await byRoute, answered, subnets, addresses.length - MOST_BY_ROUTE)
  const ofArp = far.length > 0 && near.length === 0 ? [] : arpFindings(found, here, states, neighbours)
  return [
    ...ofPorts,
    ...(here === undefined
      ? [skipped('node', 'no speaker runs on this machine: the findings below are about this machine alone')]
      : []),
    ...excuse(kernelFindings({ packet: packetSocketFault(), netlink: netlinkFault() }, readText, names, announced)),
    ...excuse([...nodeFindings(readText), ...reversePathFindings(readText, counted, selections, routed.length > 0)]),
    ...(far.length > 0 ? [skipped('arp', `no LAN of this machine has the subnet of ${nameSome(far)}. ${ON_A_NODE}`)] : []),
    ...(isElsewhere && named.length === 0 ? await excuseOtherLan(ofArp, connection) : ofArp),
    ...echoFindings(echoes, runsIpvs(readText)),
    ...(named.length === 0 ? excuse(ofRoutes) : ofRoutes),
  ]
}

const ON_A_NODE = 'Run clarion doctor on a node to check this'

/** If no address of a node is known, this machine may be one. */
const isNoNode = ({ facts }: ClusterConnection, own: readonly OwnAddress[]): boolean =>
  listNodeIps(facts).length > 0 && findVantage(facts, own, process.env) !== 'node'

/** A LAN at home often has the same subnet as the nodes. */
async function excuseOtherLan(findings: readonly Finding[], { facts }: ClusterConnection): Promise<readonly Finding[]> {
  if (!findings.some(isProblem)) return findings
  const reached = await Promise.all(facts.speakers.values().take(MOST_NODES_TRIED).map(reachNode))
  if (reached.includes(true)) return findings
  return [skipped('arp', 'this machine reaches no node, so it may be on another LAN with the same subnet')]
}

/** The settings and routes of a laptop say nothing about the cluster. */
const excuseOutsideCluster = (finding: Finding): Finding =>
  finding.level === 'problem'
    ? skipped(finding.check, `${finding.message}. That is no problem, because this machine is not a node`)
    : finding

const isIpv4 = (ip: Ip): boolean => familyOf(ip) === 'ipv4'

function shownBy(connection: ClusterConnection, troubles: readonly Trouble[]): readonly Ip[] {
  const silent = new Set(
    troubles.filter((one) => isDown(one) || ['scaled-to-zero', 'idle-unjudged'].includes(one.kind)).map(({ name }) => name),
  )
  const isAsked = (service: string) => !silent.has(service) && isInScope({ service }, connection)
  const all = [...connection.facts.services.values()].flatMap(({ key, ips }) => (isAsked(key) ? ips : []))
  return [all.filter(isIpv4), all.filter((ip) => !isIpv4(ip))].flatMap((ips) => ips.slice(0, MOST_ASKED))
}

const readText: ReadText = (path) => {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    return undefined
  }
}
