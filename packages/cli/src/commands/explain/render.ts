/** An explanation for a person: the addresses and their reason, then the announcing node. Each refusal comes with its remedy. */

import { isIPv6 } from 'node:net'
import type { Paint } from '../../output/paint.ts'
import { table } from '../../output/table.ts'
import { age } from '../../output/times.ts'
import type { Attempt } from '../../reports/connect/try-services.ts'
import {
  type AnnouncementPart,
  type BgpPart,
  type DecisionPart,
  type Explanation,
  type Reason,
  usesLayer2,
} from '../../reports/explanation.ts'
import { describeBecause } from '../../reports/owners.ts'

export function renderExplanation(explanation: Explanation, paint: Paint): string {
  const { service, addresses, claims, rests, decision, announcement, bgp, connection, notes } = explanation
  return [
    `${paint.strong(`Service ${service}`)}\n`,
    table(
      [],
      [
        ['Address', addresses.length > 0 ? addresses.join(', ') : paint.bad('none')],
        ...claims.map(({ address, pool, phase }) => ['Claim', `${address} of pool ${pool}, ${phase}`]),
        ...rests.map(({ address, pool, until }) => ['Rests', `${address} of pool ${pool}, for it until ${until}`]),
      ],
      '  ',
    ),
    ...(notes.length > 0 ? ['\nTo know\n', ...notes.map((note) => `  ${note}\n`)] : []),
    `\n${paint.strong('Allocation')}\n`,
    renderDecision(decision, paint),
    usesLayer2(explanation)
      ? `\n${paint.strong('Announcement')}, ${source(announcement)}\n${renderAnnouncement(announcement, paint)}`
      : '',
    bgp === undefined ? '' : `\n${paint.strong('BGP')}\n${renderBgp(bgp, paint)}`,
    connection === undefined ? '' : `\n${paint.strong('Connection')}\n${renderAttempt(connection, paint)}`,
  ].join('')
}

function renderAttempt({ result, message, remedy }: Attempt, paint: Paint): string {
  return remedy === null ? `  ${result}: ${message}\n` : renderReason({ why: result, message, remedy }, paint)
}

function renderDecision({ decision, addresses, pool, how, no, lost, additional, pools }: DecisionPart, paint: Paint): string {
  const at = `${addresses.join(', ')} of pool ${pool}`
  const said: Readonly<Record<string, string>> = {
    Kept: paint.good(`keeps ${at}`),
    Granted: paint.good(`is given ${at} (${how})`),
    Refused: addresses.length > 0 ? `keeps ${at}, but its request is refused` : paint.bad('gets no address'),
  }
  return [
    `  ${said[decision] ?? 'is none of Clarion’s'}\n`,
    ...[no, lost].flatMap((one) => (one === null ? [] : renderReason(one, paint))),
    additional === null ? '' : renderReason(additional, paint, 'no second address, '),
    pools.length === 0
      ? ''
      : table(
          ['POOL', 'ANSWER', 'FAMILY', 'WHAT HELPS'],
          pools.map(({ pool, says, family, remedy }) => [pool, says, family ?? '-', remedy || '-']),
          '  ',
        ),
  ].join('')
}

const renderReason = ({ why, message, remedy }: Reason, paint: Paint, before = ''): string =>
  `  ${before}${paint.bad(why)}: ${message}\n  ${paint.dim('what helps:')} ${remedy}\n`

function source({ from, at }: AnnouncementPart): string {
  if (from === 'unknown') return 'unknown'
  if (from === 'statuses') return `as ServiceL2Status objects reported at ${at}`
  return from === 'speakers' ? `as the speakers reported at ${at}` : `computed at ${at}: no speaker was asked`
}

function renderAnnouncement({ at, no, advertisements, candidates, owners, notes }: AnnouncementPart, paint: Paint): string {
  const now = Date.parse(at)
  return [
    ...owners.map(({ address, node, interfaces, since, because, member, standsInFor = null }) => {
      const on = interfaces.length > 0 ? ` on ${interfaces.join(', ')}` : ''
      const by = `by ${node}${on} with ${isIPv6(address) ? 'NDP' : 'ARP'}`
      const long = since === null ? '' : `, since ${age(Date.parse(since), now)}`
      const why = because === null ? '' : ` (${describeBecause({ because, member })})`
      const standIn =
        standsInFor === null ? '' : `  traffic stays on ${standsInFor}: ${node} stands in while its speaker restarts\n`
      return `  ${address} ${node === null ? paint.bad('by nobody') : paint.good(by)}${long}${why}\n${standIn}`
    }),
    no === null ? '' : no.why === 'NoIPAllocated' ? `  ${no.why}: ${no.message}\n` : renderReason(no, paint), // its remedy is above
    ...(advertisements.length > 0 ? [`  advertised by L2Advertisement ${advertisements.join(', ')}\n`] : []),
    candidates.length === 0
      ? ''
      : table(
          ['RANK', 'NODE', 'STANDING', 'WHAT HELPS'],
          candidates.map(({ rank, node, standing, remedy }) => [String(rank ?? '-'), node, standing, remedy || '-']),
          '  ',
        ),
    ...notes.map((note) => `  ${note}\n`),
  ].join('')
}

function renderBgp({ sentTo, no, warning, advertisements, routes }: BgpPart, paint: Paint): string {
  const rows = routes.map(({ node, peer, gateways, prefixes, standing, remedy }) => [
    node,
    gateways === undefined ? (peer ?? '-') : `${peer} (${gateways.join(', ')})`,
    prefixes.join(',') || '-',
    standing,
    remedy || '-',
  ])
  return [
    no === null ? `  ${paint.good(`sent to ${sentTo.join(', ')}`)}\n` : renderReason(no, paint),
    warning === null ? '' : renderReason(warning, paint),
    advertisements.length === 0 ? '' : `  under ${advertisements.join(', ')}\n`,
    rows.length === 0 ? '' : table(['NODE', 'PEER', 'ROUTES', 'STANDING', 'WHAT HELPS'], rows, '  '),
  ].join('')
}
