import type { Ip } from '@clarion/inet'
import { nameSome } from '../../cluster/speaker-answers.ts'
import { type Attempt, hasTcpPort, tryServices } from '../../reports/connect/try-services.ts'
import type { Evidence } from '../../troubles/evidence.ts'
import { type Finding, ok, problem, skipped } from './finding.ts'

const MOST_TRIED = 16

/** Tries the announced Services, or those with the named addresses. Each pool gets its turn, because pools fail as a whole. */
export function trySample(
  { services, connection, states = [], speakers }: Evidence,
  named: readonly Ip[],
): Promise<readonly Attempt[]> {
  const views = services.announced
    .map((view) => ({ ...view, ips: view.ips.filter((ip) => named.length === 0 || named.includes(ip)) }))
    .filter((view) => view.ips.length > 0 && hasTcpPort(view))
  const sample = [...Map.groupBy(views, ({ allocatedFromPool }) => allocatedFromPool).values()]
    .flatMap((ofPool) => [...ofPool.entries()])
    .sort(([a], [b]) => a - b)
    .slice(0, MOST_TRIED)
    .map(([, view]) => view)
  return tryServices(sample, connection, states, speakers.owners)
}

/** One firewall breaks many Services, so attempts that ended alike become one finding. */
export function connectFindings(attempts: readonly Attempt[], announced: number): readonly Finding[] {
  const groups = Map.groupBy(attempts, ({ service, result, place, message }) => {
    if (result === 'Untried') return message.replace(/^.*, but /, '')
    return place === 'Pod' ? service : place
  })
  const findings = [...groups.values()].flatMap(([first, ...others]) => {
    if (first === undefined) return []
    const likewise = others.length === 0 ? '' : `. Likewise: ${nameSome(others.map(({ service }) => service))}`
    const message = `${first.service}: ${first.message}${likewise}`
    return first.remedy === null
      ? (first.result === 'Reached' ? ok : skipped)('connect', message)
      : problem('connect', message, first.remedy)
  })
  const rest = `${attempts.length} of ${announced} Services were sampled, all with TCP ports: clarion explain --connect tries one more`
  return attempts.length < announced ? [...findings, skipped('connect', rest)] : findings
}
