/** Another configuration: whom it concerns, and that the pools it leaves alone cost next to nothing. */
import { describe, expect, test } from '@jest/globals'
import type { AddressIndex } from '../addresses/address-index.ts'
import { rebuildAddressIndex } from '../addresses/rebuild-index.ts'
import { plan } from '../allocate/plan.ts'
import { cidrs, pinned, pool, service } from '../allocate/testing/views.ts'
import type { PoolView } from '../facts.ts'

const name = (i: number) => `p${String(i).padStart(3, '0')}`
const poolAt = (i: number, more: Partial<PoolView> = {}) => pool(name(i), [`10.0.${i}.0/24`], more)

/** Each pool with so many Services in it, and one that waits. */
function indexOf(pools: number, each: number): { readonly index: AddressIndex; readonly views: readonly PoolView[] } {
  const views = Array.from({ length: pools }, (_, i) => poolAt(i))
  const shown = Array.from({ length: pools * each }, (_, n) => {
    const i = Math.floor(n / each)
    return service({ name: `s${n}`, created: n, ips: [`10.0.${i}.${n % each}`], from: name(i) })
  })
  const all = new Map([...shown, service({ name: 'waits', askPool: 'none' })].map((view) => [view.key, view]))
  const facts = { services: all, claims: new Map(), namespaces: new Map(), config: configOf(views), lbClass: undefined }
  const index = rebuildAddressIndex(facts)
  plan({ services: all, lbClass: undefined, index, now: 0 }, ['shop/waits'])
  return { index, views }
}

const configOf = (pools: readonly PoolView[]) => ({ pools, l2Advertisements: [], bgp: undefined })

describe('after an edit of pools', () => {
  const its = (i: number) => [`shop/s${2 * i}`, `shop/s${2 * i + 1}`]
  test.each<readonly [string, (views: readonly PoolView[]) => readonly PoolView[], readonly string[]]>([
    ['those of a pool that has other addresses', (all) => all.with(1, pool(name(1), ['10.0.1.0/25'])), its(1)],
    ['those of a pool that is gone', (all) => all.toSpliced(2, 1), its(2)],
    ['those of a pool that avoids addresses now', (all) => all.with(0, poolAt(0, { avoidBuggyIps: true })), its(0)],
    ['those of a pool of another name', (all) => all.with(1, pool('z', ['10.0.1.0/24'])), its(1)],
    [
      'those of a pool that is pinned now',
      (all) => all.with(1, poolAt(1, { allocation: pinned({ namespaces: ['x'] }) })),
      its(1),
    ],
    ['none if a pool stops assigning automatically', (all) => all.with(1, poolAt(1, { autoAssign: false })), []],
    ['none if a pool is added', (all) => [...all, poolAt(9)], []],
    ['none if only the order changes', (all) => all.toReversed(), []],
  ])('these Services are planned again: %s; and waiting ones', (_, edit, wanted) => {
    const { index, views } = indexOf(3, 2)
    expect([...index.usePools(configOf(edit(views)))].sort()).toEqual([...wanted, 'shop/waits'])
  })

  test('no Service is planned again if its pool only gets another priority', () => {
    const { index, views } = indexOf(3, 2)
    const at = (priority: number) => configOf(views.with(1, poolAt(1, { allocation: pinned({ priority }) })))
    index.usePools(at(1))
    expect([...index.usePools(at(2))]).toEqual(['shop/waits'])
  })
})

test('an unchanged pool keeps its assigned addresses, with its new view', () => {
  const { index, views } = indexOf(3, 2)
  const before = index.pools?.get(name(1))
  index.usePools(configOf(views.with(1, poolAt(1, { autoAssign: false })).with(0, pool(name(0), ['10.0.0.0/25']))))
  const after = index.pools?.get(name(1))
  expect([after === before, after?.view.autoAssign, after?.lowestFree('ipv4')]).toEqual([true, false, '10.0.1.2'])
  expect(index.pools?.get(name(0))?.lowestFree('ipv4')).toBe('10.0.0.2')
})

test('a new node in a pool: its address is not free any more, and assigned addresses stay', () => {
  const { index, views } = indexOf(3, 2)
  index.usePools(configOf(views.with(1, poolAt(1, { usedByCluster: cidrs('10.0.1.2/32') }))))
  expect(index.pools?.get(name(1))?.lowestFree('ipv4')).toBe('10.0.1.3')
  index.usePools(configOf(views))
  expect(index.pools?.get(name(1))?.lowestFree('ipv4')).toBe('10.0.1.2')
})

test('an edit of one pool among many costs a fraction of what all of them cost', () => {
  const { index, views } = indexOf(200, 100)
  const time = (run: () => void) => {
    const began = process.threadCpuUsage()
    run()
    const { user, system } = process.threadCpuUsage(began)
    return user + system
  }
  const edits = [1, 2, 3, 4, 5].map((i) => time(() => index.usePools(configOf(views.with(i, pool(name(i), [`10.0.${i}.0/25`]))))))
  const all = time(() => indexOf(200, 100))
  expect(Math.min(...edits)).toBeLessThan(all / 3)
})
