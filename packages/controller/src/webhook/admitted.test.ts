import { type ConfigItem, type ConfigKind, NO_LISTS, withItem } from '@clarion/kube'
import { expect, test } from '@jest/globals'
import { Admitted, type ListSource } from './admitted.ts'

const pool = (address: string, version: string): ConfigItem<'IPAddressPool'> => ({
  object: { name: 'a', labels: new Map(), spec: { addresses: [address], autoAssign: true, avoidBuggyIPs: false } },
  version,
})
const listed = (kind: ConfigKind): ReadonlyMap<ConfigKind, ListSource> => new Map([[kind, 'ApiServer']])
const shown = (admitted: Admitted, stored: ConfigItem<'IPAddressPool'> | undefined, now: number) =>
  admitted.addTo(withItem(NO_LISTS, 'IPAddressPool', 'a', stored), listed('IPAddressPool'), now).IPAddressPool.get('a')?.object
    .spec.addresses

test('an accepted object counts before it is stored, for a while', () => {
  const admitted = new Admitted()
  admitted.remember('IPAddressPool', 'a', pool('new', ''), '', 0)
  expect(shown(admitted, undefined, 1)).toEqual(['new'])
  expect(shown(admitted, undefined, 1_999)).toEqual(['new'])
  expect(shown(admitted, undefined, 2_000)).toBeUndefined()
})

test('the stored object counts', () => {
  const admitted = new Admitted()
  admitted.remember('IPAddressPool', 'a', pool('new', ''), '', 0)
  expect(shown(admitted, pool('stored', '7'), 1)).toEqual(['stored'])
  expect(shown(admitted, undefined, 1)).toBeUndefined() // and it was deleted since
})

test('an edit replaces the version that it was made from, and no newer one', () => {
  const edited = () => {
    const admitted = new Admitted()
    admitted.remember('IPAddressPool', 'a', pool('edited', '7'), '7', 0)
    return admitted
  }
  expect(shown(edited(), pool('old', '7'), 1)).toEqual(['edited'])
  expect(shown(edited(), pool('stored', '8'), 1)).toEqual(['stored'])
})

test('lists without its kind do not change it', () => {
  const admitted = new Admitted()
  admitted.remember('IPAddressPool', 'a', pool('new', ''), '', 0)
  expect(admitted.addTo(NO_LISTS, listed('BGPPeer'), 1)).toBe(NO_LISTS)
  expect(shown(admitted, undefined, 1)).toEqual(['new'])
})

test('its size has a limit', () => {
  const admitted = new Admitted()
  for (let i = 0; i < 3_000; i++) admitted.remember('IPAddressPool', `p${i}`, pool('new', ''), '', 0)
  const { IPAddressPool: over } = admitted.addTo(NO_LISTS, listed('IPAddressPool'), 1)
  expect([over.size, over.has('p0'), over.has('p2999')]).toEqual([1_000, false, true])
})
