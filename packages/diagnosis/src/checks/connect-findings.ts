import type { Ip } from '@clarion/inet'
import { nameSome } from '../cluster/speaker-answers.ts'
import { OUTSIDE_SUBNETS } from '../connect/find-cause.ts'
import { type Attempt, isAccepted, isErratic, type KnownFaults } from '../connect/trial.ts'
import { tryServices } from '../connect/try-services.ts'
import type { Evidence } from '../evidence/evidence.ts'
import { type Finding, note, skipped } from './finding.ts'

const MOST_TRIED = 16

/** Tries the announced Services, or those with the named addresses. Each pool gets its turn, because pools fail as a whole. */
export function trySample(
  { services, connection, states = [], speakers }: Evidence,
  named: readonly Ip[],
  known: KnownFaults,
): Promise<readonly Attempt[]> {
  const views = services.announced
    .map((view) => ({ ...view, ips: view.ips.filter((ip) => named.length === 0 || named.includes(ip)) }))
    .filter((view) => view.ips.length > 0 && view.ports.some((port) => port.startsWith('TCP/')))
  const sample = [...Map.groupBy(views, ({ allocatedFromPool }) => allocatedFromPool).values()]
    .flatMap((ofPool) => [...ofPool.entries()])
    .sort(([a], [b]) => a - b)
    .slice(0, MOST_TRIED)
    .map(([, view]) => view)
  return tryServices(sample, connection, states, speakers.owners, known)
}

/** One firewall breaks many Services, so attempts that ended alike become one finding. A known fault has its own, with the fix. */
export function connectFindings(attempts: readonly Attempt[], announced: number, known: KnownFaults): readonly Finding[] {
  const groups = Map.groupBy(attempts, (one) => {
    if (known.has(one.service)) return 'known'
    const where = one.place === 'Pod' ? one.service : one.place
    return [levelOf(one), where, one.caveat, one.ports.some(isErratic), one.message.includes(OUTSIDE_SUBNETS)].join()
  })
  const findings = [...groups.values()].flatMap(([first, ...others]): readonly Finding[] => {
    if (first === undefined) return []
    const likewise = others.length === 0 ? '' : `. Likewise: ${nameSome(others.map(({ service }) => service))}`
    const message = `${first.service}: ${first.message}${likewise}`
    return [
      known.has(first.service)
        ? note('connect', message)
        : { check: 'connect', level: levelOf(first), message, remedy: first.remedy },
    ]
  })
  const rest = `${attempts.length} of ${announced} Services were tested: doctor tries at most ${MOST_TRIED}, and only TCP. Test another with clarion explain --connect`
  return attempts.length < announced ? [...findings, skipped('connect', rest)] : findings
}

function levelOf({ result, ports, caveat }: Attempt): Finding['level'] {
  if (result === 'Untried') return 'skipped'
  if (ports.every(isAccepted)) return caveat === null ? 'ok' : 'note'
  return caveat === null ? 'problem' : 'warning'
}
