/** The cluster before and after, decided by the same rules, Service by Service. */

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

/** `before` undefined: the folder alone, with everything new. */
export function compareClusters(before: ClusterFacts | undefined, after: ClusterFacts, options: ComparisonOptions): PlanReport {
  const { cluster, namespace, folder, lbClass, unread, now = Date.now() } = options
  const read = readConfig(checkableConfig(after.config, unread), after)
  const faults = after.faults.map(({ where, message }) => `${where}: ${message}`)
  const [bgpFaults, standing] = bgpFaultsOf(before, read.bgpFaults, options)
  const about = { cluster, folder, faults, judged: true, bgpFaults, warnings: standing, unchecked: [] }
  if ('faults' in read) {
    const unknown = { judged: false, changes: [], unchanged: 0, hold: null, afterConfirmation: [], dependsOnOrder: [] }
    return { ...about, faults: [...messagesOf(read.faults), ...faults], ...unknown }
  }
  const scene = { before: before ?? after, after, lbClass, now }
  const then = predict(scene, options.maxOrders)
  // No edit has taken pools away, so the namespace is probably wrong: a confirmation would release every address.
  const lacksPools = read.config.pools.length === 0 && (before ?? after).config.pools.length === 0
  const said = then.releaseHold === undefined || lacksPools ? null : releaseHoldMessage(then.releaseHold)
  const isStanding = said !== null && isStandingReleaseHold(then, scene)
  const releaseHold = isStanding ? null : said
  const context = { namespace, nodes: after.nodes }
  const { facts, announcements, widenings, changes: found, ...counts } = compareServices(before, after, then, options)
  const noPools = reasonOf({ why: 'NoPools' }, context)
  const caused = found.filter(({ change }) => !isStanding || change !== 'Held')
  const changes = caused.map((change) => (lacksPools && change.change === 'Held' ? { ...change, no: noPools } : change))
  const unchanged = counts.unchanged + found.length - changes.length
  const afterConfirmation =
    releaseHold !== null && then.confirmed ? compareServices(before, after, then.confirmed, options).changes : []
  const dependsOnOrder = orderDependences(then, after)
  const warnings = [
    ...messagesOf(readConfig(checkableConfig(after.config, unread), facts).warnings), // Some depend on the predicted addresses.
    ...standing,
    ...(isStanding ? [`in the cluster: ${said}`] : []),
    ...warnOfUnmetRequests(before, after, then, context),
    ...then.unmatched.map(({ object, message }) => `${object}: ${message}`),
    ...warnOfExclusions(before, facts),
    ...warnOfLostProtocols(announcements, facts, read.config),
    ...warnOfWidenings(widenings),
    ...dependsOnOrder.filter(({ worse }) => worse).map(orderWarning),
    ...(then.mayBeHeld ? [MAY_BE_HELD] : []),
  ]
  return {
    ...about,
    warnings,
    changes,
    unchanged,
    hold: releaseHold,
    ...(then.mayBeHeld && { mayBeHeld: true }),
    afterConfirmation,
    dependsOnOrder,
  }
}

/** Whether the edit changes only Services, and has no part in the hold. One team's hold must not stop the pipelines of the others. */
function isStandingReleaseHold({ releaseHold }: Ending, scene: Scene): boolean {
  const edits = findEdits(scene)
  if (edits.length === 0 || edits.some(({ kind, name }) => kind !== 'services' || releaseHold?.lost.has(name))) return false
  const standing = decideAll(scene.before, scene.lbClass).releaseHold
  return releaseHold?.lost.keys().every((key) => standing?.lost.has(key)) === true
}

function compareServices(before: ClusterFacts | undefined, after: ClusterFacts, ending: Ending, options: ComparisonOptions) {
  const { namespace, lbClass } = options
  const facts = withAddresses(after, ending)
  const announcements = compareAnnouncements(before, facts, options)
  const widenings = findWidenings(announcements, [...after.nodes.values()])
  const changes: ServiceChange[] = []
  const context = { namespace, nodes: after.nodes }
  let unchanged = 0
  for (const [key, view] of after.services) {
    const decision = ending.decisions.get(key)
    const was = before?.services.get(key)
    const wasOurs = was !== undefined && isOurs(was, lbClass) && was.ips.length > 0
    if (decision === undefined || (decision.decision === 'NotOurs' && !wasOurs)) continue // another load balancer's
    const isWished = decision.decision === 'Cleared' || asksToMove(was, view, ending.index)
    const traits = { isNew: was === undefined, isWidened: widenings.has(key), isWished }
    const change = changeOf(view, decision, announcements.get(key) ?? [undefined, undefined], traits, context)
    if (change === undefined) unchanged++
    else changes.push(change)
  }
  return { facts, announcements, widenings, changes: changes.sort(byWorth), unchanged }
}

/** `after` has the predicted addresses. */
function warnOfExclusions(before: ClusterFacts | undefined, after: ClusterFacts): readonly string[] {
  const uses = [...after.services.values()].flatMap(({ key, ips }) => ips.map((ip) => ({ ip, by: key })))
  return [...after.reservations.values()]
    .filter(({ name, spec }) => !isDeepStrictEqual(spec, before?.reservations.get(name)?.spec))
    .flatMap((edited) => exclusionWarnings(edited, uses))
}

const messagesOf = (faults: readonly ConfigFault[]): readonly string[] => faults.map(({ message }) => message)

/** A Service whose new request cannot be met may stay as it is. That is no change, but it is not what the edit was for. */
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

/** The ones of the folder, and the existing ones. */
function bgpFaultsOf(
  before: ClusterFacts | undefined,
  then: readonly ConfigFault[],
  { unread }: ComparisonOptions,
): readonly [brought: readonly string[], standing: readonly string[]] {
  const was = before && readConfig(checkableConfig(before.config, unread), before)
  const isStanding = ({ message, nodes }: ConfigFault) =>
    was?.bgpFaults.some((old) => old.message === message && (!old.nodes || nodes?.every((node) => old.nodes?.includes(node))))
  const standing = messagesOf(then.filter(isStanding).map(nameNodes)).map((message) => `in the cluster: ${message}`)
  return [messagesOf(then.filter((fault) => !isStanding(fault)).map(nameNodes)), standing]
}

/** The facts after all decisions are done. */
function withAddresses(facts: ClusterFacts, { decisions }: Ending): ClusterFacts {
  const services = new Map<ServiceKey, ServiceView>()
  for (const [key, view] of facts.services) services.set(key, { ...view, ips: addressesOf(decisions.get(key)) })
  const { endpoints, nodes, claims, reservations, quotas, speakers, namespaces, announced, config, gossipSecret } = facts
  const rest = { endpoints, nodes, claims, reservations, quotas, speakers, namespaces, announced, config, gossipSecret }
  return { ...rest, services, serviceCidrs: facts.serviceCidrs, complete: facts.complete, faults: facts.faults }
}

function changeOf(
  view: ServiceView,
  decision: Decision,
  [was, will]: AnnouncedPair,
  { isNew, isWidened, isWished }: Pick<Case, 'isNew' | 'isWidened'> & { readonly isWished: boolean },
  context: ReasonContext,
): ServiceChange | undefined {
  const [from, to] = [[...view.ips], [...addressesOf(decision)]]
  const refusal = decisionReason(decision, context) ?? lossReason(decision, context)
  const node = { from: was?.node ?? null, to: to.length === 0 ? null : (will?.node ?? null) }
  const silenced = to.length > 0 && will !== undefined && will.no !== null && (isNew || was === undefined || was.no === null)
  const change = changeWord({ from, to, no: refusal, node, silenced, isNew, isWidened })
  if (change === undefined) return undefined
  const why = silenced && (refusal === null || change === 'Silenced') ? will.no : refusal
  const routed = { from: was?.routed === true, to: will?.routed === true }
  return { service: view.key, change, from, to, node, routed, no: why, problem: problemOf(change, decision, silenced, isWished) }
}

interface Case extends Pick<ServiceChange, 'from' | 'to' | 'no' | 'node'> {
  readonly silenced: boolean
  readonly isNew: boolean
  readonly isWidened: boolean
}

function changeWord({ from, to, no: refusal, node, silenced, isNew, isWidened }: Case): ChangeWord | undefined {
  if (refusal?.why === 'MassReleaseHeld') return 'Held'
  if (from.length > 0 && to.length === 0) return 'Lost'
  if (from.length > 0 && from.some((ip) => !to.includes(ip))) return 'Moved'
  if (to.length > from.length) return 'Given'
  if (to.length === 0) return isNew ? 'Refused' : undefined
  if (silenced) return 'Silenced'
  if (node.from !== null && node.to !== null && node.from !== node.to) return 'Handed'
  return isWidened ? 'Widened' : undefined
}

/** A move that the Service's owner asks for is no problem. */
function problemOf(change: ChangeWord, decision: Decision, silenced: boolean, isWished: boolean): Problem | null {
  if (change === 'Held' || ((change === 'Lost' || change === 'Moved') && !isWished)) return 'LosesAddress'
  if (change === 'Refused' || (change === 'Lost' && decision.decision === 'Refused')) return 'GetsNoAddress'
  return silenced ? 'NobodyAnnounces' : null
}

function byWorth(a: ServiceChange, b: ServiceChange): number {
  return Number(a.problem === null) - Number(b.problem === null) || (a.service < b.service ? -1 : 1)
}
