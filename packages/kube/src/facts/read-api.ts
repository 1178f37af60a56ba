import type { ClusterFacts, Unread } from '@clarion/cluster'
import { collectionOf, isBgpKind, type WatchedKind } from '@clarion/kinds'
import { systemClock } from '@clarion/program/clock'
import type { ApiClient } from '../client/client.ts'
import { Reflector, TIMING } from '../watch/reflector.ts'
import { ApiFacts } from './api-facts.ts'

export interface ReadApiOptions {
  readonly client: ApiClient
  readonly kinds: readonly WatchedKind[]
  readonly namespace: string
  readonly speakerSelector: string
  /** Only the Services and EndpointSlices of this namespace are read. */
  readonly servicesIn?: string
  /** If false, the backup annotation of Services is ignored, as a controller with that setting does. */
  readonly backsUpServices?: boolean | undefined
}

export interface ReadApi {
  readonly facts: ClusterFacts
  readonly unread: readonly Unread[]
}

/**
 * Lists each kind once, without a watch or a write. A kind whose list fails is returned in `unread`, but a missing BGP kind, and
 * a missing or forbidden ServiceCIDR, count as empty.
 */
export async function readApi(options: ReadApiOptions): Promise<ReadApi> {
  const { namespace, backsUpServices } = options
  const facts = new ApiFacts({ namespace, backsUpServices, changed() {}, emptied() {}, newService() {}, lookUp: undefined })
  const isSlice = (kind: WatchedKind) => kind === 'EndpointSlice'
  const otherKinds = options.kinds.filter((kind) => !isSlice(kind))
  const troubles = await Promise.all(otherKinds.map((kind) => readOnce(kind, facts, options)))
  // EndpointSlices come last, because the cache drops those of unknown Services.
  for (const kind of options.kinds.filter(isSlice)) troubles.push(await readOnce(kind, facts, options))
  const unread = troubles.filter((trouble) => trouble !== undefined)
  // BGPAdvertisements are useful alone, and RBAC may forbid the other BGP kinds.
  const { kinds } = options
  const wasRead = (kind: WatchedKind) => kinds.includes(kind) && !unread.some((failure) => failure.unread === kind)
  if (wasRead('BGPAdvertisement')) facts.beginBgp()
  if (wasRead('ConfigurationState')) facts.beginSessions()
  return { facts, unread }
}

function readOnce(kind: WatchedKind, facts: ApiFacts, options: ReadApiOptions): Promise<Unread | undefined> {
  const { client, namespace, speakerSelector, servicesIn } = options
  return new Promise((resolve) => {
    const reflector = new Reflector({
      client,
      collection: collectionOf(kind, { namespace, speakerSelector, secretName: '' }, servicesIn),
      sink: facts.stores[kind],
      clock: systemClock,
      random: Math.random,
      timing: TIMING,
      // Any callback here makes the kind optional, so that a 404 counts as an empty list.
      absent: isBgpKind(kind) || kind === 'ServiceCIDR' ? () => {} : undefined,
      mayBeForbidden: kind === 'ServiceCIDR',
      // The reflector also calls this after a successful list, with undefined.
      onTrouble: (trouble) => {
        reflector.stop()
        resolve(trouble && { unread: kind, ...trouble })
      },
    })
    void reflector.run()
  })
}
