import type { StaleReason } from '@clarion/cluster'
import type { Clock } from '@clarion/program/clock'
import type { ApiClient } from '../client/client.ts'
import { Reflector, TIMING } from './reflector.ts'

/** The dependencies of code that watches and writes objects. */
export interface Follower {
  readonly client: Pick<ApiClient, 'request' | 'watch'>
  readonly clock: Clock
  readonly random: () => number
}

/**
 * Starts the watch of one object, and returns a function that stops it. `onSeen` gets each version, or undefined if the object
 * does not exist. `onTrouble` gets the reason when the watch fails, and undefined when it works.
 */
export type WatchNamed<T> = (
  onSeen: (seen: T | undefined) => void,
  onTrouble: (onTrouble: { readonly why: StaleReason; readonly message: string } | undefined) => void,
) => () => void

export interface NamedOptions<T> extends Follower {
  /** The API path of the object's collection. */
  readonly path: string
  readonly name: string
  /** Converts the raw object for `onSeen`. */
  readonly view: (object: unknown) => T
}

/** Watches one object with a field selector, so RBAC may restrict `list` and `watch` to its name. */
export function watchNamed<T>({ view, ...options }: NamedOptions<T>): WatchNamed<T> {
  return (onSeen, onTrouble) =>
    startWatch(options, (object) => onSeen(object === undefined ? undefined : view(object)), onTrouble)
}

function startWatch(
  { client, path, name, clock, random }: Omit<NamedOptions<unknown>, 'view'>,
  onSeen: (object: unknown) => void,
  onTrouble: Parameters<WatchNamed<unknown>>[1],
): () => void {
  let isListing = true
  let listedObject: unknown
  const reflector = new Reflector({
    client,
    collection: { path, query: { fieldSelector: `metadata.name=${name}` } },
    sink: {
      begin() {
        isListing = true
        listedObject = undefined
      },
      put(object) {
        if (isListing) listedObject = object
        else onSeen(object)
      },
      end() {
        isListing = false
        onSeen(listedObject)
      },
      remove: () => onSeen(undefined),
    },
    clock,
    random,
    timing: TIMING,
    onTrouble,
  })
  void reflector.run()
  return () => reflector.stop()
}
