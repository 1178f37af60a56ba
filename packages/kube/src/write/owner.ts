import type { PlainObject } from '@clarion/kinds'
import { textAt } from '@clarion/kinds'
import type { ApiClient } from '../client/client.ts'

export type OwnerReferences = readonly PlainObject[]

/**
 * This program's pod, as the owner of its status objects, so that they are garbage-collected with it. The ownerReferences are
 * empty outside a pod, and while the pod cannot be read.
 */
export class Owner {
  readonly #client: Pick<ApiClient, 'request'>
  readonly #namespace: string
  readonly #pod: string | undefined
  #references: OwnerReferences | undefined

  constructor(client: Pick<ApiClient, 'request'>, namespace: string, pod: string | undefined) {
    this.#client = client
    this.#namespace = namespace
    this.#pod = pod
  }

  /** Whether the pod has a deletionTimestamp. False if it cannot be read. */
  async isDeleted(): Promise<boolean> {
    return textAt(await this.#readPod(), 'metadata', 'deletionTimestamp') !== undefined
  }

  async #readPod(): Promise<unknown> {
    if (this.#pod === undefined) return undefined
    const answer = await this.#client.request({ method: 'GET', path: `/api/v1/namespaces/${this.#namespace}/pods/${this.#pod}` })
    return answer.ok ? answer.body : undefined
  }

  async references(): Promise<OwnerReferences> {
    if (this.#references !== undefined) return this.#references
    if (this.#pod === undefined) return []
    const uid = textAt(await this.#readPod(), 'metadata', 'uid')
    if (uid === undefined) return [] // read again next time
    this.#references = [{ apiVersion: 'v1', kind: 'Pod', name: this.#pod, uid, controller: false }]
    return this.#references
  }
}
