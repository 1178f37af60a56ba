/**
 * Answers one AdmissionReview: reads it, lists the present objects, decides.
 *
 * Most of the time of a webhook call is the API server's own: it answers a consistent list from its cache only when it knows that the
 * cache is current, which takes up to 100 ms for a kind without changes. So the controller lists only the kinds that can refuse an
 * object. API servers give up after 10 s, and then refuse the object.
 */
import { isDeepStrictEqual } from 'node:util'
import type { ConfigObjects, StoredObjects } from '@clarion/core'
import { isPlainObject } from '@clarion/kinds'
import {
  type AdmissionRequest,
  type AdmissionVerdict,
  type ApiFailure,
  type ConfigKind,
  type ConfigListed,
  listsOf,
  readConfigItem,
} from '@clarion/kube'
import type { Clock } from '@clarion/program'
import { Admitted, REMEMBERED_MS } from './admitted.ts'
import { admit, type ClusterState, kindsToList, type Proposal } from './rules/admit.ts'

export interface ReviewOptions {
  readonly namespace: string
  /** The present list of a kind, past every cache. */
  readonly list: (kinds: readonly ConfigKind[]) => Promise<ConfigListed | ApiFailure>
  /** The other facts, which may be a moment old: they only cause warnings. */
  readonly known: () => Known
  readonly clock: Clock
}

export interface Known
  extends Pick<ClusterState, 'allocator' | 'networks'>,
    Pick<StoredObjects, 'claims' | 'reservations' | 'namespaces'> {
  readonly config: ConfigObjects
}

export type Reviewer = (kind: ConfigKind, request: AdmissionRequest) => Promise<AdmissionVerdict>

export function createReviewer({ namespace, list, known, clock }: ReviewOptions): Reviewer {
  const admitted = new Admitted()
  const reading = new Map<ConfigKind, () => Promise<ConfigListed | ApiFailure>>()
  const read = (kind: ConfigKind) => {
    const reads = reading.get(kind) ?? batched(() => list([kind]))
    reading.set(kind, reads)
    return reads()
  }

  const review = async (kind: ConfigKind, request: AdmissionRequest, mayWait: boolean): Promise<AdmissionVerdict> => {
    const proposal = proposalOf(kind, request)
    if ('invalid' in proposal) {
      const message = `${kind}/${request.name}: ${proposal.invalid}`
      return keepsSpec(request) ? { warnings: [message] } : { refused: { code: 403, message }, warnings: [] }
    }
    const kinds = request.namespace === namespace ? kindsToList(kind, request.operation) : []
    const listed = await Promise.all(kinds.map(async (one) => [one, await read(one)] as const))
    const { config, allocator, networks } = known()
    let lists = listsOf(config)
    const unreadable: string[] = []
    for (const [one, now] of listed) {
      if ('ok' in now) return unknown(now)
      lists = { ...lists, [one]: now.lists[one] }
      unreadable.push(...now.unreadable)
    }
    const stored: ClusterState = { namespace, lists, unreadable, allocator, networks }
    const verdict = admit(proposal, { ...stored, lists: admitted.over(lists, kinds, clock.now()) })
    // An accepted object that no list shows is about to be stored, or is deleted already. A later list tells which.
    if (mayWait && verdict.refused !== undefined && admit(proposal, stored).refused === undefined) {
      await new Promise<void>((resolve) => clock.after(REMEMBERED_MS, resolve))
      return review(kind, request, false)
    }
    const { item, old } = proposal
    if (verdict.refused === undefined && item !== undefined && !request.dryRun && kinds.includes(kind))
      admitted.remember(kind, request.name, item, old?.version ?? '', clock.now())
    return verdict
  }
  return (kind, request) => review(kind, request, true)
}

function proposalOf<K extends ConfigKind>(kind: K, request: AdmissionRequest): Proposal<K> | { readonly invalid: string } {
  const { operation, namespace, name, object, oldObject } = request
  if (request.kind !== kind) return { invalid: `is a ${request.kind}` }
  const item = object === undefined ? undefined : readConfigItem(kind, object)
  if (item !== undefined && 'invalid' in item) return item
  const old = oldObject === undefined ? undefined : readConfigItem(kind, oldObject)
  return { kind, operation, namespace, name, item, old: old !== undefined && 'invalid' in old ? undefined : old }
}

/** Only its metadata or status changes, such as the finalizers of a deleted object. */
function keepsSpec({ object, oldObject }: AdmissionRequest): boolean {
  return isPlainObject(object) && isPlainObject(oldObject) && isDeepStrictEqual(object.spec, oldObject.spec)
}

function unknown({ message }: ApiFailure): AdmissionVerdict {
  return { refused: { code: 500, message: `the existing objects could not be read, try again: ${message}` }, warnings: [] }
}

/**
 * One list at a time, however many requests come: each request gets a list that began later, so it has everything that existed at that
 * time.
 */
export function batched<T>(read: () => Promise<T>): () => Promise<T> {
  let running: Promise<unknown> = Promise.resolve()
  let next: Promise<T> | undefined
  return () => {
    next ??= running.then(() => {
      next = undefined
      const now = read()
      running = now.catch(() => {})
      return now
    })
    return next
  }
}
