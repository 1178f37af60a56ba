import { countingLinks, type Link } from '@clarion/link/rules'
import { expect, test } from '@jest/globals'
import { ip } from '../../../../inet/src/testing/addresses.ts'
import { aLink } from '../../../../link/src/testing/links.ts'
import type { Machine, Selection } from '../../evidence/machine.ts'
import { checkForwarding, reversePathFindings } from './reverse-path.ts'

const at = (text: string) => [{ ip: ip(text), prefixLength: 24 }]
const CARD = aLink({ addresses: at('192.0.2.11') })
const BARE = aLink({ index: 3, name: 'eth0.7' })

function report(
  filters: Record<string, number>,
  second: Link,
  address = '192.0.2.128',
  interfaces: Selection['interfaces'] = 'all',
) {
  const read = (path: string) => filters[path.split('/').at(-2) ?? '']?.toString()
  const findings = reversePathFindings(read, countingLinks([CARD, second]), [{ address: ip(address), interfaces }])
  return findings.map(({ level, remedy }) => remedy?.replace(/.*sysctl /, '') ?? level)
}

test('a strict filter should be loose, and the higher of two settings counts', () => {
  const second = { ...BARE, addresses: at('198.51.100.11') }
  expect(report({ all: 0, 'eth0.7': 1 }, second, '198.51.100.128')).toEqual(['net.ipv4.conf.eth0/7.rp_filter=2'])
  expect(report({ all: 0, 'eth0.7': 1 }, second)).toEqual(['ok']) // No client comes by that link.
  expect(report({ all: 1, 'eth0.7': 2 }, second)).toEqual(['net.ipv4.conf.eth0.rp_filter=2'])
  expect(report({ all: 2 }, second)).toEqual(['ok'])
})

test.each([1, 2])('a link with clients and without an address needs no filter in place of %d', (value) => {
  const off = ['net.ipv4.conf.all.rp_filter=0 net.ipv4.conf.eth0/7.rp_filter=0']
  expect(report({ all: value, eth0: 2 }, BARE, '192.0.2.128', ['eth0.7'])).toEqual(off)
  expect(report({ all: value, eth0: 2 }, BARE, '203.0.113.1')).toEqual(off)
})

test('a link without an address is fine without a filter, without clients, with the default route, and for IPv6', () => {
  expect(report({ all: 0 }, BARE, '203.0.113.1')).toEqual(['ok'])
  expect(report({ all: 2 }, BARE)).toEqual(['ok'])
  expect(report({ all: 2 }, BARE, '203.0.113.1', ['eth0'])).toEqual(['ok'])
  expect(report({ all: 2 }, { ...BARE, gateways: [ip('203.0.113.254')] }, '203.0.113.1')).toEqual(['ok'])
  expect(report({ all: 2 }, BARE, '2001:db8::80')).toEqual(['ok'])
})

test('an unreadable setting is skipped', () => expect(report({}, BARE)).toEqual(['skipped']))

test.each<[string, Partial<Machine>, readonly string[]]>([
  ['only the interface of the clients counts', {}, ['ok']],
  ['BGP uses all interfaces', { usesBgp: true }, ['ok', 'eth0.7']],
  ['all count while no IP is known', { selections: [] }, ['ok', 'eth0.7']],
  ['IPv6 has one setting', { selections: [{ address: ip('2001:db8::80'), interfaces: 'all' }] }, ['IPv6']],
  ['an unreadable setting is skipped', { read: () => undefined }, ['skipped']],
  ['a client need not forward', { here: undefined }, []],
])('only eth0 forwards: %s', (_, changes, expected) => {
  const machine = {
    here: {},
    read: (path: string) => (path === '/proc/sys/net/ipv4/conf/eth0/forwarding' ? '1\n' : '0\n'),
    links: countingLinks([CARD, BARE]),
    selections: [{ address: ip('192.0.2.128'), interfaces: 'all' }],
    ...changes,
  } as Machine
  expect(checkForwarding(machine).map(({ name, level }) => name ?? level)).toEqual(expected)
})
