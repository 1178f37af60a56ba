/** Lists the configuration objects by kind and name, so that a change can be applied to a copy and validated there. */
import type {
  BFDProfileSpec,
  BGPAdvertisementSpec,
  BGPPeerSpec,
  CommunitySpec,
  ConfigObject,
  ConfigObjects,
  IPAddressPoolSpec,
  L2AdvertisementSpec,
  QuotaView,
  ReservationView,
} from '@clarion/core'
import { at, parseKind, pathOf, textAt, viewConfig, viewQuota, viewReservation, withQuery } from '@clarion/kinds'
import type { ApiClient } from '../client/client.ts'
import { type ApiFailure, isApiFailure, noAnswer } from '../client/failure.ts'

/** The kinds that make up the configuration. */
export interface ConfigSpecs {
  readonly IPAddressPool: IPAddressPoolSpec
  readonly L2Advertisement: L2AdvertisementSpec
  readonly BGPAdvertisement: BGPAdvertisementSpec
  readonly BGPPeer: BGPPeerSpec
  readonly BFDProfile: BFDProfileSpec
  readonly Community: CommunitySpec
}

export type ConfigKind = keyof ConfigSpecs

export interface ConfigItem<K extends ConfigKind = ConfigKind> {
  readonly object: ConfigObject<ConfigSpecs[K]>
  /** The object's resourceVersion. It is empty if the object is not stored yet, or comes from `listsOf`. */
  readonly version: string
}

/** The existing objects, by kind and name. */
export type ConfigLists = { readonly [K in ConfigKind]: ReadonlyMap<string, ConfigItem<K>> }

export const NO_LISTS: ConfigLists = {
  IPAddressPool: new Map(),
  L2Advertisement: new Map(),
  BGPAdvertisement: new Map(),
  BGPPeer: new Map(),
  BFDProfile: new Map(),
  Community: new Map(),
}

/** Parses a configuration object, or returns which of its fields are invalid. */
export function readConfigItem<K extends ConfigKind>(kind: K, value: unknown): ConfigItem<K> | { readonly invalid: string } {
  const parsed = parseKind(kind, value)
  if ('invalid' in parsed) return parsed
  const { metadata, spec } = parsed.object as { metadata: typeof parsed.object.metadata; spec: ConfigSpecs[K] }
  return {
    object: viewConfig({ metadata, spec }),
    version: textAt(value, 'metadata', 'resourceVersion') ?? '',
  }
}

/** Returns a copy of the lists in which the named object is set, or removed if `item` is undefined. */
export function withItem<K extends ConfigKind>(
  lists: ConfigLists,
  kind: K,
  name: string,
  item: ConfigItem<K> | undefined,
): ConfigLists {
  if (item !== undefined) return withItems(lists, kind, [[name, item]])
  const remaining = new Map<string, ConfigItem<K>>(lists[kind])
  remaining.delete(name)
  return { ...lists, [kind]: remaining }
}

/** Returns a copy of the lists in which these objects are added or replaced. */
export function withItems<K extends ConfigKind>(
  lists: ConfigLists,
  kind: K,
  items: Iterable<readonly [name: string, item: ConfigItem<K>]>,
): ConfigLists {
  return { ...lists, [kind]: new Map<string, ConfigItem<K>>([...lists[kind], ...items]) }
}

export function configObjectsOf(lists: ConfigLists): ConfigObjects {
  return {
    pools: objectsOf(lists.IPAddressPool),
    l2Advertisements: objectsOf(lists.L2Advertisement),
    bgp: {
      advertisements: objectsOf(lists.BGPAdvertisement),
      peers: objectsOf(lists.BGPPeer),
      bfdProfiles: objectsOf(lists.BFDProfile),
      communities: objectsOf(lists.Community),
    },
  }
}

/** The inverse of `configObjectsOf`. Without `bgp`, the lists of the BGP kinds are empty. */
export function listsOf({ pools, l2Advertisements, bgp }: ConfigObjects): ConfigLists {
  return {
    IPAddressPool: byName(pools),
    L2Advertisement: byName(l2Advertisements),
    BGPAdvertisement: byName(bgp?.advertisements),
    BGPPeer: byName(bgp?.peers),
    BFDProfile: byName(bgp?.bfdProfiles),
    Community: byName(bgp?.communities),
  }
}

function byName<K extends ConfigKind>(objects: readonly ConfigObject<ConfigSpecs[K]>[] = []): ReadonlyMap<string, ConfigItem<K>> {
  return new Map(objects.map((object) => [object.name, { object, version: '' }]))
}

function objectsOf<K extends ConfigKind>(list: ReadonlyMap<string, ConfigItem<K>>): readonly ConfigObject<ConfigSpecs[K]>[] {
  return [...list.values()].map(({ object }) => object)
}

const PAGE_SIZE = '500'
const MAX_PAGES = 20 // 10,000 objects: no cluster has as many of a kind

export interface ListOptions {
  readonly client: Pick<ApiClient, 'request'>
  readonly namespace: string
  /** The timeout of each request, in milliseconds. */
  readonly within: number
}

export interface ConfigListed {
  readonly lists: ConfigLists
  /** The objects that could not be parsed and are missing from `lists`, each as `Kind name`. */
  readonly unreadable: readonly string[]
}

/** Lists these kinds directly from the API server. The lists of other kinds stay empty, as do those whose CRD is not installed. */
export async function listConfig(kinds: readonly ConfigKind[], options: ListOptions): Promise<ConfigListed | ApiFailure> {
  const results = await Promise.all(kinds.map(async (kind) => [kind, await listKind(kind, options)] as const))
  let lists = NO_LISTS
  const unreadable: string[] = []
  for (const [kind, listed] of results) {
    if (isApiFailure(listed)) return listed
    lists = { ...lists, [kind]: listed.items }
    unreadable.push(...listed.unreadable.map((name) => `${kind} ${name}`))
  }
  return { lists, unreadable }
}

async function listKind<K extends ConfigKind>(kind: K, { client, namespace, within }: ListOptions) {
  const items = new Map<string, ConfigItem<K>>()
  const unreadable: string[] = []
  const listed = await listAll(client, pathOf(kind, namespace), within)
  if (!Array.isArray(listed)) return listed
  for (const object of listed) {
    const item = readConfigItem(kind, object)
    if ('invalid' in item) unreadable.push(textAt(object, 'metadata', 'name') ?? '')
    else items.set(item.object.name, item)
  }
  return { items, unreadable }
}

async function listAll(client: Pick<ApiClient, 'request'>, path: string, within: number): Promise<unknown[] | ApiFailure> {
  const objects: unknown[] = []
  let continueQuery: Readonly<Record<string, string>> = {}
  for (let page = 0; page < MAX_PAGES; page++) {
    const query = withQuery(path, { limit: PAGE_SIZE, ...continueQuery })
    const answer = await client.request({ method: 'GET', path: query, within: () => within })
    if (!answer.ok) return answer.status === 404 ? [] : answer
    const items = at(answer.body, 'items') ?? []
    if (!Array.isArray(items)) return noAnswer('NotAnswered', 'the answer is not a list')
    objects.push(...items)
    const continueToken = textAt(answer.body, 'metadata', 'continue')
    if (!continueToken) return objects
    continueQuery = { continue: continueToken }
  }
  return noAnswer('TooMany', `${path} has more objects than are looked at`)
}

export function readReservationObject(value: unknown): ReservationView | { readonly invalid: string } {
  const parsed = parseKind('AddressReservation', value)
  return 'invalid' in parsed ? parsed : viewReservation(parsed.object)
}

export function readQuotaObject(value: unknown): QuotaView | { readonly invalid: string } {
  const parsed = parseKind('AddressQuota', value)
  return 'invalid' in parsed ? parsed : viewQuota(parsed.object)
}
