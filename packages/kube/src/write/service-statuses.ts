import { isDeepStrictEqual } from 'node:util'
import { DONE, isFromAdmission, refuse } from '@clarion/cluster'
import type { Outcome, ServiceKey, WriteBgpStatus, WriteL2Status } from '@clarion/core'
import {
  at,
  bgpStatusObject,
  isPlainObject,
  l2StatusObject,
  labelValue,
  type PlainObject,
  pathOf,
  textAt,
  withQuery,
} from '@clarion/kinds'
import type { ApiClient } from '../client/client.ts'
import { isFailure, outcomeOf, refusalOf } from '../client/failure.ts'
import { FormerStatuses, serviceOf } from './former-statuses.ts'
import type { Owner } from './owner.ts'
import type { ReportQueue } from './report-queue.ts'
import type { Restorer } from './restorer.ts'

export interface StatusesOptions {
  readonly client: Pick<ApiClient, 'request'>
  readonly namespace: string
  readonly node: string
  /** Identifies this pod in the objects' names, because a new speaker may start before the old one of its node has ended. */
  readonly instance: string
  readonly owner: Owner
  readonly reportQueue: ReportQueue
  readonly restorer: Pick<Restorer, 'keep' | 'forget' | 'onUnkept'>
  readonly hash: (text: string) => string
}

/** Our knowledge of a status object that this process has created. */
interface Written {
  readonly name: string
  /** The node in its status, which the API server does not let anyone change. */
  readonly node?: string | undefined
  /** The annotations that were last written. Undefined if it is unclear whether our POST has created the object. */
  annotations: PlainObject | undefined
  /**
   * The status that was last written, as JSON. Undefined if there is none yet, if somebody else has written the object, or if a
   * request without a response may have changed or deleted it.
   */
  status: string | undefined
}

/** The query for the statuses of one node. */
export const selectNode = (node: string, hash: (text: string) => string): Readonly<Record<string, string>> => ({
  labelSelector: `metallb.io/node=${labelValue(node, hash)}`,
})

interface AboutService {
  readonly service: ServiceKey
}

export interface StatusKind<Write> {
  readonly kind: 'ServiceL2Status' | 'ServiceBGPStatus'
  readonly namePrefix: 'l2' | 'bgp'
  readonly render: (effect: Write, place: Pick<StatusesOptions, 'namespace' | 'hash'> & { readonly name: string }) => PlainObject
}

export const L2_STATUS: StatusKind<WriteL2Status> = { kind: 'ServiceL2Status', namePrefix: 'l2', render: l2StatusObject }
export const BGP_STATUS: StatusKind<WriteBgpStatus> = { kind: 'ServiceBGPStatus', namePrefix: 'bgp', render: bgpStatusObject }

const nodeOf = (object: unknown): string | undefined => textAt(object, 'status', 'node')

function annotationsOf(object: unknown): PlainObject {
  const annotations = at(object, 'metadata', 'annotations')
  return isPlainObject(annotations) ? annotations : {}
}

/**
 * Writes this node's ServiceL2Status or ServiceBGPStatus objects, one per Service. A status describes a running speaker. So those
 * of an earlier process on this node are deleted before the first write, and those of a former owner after a takeover.
 */
export class ServiceStatuses<Write extends AboutService> {
  readonly former: FormerStatuses
  readonly #kind: StatusKind<Write>
  readonly #options: StatusesOptions
  readonly #path: string
  readonly #written = new Map<ServiceKey, Written>()
  /** For each Service that should have a status, the function that queues its newest write again. */
  readonly #writeAgain = new Map<ServiceKey, () => void>()
  /** All writes wait for this one cleanup, because a second one would delete new statuses too. */
  #startupCleanup: Promise<Outcome> | undefined

  constructor(kind: StatusKind<Write>, options: StatusesOptions) {
    this.#kind = kind
    this.#options = options
    this.#path = pathOf(kind.kind, options.namespace)
    const removeWhile = (item: unknown, isLeft: () => boolean) =>
      this.#removeLeftover(item, (name) => options.reportQueue.pace(async () => (isLeft() ? this.#remove(name) : DONE)))
    this.former = new FormerStatuses({
      ...options,
      list: (labelSelector) => this.#list({ labelSelector }),
      remove: removeWhile,
    })
    // A restore of etcd can bring back a status that this speaker has deleted.
    options.restorer.onUnkept((item) => {
      const service = serviceOf(item)
      const isUnwanted = () => textAt(item, 'metadata', 'name') === this.#nameOf(service) && !this.#writeAgain.has(service)
      if (isUnwanted()) void removeWhile(item, isUnwanted)
    })
  }

  /** Deletes the statuses of an earlier process on this node. It runs once, or again if it has failed. */
  begin(): Promise<Outcome> {
    this.#startupCleanup ??= this.#removeOfEarlierProcess().then((outcome) => {
      if (!outcome.done) this.#startupCleanup = undefined
      return outcome
    })
    return this.#startupCleanup
  }

  async #removeOfEarlierProcess(): Promise<Outcome> {
    const items = await this.#list(selectNode(this.#options.node, this.#options.hash))
    if (isFailure(items)) return items
    for (const item of items) {
      // A restarted container uses the same names, so by the time of a retry the object may be ours.
      const isOurs = (name: string) => this.#written.get(serviceOf(item))?.name === name
      await this.#removeLeftover(item, async (name) => (isOurs(name) ? DONE : this.#remove(name)))
    }
    return DONE
  }

  /** Queues the deletion of a leftover object. Each is retried separately, so that a refused one blocks no other write. */
  async #removeLeftover(item: unknown, remove: (name: string) => Promise<Outcome>): Promise<Outcome> {
    const name = textAt(item, 'metadata', 'name')
    if (name === undefined) return DONE
    const { kind, namePrefix } = this.#kind
    const report = { object: `left ${kind} ${name}`, effect: `delete-${namePrefix}-status`, service: serviceOf(item) } as const
    return this.#options.reportQueue.run(report, () => remove(name))
  }

  async #list(query: Readonly<Record<string, string>>): Promise<readonly unknown[] | Outcome> {
    const answer = await this.#options.client.request({ method: 'GET', path: withQuery(this.#path, query) })
    if (!answer.ok) return outcomeOf(answer)
    const items = at(answer.body, 'items')
    return Array.isArray(items) ? items : []
  }

  /**
   * Creates the Service's status object, or updates it in place, because other tools watch it. `writeAgain` is called if somebody
   * else later deletes or overwrites it.
   */
  async write(effect: Write, writeAgain = () => {}): Promise<Outcome> {
    this.#writeAgain.set(effect.service, writeAgain)
    const cleanup = await this.begin()
    if (!cleanup.done) return cleanup
    const written = this.#written.get(effect.service)
    // There is no object yet, or only one that a failed POST may have left, or one for another node. Such an object is deleted first.
    if (written?.annotations === undefined || written.node !== nodeOf(this.#render(effect))) {
      const removed = await this.#removeWritten(effect.service)
      return removed.done ? this.#create(effect) : removed
    }
    const annotated = await this.#setAnnotations(effect, written)
    const outcome = annotated.done ? await this.#setStatus(effect, written) : annotated
    if (outcome.done || outcome.why !== 'NotFound') return outcome
    this.#written.delete(effect.service) // it was deleted by others
    return this.#create(effect)
  }

  async delete({ service }: AboutService): Promise<Outcome> {
    this.#writeAgain.delete(service)
    return this.#removeWritten(service)
  }

  async #removeWritten(service: ServiceKey): Promise<Outcome> {
    this.#options.restorer.forget(this.#nameOf(service))
    const cleanup = await this.begin()
    const written = this.#written.get(service)
    if (!cleanup.done || written === undefined) return cleanup
    const outcome = await this.#remove(written.name)
    if (outcome.done) this.#written.delete(service)
    else written.status = undefined // The next write patches the object, and creates it if it is gone.
    return outcome
  }

  /** Creating takes two writes, because the API server drops `status` from a POST. */
  async #create(effect: Write): Promise<Outcome> {
    const { client, owner } = this.#options
    const name = this.#nameOf(effect.service)
    const wanted = this.#render(effect)
    const { status: _, metadata, ...object } = wanted
    const ownerReferences = await owner.references()
    const body = { ...object, metadata: { ...(isPlainObject(metadata) ? metadata : {}), ownerReferences } }
    const answer = await client.request({ method: 'POST', path: this.#path, body })
    if (!answer.ok) {
      const why = refusalOf(answer)
      const mayExist = why === 'AlreadyExists' || (why === 'Unavailable' && !isFromAdmission(answer.message))
      if (!mayExist) return outcomeOf(answer)
      this.#written.set(effect.service, { name, annotations: undefined, status: undefined }) // the next write removes it first
      return refuse('Unavailable', answer.message)
    }
    const written = { name, node: nodeOf(wanted), annotations: annotationsOf(wanted), status: undefined }
    this.#written.set(effect.service, written)
    this.#protect(effect, written, answer.body)
    return this.#setStatus(effect, written)
  }

  async #setAnnotations(effect: Write, written: Written): Promise<Outcome> {
    const wanted = annotationsOf(this.#render(effect))
    // If the status is unknown, somebody may have changed the annotations too, so they are written even if they seem unchanged.
    const isInDoubt = written.status === undefined && Object.keys(wanted).length > 0
    if (!isInDoubt && isDeepStrictEqual(wanted, written.annotations)) return DONE
    const removed = Object.fromEntries(Object.keys(written.annotations ?? {}).map((name) => [name, null]))
    const body = { metadata: { annotations: { ...removed, ...wanted } } }
    const answer = await this.#options.client.request({
      method: 'PATCH',
      path: `${this.#path}/${written.name}`,
      patch: 'merge',
      body,
    })
    if (!answer.ok) {
      // The patch may have been applied, so the next write must set or remove each of these annotations.
      written.annotations = Object.fromEntries(Object.keys(body.metadata.annotations).map((name) => [name, null]))
      return outcomeOf(answer)
    }
    written.annotations = wanted
    return DONE
  }

  async #setStatus(effect: Write, written: Written): Promise<Outcome> {
    const { status } = this.#render(effect)
    const text = JSON.stringify(status)
    if (status === undefined || text === written.status) return DONE
    const { client } = this.#options
    const path = `${this.#path}/${written.name}/status`
    const answer = await client.request({ method: 'PATCH', path, patch: 'merge', body: { status } })
    if (!answer.ok) {
      if (refusalOf(answer) === 'Unavailable') written.status = undefined // The patch may have been applied.
      return outcomeOf(answer)
    }
    written.status = text
    this.#protect(effect, written, answer.body)
    return DONE
  }

  #protect({ service }: AboutService, written: Written, object: unknown): void {
    this.#options.restorer.keep(written.name, object, () => {
      written.status = undefined
      this.#writeAgain.get(service)?.()
    })
  }

  #render(effect: Write): PlainObject {
    const { namespace, hash } = this.#options
    return this.#kind.render(effect, { name: this.#nameOf(effect.service), namespace, hash })
  }

  #nameOf(service: ServiceKey): string {
    const { hash, instance } = this.#options
    return `${this.#kind.namePrefix}-${hash(`${service} ${instance}`).slice(0, 16)}`
  }

  async #remove(name: string): Promise<Outcome> {
    const answer = await this.#options.client.request({ method: 'DELETE', path: `${this.#path}/${name}` })
    return answer.ok || answer.status === 404 ? DONE : outcomeOf(answer)
  }
}
