/**
 * Turns the test connections of `doctor` into findings, one for each Service. A `Trial` has the raw results, such as "port 80
 * timed out". `classifyTrial` evaluates them, and adds the probable place of the fault, a message and a fix.
 */

import { isUnread } from '../cluster/reading.ts'
import { nameSome } from '../cluster/speaker-answers.ts'
import { classifyTrial } from '../connect/classify-trial.ts'
import { findCause, isOutsideSubnets, whyUnusable } from '../connect/find-cause.ts'
import {
  type Attempt,
  hasWrongReply,
  isAccepted,
  isErratic,
  isTried,
  lacksReply,
  type Trial,
  type Untried,
} from '../connect/trial.ts'
import { type Evidence, MAX_TRIED, type Sample } from '../evidence/evidence.ts'
import { type Finding, type Level, note, skipped } from './finding.ts'

export function checkConnections({ sample }: Evidence): readonly Finding[] {
  if (isUnread(sample)) return [skipped(sample.failure)]
  const findings = [...sample.trials.map(toFinding), ...listSparedPorts(sample)]
  const overLimitMessage = `doctor tries at most ${MAX_TRIED} Services, and has left out ${nameSome(sample.others)}. To try them, name their addresses, or their namespace with -n`
  if (sample.others.length > 0) findings.push(skipped(overLimitMessage))
  return findings
}

function toFinding(trial: Trial | Untried): Finding {
  const evaluation = classifyTrial(trial)
  const { service: name, message, remedy } = evaluation
  return {
    level: levelOf(evaluation),
    name,
    is: 'service',
    state: describeState(evaluation),
    message,
    remedy,
    line: `${name}: ${message}`,
    groupKey: buildGroupKey(trial, evaluation),
  }
}

/** Adds a note about the ports, such as SSH, that got no test connection because their servers may ban this machine. */
function listSparedPorts({ trials }: Sample): readonly Finding[] {
  const ports = trials.flatMap(({ service, sparedPorts = [] }) => sparedPorts.map(({ port }) => `${service.key}:${port}`))
  const message = `these ports were not tested, because their servers may ban clients that do not log in: ${ports.join(', ')}`
  return ports.length === 0 ? [] : [note(`${message}. To test one Service, run clarion explain NAME --connect`)]
}

/**
 * Builds the key by which `doctor` merges findings into one line, because one firewall can break hundreds of Services. Their
 * messages differ in IPs and ports, so the key consists of the traits that point to a cause.
 */
function buildGroupKey(trial: Trial | Untried, { place, caveat, ports, message }: Attempt): string {
  if (!isTried(trial)) return message
  if (trial.whyInconclusive !== undefined) return trial.whyInconclusive
  const { failure } = trial
  const failureTraits = failure && [
    failure.result,
    failure.lacksPort,
    failure.comparison?.failing,
    failure.policy?.admitsNobody && failure.policy.name,
    failure.whyPolicyUnknown,
    whyUnusable(trial, failure),
  ]
  const dnsCodes = new Set(ports.flatMap(({ dnsCode }) => dnsCode ?? []))
  const subnetCause = failure ? findCause(trial, failure).subnetFault : isOutsideSubnets(trial)
  const otherFamilyResult = trial.other?.is
  return [place, caveat, otherFamilyResult, ports.some(isErratic), subnetCause, failureTraits, ...dnsCodes].join()
}

/** Words the result without an IP or a port. `doctor` prints this short form if another finding explains the result. */
function describeState({ result, ports }: Attempt): string {
  if (result !== 'Reached') return result === 'Failed' ? 'connections fail' : 'not tested'
  return ports.every(isAccepted) && !ports.some(lacksReply) ? 'the connections from here worked' : 'some connections fail'
}

/**
 * Rates the result. A `caveat` is a reason why real clients may fare differently, such as a test from inside the cluster. It
 * turns "ok" into a note, and a problem into a warning. A server that hangs up is no failure: it may do so on purpose, and has
 * shown that packets pass both ways.
 */
function levelOf({ result, ports, caveat }: Attempt): Level {
  if (result === 'Untried') return 'skipped'
  const allPortsWork = ports.every((port) => isAccepted(port) && port.reply !== 'silent' && !hasWrongReply(port))
  if (allPortsWork) return caveat === null ? 'ok' : 'note'
  return caveat === null ? 'problem' : 'warning'
}
