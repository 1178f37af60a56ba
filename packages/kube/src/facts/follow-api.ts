/**
 * A read-only watch cache for commands. It copes with limited RBAC: a kind that may be listed but not watched is polled. A kind
 * whose requests fail, or bring no data for too long, is reported as "unread", and its last objects stay in the cache.
 * An optional kind that is absent counts as empty instead.
 */

import type { Change, FollowedFacts, Unread } from '@clarion/cluster'
import { collectionOf, isBgpKind, OPTIONAL_KINDS, type WatchedKind } from '@clarion/kinds'
import { type Clock, pause, systemClock } from '@clarion/program/clock'
import type { ApiClient } from '../client/client.ts'
import { answered } from '../client/failure.ts'
import { Reflector, type Timing } from '../watch/reflector.ts'
import { ApiFacts } from './api-facts.ts'
import { SliceLookUps } from './look-ups.ts'
import type { ReadApiOptions } from './read-api.ts'

const POLL_INTERVAL_MS = 10_000
/** The server ends each watch after 20 to 22 s, so a longer silence proves that the watch is dead, even behind a proxy that answers pings. */
const TIMING: Timing = { watchSeconds: 20, idleTimeoutMs: 28_000 }
/** A kind is reported as unread after this long without data from the server, unless it is optional and absent. */
const OUTDATED_MS = 27_000
const DEAD_WATCH = { why: 'Unavailable', message: 'a watch has stopped delivering changes' } as const

export interface FollowedApi extends FollowedFacts {
  /** Gives up the watches that seem to work, because they may be half-open. Their kinds are unread until listed again. */
  relist(): void
}

/** Resolves when each kind was read or has failed once. A change of `unread` or `polled` is reported as `health`. */
export async function followApi(
  options: ReadApiOptions,
  changed: (change: Change) => void,
  clock: Clock = systemClock,
): Promise<FollowedApi> {
  const { client, kinds, namespace, speakerSelector, backsUpServices } = options
  const reflectors = new Map<WatchedKind, Reflector>()
  const unread = new Map<string, Unread>()
  const polled = new Set<string>()
  const cancelDeadlines = new Map<WatchedKind, () => void>()
  const sliceLookUps = new SliceLookUps({
    client,
    clock,
    store: () => facts.stores.EndpointSlice,
    relist: () => reflectors.get('EndpointSlice')?.relist(),
  })
  const newService = (key: string) => {
    if (reflectors.has('EndpointSlice') && unread.get('EndpointSlice')?.why !== 'Forbidden') sliceLookUps.enqueue(key)
  }
  const facts: ApiFacts = new ApiFacts({ namespace, backsUpServices, changed, emptied() {}, newService, lookUp: undefined })

  function notePolled(kind: WatchedKind, isPolled: boolean): void {
    if (polled.has(kind) === isPolled) return
    if (isPolled) polled.add(kind)
    else polled.delete(kind)
    changed({ kind: 'health' })
  }

  function noteTrouble(kind: WatchedKind, trouble: Omit<Unread, 'unread'> | undefined): void {
    if (unread.get(kind)?.why === trouble?.why) return
    if (trouble === undefined) unread.delete(kind)
    else unread.set(kind, { unread: kind, ...trouble })
    changed({ kind: 'health' })
  }

  /** Restarts the timer that reports the kind as unread. After `close`, there are no reflectors, and no timer starts. */
  function renewDeadline(kind: WatchedKind): void {
    const expire = (): void => {
      if (reflectors.get(kind)?.isAbsent === false && !unread.has(kind)) noteTrouble(kind, DEAD_WATCH)
    }
    cancelDeadlines.get(kind)?.()
    if (reflectors.has(kind)) cancelDeadlines.set(kind, clock.after(OUTDATED_MS, expire))
  }

  const follow = (kind: WatchedKind) =>
    new Promise<void>((resolve) => {
      const reflector = new Reflector({
        client: relistIfWatchFails(
          client,
          clock,
          (isPolled) => notePolled(kind, isPolled),
          () => renewDeadline(kind),
        ),
        collection: collectionOf(kind, { namespace, speakerSelector, secretName: '' }),
        sink: facts.stores[kind],
        clock,
        random: Math.random,
        timing: TIMING,
        // Any callback here makes the kind optional, so that a 404 counts as an empty list.
        absent: isBgpKind(kind) || OPTIONAL_KINDS.includes(kind) ? () => {} : undefined,
        mayBeForbidden: kind === 'ServiceCIDR',
        // The reflector also calls this after a successful list, with undefined.
        onTrouble(trouble) {
          // A kind that returns needs a new deadline, also if its watch then stays silent.
          if (trouble === undefined && unread.has(kind)) renewDeadline(kind)
          noteTrouble(kind, trouble)
          resolve()
        },
      })
      reflectors.set(kind, reflector)
      void reflector.run()
    })

  await Promise.all(kinds.filter((kind) => kind !== 'EndpointSlice').map(follow))
  void reflectors.get('BGPAdvertisement')?.read.then(() => facts.beginBgp())
  void reflectors.get('ConfigurationState')?.read.then(() => facts.beginSessions())
  if (kinds.includes('EndpointSlice')) await follow('EndpointSlice') // Slices are kept only for known Services.
  return {
    facts,
    unread,
    polled,
    relist() {
      for (const [kind, reflector] of reflectors) {
        if (reflector.isAbsent || unread.has(kind)) continue
        noteTrouble(kind, { why: 'NotRead', message: 'the connection to the API server was interrupted' })
        reflector.relist()
      }
    },
    close() {
      for (const reflector of reflectors.values()) reflector.stop()
      reflectors.clear()
      for (const cancel of cancelDeadlines.values()) cancel()
      sliceLookUps.close()
    },
  }
}

/**
 * Wraps the client so that a failed watch ends with 410 Gone, which makes the reflector relist. A dead watch does so at once. A
 * forbidden one first waits for POLL_INTERVAL_MS, which turns the reflector into a poller.
 */
function relistIfWatchFails(
  client: ApiClient,
  clock: Clock,
  setPolled: (isPolled: boolean) => void,
  renewDeadline: () => void,
): Pick<ApiClient, 'request' | 'watch'> {
  return {
    async request(request) {
      const answer = await client.request(request)
      if (answer.ok) renewDeadline()
      return answer
    },
    async watch(request) {
      const opened = () => {
        setPolled(false)
        request.opened()
      }
      const line = (text: string) => {
        renewDeadline()
        request.line(text)
      }
      const startedAt = clock.now()
      const end = await client.watch({ ...request, opened, line })
      if (end.ok) {
        renewDeadline()
        return end
      }
      const isDead = !request.signal.aborted && clock.now() - startedAt >= TIMING.idleTimeoutMs
      if (isDead) return answered(410, undefined, undefined)
      if (end.status !== 403) return end
      setPolled(true)
      await pause(POLL_INTERVAL_MS, clock, request.signal)
      return answered(410, undefined, undefined)
    },
  }
}
