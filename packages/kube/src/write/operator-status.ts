import { isDeepStrictEqual } from 'node:util'
import { DONE, refuse } from '@clarion/cluster'
import type { Outcome } from '@clarion/core'
import {
  at,
  BACKUP,
  CONTROLLER_MANAGER,
  choiceBackup,
  choseOthers,
  findControllerWriteTime,
  isPlainObject,
  KIND_OF_STATUS,
  KINDS,
  operatorStatusObject,
  pathOf,
  textAt,
  type WriteOperatorStatus,
  withQuery,
} from '@clarion/kinds'
import { outcomeOf } from '../client/failure.ts'
import { type WriteDeps, writeWithLease } from './write-deps.ts'

/**
 * Writes the status of an AddressReservation or AddressQuota. It fetches the object first, to keep the transition times of its
 * conditions, and so that a stale cache cannot replace the IPs that a reservation has already chosen.
 */
export async function writeOperatorStatus(
  effect: WriteOperatorStatus,
  deps: WriteDeps,
  writeAgain: () => void,
): Promise<Outcome> {
  const kind = KIND_OF_STATUS[effect.do]
  const path = `${pathOf(kind)}/${effect.name}`
  const restorer = deps.operatorRestorers[kind]
  restorer.forget(effect.name)
  const current = await deps.client.request({ method: 'GET', path })
  if (!current.ok) return outcomeOf(current)
  const before = isPlainObject(current.body) ? current.body : undefined
  deps.facts.stores[kind].update(current.body)
  if (textAt(before, 'metadata', 'uid') !== effect.uid) return refuse('Conflict', `${kind} ${effect.name} is another one now`)
  if (choseOthers(effect, before)) return refuse('Conflict', `${kind} ${effect.name} has chosen its addresses`)
  const body = operatorStatusObject(effect, before, deps.wallNow())
  const resourceVersion = textAt(before, 'metadata', 'resourceVersion') ?? ''
  const answer = await deps.client.request({
    method: 'PATCH',
    path: withQuery(`${path}/status`, { fieldManager: CONTROLLER_MANAGER, force: 'true' }),
    patch: 'apply',
    body: { ...body, metadata: { name: effect.name, uid: effect.uid, resourceVersion } },
    checkBeforeSend: deps.mayWrite,
    within: deps.writeWithin,
  })
  // A 409 is returned as Unavailable, which is retried. The conflicting edit may change no view, and then triggers no new
  // reconcile.
  if (!answer.ok) return answer.status === 409 ? refuse('Unavailable', answer.message) : outcomeOf(answer)
  deps.facts.stores[kind].update(answer.body)
  restorer.keep(effect.name, answer.body, writeAgain, createIntactCheck(answer.body, effect))
  return effect.do === 'write-reservation-status' ? backUpChoice(answer.body, deps) : DONE
}

/**
 * Returns the restorer's check of whether our status is still in place. A later write by a Clarion controller passes too: these
 * objects are cluster-scoped, so the controller of another class writes them, and the two would repair each other for ever.
 */
function createIntactCheck(written: unknown, effect: WriteOperatorStatus): (object: unknown) => boolean {
  const [status, time] = [readOwnStatus(written, effect), findControllerWriteTime(written)]
  return (object) =>
    (findControllerWriteTime(object) ?? time) !== time || isDeepStrictEqual(readOwnStatus(object, effect), status)
}

/** Returns the status without the conditions that other programs have added. */
function readOwnStatus(object: unknown, effect: WriteOperatorStatus): unknown {
  const status = at(object, 'status')
  if (!isPlainObject(status) || !Array.isArray(status.conditions)) return status
  const isOurs = (condition: unknown) => effect.conditions.some(({ type }) => type === at(condition, 'type'))
  return { ...status, conditions: status.conditions.filter(isOurs) }
}

/**
 * Copies a reservation's chosen IPs into its backup annotation. This takes a second write, because a CRD's status subresource
 * ignores annotations.
 */
async function backUpChoice(object: unknown, deps: WriteDeps): Promise<Outcome> {
  const parsed = KINDS.AddressReservation.read(object)
  if ('invalid' in parsed || parsed.view.chosen.length === 0) return DONE
  const { name, uid, chosen } = parsed.view
  const backup = choiceBackup(parsed.view, chosen)
  if (parsed.object.metadata.annotations[BACKUP] === backup) return DONE
  const body = { metadata: { uid, annotations: { [BACKUP]: backup } } }
  const answer = await writeWithLease(
    { method: 'PATCH', path: `${pathOf('AddressReservation')}/${name}`, patch: 'merge', body },
    deps,
  )
  return answer.ok ? DONE : outcomeOf(answer)
}
