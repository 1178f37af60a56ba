/** Runs `doctor`: it checks the whole installation, this machine, and the announced Services. */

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
  /** The IPs that the user has named. If there are any, no other IP of a Service is probed. */
  readonly named: readonly Ip[]
  /** When to connect to Services. Some servers count connections, so a run that will be repeated anyway uses "if healthy". */
  readonly connects: 'always' | 'if healthy' | 'never'
}

export async function examineInstallation(
  connection: ClusterConnection,
  { named, connects, ...options }: ExamineOptions,
): Promise<Examination> {
  const [answers, local] = await Promise.all([connection.ask('/state').then(readStates), askLocalSpeaker(connection)])
  const [localSpeaker] = local.states
  // A speaker's account may not list AddressClaims and reservations, yet its pod is the place to check a node. So beside a
  // speaker, missing permissions only limit the run to the checks of this machine.
  const forbidden = findForbidden(connection)
  if (forbidden !== undefined && localSpeaker === undefined) throw new CommandRefused(whyUnread(forbidden))
  const evidence = await gatherEvidence(connection, forbidden === undefined ? answers : local)
  const machineProbe = probeMachine(evidence, named, localSpeaker)
  if (forbidden !== undefined)
    return evaluateInstallation(runChecks({ ...evidence, machine: await machineProbe }, { onlyLocal: true }), [])
  const mayConnect = connects === 'always' || (connects === 'if healthy' && !runChecks(evidence).some(isProblem))
  const [machine, webhook, sample] = await Promise.all([
    machineProbe,
    probeWebhook(evidence.connection),
    mayConnect
      ? probeServices(evidence, named, { ...options, isLast: connects === 'always' })
      : { failure: connects === 'never' ? 'you gave --no-connect' : 'the cluster has a problem' },
  ])
  const findings = runChecks({ ...evidence, machine, webhook, sample })
  const announced = evidence.services.announced.map(({ key }) => key)
  return evaluateInstallation(
    findings,
    listAttempts({ sample }, findings),
    announced,
    isUnread(sample) ? 0 : sample.others.length,
  )
}
