/**
 * Predicts the cluster after a change, and compares each Service with its present state.
 *
 * If a change would take the addresses of many Services, the controller releases none until the operator confirms. That is a
 * "release hold", and those Services are "held". A hold or a validation error ("fault") is "standing" if the cluster has it
 * already, so that the change is not to blame.
 */

import { isDeepStrictEqual } from 'node:util'
import type { ClusterFacts } from '@clarion/cluster'
import {
  asksToMove,
  type ConfigFault,
  type Decision,
  exclusionWarnings,
  isOurs,
  nameNodes,
  readConfig,
  releaseHoldMessage,
  type ServiceKey,
  type ServiceView,
} from '@clarion/core'
import { checkableConfig, decideAll, decisionReason, lossReason, type ReasonContext, reasonOf } from '@clarion/diagnosis'
import { addressesOf, findEdits, type Prediction, predict } from '../../predict/predict.ts'
import type { Ending, Scene } from '../../predict/simulation.ts'
import { type AnnouncedPair, compareAnnouncements, warnOfLostProtocols } from './announcements.ts'
import type { ComparisonOptions } from './comparison-options.ts'
import type { ChangeWord, OrderDependence, PlanReport, Problem, ServiceChange } from './report.ts'
import { findWidenings, warnOfWidenings } from './widenings.ts'

const MAY_BE_HELD =
  'if the edits take effect in another order, the controller holds them back until you confirm a mass release: apply them in steps, and plan each step'

/** Builds the report of a plan. If `before` is undefined, as with --offline, every Service counts as new. */
export function compareClusters(before: ClusterFacts | undefined, after: ClusterFacts, options: ComparisonOptions): PlanReport {
  const { cluster, namespace, folder, lbClass, unread, now = Date.now() } = options
  const configResult = readConfig(checkableConfig(after.config, unread), after)
  const faults = after.faults.map(({ where, message }) => `${where}: ${message}`)
  const [bgpFaults, standingBgpFaults] = splitBgpFaults(before, configResult.bgpFaults, options)
  const baseReport = { cluster, folder, faults, judged: true, bgpFaults, warnings: standingBgpFaults, unchecked: [] }
  if ('faults' in configResult) {
    const noPrediction = { judged: false, changes: [], unchanged: 0, hold: null, afterConfirmation: [], dependsOnOrder: [] }
    return { ...baseReport, faults: [...messagesOf(configResult.faults), ...faults], ...noPrediction }
  }
  const scene = { before: before ?? after, after, lbClass, now }
  const prediction = predict(scene, options.maxOrders)
  // If there are no pools before or after, --namespace is probably wrong. No release hold is reported then, because an operator
  // who confirmed it would take every Service's IP away.
  const lacksPools = configResult.config.pools.length === 0 && (before ?? after).config.pools.length === 0
  const holdMessage = prediction.releaseHold === undefined || lacksPools ? null : releaseHoldMessage(prediction.releaseHold)
  const isStanding = holdMessage !== null && isStandingReleaseHold(prediction, scene)
  const releaseHold = isStanding ? null : holdMessage
  const context = { namespace, nodes: after.nodes }
  const {
    facts: predictedFacts,
    announcements,
    widenings,
    changes: allChanges,
    ...counts
  } = compareServices(before, after, prediction, options)
  const noPools = reasonOf({ why: 'NoPools' }, context)
  // The Services of a standing hold count as unchanged.
  const causedChanges = allChanges.filter(({ change }) => !isStanding || change !== 'Held')
  const changes = causedChanges.map((change) => (lacksPools && change.change === 'Held' ? { ...change, no: noPools } : change))
  const unchanged = counts.unchanged + allChanges.length - changes.length
  const afterConfirmation =
    releaseHold !== null && prediction.confirmed ? compareServices(before, after, prediction.confirmed, options).changes : []
  const dependsOnOrder = orderDependences(prediction, after)
  const warnings = [
    ...messagesOf(readConfig(checkableConfig(after.config, unread), predictedFacts).warnings), // Some depend on the predicted addresses.
    ...standingBgpFaults,
    ...(isStanding ? [`in the cluster: ${holdMessage}`] : []),
    ...warnOfUnmetRequests(before, after, prediction, context),
    ...prediction.unmatched.map(({ object, message }) => `${object}: ${message}`),
    ...warnOfExclusions(before, predictedFacts),
    ...warnOfLostProtocols(announcements, predictedFacts, configResult.config),
    ...warnOfWidenings(widenings),
    ...dependsOnOrder.filter(({ worse }) => worse).map(orderWarning),
    ...(prediction.mayBeHeld ? [MAY_BE_HELD] : []),
  ]
  return {
    ...baseReport,
    warnings,
    changes,
    unchanged,
    hold: releaseHold,
    ...(prediction.mayBeHeld && { mayBeHeld: true }),
    afterConfirmation,
    dependsOnOrder,
  }
}

/**
 * Whether the release hold exists already, and the edit changes only Services that are not part of it. Such a hold is only a
 * warning, so that one team's hold does not fail the pipelines of the others.
 */
function isStandingReleaseHold({ releaseHold }: Ending, scene: Scene): boolean {
  const edits = findEdits(scene)
  if (edits.length === 0 || edits.some(({ kind, name }) => kind !== 'services' || releaseHold?.lost.has(name))) return false
  const standing = decideAll(scene.before, scene.lbClass).releaseHold
  return releaseHold?.lost.keys().every((key) => standing?.lost.has(key)) === true
}

/** Lists the Services that differ at the end of a simulation. The returned `facts` have the predicted addresses. */
function compareServices(before: ClusterFacts | undefined, after: ClusterFacts, ending: Ending, options: ComparisonOptions) {
  const { namespace, lbClass } = options
  const facts = withAddresses(after, ending)
  const announcements = compareAnnouncements(before, facts, options)
  const widenings = findWidenings(announcements, [...after.nodes.values()])
  const changes: ServiceChange[] = []
  const context = { namespace, nodes: after.nodes }
  let unchanged = 0
  for (const [key, service] of after.services) {
    const decision = ending.decisions.get(key)
    const was = before?.services.get(key)
    const wasOurs = was !== undefined && isOurs(was, lbClass) && was.ips.length > 0
    if (decision === undefined || (decision.decision === 'NotOurs' && !wasOurs)) continue
    // `Cleared` means that the Service is no longer a load balancer, so it gives up its addresses on purpose.
    const isRequested = decision.decision === 'Cleared' || asksToMove(was, service, ending.index)
    const traits = { isNew: was === undefined, isWidened: widenings.has(key), isRequested }
    const change = changeOf(service, decision, announcements.get(key) ?? [undefined, undefined], traits, context)
    if (change === undefined) unchanged++
    else changes.push(change)
  }
  return { facts, announcements, widenings, changes: changes.sort(problemsFirst), unchanged }
}

/** Warns of new or edited reservations that exclude an address in use. `after` must have the predicted addresses. */
function warnOfExclusions(before: ClusterFacts | undefined, after: ClusterFacts): readonly string[] {
  const uses = [...after.services.values()].flatMap(({ key, ips }) => ips.map((ip) => ({ ip, by: key })))
  return [...after.reservations.values()]
    .filter(({ name, spec }) => !isDeepStrictEqual(spec, before?.reservations.get(name)?.spec))
    .flatMap((edited) => exclusionWarnings(edited, uses))
}

const messagesOf = (faults: readonly ConfigFault[]): readonly string[] => faults.map(({ message }) => message)

/** Warns of Services that keep their addresses because their new request is refused. They do not appear among the changes. */
function warnOfUnmetRequests(
  before: ClusterFacts | undefined,
  after: ClusterFacts,
  { decisions }: Prediction,
  context: ReasonContext,
): readonly string[] {
  return [...(before?.services.values() ?? [])].flatMap(({ key, ips, request }) => {
    const decision = decisions.get(key)
    if (decision?.decision !== 'Refused' || decision.ips.join() !== ips.join()) return []
    if (isDeepStrictEqual(request, after.services.get(key)?.request)) return []
    const refusal = decisionReason(decision, context)
    return refusal === null
      ? []
      : `Service ${key} stays as it is, because its new request is refused (${refusal.why}): ${refusal.remedy}`
  })
}

function orderDependences({ alternatives, decisions }: Prediction, { services }: ClusterFacts): readonly OrderDependence[] {
  return [...alternatives.keys()].sort().map((service) => {
    const otherwise = alternatives.get(service) ?? []
    const predicted = addressesOf(decisions.get(service))
    const kept = predicted.filter((ip) => services.get(service)?.ips.includes(ip))
    const worse = otherwise.some((ips) => ips.length < predicted.length || kept.some((ip) => !ips.includes(ip)))
    return { service, otherwise, worse }
  })
}

function orderWarning({ service, otherwise }: OrderDependence): string {
  const [fewest = []] = otherwise.toSorted((a, b) => a.length - b.length)
  const result = fewest.length === 0 ? 'no address' : fewest.join(' and ')
  return `Service ${service} ends with ${result} if the edits take effect in another order: apply them in steps, and plan each step`
}

/** Splits the BGP faults into those that the change brings, and those that the cluster has already on the same nodes. */
function splitBgpFaults(
  before: ClusterFacts | undefined,
  faultsAfter: readonly ConfigFault[],
  { unread }: ComparisonOptions,
): readonly [brought: readonly string[], standing: readonly string[]] {
  const configBefore = before && readConfig(checkableConfig(before.config, unread), before)
  const isStanding = ({ message, nodes }: ConfigFault) =>
    configBefore?.bgpFaults.some(
      (old) => old.message === message && (!old.nodes || nodes?.every((node) => old.nodes?.includes(node))),
    )
  const standing = messagesOf(faultsAfter.filter(isStanding).map(nameNodes)).map((message) => `in the cluster: ${message}`)
  return [messagesOf(faultsAfter.filter((fault) => !isStanding(fault)).map(nameNodes)), standing]
}

/** Copies the facts that the comparison needs, and gives each Service its predicted addresses. */
function withAddresses(facts: ClusterFacts, { decisions }: Ending): ClusterFacts {
  const services = new Map<ServiceKey, ServiceView>()
  for (const [key, service] of facts.services) services.set(key, { ...service, ips: addressesOf(decisions.get(key)) })
  const { endpoints, nodes, claims, reservations, quotas, speakers, namespaces, announced, config, gossipSecret } = facts
  const rest = { endpoints, nodes, claims, reservations, quotas, speakers, namespaces, announced, config, gossipSecret }
  return { ...rest, services, serviceCidrs: facts.serviceCidrs, complete: facts.complete, faults: facts.faults }
}

/** Describes what happens to one Service, or returns undefined if nothing does. `service` still has its present addresses. */
function changeOf(
  service: ServiceView,
  decision: Decision,
  [was, will]: AnnouncedPair,
  { isNew, isWidened, isRequested }: Pick<ChangeFacts, 'isNew' | 'isWidened'> & { readonly isRequested: boolean },
  context: ReasonContext,
): ServiceChange | undefined {
  const from = [...service.ips]
  const to = [...addressesOf(decision)]
  const refusal = decisionReason(decision, context) ?? lossReason(decision, context)
  const node = { from: was?.node ?? null, to: to.length === 0 ? null : (will?.node ?? null) }
  // `no` is the reason why the Service is not announced, or null if it is.
  const wasAlreadySilent = !isNew && was !== undefined && was.no !== null
  const silenced = to.length > 0 && will !== undefined && will.no !== null && !wasAlreadySilent
  const change = classifyChange({ from, to, no: refusal, node, silenced, isNew, isWidened })
  if (change === undefined) return undefined
  // The allocator's reason comes first, unless the missing announcement is the only change.
  const why = silenced && (refusal === null || change === 'Silenced') ? will.no : refusal
  const routed = { from: was?.routed === true, to: will?.routed === true }
  return {
    service: service.key,
    change,
    from,
    to,
    node,
    routed,
    no: why,
    problem: problemOf(change, decision, silenced, isRequested),
  }
}

interface ChangeFacts extends Pick<ServiceChange, 'from' | 'to' | 'no' | 'node'> {
  /** No node announces the Service's address after the change. It is false if that is known to be so already. */
  readonly silenced: boolean
  readonly isNew: boolean
  readonly isWidened: boolean
}

function classifyChange({ from, to, no: refusal, node, silenced, isNew, isWidened }: ChangeFacts): ChangeWord | undefined {
  if (refusal?.why === 'MassReleaseHeld') return 'Held'
  if (from.length > 0 && to.length === 0) return 'Lost'
  if (from.length > 0 && from.some((ip) => !to.includes(ip))) return 'Moved'
  if (to.length > from.length) return 'Given'
  if (to.length === 0) return isNew ? 'Refused' : undefined
  if (silenced) return 'Silenced'
  if (node.from !== null && node.to !== null && node.from !== node.to) return 'Handed'
  return isWidened ? 'Widened' : undefined
}

/**
 * Decides whether a change fails the plan. A Service may give up an address by its own manifest (`isRequested`), unless that
 * request is refused or is part of a release hold.
 */
function problemOf(change: ChangeWord, decision: Decision, silenced: boolean, isRequested: boolean): Problem | null {
  if (change === 'Held' || ((change === 'Lost' || change === 'Moved') && !isRequested)) return 'LosesAddress'
  if (change === 'Refused' || (change === 'Lost' && decision.decision === 'Refused')) return 'GetsNoAddress'
  return silenced ? 'NobodyAnnounces' : null
}

function problemsFirst(a: ServiceChange, b: ServiceChange): number {
  return Number(a.problem === null) - Number(b.problem === null) || (a.service < b.service ? -1 : 1)
}
