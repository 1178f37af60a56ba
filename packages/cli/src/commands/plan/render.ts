import type { Paint } from '../../output/paint.ts'
import { table } from '../../output/table.ts'
import { renderBgpChanges } from './bgp/render-bgp.ts'
import type { Migration, PlanReport, ReportedDifference, ServiceChange, Step } from './report.ts'

const MAX_REASONS = 20
const MAX_NAMES = 5

export function renderPlan(report: PlanReport, paint: Paint): string {
  const { migration } = report
  if (migration === undefined) return renderEffects(report, paint)
  const { version, manager, manual, differences } = migration
  const installation = ['MetalLB', version, manager && `(${manager})`].filter(Boolean).join(' ')
  // The differences get a section of their own, so their messages are not repeated among the warnings.
  const warnings = report.warnings.filter((warning) => !differences.some(({ message }) => message === warning))
  return [
    `The cluster runs ${installation}. The manual for it is ${manual}\n${renderEffects({ ...report, warnings }, paint)}`,
    ...(differences.length === 0 ? [] : [renderDifferences(differences, paint)]),
    renderMigrationAndRollback(report, migration),
  ].join('\n')
}

function renderDifferences(differences: readonly ReportedDifference[], paint: Paint): string {
  const { BreaksClients = [], Warning = [] } = Object.groupBy(differences, ({ severity }) => severity)
  const describe = ({ message, remedy }: ReportedDifference) => `${message}\n  ${paint.dim('Fix:')} ${remedy}\n`
  return [
    'Without their fixes, these differences would affect the migration:\n',
    ...BreaksClients.map((difference) => `${paint.bad('Breaks clients:')} ${describe(difference)}`),
    ...Warning.map((difference) => `Warning: ${describe(difference)}`),
  ].join('')
}

function renderMigrationAndRollback(
  { faults, bgpFaults, changes }: PlanReport,
  { steps, stepsBack, whyNoSteps }: Migration,
): string {
  if (whyNoSteps !== null) return `There are no steps, because ${whyNoSteps}.\n`
  const isHarmful = faults.length + bgpFaults.length > 0 || changes.some(({ problem }) => problem !== null)
  const caution = isHarmful ? 'First fix the configuration and the Services above. The steps do not.\n\n' : ''
  const shell = process.platform === 'win32' ? 'These commands need a POSIX shell: run this plan and its steps in WSL.\n\n' : ''
  return `${caution}${shell}To migrate:\n${renderSteps(steps)}\nTo go back:\n${renderSteps(stepsBack)}`
}

/** Numbers the steps. The commands of a step are pasted together, so they are joined with && to stop at the first failure. */
const renderSteps = (steps: readonly Step[]): string =>
  steps
    .flatMap(({ text, commands }, i) => [
      `${i + 1}. ${text}\n`,
      commands.length === 0 ? '' : `     ${commands.join(' &&\n     ')}\n`,
    ])
    .join('')

function renderEffects(report: PlanReport, paint: Paint): string {
  const { folder, faults, judged, bgpFaults, warnings, changes, unchanged, hold } = report
  const faultLines = faults.map((fault) => `  ${paint.bad(fault)}\n`).join('')
  const warningLines = warnings.map((warning) => `Warning: ${warning}\n`)
  if (!judged) {
    const isMigration = folder === null
    return isMigration
      ? `Clarion would refuse the configuration, and neither assign nor announce addresses until it is fixed:\n${faultLines}${warningLines.join('')}`
      : `The configuration would be refused, and the last valid one would stay in force:\n${faultLines}${warningLines.join('')}`
  }
  const affected = [...changes, ...report.afterConfirmation]
  const harmed = affected.filter(({ problem }) => problem !== null)
  return [
    faults.length === 0 ? '' : `These objects would be refused; the others are checked without them:\n${faultLines}\n`,
    renderChanges(changes, paint),
    ...(bgpFaults.length === 0 ? [] : ['The BGP objects would be refused, which affects no address:\n']),
    ...bgpFaults.map((fault) => `  ${paint.bad(fault)}\n`),
    report.bgp === undefined ? '' : renderBgpChanges(report.bgp),
    ...(report.handOvers ?? []).map((text) => `${text}.\n`),
    ...warningLines,
    orderNote(report),
    ...report.unchecked.map((what) => `${paint.dim('Not checked:')} ${what}\n`),
    ...(hold === null ? [] : [`The controller would hold this back: ${hold}.\n`, renderConfirmed(report, paint)]),
    `${countServices(affected)} of ${changes.length + unchanged} Services affected, ${countServices(harmed)} negatively.\n`,
  ].join('')
}

function countServices(changes: readonly ServiceChange[]): number {
  return new Set(changes.map(({ service }) => service)).size
}

function renderChanges(changes: readonly ServiceChange[], paint: Paint): string {
  if (changes.length === 0) return ''
  const rows = changes.map((serviceChange) => {
    const { service, change, from, to, node, routed, no: refusal, problem } = serviceChange
    const word = problem === null ? change : paint.bad(change)
    const announcers = [node.to ?? [], routed.to ? 'BGP' : []].flat()
    return [
      service,
      word,
      from.join(',') || '-',
      to.join(',') || '-',
      announcers.join(',') || '-',
      refusal?.why ?? describeHandover(serviceChange),
    ]
  })
  const refusals = changes.flatMap(({ no: refusal, problem }) => (refusal === null || problem === null ? [] : refusal))
  const reasons = [...new Map(refusals.map((refusal) => [`${refusal.message} ${refusal.remedy}`, refusal])).values()]
  return [
    table(['SERVICE', 'CHANGE', 'FROM', 'TO', 'ANNOUNCED BY', 'WHY'], rows),
    '\n',
    ...reasons
      .slice(0, MAX_REASONS)
      .map(({ why, message, remedy }) => `${paint.bad(why)}: ${message}\n  ${paint.dim('Fix:')} ${remedy}\n`),
    ...(reasons.length > MAX_REASONS ? [`${reasons.length - MAX_REASONS} more reasons: see -o json\n`] : []),
  ].join('')
}

/** Renders what happens once the operator confirms a mass release that the controller has blocked. */
function renderConfirmed({ afterConfirmation }: PlanReport, paint: Paint): string {
  const lost = afterConfirmation.filter(({ change }) => change === 'Lost').length
  const result =
    lost === 0 ? 'each Service has an address' : paint.bad(`${lost} ${lost === 1 ? 'Service has' : 'Services have'} no address`)
  return `\nAfter the confirmation ${result}:\n${renderChanges(afterConfirmation, paint)}`
}

/** Names the Services whose addresses depend on the order of events. Those that may end up worse get a warning instead. */
function orderNote({ dependsOnOrder }: PlanReport): string {
  const services = dependsOnOrder.filter(({ worse }) => !worse).map(({ service }) => service)
  return services.length === 0 ? '' : `The addresses of these Services depend on the order of events: ${someOf(services)}\n`
}

/** Joins the first names, and counts the others. */
export function someOf(names: readonly string[]): string {
  return `${names.slice(0, MAX_NAMES).join(', ')}${names.length > MAX_NAMES ? ` and ${names.length - MAX_NAMES} more` : ''}`
}

const describeHandover = ({ change, node }: ServiceChange): string => (change === 'Handed' ? `from ${node.from}` : '-')
