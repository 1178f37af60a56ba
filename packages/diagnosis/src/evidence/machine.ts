/** The evidence of this machine: the settings of its kernel, and the answers on its own links. */
import { readFileSync } from 'node:fs'
import type { ClusterFacts } from '@clarion/cluster'
import { announce, interfacesOn, type SpeakerPodView, type SpeakerState, type TableEntry } from '@clarion/core'
import { type Cidr, familyOf, type Ip } from '@clarion/inet'
import { type LinkFault, netlinkFault, packetSocketFault } from '@clarion/link/net'
import { type CountingLinks, isInSubnet } from '@clarion/link/rules'
import { reachLocalSpeaker } from '../cluster/ask-speakers.ts'
import type { ClusterConnection } from '../cluster/connection.ts'
import { decideCluster, rank, toAnnounceFacts } from '../cluster/decide.ts'
import { type DialResult, dial, listOwnAddresses, sendDatagram } from '../cluster/dial.ts'
import { GOSSIP_PORT } from '../cluster/gossip-ports.ts'
import { isUnread, type Reading } from '../cluster/reading.ts'
import { readStates, type SpeakerStates } from '../cluster/speaker-answers.ts'
import { findVantage, listNodeIps, reachNode } from '../connect/vantage.ts'
import { askByRoute, type RoutedAnswers } from './ask-by-route.ts'
import { type ArpAnswer, announcingLinks, askArp } from './ask-lan.ts'
import { type ClusterSurvey, hasOtherAnnouncer, listUnannounced } from './survey.ts'

/** Unless the user names IPs, this many of each family are probed. */
const MAX_IPS_PER_FAMILY = 16
const MAX_PINGED_IPS = 64
const MAX_NODES_TRIED = 5
const MAX_GOSSIP_PORTS = 50
const GOSSIP_WITHIN_MS = 2_000

/** The text of a file; undefined if it cannot be read. */
export type ReadText = (path: string) => string | undefined

/** An address, and the interfaces that its advertisements select on this node. */
export type Selection = Pick<TableEntry, 'address' | 'interfaces'>

export interface GossipPort {
  readonly pod: SpeakerPodView
  readonly tcp: DialResult
  readonly udp: DialResult
}

export interface Machine {
  /** The speaker of this machine. */
  readonly here: SpeakerState | undefined
  /** This machine is known not to be a node. */
  readonly isElsewhere: boolean
  /** The user has named the IPs, so they should answer even if this machine is not a node. */
  readonly isNamed: boolean
  readonly read: ReadText
  /** Why no packet socket can be opened, if that is so. */
  readonly packetFault: LinkFault | undefined
  readonly netlinkFault: LinkFault | undefined
  readonly subnets: readonly Cidr[]
  /** The interfaces on which a speaker may announce, or undefined if they cannot be listed. */
  readonly links: CountingLinks | undefined
  readonly selections: readonly Selection[]
  readonly usesBgp: boolean
  readonly gossipPorts: readonly GossipPort[]
  /** The IPs that were not asked for by ARP, because this machine is no node and is not known to be in their subnet. */
  readonly far: readonly Ip[]
  readonly arp: Reading<readonly ArpAnswer[]>
  /** The results of the pings by IP family, or why they could not be sent. */
  readonly byRoute: readonly Reading<RoutedAnswers>[]
  /** How many IPs were too many to ping. It is zero or negative if all were pinged. */
  readonly unaskedByRoute: number
}

export const ON_A_NODE = 'Run clarion doctor on a node to check this'

export const askLocalSpeaker = async ({ settings }: ClusterConnection): Promise<SpeakerStates> =>
  readStates(process.platform === 'linux' ? await reachLocalSpeaker(settings.healthPort).ask('/state') : [])

/** Probes the `named` IPs, or else a sample, by ARP and ping, and tries the gossip ports. `here` is this machine's speaker. */
export async function probeMachine(
  survey: ClusterSurvey,
  named: readonly Ip[],
  here: SpeakerState | undefined,
): Promise<Reading<Machine>> {
  if (process.platform !== 'linux') return { failure: `the checks of a node, ARP and ping need Linux. ${ON_A_NODE}` }
  const { connection } = survey
  const { facts } = connection
  const [isNamed, own] = [named.length > 0, listOwnAddresses()]
  const addresses = [...new Set(isNamed ? named : chooseAddresses(survey))]
  // If no address of a node is known, this machine may be one.
  const isElsewhere = here === undefined && listNodeIps(facts).length > 0 && findVantage(facts, own, process.env) !== 'node'
  const mayBeOnOtherLan = isElsewhere && !isNamed
  const selections = listSelections(connection, here?.node)
  const links = await announcingLinks(new Set(selections.flatMap(({ interfaces }) => (interfaces === 'all' ? [] : interfaces))))

  // ARP is tried for the IPv4 addresses in layer 2. A machine that may be on another LAN skips those outside its subnets.
  const bgpIps = new Set(survey.speakers.owners.flatMap(({ from, address }) => (from === 'bgp' ? address : [])))
  const layer2Ips = isNamed || !hasOtherAnnouncer(connection) ? addresses.filter((ip) => isIpv4(ip) && !bgpIps.has(ip)) : []
  const far = layer2Ips.filter((ip) => mayBeOnOtherLan && !links?.counting.some((link) => isInSubnet(link, ip)))
  const arpTargets = layer2Ips.filter((ip) => !far.includes(ip))
  const known = {
    isOwn: (ip: Ip) => listOwnLinks(here, ip).length > 0,
    ofNodes: listNodeIps(facts),
    ofServices: new Set(facts.services.values().flatMap(({ ips }) => ips)),
  }

  const [gossipPorts, byRoute, answers] = await Promise.all([
    Promise.all(
      facts.speakers
        .values()
        .take(isElsewhere ? 0 : MAX_GOSSIP_PORTS)
        .map(probeGossipPort),
    ),
    askByRoute(addresses.slice(0, MAX_PINGED_IPS)),
    links ? askArp(arpTargets, links.counting, known) : { failure: 'its interfaces cannot be listed' },
  ])
  const arp = mayBeOnOtherLan ? await discardIfOnOtherLan(answers, facts) : answers

  const network = {
    here,
    isElsewhere,
    isNamed,
    subnets: own.map(({ subnet }) => subnet),
    links,
    selections,
    usesBgp: bgpIps.size > 0,
  }
  const kernel = { read: readText, packetFault: packetSocketFault(), netlinkFault: netlinkFault() }
  return { ...network, ...kernel, gossipPorts, far, arp, byRoute, unaskedByRoute: addresses.length - MAX_PINGED_IPS }
}

/** Lists the links on which this machine's speaker answers for the IP. That speaker does not see this machine's ARP requests. */
export const listOwnLinks = (here: SpeakerState | undefined, ip: Ip): readonly string[] =>
  here?.addresses.items.find(({ address, owner }) => address === ip && owner === here.node)?.interfaces ?? []

export async function probeGossipPort(pod: SpeakerPodView): Promise<GossipPort> {
  const { ip, gossipPort: port = GOSSIP_PORT } = pod
  const [tcp, udp] = await Promise.all([
    dial(ip, port, GOSSIP_WITHIN_MS),
    sendDatagram(ip, port, new Uint8Array(), GOSSIP_WITHIN_MS / 4),
  ])
  return { pod, tcp, udp }
}

/** Discards suspicious ARP results if this machine reaches no node. A LAN at home often has the same subnet as the nodes. */
async function discardIfOnOtherLan(arp: Machine['arp'], { speakers }: ClusterFacts): Promise<Machine['arp']> {
  if (isUnread(arp) || arp.every(({ macs }) => macs.size === 1)) return arp
  const reached = await Promise.all(speakers.values().take(MAX_NODES_TRIED).map(reachNode))
  return reached.includes(true)
    ? arp
    : { failure: 'this machine reaches no node, so it may be on another LAN with the same subnet' }
}

const isIpv4 = (ip: Ip): boolean => familyOf(ip) === 'ipv4'

/** Chooses the IPs to probe. It leaves out the Services that another check reports as not announced. */
function chooseAddresses(survey: ClusterSurvey): readonly Ip[] {
  const unannounced = new Set(survey.allocation.isBlind ? [] : listUnannounced(survey))
  const all = [...survey.services.announced, ...survey.services.unanswered].flatMap((service) =>
    unannounced.has(service) ? [] : service.ips,
  )
  return [all.filter(isIpv4), all.filter((ip) => !isIpv4(ip))].flatMap((ips) => ips.slice(0, MAX_IPS_PER_FAMILY))
}

/** Lists the addresses for which the node may have to answer, also those that another node has now. */
function listSelections(connection: ClusterConnection, name: string | undefined): readonly Selection[] {
  const { services, nodes } = connection.facts
  const node = nodes.get(name ?? '')
  const config = node && decideCluster(connection).config
  if (node === undefined || config === undefined) return []
  return [...services.keys()].flatMap((key) => {
    const announcement = announce({ ...toAnnounceFacts(connection, config), ignoreExcludeLB: true }, key, rank)
    return 'why' in announcement
      ? []
      : announcement.ips.map((address) => ({ address, interfaces: interfacesOn(announcement, node) }))
  })
}

const readText: ReadText = (path) => {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    return undefined
  }
}
