/**
 * Finds out whether the configuration lets anybody announce a Service, so that conditions and commands can tell a missing advertisement
 * from an outage.
 */
import { coveringPool } from '../config/covered-pools.ts'
import type { ConfigObjects } from '../config/objects.ts'
import { matches } from '../config/selector.ts'
import type { AdvertisementView, Configuration, ServiceView } from '../facts.ts'

/** Whether any advertisement covers a Service's addresses, wherever its endpoints are. */
export interface Coverage {
  /**
   * The kind of advertisement that covers the Service. `L2` says nothing about BGP. `Others` means that another program announces it:
   * `coverage` never returns that, but a caller replaces `None` by it if `isLeftToOthers`.
   */
  readonly by: 'L2' | 'OnlyBGP' | 'None' | 'Others'
  readonly pool: string
  /**
   * The advertisements that cover the pool and select the Service, such as `L2Advertisement/x`. BGPAdvertisements are listed only if no
   * L2Advertisement is.
   */
  readonly advertisements: readonly string[]
  /** The advertisements that cover the pool and do not select the Service. The list is left empty if `by` is `L2`. */
  readonly others: readonly string[]
}

type Covering = Pick<AdvertisementView, 'name' | 'pools' | 'serviceSelectors'>

/** Finds the advertisements that cover a Service. Returns undefined if no L2Advertisement does, and the BGP objects were not read. */
export function coverage(
  { labels }: Pick<ServiceView, 'labels'>,
  pool: string,
  {
    l2Advertisements,
    bgp,
  }: Pick<Configuration, 'l2Advertisements'> & { readonly bgp: { readonly advertisements: readonly Covering[] } | undefined },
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
 * `makesGossipKey` says that the controller was told to create the speakers' Secret, which shows that speakers are meant to run.
 */
export function isLeftToOthers(
  { speakers, config }: { readonly speakers: { readonly size: number }; readonly config: ConfigObjects },
  makesGossipKey: boolean,
): boolean {
  return !makesGossipKey && speakers.size + config.l2Advertisements.length + (config.bgp?.advertisements.length ?? 0) === 0
}

function select(kind: string, advertisements: readonly Covering[], pool: string, labels: ServiceView['labels']) {
  const covering = coveringPool(advertisements, pool)
  const selects = ({ serviceSelectors }: Covering) =>
    serviceSelectors.length === 0 || serviceSelectors.some((selector) => matches(selector, labels))
  const named = (list: readonly Covering[]) => list.map(({ name }) => `${kind}/${name}`)
  return {
    selecting: named(covering.filter(selects)),
    others: named(covering.filter((advertisement) => !selects(advertisement))),
  }
}
