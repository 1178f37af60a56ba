import { expect, test } from '@jest/globals'
import type { ConfigObjects } from './objects.ts'
import { readConfig } from './read-config.ts'
import { advertisementObject, bgpAdvertisementObject, bgpObjects, poolObject } from './testing/objects.ts'
import { validatePool } from './validate.ts'

const old = { ...poolObject('old', ['192.0.2.0/28', '2001:db8::/120']), created: 1_000 }
const copy = {
  ...poolObject('copy', ['2001:db8::/120', '192.0.2.0-192.0.2.15']),
  created: 2_000,
  labels: new Map([['new', 'yes']]),
}
const other = { ...poolObject('other', ['198.51.100.0/28']), created: 500 }

function read(objects: Partial<ConfigObjects>) {
  const result = readConfig({ pools: [copy, old, other], l2Advertisements: [], bgp: undefined, ...objects })
  return {
    config: 'config' in result ? result.config : undefined,
    said: [...('faults' in result ? result.faults : []), ...result.warnings].map(({ fault, object }) => `${fault} ${object}`),
  }
}

test('the oldest of twins is in force, beside the other pools', () => {
  const { config, said } = read({})
  expect([config?.pools.map(({ name }) => name), said]).toEqual([['old', 'other'], ['PoolTwice IPAddressPool/copy']])
})

test.each([
  [{ ipAddressPools: ['copy'] }],
  [{ ipAddressPools: ['old', 'copy'] }],
  [{ ipAddressPoolSelectors: [{ matchLabels: { new: 'yes' } }] }],
])('an advertisement with %j covers the pool that is in force', (spec) => {
  const bgp = bgpObjects({ advertisements: [bgpAdvertisementObject('routed', spec)] })
  const { config } = read({ l2Advertisements: [advertisementObject('lan', spec)], bgp })
  expect([config?.l2Advertisements[0]?.pools, config?.bgp?.advertisements[0]?.pools]).toEqual([
    new Set(['old']),
    new Set(['old']),
  ])
})

test('the advertisement of a copy does not reach a pool that has its own', () => {
  const l2Advertisements = [
    advertisementObject('dmz', { ipAddressPools: ['copy'], interfaces: ['eth1'] }),
    advertisementObject('lan', { ipAddressPools: ['old'] }),
  ]
  expect(read({ l2Advertisements }).config?.l2Advertisements.map(({ pools }) => [...pools])).toEqual([[], ['old']])
})

test('a pool with a fault is no twin, and still overlaps', () => {
  const faulty = poolObject('copy', [...copy.spec.addresses, 'nonsense'])
  expect(read({ pools: [old, faulty] }).said).toContain('AddressesOverlap IPAddressPool/copy')
})

test('an existing pool may not become a twin, but a twin may be edited', () => {
  const judge = (incoming: typeof old, pools: (typeof old)[]) => {
    const { faults, warnings } = validatePool(incoming, { pools, l2Advertisements: [], bgp: undefined })
    return [faults, warnings].map((said) => [...new Set(said.map(({ fault }) => fault))])
  }
  expect(judge({ ...other, spec: old.spec }, [old, other])).toEqual([['AddressesOverlap'], []])
  expect(judge({ ...copy, spec: { ...copy.spec, autoAssign: false } }, [old, copy])).toEqual([[], ['PoolTwice']])
})
