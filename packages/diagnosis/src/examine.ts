/** The scope of `doctor`: the whole installation, this machine, and the announced Services. */

import type { Ip } from '@clarion/inet'
import { CommandRefused } from '@clarion/program'
import { isProblem } from './checks/finding.ts'
import { runChecks } from './checks/run-checks.ts'
import { type ClusterConnection, findForbidden, whyUnread } from './cluster/connection.ts'
import { isUnread } from './cluster/reading.ts'
import { readStates } from './cluster/speaker-answers.ts'
import { gatherEvidence, type ProbeOptions, probeServices, probeWebhook } from './evidence/evidence.ts'
import { askLocalSpeaker, probeMachine } from './evidence/machine.ts'
import { type Examination, evaluateInstallation, listAttempts } from './verdict.ts'

export interface ExamineOptions extends Pick<ProbeOptions, 'memory' | 'onProgress'> {
  readonly named: readonly Ip[]
  /** Some servers count connections, so a run that will be repeated anyway connects only if the cluster is healthy. */
  readonly connects: 'always' | 'if healthy' | 'never'
}

export async function examineInstallation(
  connection: ClusterConnection,
  { named, connects, ...options }: ExamineOptions,
): Promise<Examination> {
  const [answers, local] = await Promise.all([connection.ask('/state').then(readStates), askLocalSpeaker(connection)])
  const [here] = local.states
  // A speaker's account may not read claims and reservations, and yet the speaker's pod is the place to check a node.
  const forbidden = findForbidden(connection)
  if (forbidden !== undefined && here === undefined) throw new CommandRefused(whyUnread(forbidden))
  const evidence = await gatherEvidence(connection, forbidden === undefined ? answers : local)
  const probing = probeMachine(evidence, named, here)
  if (forbidden !== undefined)
    return evaluateInstallation(runChecks({ ...evidence, machine: await probing }, { onlyLocal: true }), [])
  const mayConnect = connects === 'always' || (connects === 'if healthy' && !runChecks(evidence).some(isProblem))
  const [machine, webhook, sample] = await Promise.all([
    probing,
    probeWebhook(evidence.connection),
    mayConnect
      ? probeServices(evidence, named, { ...options, isLast: connects === 'always' })
      : { failure: connects === 'never' ? 'you gave --no-connect' : 'the cluster has a problem' },
  ])
  const found = runChecks({ ...evidence, machine, webhook, sample })
  const announced = evidence.services.announced.map(({ key }) => key)
  return evaluateInstallation(found, listAttempts({ sample }, found), announced, isUnread(sample) ? 0 : sample.others.length)
}
