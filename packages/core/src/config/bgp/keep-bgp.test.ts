import { describe, expect, test } from '@jest/globals'
import { ip } from '../../../../inet/src/testing/addresses.ts'
import { DELIBERATE_MS, FOLLOW_MS } from '../deletion.ts'
import { type KeptConfig, keepConfig, NOTHING_KEPT } from '../keep-config.ts'
import { bgpAdvertisementObject, bgpObjects, peerObject, poolObject } from '../testing/objects.ts'

const services = new Map([['shop/web', { ips: [ip('192.0.2.1')], allocatedFromPool: 'web' }]])
const web = poolObject('web', ['192.0.2.0/24'])
const written = (names: string) => ({
  pools: [web],
  l2Advertisements: [],
  bgp: bgpObjects({ peers: [...names].map((name) => peerObject(name)) }),
})

/** Returns a function that takes the peers at the server, one letter for each, and returns those in force. */
function follow(start: KeptConfig = NOTHING_KEPT) {
  let kept = start
  return (now: number, names: string, ...gone: string[]) => {
    kept = keepConfig(kept, written(names), { gone: new Set(gone), stale: new Set(), now, services })
    return kept.objects.bgp?.peers
      .map(({ name }) => name)
      .sort()
      .join('')
  }
}

test('a deleted peer goes after a second, and the last one after ten', () => {
  const at = follow()
  expect([at(0, 'ab'), at(0, 'a'), at(FOLLOW_MS, 'a')]).toEqual(['ab', 'ab', 'a'])
  expect([at(5_000, ''), at(4_999 + DELIBERATE_MS, ''), at(5_000 + DELIBERATE_MS, '')]).toEqual(['a', 'a', ''])
})

test('a renamed peer never exists twice', () => {
  const at = follow()
  expect([at(0, 'a'), at(1, ''), at(2, 'b')]).toEqual(['a', 'a', 'b'])
})

test('peers that go one by one with their CRD all stay, until there is a new one', () => {
  const at = follow()
  expect([at(0, 'ab'), at(1, 'b'), at(2, ''), at(3_000, '', 'BGPPeer'), at(1e7, '')]).toEqual(Array(5).fill('ab'))
  expect([at(2e7, 'b'), at(2e7 + FOLLOW_MS, 'b')]).toEqual(['ab', 'b'])
})

test('a new process uses kept peers only if they vanished with their CRD', () => {
  const former = { ...NOTHING_KEPT, objects: written('a') }
  expect(follow(former)(0, '')).toBe('')
  expect(follow(former)(0, '', 'BGPPeer')).toBe('a')
  expect(follow({ ...former, objects: { ...written('a'), keptBgpKinds: ['BGPPeer'] } })(0, '')).toBe('a')
})

describe('objects that are deleted together with a pool', () => {
  const other = poolObject('other', ['198.51.100.0/24'])
  const site = (pools: readonly (typeof web)[], hasBgp: boolean) => ({
    pools,
    l2Advertisements: [],
    bgp: bgpObjects(hasBgp ? { peers: [peerObject('a')], advertisements: [bgpAdvertisementObject('all')] } : {}),
  })

  /** Returns a function that takes the objects at the server, and returns the numbers of peers and advertisements in force. */
  function followSite(start: KeptConfig = NOTHING_KEPT) {
    let kept = start
    return (now: number, objects: ReturnType<typeof site>, inUse = services) => {
      kept = keepConfig(kept, objects, { gone: new Set(), stale: new Set(), now, services: inUse })
      return [kept.objects.bgp?.peers.length, kept.objects.bgp?.advertisements.length]
    }
  }

  test.each([
    ['first', site([], true)],
    ['last', site([web], false)],
  ])('stay for as long as the hold, if the pool goes %s', (_, halfway) => {
    const at = followSite()
    at(0, site([web], true))
    at(60_000, halfway)
    at(69_000, site([], false))
    expect(at(1e7, site([], false))).toEqual([1, 1])
    expect(at(1e7, site([], false), new Map())).toEqual([0, 0])
  })

  test('go ten seconds after the pool has returned without them', () => {
    const at = followSite()
    at(0, site([web], true))
    at(1, site([], false))
    expect([at(1e7, site([web], false)), at(1e7 + DELIBERATE_MS, site([web], false))].flat()).toEqual([1, 1, 0, 0])
  })

  test('go if they are deleted later in the hold', () => {
    const at = followSite()
    at(0, site([web], true))
    at(1, site([], true))
    at(60_000, site([], false))
    expect(at(60_000 + DELIBERATE_MS, site([], false))).toEqual([0, 0])
  })

  test('keep the peers while other pools remain, but announce none of those', () => {
    const at = followSite()
    at(0, site([web, other], true))
    at(1, site([other], false))
    expect(at(1e7, site([other], false))).toEqual([1, 0])
  })

  test('do not stay for a Service of another installation', () => {
    const foreign = { ips: [ip('203.0.113.1')], allocatedFromPool: 'theirs', loadBalancerClass: 'other' }
    const inUse = new Map([['shop/web', foreign]])
    const at = followSite()
    at(0, site([web, other], true), inUse)
    at(1, site([other], false), inUse)
    expect(at(1 + DELIBERATE_MS, site([other], false), inUse)).toEqual([0, 0])
  })

  test('stay in a new process', () => {
    const at = followSite({ ...NOTHING_KEPT, objects: site([web], true) })
    expect([at(0, site([], false)), at(1e7, site([], false))].flat()).toEqual([1, 1, 1, 1])
  })
})
