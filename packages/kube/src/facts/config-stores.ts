/** The stores of the kinds that make up the configuration. Each keeps its objects as a list in the order of their names. */
import type { BgpObjects, ConfigObjects } from '@clarion/core'
import { type BgpKind, KINDS, type WatchedKind } from '@clarion/kinds'
import type { ObjectStore, ObjectStoreOptions } from '../watch/store.ts'

/** A store as the watches and writers see it. Its views are read from the facts. */
export type Store = Pick<ObjectStore<unknown>, keyof ObjectStore<unknown>>

type Project<V> = ObjectStoreOptions<V>['project']

export function createConfigStores(
  createStore: <V>(kind: WatchedKind, project: Project<V>, changed: ObjectStoreOptions<V>['changed']) => Store,
  setConfig: (part: Partial<ConfigObjects>) => void,
  setBgp: (part: Partial<BgpObjects>) => void,
): Record<'IPAddressPool' | 'L2Advertisement' | BgpKind, Store> {
  function storeList<V extends { readonly name: string }>(
    kind: WatchedKind,
    project: Project<V>,
    set: (all: V[]) => void,
  ): Store {
    let all: V[] = []
    return createStore(kind, project, (_, view, before) => {
      const others = all.filter((other) => other !== before)
      all = view === undefined ? others : [...others, view].sort((a, b) => (a.name < b.name ? -1 : 1))
      set(all)
    })
  }
  return {
    IPAddressPool: storeList('IPAddressPool', KINDS.IPAddressPool.read, (pools) => setConfig({ pools })),
    L2Advertisement: storeList('L2Advertisement', KINDS.L2Advertisement.read, (all) => setConfig({ l2Advertisements: all })),
    BGPAdvertisement: storeList('BGPAdvertisement', KINDS.BGPAdvertisement.read, (all) => setBgp({ advertisements: all })),
    BGPPeer: storeList('BGPPeer', KINDS.BGPPeer.read, (peers) => setBgp({ peers })),
    BFDProfile: storeList('BFDProfile', KINDS.BFDProfile.read, (bfdProfiles) => setBgp({ bfdProfiles })),
    Community: storeList('Community', KINDS.Community.read, (communities) => setBgp({ communities })),
  }
}
