/** The stores of the kinds that make up the configuration. Each keeps its objects as a list in the order of their names. */
import type { BgpObjects, ConfigObjects } from '@clarion/core'
import { type BgpKind, KINDS, type WatchedKind } from '@clarion/kinds'
import type { ObjectStore, ObjectStoreOptions } from '../watch/store.ts'

/** An `ObjectStore` of any kind. `Pick` drops the private fields, which would tie the type to one kind of view. */
export type Store = Pick<ObjectStore<unknown>, keyof ObjectStore<unknown>>

type Project<V> = ObjectStoreOptions<V>['project']

export function createConfigStores(
  createStore: <V>(kind: WatchedKind, project: Project<V>, changed: ObjectStoreOptions<V>['changed']) => Store,
  setConfig: (part: Partial<ConfigObjects>) => void,
  setBgp: (part: Partial<BgpObjects>) => void,
): Record<'IPAddressPool' | 'L2Advertisement' | BgpKind, Store> {
  function createListStore<V extends { readonly name: string }>(
    kind: WatchedKind,
    project: Project<V>,
    publish: (objects: V[]) => void,
  ): Store {
    let objects: V[] = []
    return createStore(kind, project, (_, view, before) => {
      const others = objects.filter((other) => other !== before)
      objects = view === undefined ? others : [...others, view].sort((a, b) => (a.name < b.name ? -1 : 1))
      publish(objects)
    })
  }
  return {
    IPAddressPool: createListStore('IPAddressPool', KINDS.IPAddressPool.read, (pools) => setConfig({ pools })),
    L2Advertisement: createListStore('L2Advertisement', KINDS.L2Advertisement.read, (objects) =>
      setConfig({ l2Advertisements: objects }),
    ),
    BGPAdvertisement: createListStore('BGPAdvertisement', KINDS.BGPAdvertisement.read, (objects) =>
      setBgp({ advertisements: objects }),
    ),
    BGPPeer: createListStore('BGPPeer', KINDS.BGPPeer.read, (peers) => setBgp({ peers })),
    BFDProfile: createListStore('BFDProfile', KINDS.BFDProfile.read, (bfdProfiles) => setBgp({ bfdProfiles })),
    Community: createListStore('Community', KINDS.Community.read, (communities) => setBgp({ communities })),
  }
}
