/**
 * Builds the result of `clarion explain` for one Service. Each part has its own source:
 *
 *     decision             why it has its IP or none    the controller's rules, run on the cluster's objects
 *     announcement, bgp    who announces it             explain-announcers.ts
 *     notes                what else concerns it        the checks of `doctor`
 *     verdict              whether it works             the parts above, or with --connect a test connection
 */
import type { ClaimView, ServiceKey, ServiceView } from '@clarion/core'
import { CommandRefused } from '@clarion/program'
import { whyNotYetAssigned } from '../checks/cluster/services.ts'
import { type Finding, isProblem } from '../checks/finding.ts'
import { type CheckFinding, mergeIntoLines, runChecks } from '../checks/run-checks.ts'
import { CHECKS } from '../checks/table.ts'
import type { ClusterConnection } from '../cluster/connection.ts'
import { decideCluster } from '../cluster/decide.ts'
import { readStates } from '../cluster/speaker-answers.ts'
import { PORTS_UNREAD } from '../connect/try-services.ts'
import { type Evidence, gatherEvidence, probeServices } from '../evidence/evidence.ts'
import { askLocalSpeaker, probeMachine } from '../evidence/machine.ts'
import { decisionPart } from '../reports/decision-part.ts'
import type { Explanation, Reason } from '../reports/explanation.ts'
import { listHealthNotes } from '../reports/owners.ts'
import { describeFault, evaluateService, listAttempts, type Problems, withConnection } from '../verdict.ts'
import { timeText } from '../words/times.ts'
import { describeService } from './describe-service.ts'
import { askCandidates, explainAnnouncers } from './explain-announcers.ts'
import { whyMissing } from './missing-service.ts'
import type { Target } from './target.ts'

export interface ExplainOptions {
  /** Evidence that the caller has already, as the web page does. Without it, the evidence is gathered here. */
  readonly known?: Evidence
  /** Whether to open test connections to the Service. */
  readonly connect?: boolean
  /** Limits the test to this port, and to this IP if the Service has it. */
  readonly target?: Target | undefined
  /** Leaves the reason out of the verdict's sentence, for a view that shows each reason apart, with its fix. */
  readonly omitsReason?: boolean
}

export async function explainService(
  key: ServiceKey,
  connection: ClusterConnection,
  at: string,
  options: ExplainOptions = {},
): Promise<Explanation> {
  const { facts, namespace } = connection
  const service = facts.services.get(key)
  const cooldowns = [...facts.claims.values()].flatMap((claim) => cooldownOf(claim, key))
  if (service === undefined) throw new CommandRefused(whyMissing(key, connection, cooldowns))
  const cluster = decideCluster(connection)
  const allocation = cluster.decisions.get(key)
  if (allocation === undefined) throw new CommandRefused(`Nothing was decided about ${key}.`)
  const claims = listClaims(key, connection)
  const decision = decisionPart(allocation, service, cluster.index, { namespace, nodes: facts.nodes, pools: facts.config.pools })

  const [replies, evidence] = await Promise.all([
    askCandidates(key, connection),
    options.known ?? gatherForService(key, connection, options),
  ])
  const allFindings = runChecks({ ...evidence, focus: { view: service, decided: cluster } })
  const findings = chooseFindings(service, allFindings)
  const { layer2, bgp, eligibleNodes } = await explainAnnouncers(service, replies, evidence, { connection, decided: cluster, at })

  const problems = nameFirstProblems(findings)
  // The IP is free for it, but is not assigned yet.
  const isOnlyLate = decision.decision === 'Granted' && problems.blocker === undefined && !evidence.allocation.delayed.has(key)
  const parts = {
    ...describeService(service, connection, at, evidence.deadNodes),
    claims,
    rests: cooldowns, // `rests` is the public name of cooldowns.
    decision: { ...decision, no: blameOtherAllocator(decision.no, findings), lost: blameOtherAllocator(decision.lost, findings) },
    announcement: { ...layer2, no: blameOtherAllocator(layer2.no, findings) },
    bgp,
    notes: [
      ...wordFindings(findings).map(writeNote),
      ...listHealthNotes([...evidence.health].filter(([node]) => eligibleNodes.has(node))),
      ...(isOnlyLate ? [whyNotYetAssigned(connection)] : []),
    ],
  }
  const explanation = { verdict: evaluateService(parts, problems, options.omitsReason), ...parts }
  return options.connect ? withConnection(explanation, listAttempts(evidence, allFindings)[0]) : explanation
}

function listClaims(key: ServiceKey, { facts }: ClusterConnection): Explanation['claims'] {
  const claims = [...facts.claims.values()].filter(({ holders }) => holders.some(({ service }) => service === key))
  return claims.map(({ address, pool, phase }) => ({ address, pool, phase }))
}

function cooldownOf({ address, pool, cooldown }: ClaimView, key: ServiceKey): Explanation['rests'] {
  return cooldown?.for === key ? [{ address, pool, until: timeText(cooldown.until) }] : []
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
  const [localSpeaker] = (await askLocalSpeaker(connection)).states
  // No IPs are named, so `probeMachine` chooses its own.
  return { ...evidence, sample, machine: await probeMachine(evidence, [], localSpeaker) }
}

// Findings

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

function nameFirstProblems(findings: readonly CheckFinding[]): Problems {
  const problems = findings.filter(isProblem)
  const blockers = problems.filter(({ kind }) => CHECKS[kind].stopsServices)
  return { blocker: wordFindings(blockers)[0]?.message, problem: wordFindings(problems)[0]?.message }
}

type Wording = Pick<Finding, 'message' | 'remedy'>

/** Words the findings, grouped by their check. Those about other objects than Services are merged as in `doctor`. */
function wordFindings(findings: readonly CheckFinding[]): readonly Wording[] {
  return [...Map.groupBy(findings, ({ kind }) => kind).values()].flatMap<Wording>((alike) =>
    alike[0]?.is === 'service'
      ? alike.map((finding) => ({ message: describeFault(finding), remedy: finding.remedy }))
      : mergeIntoLines(alike),
  )
}

function writeNote({ message, remedy }: Wording): string {
  return remedy === null ? message : `${message}. Fix: ${remedy}`
}

/** Replaces the fix for an IP outside the pools if another program assigns IPs. The usual fix would add that IP to a pool. */
function blameOtherAllocator(reason: Reason | null, findings: readonly CheckFinding[]): Reason | null {
  const remedy = findings.find(({ kind }) => kind === 'other-allocator' || kind === 'overwritten')?.remedy
  const isOutsidePools = reason?.why === 'OutsideEveryPool' || reason?.why === 'IPNotAllowed'
  return remedy && isOutsidePools ? { ...reason, remedy } : reason
}
