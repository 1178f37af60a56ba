/** Builds the result of `clarion explain`: why a Service has its IP or none, who announces it, and which findings concern it. */
import { applyHealth, type ClaimView, describeHealth, type NodeHealth, type ServiceKey, type ServiceView } from '@clarion/core'
import { didYouMean } from '@clarion/kinds'
import { CommandRefused } from '@clarion/program'
import { whyNotYetAssigned } from '../checks/cluster/services.ts'
import { type Finding, isProblem } from '../checks/finding.ts'
import { type CheckFinding, mergeIntoLines, runChecks } from '../checks/run-checks.ts'
import { CHECKS } from '../checks/table.ts'
import type { ClusterConnection } from '../cluster/connection.ts'
import { type Decided, decideCluster } from '../cluster/decide.ts'
import { readStates } from '../cluster/speaker-answers.ts'
import { statusesOf } from '../cluster/statuses.ts'
import { PORTS_UNREAD } from '../connect/try-services.ts'
import { type Evidence, gatherEvidence, probeServices } from '../evidence/evidence.ts'
import { askLocalSpeaker, probeMachine } from '../evidence/machine.ts'
import { hasOtherAnnouncer } from '../evidence/survey.ts'
import { believeStatuses, computedPart, reportedPart } from '../reports/announcement-part.ts'
import { bgpPart } from '../reports/bgp-part.ts'
import { decisionPart } from '../reports/decision-part.ts'
import type { AnnouncementPart, CandidatePart, Explanation, Reason } from '../reports/explanation.ts'
import { listHealthNotes } from '../reports/owners.ts'
import { lacksSpeaker, RUN_SPEAKER } from '../reports/unannounced.ts'
import { describeFault, evaluateService, listAttempts, withConnection } from '../verdict.ts'
import { timeText } from '../words/times.ts'
import { describeService, refineRefusal } from './describe-service.ts'
import type { Target } from './target.ts'

export interface ExplainOptions {
  /** Evidence that the caller has already, as the web page does. Without it, the evidence is gathered here. */
  readonly known?: Evidence
  /** Whether to open test connections to the Service. */
  readonly connect?: boolean
  /** Limits the test to this port, and to this IP if the Service has it. */
  readonly target?: Target | undefined
}

export async function explainService(
  key: ServiceKey,
  connection: ClusterConnection,
  at: string,
  options: ExplainOptions = {},
): Promise<Explanation> {
  const { facts } = connection
  const view = facts.services.get(key)
  const cooldowns = [...facts.claims.values()].flatMap((claim) => cooldownOf(claim, key))
  if (view === undefined) throw new CommandRefused(whyMissing(key, connection, cooldowns))
  const decided = decideCluster(connection)
  const decision = decided.decisions.get(key)
  if (decision === undefined) throw new CommandRefused(`Nothing was decided about ${key}.`)
  const claims = [...facts.claims.values()].filter(({ holders }) => holders.some(({ service }) => service === key))
  const assignment = decisionPart(decision, view, decided.index, {
    namespace: connection.namespace,
    nodes: facts.nodes,
    pools: facts.config.pools,
  })

  const [reported, evidence] = await Promise.all([
    announcementOf(key, connection, decided, at),
    options.known ?? gatherForService(key, connection, options),
  ])
  const findings = runChecks({ ...evidence, focus: { view, decided } })

  const { health } = evidence
  const candidates = reported.candidates.map((candidate) => showHealth(candidate, health.get(candidate.node)))
  const layer2 = await refineRefusal({ ...reported, candidates }, view, connection, decided.config)
  const routes = bgpPart(view, connection, decided, health)
  const bgp = routes && (await refineRefusal(routes, view, connection, decided.config))
  // The lack of an L2Advertisement is no fault if BGP or another program announces the Service. The field `no` has the reason why
  // a protocol does not announce, or null.
  const isSentByBgp = bgp?.no === null
  const needsNoLayer2 = layer2.no?.why === 'NoMatchingAdvertisement' && (isSentByBgp || hasOtherAnnouncer(connection))
  const announcement = needsNoLayer2 ? { ...layer2, no: null } : layer2

  const relevantFindings = chooseFindings(view, findings)
  const problems = relevantFindings.filter(isProblem)
  const cause = writeNotes(problems.filter(({ kind }) => CHECKS[kind].stopsServices))[0]?.message
  const mayGetTraffic = findEligibleNodes(candidates, bgp)
  const notes = [
    ...writeNotes(relevantFindings).map(({ message, remedy }) => (remedy === null ? message : `${message}. Fix: ${remedy}`)),
    ...listHealthNotes([...health].filter(([node]) => mayGetTraffic.has(node))),
  ]
  if (assignment.decision === 'Granted' && cause === undefined) notes.push(whyNotYetAssigned(connection))

  const parts = {
    ...describeService(view, connection, at, evidence.deadNodes),
    claims: claims.map(({ address, pool, phase }) => ({ address, pool, phase })),
    rests: cooldowns,
    decision: {
      ...assignment,
      no: blameOtherAllocator(assignment.no, relevantFindings),
      lost: blameOtherAllocator(assignment.lost, relevantFindings),
    },
    announcement: { ...announcement, no: blameOtherAllocator(announcement.no, relevantFindings) },
    bgp,
    notes,
  }
  const explanation = { verdict: evaluateService(parts, cause, writeNotes(problems)[0]?.message), ...parts }
  return options.connect ? withConnection(explanation, listAttempts(evidence, findings)[0]) : explanation
}

/** Replaces the fix for an IP outside the pools if another program assigns IPs. The usual fix would add that IP to a pool. */
function blameOtherAllocator(reason: Reason | null, findings: readonly CheckFinding[]): Reason | null {
  const remedy = findings.find(({ kind }) => kind === 'other-allocator' || kind === 'overwritten')?.remedy
  const isOutsidePools = reason?.why === 'OutsideEveryPool' || reason?.why === 'IPNotAllowed'
  return remedy && isOutsidePools ? { ...reason, remedy } : reason
}

/** Returns the nodes that may get the Service's traffic, in layer 2 or by BGP. */
function findEligibleNodes(candidates: readonly CandidatePart[], bgp: Explanation['bgp']): ReadonlySet<string> {
  // `rank` is a node's position in the election, or null if it is not eligible.
  const rankedCandidates = candidates.filter(({ rank }) => rank !== null)
  const routesWithPeer = bgp?.routes.filter(({ peer }) => peer !== null) ?? []
  return new Set([...rankedCandidates, ...routesWithPeer].map(({ node }) => node))
}

/**
 * Adds a failed health check to a node's role in the election (`standing`), with the fix if it affects that role or the owner.
 */
function showHealth(candidate: CandidatePart, health: NodeHealth | undefined): CandidatePart {
  if (health === undefined) return candidate
  const standing = applyHealth(candidate.standing, health)
  const needsFix = standing === 'Owner' || standing !== candidate.standing
  return needsFix ? { ...candidate, standing, remedy: describeHealth(health).remedy } : candidate
}

/** Gathers the evidence for one Service. If a test connection fails, it also probes this machine, because ARP may show why. */
async function gatherForService(
  key: ServiceKey,
  connection: ClusterConnection,
  { connect, target }: ExplainOptions,
): Promise<Evidence> {
  const evidence = await gatherEvidence(connection, readStates(await connection.ask('/state')), key)
  if (!connect) return evidence
  const named = connection.facts.services.get(key)?.ips.filter((ip) => ip === target?.ip) ?? []
  const sample = await probeServices(evidence, named, { port: target?.port })
  if (sample.trials.some((trial) => 'untried' in trial && trial.untried === PORTS_UNREAD))
    throw new CommandRefused(`${key} cannot be tested, because ${PORTS_UNREAD}.`)
  if (sample.trials.every((trial) => 'untried' in trial || trial.failure === undefined)) return { ...evidence, sample }
  return { ...evidence, sample, machine: await probeMachine(evidence, [], (await askLocalSpeaker(connection)).states[0]) }
}

/**
 * Chooses the findings about a Service and its addresses. One that has a cause is replaced by that cause. Topics with their own
 * section in the output are left out.
 */
function chooseFindings({ key, ips }: ServiceView, findings: readonly CheckFinding[]): readonly CheckFinding[] {
  const own = findings.filter(({ name }) => name === key || ips.some((ip) => ip === name))
  const chosen = new Set(own.flatMap((finding) => (finding.causes.length > 0 ? finding.causes : finding)))
  return findings.filter(
    (finding) => chosen.has(finding) && !CHECKS[finding.kind].hasSection && (finding.is !== 'service' || finding.name === key),
  )
}

/** Words the findings as notes. Findings about other objects than Services are merged as in `doctor`. */
const writeNotes = (relevantFindings: readonly CheckFinding[]): readonly Pick<Finding, 'message' | 'remedy'>[] =>
  [...Map.groupBy(relevantFindings, ({ kind }) => kind).values()].flatMap<Pick<Finding, 'message' | 'remedy'>>((alike) =>
    alike[0]?.is === 'service'
      ? alike.map((finding) => ({ message: describeFault(finding), remedy: finding.remedy }))
      : mergeIntoLines(alike),
  )

/** Words the error for a Service that is not found. Its name may be misspelt, or its manifest may be unreadable. */
function whyMissing(key: ServiceKey, { name, facts }: ClusterConnection, cooldowns: Explanation['rests']): string {
  const faults = facts.faults.map(({ where, message }) => `${where}: ${message}`)
  const ownFault = faults.find((fault) => fault.includes(`Service ${key}: `))
  if (ownFault !== undefined) return `The Service ${key} cannot be read: ${ownFault}.`
  const suggestion = suggestService(key, [...facts.services.keys()]) || '.'
  const kept = cooldowns.map(({ address, until }) => ` ${address} is kept for it until ${until}.`)
  const nameless = faults.filter((fault) => !NAMES_OBJECT.test(fault)).slice(0, MAX_NAMELESS_FAULTS)
  const perhaps = nameless.length === 0 ? '' : ` It may be among the objects that cannot be read: ${nameless.join('; ')}.`
  return `There is no Service ${key} of type LoadBalancer in ${name}${suggestion}${kept.join('')}${perhaps}`
}

/** Matches a parse error that names its object, as in "file.yaml: Service shop/web: …". */
const NAMES_OBJECT = /(^|: )[A-Z]\w+ \S+: /
const MAX_NAMELESS_FAULTS = 5

/** Suggests Services of that name in other namespaces, because people often leave out the namespace, or else a similar name. */
function suggestService(key: ServiceKey, known: readonly ServiceKey[]): string {
  const elsewhere = known.filter((knownKey) => knownKey.endsWith(key.slice(key.indexOf('/')))).slice(0, MAX_SUGGESTIONS)
  return elsewhere.length === 0 ? didYouMean(key, known) : `: did you mean ${elsewhere.join(' or ')}?`
}

const MAX_SUGGESTIONS = 3

function cooldownOf({ address, pool, cooldown }: ClaimView, key: ServiceKey): Explanation['rests'] {
  return cooldown?.for === key ? [{ address, pool, until: timeText(cooldown.until) }] : []
}

/** Asks the speakers who announces the Service in layer 2. If none answers, it computes that from the objects. */
async function announcementOf(
  key: ServiceKey,
  connection: ClusterConnection,
  decided: Decided,
  at: string,
): Promise<AnnouncementPart> {
  const replies = await connection.ask(`/explain?service=${encodeURIComponent(key)}`)
  const reports = statusesOf(key, connection.facts)
  const reported = reportedPart(replies, reports, at)
  const part =
    'silent' in reported ? believeStatuses(computedPart(key, connection, decided, at), key, connection.facts) : reported
  const candidates = part.candidates.map((candidate) =>
    candidate.standing === 'NoSpeaker' && lacksSpeaker(candidate.node, connection.facts)
      ? { ...candidate, remedy: RUN_SPEAKER }
      : candidate,
  )
  return { ...part, candidates, notes: [...part.notes, ...('silent' in reported ? reported.silent : [])] }
}
