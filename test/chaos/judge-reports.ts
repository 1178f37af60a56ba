/** Log, metrics, `clarion explain` and the condition of a Service say what the wire shows. */
import type { ServiceState } from '@clarion/core'
import type { Ip } from '@clarion/inet'
import { announcedCondition } from '../../packages/core/src/status/announced-condition.ts'
import { findAbsences } from '../../packages/diagnosis/src/ownership/absences.ts'
import { findAnswering } from '../../packages/diagnosis/src/ownership/answering.ts'
import type { OwnerReport } from '../../packages/diagnosis/src/ownership/owners.ts'
import { reportedPart } from '../../packages/diagnosis/src/reports/announcement-part.ts'
import { type L2StatusView, serviceL2StatusSchema, viewL2Status } from '../../packages/kinds/src/metallb/service-l2-status.ts'
import { type Service, servicesOf } from './cluster.ts'
import { type Breach, reaches, type Sight } from './judge-answers.ts'
import { CLIENTS, cardsOf } from './network.ts'
import { LOGGED_ANSWERING, type Reports, type World } from './stages/stage.ts'

/** `reports` has the running speakers that reach the API server. */
export function judgeReports(world: World, sights: readonly Sight[], reports: ReadonlyMap<string, Reports>): readonly Breach[] {
  for (const [node, { metrics }] of reports)
    if (/^clarion_layer2_corrections_total [1-9]/m.test(metrics))
      return [{ kind: 'Corrected', text: `${node} has missed a change, and corrected it later` }]
  const statuses = [...reports.values()]
    .flatMap((one) => one.statuses)
    .flatMap((object) => viewL2Status(serviceL2StatusSchema.parse(object)) ?? [])
  const pages = [...reports.values()].flatMap(({ explained }) => explained)
  return servicesOf(world.facts).flatMap((service) => {
    const isAbout = (report: { readonly service: string }) => report.service === service.key
    const evidence = {
      service,
      sights: sights.filter(({ address }) => service.ips.includes(address)),
      statuses: statuses.filter(isAbout),
      pages: pages.filter(isAbout),
    }
    const watched = [...reports].filter(([node]) => CLIENTS.some((client) => reaches(world, client, node)))
    return watched.flatMap(([node, own]) => [...judgeNode(world, node, own, evidence)])
  })
}

interface Evidence {
  readonly service: Service
  readonly sights: readonly Sight[]
  readonly statuses: readonly L2StatusView[]
  readonly pages: readonly ServiceState[]
}

/** Lists the owners that the pages name. No node counts as cut off here, because each side of a split LAN has a client. */
function listOwners(pages: readonly ServiceState[]): readonly OwnerReport[] {
  const testimonies = pages.map(({ node, version, service, addresses, interfaces }) => {
    const answered = addresses.filter(({ owner, answered }) => owner === node && answered !== false)
    return {
      speaker: { node, version, missing: [], links: [], members: null, lost: [], movesSince: null },
      addresses: new Map(answered.map((owned) => [owned.address, { ...owned, service, interfaces }])),
      heardAt: Number.POSITIVE_INFINITY,
    }
  })
  const reports = [...findAnswering(findAbsences([], testimonies)).values()].flat()
  return reports.map((report) => ({ ...report, node: report.owner, standsInFor: report.standsInFor ?? null, from: 'speaker' }))
}

function* judgeNode({ facts }: World, node: string, { log, metrics }: Reports, evidence: Evidence): Iterable<Breach> {
  const { service, sights, statuses, pages } = evidence
  const lanLinks = cardsOf(facts, node).flatMap(({ name, network }) => (network === 'lan' ? [name] : []))
  const onLan = (links: readonly string[] = []) => lanLinks.filter((link) => links.includes(link)).join()
  const linksIn = (some: readonly Sight[]) =>
    some.flatMap(({ answers }) => answers.flatMap(({ machine, name }) => (machine === node ? [name] : [])))
  const wire = onLan(linksIn(sights))
  const breach = (kind: string, said: unknown) => ({
    kind,
    text: `${node} answers for ${service.key} on ${wire || 'no link of the LAN'}, but the report is ${JSON.stringify(said)}`,
  })

  const status = statuses.find((one) => one.node === node)
  const condition = announcedCondition({ ips: service.ips as readonly Ip[] }, statuses, undefined, () => false)
  if (onLan(status?.interfaces) !== wire || (wire !== '' && condition?.status !== 'True'))
    yield breach('WrongCondition', condition)

  const replies = pages.map((body) => ({ from: body.node, answer: { status: 200, body } }))
  const explained = reportedPart(replies, { owners: listOwners(pages), nodes: [] }, statuses, '')
  const { owners, no } = 'silent' in explained ? { owners: [], no: explained.silent } : explained
  const explainedLinks = owners.flatMap((owner) => (owner.node === node ? owner.interfaces : []))
  if (onLan(explainedLinks) !== wire || (wire !== '' && no !== null)) yield breach('WrongExplain', no ?? owners)

  // Log and metric do not name links, and no client watches the other networks.
  const mayAnswerElsewhere = status?.interfaces?.some((link) => !lanLinks.includes(link))
  for (const ip of service.ips) {
    const isAnswered = linksIn(sights.filter(({ address }) => address === ip)).length > 0
    if (!isAnswered && mayAnswerElsewhere) continue
    const series = metrics
      .split('\n')
      .find((line) => line.startsWith('metallb_speaker_announced{') && line.includes('"layer2"') && line.includes(`ip="${ip}"`))
    if ((series !== undefined) !== isAnswered) yield breach('WrongMetric', series ?? `no series for ${ip}`)
    const line = log.findLast((one) => one.ip === ip && String(one.msg) in LOGGED_ANSWERING)
    if ((LOGGED_ANSWERING[String(line?.msg)] ?? false) !== isAnswered) yield breach('WrongLog', line ?? `no line for ${ip}`)
  }
}
