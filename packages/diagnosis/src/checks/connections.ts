/** One firewall breaks many Services, so attempts that ended alike share a line. */

import { isUnread } from '../cluster/reading.ts'
import { nameSome } from '../cluster/speaker-answers.ts'
import { OUTSIDE_SUBNETS } from '../connect/find-cause.ts'
import { describeResults, judgeTrial } from '../connect/judge-trial.ts'
import { type Attempt, isAccepted, isErratic } from '../connect/trial.ts'
import { type Evidence, MOST_TRIED } from '../evidence/evidence.ts'
import { type Finding, type Level, skipped } from './finding.ts'

export function checkConnections({ sample }: Evidence): readonly Finding[] {
  if (isUnread(sample)) return [skipped(sample.failure)]
  const findings = sample.trials.map((trial): Finding => {
    const attempt = judgeTrial(trial)
    const { service: name, message, remedy, place, caveat, ports } = attempt
    const likeness = [place === 'Pod' ? name : place, caveat, ports.some(isErratic), message.includes(OUTSIDE_SUBNETS)].join()
    const state = 'untried' in trial ? 'not tested' : describeResults(trial)
    return { level: levelOf(attempt), name, is: 'service', state, message, remedy, line: `${name}: ${message}`, likeness }
  })
  const rest = `doctor tries at most ${MOST_TRIED} Services, and has left out ${nameSome(sample.others)}. To try one, name its address`
  return sample.others.length === 0 ? findings : [...findings, skipped(rest)]
}

/** A server that hangs up may do so on purpose, and has shown that packets pass both ways. So that is only a note. */
function levelOf({ result, ports, caveat }: Attempt): Level {
  if (result === 'Untried') return 'skipped'
  if (ports.every((port) => isAccepted(port) && port.reply !== 'silent')) return caveat === null ? 'ok' : 'note'
  return caveat === null ? 'problem' : 'warning'
}
