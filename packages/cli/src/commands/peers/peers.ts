/** The table of `clarion peers`. */

import { age, type PeerReports } from '@clarion/diagnosis'
import type { Paint } from '../../output/paint.ts'
import { table } from '../../output/table.ts'

export function renderPeers({ at, sessions, notes }: PeerReports, paint: Paint): string {
  const rows = sessions.map(({ peer, node, state, since, families, routes, gateways, detail, problem }) => [
    peer,
    node,
    state === 'Up' ? paint.good(state) : paint.bad(state),
    since === null ? '-' : age(Date.parse(since), Date.parse(at)),
    families.join(',') || '-',
    String(routes?.sent ?? '-'),
    String(routes?.lowered ?? '-'),
    problem?.why ?? '-',
    [gateways && `gateway ${gateways.join(', ')}`, detail].filter(Boolean).join('; ').replaceAll(/\p{C}/gu, '?') || '-',
  ])
  const problems = new Map(sessions.flatMap(({ problem }) => (problem === null ? [] : [[problem.why, problem] as const])))
  return [
    rows.length === 0
      ? 'No node has a BGP peer.\n'
      : table(['PEER', 'NODE', 'STATE', 'SINCE', 'SENDS', 'ROUTES', 'LOWERED', 'REASON', 'DETAIL'], rows),
    ...Array.from(
      problems.values(),
      ({ why, message, remedy }) => `\n${paint.bad(why)}: ${message}\n${paint.dim('Fix:')} ${remedy}\n`,
    ),
    ...(notes.length > 0 ? ['\n', ...notes.map((note) => `${note}\n`)] : []),
  ].join('')
}
