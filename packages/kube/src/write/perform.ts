import { DONE, refuse } from '@clarion/cluster'
import type {
  Effect,
  MakeGossipSecret,
  Outcome,
  RemoveCondition,
  ServiceKey,
  WriteCondition,
  WritePoolStatus,
  WriteStatus,
} from '@clarion/core'
import { ADDRESS_ASSIGNED } from '@clarion/core'
import {
  assignedPatch,
  conditionPatch,
  gossipSecretObject,
  isBackupDue,
  mergePatch,
  type PlainObject,
  pathOf,
  poolStatusPatch,
  releaseMark,
  servicePath,
  textAt,
  withBackupPatch,
} from '@clarion/kinds'
import type { ApiClient } from '../client/client.ts'
import { outcomeOf } from '../client/failure.ts'
import { holds, performClaim } from './claims.ts'
import { writeConfigurationState } from './configuration-state.ts'
import { listDormantPeers, writeKeptConfig } from './kept-configuration.ts'
import { writeOperatorStatus } from './operator-status.ts'
import type { Report } from './order.ts'
import { known, type Performing, writeWithLease } from './performing.ts'

/** Does one effect at the API server. The server's answer is known at once, before the watch reports it. */
export async function perform(effect: Effect, on: Performing): Promise<Outcome> {
  // A former leader drops its reports, because the next leader writes all of them again.
  const report = (object: string, more?: Partial<Report>): Report => ({
    object,
    effect: effect.do,
    isWanted: () => on.mayWrite() === undefined,
    ...more,
  })
  switch (effect.do) {
    case 'claim-address':
    case 'join-claim':
    case 'mark-leaving':
    case 'leave-claim':
    case 'complete-claim':
    case 'mark-releasing':
    case 'delete-claim':
    case 'rest-claim':
    case 'end-rest':
      return performClaim(effect, on)
    case 'write-status':
      return writeStatus(effect, on)
    case 'write-condition':
    case 'remove-condition':
      return writeCondition(effect, on)
    case 'record-event':
    case 'record-node-event':
    case 'record-operator-event':
      return on.events.record(effect)
    case 'make-gossip-secret':
      return on.latest.run({ object: 'gossip Secret', effect: effect.do, endsWith: ['AlreadyExists'] }, () =>
        createGossipSecret(effect, on),
      )
    case 'keep-config':
      return on.latest.run(report('kept configuration'), () => writeKeptConfig(effect, on))
    case 'list-dormant-peers':
      return on.latest.run(report('dormant peers'), () => listDormantPeers(effect, on))
    case 'write-l2-status':
    case 'delete-l2-status': {
      const { l2Statuses } = on
      if (l2Statuses === undefined) return refuse('Forbidden', 'only a speaker says what it answers')
      l2Statuses.former.noteAnswering(effect.service, effect.do === 'write-l2-status')
      return writeReport(report(`ServiceL2Status ${effect.service}`, { service: effect.service }), on, (writeAgain) =>
        on.latest.pace(() =>
          effect.do === 'write-l2-status' ? l2Statuses.write(effect, writeAgain) : l2Statuses.delete(effect),
        ),
      )
    }
    case 'delete-former-l2-statuses': {
      const { l2Statuses, latest } = on
      if (l2Statuses === undefined) return refuse('Forbidden', 'only a speaker says what it answers')
      l2Statuses.former.note(effect)
      return latest.run(report('ServiceL2Status of former owners'), () => l2Statuses.former.remove())
    }
    case 'write-bgp-status':
    case 'delete-bgp-status': {
      const { bgpStatuses } = on
      if (bgpStatuses === undefined) return refuse('Forbidden', 'only a speaker says what it routes')
      return writeReport(report(`ServiceBGPStatus ${effect.service}`, { service: effect.service }), on, (writeAgain) =>
        on.latest.pace(() =>
          effect.do === 'write-bgp-status' ? bgpStatuses.write(effect, writeAgain) : bgpStatuses.delete(effect),
        ),
      )
    }
    case 'write-pool-status':
      return writeReport(report(`IPAddressPool ${effect.pool}`, { endsWith: ['NotFound'] }), on, (writeAgain) =>
        writePoolStatus(effect, on, writeAgain),
      )
    case 'write-reservation-status':
    case 'write-quota-status':
      return writeReport(report(`${effect.do} ${effect.name}`, { endsWith: ['NotFound', 'Conflict'] }), on, (writeAgain) =>
        writeOperatorStatus(effect, on, writeAgain),
      )
    case 'write-configuration-state':
      return writeReport(report(`ConfigurationState ${effect.name}`), on, (writeAgain) =>
        writeConfigurationState(effect, on.states, writeAgain),
      )
  }
}

/** Writes a report of this program. The writer calls `writeAgain` when somebody has deleted or overwritten it. */
function writeReport(
  report: Report,
  { latest }: Performing,
  write: (writeAgain: () => void) => Promise<Outcome>,
): Promise<Outcome> {
  const attempt = (): Promise<Outcome> => write(() => latest.repeat(report, attempt))
  return latest.run(report, attempt)
}

async function writeStatus(effect: WriteStatus, on: Performing): Promise<Outcome> {
  for (const address of effect.onlyIfClaimed ?? []) {
    const held = await holds(effect.uid, address, on)
    if (typeof held !== 'boolean') return held
    if (!held) return refuse('Conflict', `the claim of ${address} is not this Service's any more`)
  }
  for (const address of effect.unlessClaimed ?? []) {
    const held = await holds(effect.uid, address, on)
    if (typeof held !== 'boolean') return held
    if (held) return refuse('Conflict', `the claim of ${address} is this Service's after all`)
  }
  const view = on.facts.services.get(effect.service)
  const body = mergePatch(releaseMark(effect, view), assignedPatch(effect, view, on.wallNow()) ?? {})
  const backsUp = on.backsUpServices && view !== undefined && isBackupDue(view, effect.ips)
  return patchService(effect.service, backsUp ? withBackupPatch(body, view, effect.ips) : body, on)
}

async function patchService(key: ServiceKey, body: PlainObject, on: Performing): Promise<Outcome> {
  const path = `${servicePath(key)}/status`
  const outcome = known(await writeWithLease({ method: 'PATCH', path, patch: 'strategic', body }, on), 'Service', on)
  if (!outcome.done && (outcome.why === 'NotFound' || outcome.why === 'Conflict')) on.facts.outdated(key)
  return outcome
}

async function writePoolStatus(effect: WritePoolStatus, on: Performing, writeAgain: () => void): Promise<Outcome> {
  const path = `${pathOf('IPAddressPool', on.namespace)}/${effect.pool}/status`
  const answer = await writeWithLease({ method: 'PATCH', path, patch: 'merge', body: poolStatusPatch(effect) }, on)
  if (!answer.ok) return outcomeOf(answer)
  on.poolRestorer.keep(effect.pool, answer.body, writeAgain)
  return DONE
}

/** One condition of a Service. It is tried once: a later one may differ. */
async function writeCondition(effect: WriteCondition | RemoveCondition, on: Performing): Promise<Outcome> {
  const view = on.facts.services.get(effect.service)
  const body = conditionPatch(effect, view, on.wallNow())
  const mayBackUp = on.backsUpServices && view !== undefined && effect.type === ADDRESS_ASSIGNED
  const backsUp = mayBackUp && ('backsUp' in effect || isBackupDue(view, view.ips))
  return patchService(effect.service, backsUp ? withBackupPatch(body, view, view.ips) : body, on)
}

export interface Making {
  readonly client: Pick<ApiClient, 'request'>
  readonly namespace: string
}

/** Creates the Secret unless there is one. A missing Deployment is no owner. */
async function createGossipSecret(effect: MakeGossipSecret, { client, namespace }: Making): Promise<Outcome> {
  let uid: string | undefined
  if (effect.deployment !== undefined) {
    const path = `/apis/apps/v1/namespaces/${namespace}/deployments/${effect.deployment}`
    const answer = await client.request({ method: 'GET', path })
    if (!answer.ok && answer.status !== 404) return outcomeOf(answer)
    uid = answer.ok ? textAt(answer.body, 'metadata', 'uid') : undefined
  }
  const body = gossipSecretObject(effect, namespace, uid)
  const made = await client.request({ method: 'POST', path: `/api/v1/namespaces/${namespace}/secrets`, body })
  return made.ok ? DONE : outcomeOf(made)
}
