/**
 * The messages of the condition clarion.dev/Announced, each writer beside its readers. The commands parse them for users who may read
 * only their own Services, and the controller may be of another release. So the wording is a stored format: never change it.
 */
import { familyOf, type Ip } from '@clarion/inet'
import type { Coverage } from '../announce/coverage.ts'
import {
  type FirstFew,
  joinFirstFew,
  readFirstFew,
  readUnanswered,
  type UnansweredWords,
  unansweredText,
} from '../announce/unanswered.ts'
import type { AnnouncingNode, ServiceView } from '../facts.ts'
import { describeUnserved, type UnservedIp } from './unserved-ips.ts'

type Shown = Pick<ServiceView, 'announcedCondition'>

// The Service is announced

const SENT_BY_BGP = 'sent by BGP to '

export interface Announced {
  readonly ips: readonly Ip[]
  /** The reports of the nodes that answer in layer 2. */
  readonly reports: readonly AnnouncingNode[]
  /** The BGP peers that get the routes. */
  readonly peers: readonly string[]
  readonly unserved: readonly UnservedIp[]
}

export function writeAnnounced({ ips, reports, peers, unserved }: Announced): string {
  // Only IPv6 names its protocol. If the text for IPv4 changed, an upgrade would rewrite the conditions of all Services.
  const protocol = ips.every((ip) => familyOf(ip) === 'ipv6') ? ' by NDP' : ''
  const byLayer2 = reports.length === 0 ? [] : `announced${protocol} from ${describeReports(reports)}`
  const byBgp = peers.length === 0 ? [] : SENT_BY_BGP + joinFirstFew(peers, ', ')
  // The warnings come first, because all that follows SENT_BY_BGP is read as names of peers.
  const warnings = unserved.map((unservedIp) => unansweredText(describeUnserved(unservedIp)))
  const preface = warnings.length === 0 ? '' : `${warnings.join(' ')} The Service is `
  return preface + [byLayer2, byBgp].flat().join('; ')
}

/** The message if only nodes that are not ready have reported that they answer. */
export function writeAnnouncedLast(reports: readonly AnnouncingNode[]): string {
  return `announced last from ${describeReports(reports)}, which is not ready any more and may still answer`
}

const describeReports = (reports: readonly AnnouncingNode[]): string => joinFirstFew(reports.map(describeReport), '; from ')

function describeReport({ node, interfaces = [], lastMove, unanswered, standsInFor }: AnnouncingNode): string {
  const at = interfaces.length === 0 ? `node ${node}` : `node ${node} on ${joinFirstFew([...interfaces].sort(), ', ')}`
  const inBrackets = (remark: string | undefined): string => (remark === undefined ? '' : ` (${remark})`)
  if (standsInFor === undefined) return at + inBrackets(lastMove) + inBrackets(unanswered)
  return `node ${standsInFor} (its speaker is away, so ${at} answers for it)${inBrackets(unanswered)}`
}

/** Returns the peers that the condition names as getting the Service's routes, for users who may not list BGPPeers. */
export function peersInCondition({ announcedCondition: shown }: Shown): FirstFew | undefined {
  const list = shown?.status === 'True' ? shown.message.split(SENT_BY_BGP)[1] : undefined
  return list === undefined ? undefined : readFirstFew(list, ', ')
}

/** Returns the nodes that the condition names as getting the traffic, for users who may list only their own namespace. */
export function nodesInCondition({ announcedCondition: shown }: Shown): readonly string[] {
  // After a speaker's crash, its own status and that of its stand-in both name its node.
  return shown?.status === 'True' ? [...new Set(shown.message.match(/(?<=from node )[\w.-]+/g))] : []
}

// The Service is not announced

/** Adds to a reason which advertisements cover the Service's pool. */
export function addCoverage(
  { why, message, remedy }: UnansweredWords,
  { pool, advertisements, others }: Coverage,
): UnansweredWords {
  const parts = [
    `pool ${pool}`,
    ...(advertisements.length > 0 ? [`${joinFirstFew(advertisements, ', ')} covers it`] : []),
    ...(others.length > 0 ? [`${joinFirstFew(others, ', ')} covers it, and does not select the Service`] : []),
  ]
  return { why, message: `${message} (${parts.join('; ')})`, remedy }
}

/** Matches the words of `addCoverage` for a list of advertisements that select the Service, and that begins with a BGPAdvertisement. */
const COVERED_BY_BGP = /\(pool \S+; BGPAdvertisement\/[^;()]+ covers it[;)]/

/** Returns why no route is sent, if the condition says that only BGPAdvertisements cover the Service. */
export function whyUnsentInCondition({ announcedCondition: shown }: Shown): UnansweredWords | undefined {
  return shown !== undefined && COVERED_BY_BGP.test(shown.message) ? readUnanswered(shown.message) : undefined
}

/** Returns the reason why nothing announces the Service, as one word. It is null unless the condition is False. */
export function whyUnannouncedInCondition({ announcedCondition: shown }: Shown): string | null {
  return shown?.status === 'False' ? (/^\w+(?=: )/.exec(shown.message)?.[0] ?? shown.reason) : null
}
