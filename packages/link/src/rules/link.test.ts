import { expect, test } from '@jest/globals'
import { ip } from '../../../inet/src/testing/addresses.ts'
import { aLink } from '../testing/links.ts'
import { mapAddresses } from './link.ts'

test('the address of a node belongs to its NIC, although kube-ipvs0 repeats it', () => {
  const addresses = [{ ip: ip('192.0.2.1'), prefixLength: 24 }]
  const links = ['eth0', 'kube-ipvs0'].map((name) => aLink({ name, addresses }))
  expect([...mapAddresses(links)]).toEqual([['192.0.2.1', 'eth0']])
})
