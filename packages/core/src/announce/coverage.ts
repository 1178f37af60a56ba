import type { ConfigObjects } from '../config/objects.ts'
import { matches } from '../config/selector.ts'
import type { AdvertisementView, Configuration, ServiceView } from '../facts.ts'

/** Whether any advertisement covers a Service's addresses, wherever its endpoints are. */
export interface Coverage {
  /** `Others`: see `isLeftToOthers`. */
  readonly by: 'L2' | 'OnlyBGP' | 'None' | 'Others'
  readonly pool: string
  /** The advertisements that cover the pool and select the Service: `L2Advertisement/x`. If there is any of L2, those of BGP are left out. */
  readonly advertisements: readonly string[]
  /** The advertisements that cover the pool and do not select the Service. */
  readonly others: readonly string[]
}

type Covering = Pick<AdvertisementView, 'name' | 'pools' | 'serviceSelectors'>

/** Undefined (unknown) if no L2Advertisement announces them and BGP was not read. */
export function coverage(
  { labels }: Pick<ServiceView, 'labels'>,
  pool: string,
  { l2Advertisements, bgp }: Pick<Configuration, 'l2Advertisements' | 'bgp'>,
): Coverage | undefined {
  const l2 = select('L2Advertisement', l2Advertisements, pool, labels)
  if (l2.selecting.length > 0) return { by: 'L2', pool, advertisements: l2.selecting, others: [] }
  if (bgp === undefined) return undefined
  const byBgp = select('BGPAdvertisement', bgp.advertisements, pool, labels)
  const others = [...l2.others, ...byBgp.others]
  return { by: byBgp.selecting.length > 0 ? 'OnlyBGP' : 'None', pool, advertisements: byBgp.selecting, others }
}

/**
 * Whether another program announces the addresses, such as Calico by BGP. Such an installation has neither speakers nor advertisements.
 * `makesGossipKey`: the controller was told to make the speakers' Secret, so speakers are meant to run.
 */
export function isLeftToOthers(
  { speakers, config }: { readonly speakers: { readonly size: number }; readonly config: ConfigObjects },
  makesGossipKey: boolean,
): boolean {
  return !makesGossipKey && speakers.size + config.l2Advertisements.length + (config.bgp?.advertisements.length ?? 0) === 0
}

function select(kind: string, advertisements: readonly Covering[], pool: string, labels: ServiceView['labels']) {
  const covering = advertisements.filter(({ pools }) => pools.has(pool))
  const selects = ({ serviceSelectors }: Covering) =>
    serviceSelectors.length === 0 || serviceSelectors.some((selector) => matches(selector, labels))
  const named = (some: readonly Covering[]) => some.map(({ name }) => `${kind}/${name}`)
  return { selecting: named(covering.filter(selects)), others: named(covering.filter((one) => !selects(one))) }
}
