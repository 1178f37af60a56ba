/** Renders the output of `clarion explain`: the verdict, the allocation, then the announcement. */

import { isIPv6 } from 'node:net'
import { writeFirstFew } from '@clarion/core'
import {
  type AnnouncementPart,
  type Attempt,
  age,
  type BgpPart,
  type DecisionPart,
  describeOutage,
  describeStanding,
  describeTakeover,
  type Explanation,
  type NodeFailure,
  nameSome,
  needsFix,
  type OwnerPart,
  type ReadyPods,
  type Reason,
  usesLayer2,
} from '@clarion/diagnosis'
import type { Paint } from '../../output/paint.ts'
import { table } from '../../output/table.ts'

export function renderExplanation(explanation: Explanation, paint: Paint): string {
  const { verdict, service, addresses, ports, readyPods, claims, rests, decision, announcement, bgp, connection, notes } =
    explanation
  const { nodeFailure } = explanation
  const colour = { Works: paint.good, Fails: paint.bad, CannotTell: paint.strong }[verdict.outcome]
  return [
    `${[colour(verdict.message), ...(verdict.unproven ?? [])].join(' ')}\n\n`,
    `${paint.strong(`Service ${service}`)}\n`,
    table(
      [],
      [
        ['External IP', addresses.length > 0 ? addresses.join(', ') : paint.bad('none')],
        ['Ports', ports.join(', ')],
        ['Ready pods', readyPods === null ? 'unknown' : describePods(readyPods)],
        ...claims.map(({ address, pool, phase }) => ['Claim', `${address} of pool ${pool}, ${phase}`]),
        ...rests.map(({ address, pool, until }) => ['Cool-down', `${address} of pool ${pool}, kept for it until ${until}`]),
      ],
      '  ',
    ),
    ...(notes.length > 0 ? ['\nNotes\n', ...notes.map((note) => `  ${note}\n`)] : []),
    `\n${paint.strong('Allocation')}\n`,
    renderDecision(decision, paint),
    usesLayer2(explanation)
      ? `\n${paint.strong('Announcement')}, ${describeSource(announcement)}\n${renderAnnouncement(announcement, paint)}`
      : '',
    bgp === undefined ? '' : `\n${paint.strong('BGP')}\n${renderBgp(bgp, paint)}`,
    nodeFailure === undefined ? '' : `\n${paint.strong('If a node dies')}\n${renderNodeFailure(nodeFailure, paint)}`,
    connection === undefined ? '' : `\n${paint.strong('Connection')}\n${renderFinding(connection, paint)}`,
  ].join('')
}

function describePods({ count, nodes }: ReadyPods): string {
  if (nodes.length === 0) return count === 0 ? 'none' : 'only endpoints without a node'
  return `${count === null ? '' : `${count} `}on ${nameSome(nodes)}`
}

function renderNodeFailure(row: NodeFailure, paint: Paint): string {
  const message = `${row.node === null ? '' : `${row.node}: `}${describeOutage(row)} (${row.why})`
  const limit = { message: 'Only its own pods are judged, not the applications behind them.', remedy: null }
  return renderFinding({ message, remedy: row.remedy }, paint) + renderFinding(limit, paint)
}

function renderFinding({ message, remedy }: Pick<Attempt, 'message' | 'remedy'>, paint: Paint): string {
  return `  ${message}\n${remedy === null ? '' : `  ${paint.dim('Fix:')} ${remedy}\n`}`
}

/**
 * Renders the allocator's decision with its reasons: `no` says why the request is refused, `lost` why the Service cannot keep its
 * present IPs, and `additional` why it gets no second family.
 */
function renderDecision(
  { decision, addresses, pool, how, no: refusal, lost, additional, pools }: DecisionPart,
  paint: Paint,
): string {
  const addressesInPool = `${addresses.join(', ')}${pool === null ? '' : ` of pool ${pool}`}`
  const summaries: Readonly<Record<string, string>> = {
    Kept: paint.good(`keeps ${addressesInPool}`),
    Granted: paint.good(`is given ${addressesInPool} (${how})`),
    Refused: addresses.length > 0 ? `keeps ${addressesInPool}, but its request is refused` : paint.bad('gets no address'),
  }
  let text = `  ${summaries[decision] ?? 'is not handled by Clarion'}\n`
  if (refusal !== null) text += renderReason(refusal, paint)
  if (lost !== null && lost.message !== refusal?.message) text += renderReason(lost, paint)
  if (additional !== null) text += renderReason(additional, paint, 'no second address, ')
  const rows = pools.map(({ pool, says, family, remedy }) => [pool, says, family ?? '-', remedy || '-'])
  if (rows.length > 0) text += table(['POOL', 'ANSWER', 'FAMILY', 'FIX'], rows, '  ')
  return text
}

const renderReason = ({ why, message, remedy }: Reason, paint: Paint, prefix = ''): string =>
  `  ${prefix}${paint.bad(why)}: ${message}\n  ${paint.dim('Fix:')} ${remedy}\n`

/** Says where the owners are known from. If nothing reports them, they are computed by the rules of the election. */
function describeSource({ from, at }: AnnouncementPart): string {
  if (from === 'unknown') return 'unknown'
  if (from === 'statuses') return `as ServiceL2Status objects reported at ${at}`
  return from === 'speakers' ? `as the speakers reported at ${at}` : `computed at ${at}: no speaker answered`
}

function renderOwner(owner: OwnerPart, { from, at }: AnnouncementPart, paint: Paint): string {
  const { address, node, interfaces, since, standsInFor } = owner
  if (node === null) return `  ${paint.bad(`no node announces ${address}`)}\n`
  const announced = `${address}${interfaces.length > 0 ? ` on ${interfaces.join(', ')}` : ''} with ${isIPv6(address) ? 'NDP' : 'ARP'}`
  if (from === 'computed') return `  ${node} should announce ${announced}\n`
  const summary =
    since === null
      ? `${node} announces ${announced}`
      : `${node} has announced ${announced} for ${age(Date.parse(since), Date.parse(at))}`
  const standIn = standsInFor ? `  traffic stays on ${standsInFor}: ${node} answers ARP for it while its speaker restarts\n` : ''
  return `  ${[paint.good(summary), describeTakeover(owner) ?? []].flat().join(', ')}\n${standIn}`
}

function renderAnnouncement(part: AnnouncementPart, paint: Paint): string {
  const { no: refusal, advertisements, candidates, owners, notes } = part
  const lines = owners.map((owner) => renderOwner(owner, part, paint))
  // The fix for NoIPAllocated is already in the section "Allocation".
  if (refusal?.why === 'NoIPAllocated') lines.push(`  ${refusal.why}: ${refusal.message}\n`)
  else if (refusal !== null) lines.push(renderReason(refusal, paint))
  if (advertisements.length > 0) lines.push(`  advertised by L2Advertisement ${advertisements.join(', ')}\n`)
  const rows = candidates.map((candidate) => [
    String(candidate.rank ?? '-'),
    candidate.node,
    describeStanding(candidate, part),
    (needsFix(candidate, part) && candidate.remedy) || '-',
  ])
  if (rows.length > 0) lines.push(table(['RANK', 'NODE', 'STATE', 'FIX'], rows, '  '))
  return [...lines, ...notes.map((note) => `  ${note}\n`)].join('')
}

function renderBgp({ sentTo, unnamedPeers = 0, no: refusal, warning, advertisements, routes }: BgpPart, paint: Paint): string {
  // Once two nodes send the route, rows without a peer show no fix, because further nodes are often left out on purpose.
  const isRedundant = new Set(routes.flatMap(({ node, standing }) => (standing === 'Sent' ? node : []))).size > 1
  const rows = routes.map(({ node, peer, gateways, prefixes, standing, remedy }) => [
    node,
    gateways === undefined ? (peer ?? '-') : `${peer} (${gateways.join(', ')})`,
    prefixes.join(',') || '-',
    standing,
    isRedundant && peer === null ? '-' : remedy || '-',
  ])
  const peers = writeFirstFew({ names: sentTo, omitted: unnamedPeers }, ', ')
  return [
    refusal === null ? `  ${paint.good(`sent to ${peers}`)}\n` : renderReason(refusal, paint),
    warning === null ? '' : renderReason(warning, paint),
    advertisements.length === 0 ? '' : `  under ${advertisements.join(', ')}\n`,
    rows.length === 0 ? '' : table(['NODE', 'PEER', 'ROUTES', 'STATE', 'FIX'], rows, '  '),
  ].join('')
}
