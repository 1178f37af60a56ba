import { expect, test } from '@jest/globals'
import { ip } from '../../../inet/src/testing/addresses.ts'
import { aLink } from '../testing/links.ts'
import { findRoute, rankLink } from './evaluate-link.ts'

const withAddresses = (texts: string) =>
  aLink({
    addresses: texts.split(' ').map((text) => ({ ip: ip(text), prefixLength: text.includes(':') ? 64 : 24 })),
  })

test.each([
  ['192.0.2.128', ['192.0.2.11', '198.51.100.11', 'fe80::1 2001:db8::11']],
  ['2001:db8::80', ['2001:db8::11', 'fe80::1 192.0.2.11', 'fe80::1', '192.0.2.11']],
])('for %s, links rank in the order %j', (address, links) => {
  expect(links.map((texts) => rankLink(withAddresses(texts), ip(address)))).toEqual([...links.keys()])
})

test('the link with the longest route to the address comes before any other in its subnet', () => {
  const routed = (index: number, prefixLength: number) => ({
    ...withAddresses('192.0.2.11'),
    index,
    routed: [{ ip: ip('192.0.2.0'), prefixLength }],
  })
  const [links, address] = [[routed(2, 23), routed(3, 24), routed(4, 25)], ip('192.0.2.128')]
  expect(links.map((link) => rankLink(link, address, findRoute(links, address)))).toEqual([0, -1, 0])
  expect(findRoute(links, ip('198.51.100.1'))).toBeUndefined()
})
