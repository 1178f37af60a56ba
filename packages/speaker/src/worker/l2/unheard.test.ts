import type { TableEntry } from '@clarion/core'
import type { Link } from '@clarion/link/rules'
import { systemClock } from '@clarion/program'
import { expect, test } from '@jest/globals'
import { ip } from '../../../../inet/src/testing/addresses.ts'
import { aLink } from '../../../../link/src/testing/links.ts'
import { subnetOf } from '../gossip/meta.ts'
import { REPORT_UNHEARD_AFTER_MS } from './timing.ts'
import { Unheard, type UnheardDeps } from './unheard.ts'

const LAN = aLink({ addresses: [{ ip: ip('192.0.2.11'), prefixLength: 24 }] })
const NAT = aLink({ index: 3, name: 'nat', addresses: [{ ip: ip('10.0.2.15'), prefixLength: 24 }], gateways: [ip('10.0.2.2')] })

/** n2 has a NIC in the subnet of each link, and is heard on none. */
function listReported(links: readonly Link[], text: string, interfaces: TableEntry['interfaces']): readonly string[] {
  const address = ip(text)
  let now = 0
  const unheard = new Unheard({
    clock: { ...systemClock, now: () => now },
    links: { withHeartbeats: links },
    speakers: {
      others: () => new Map([[2, 'n2']]),
      sendsHeartbeats: () => true,
      nicsOf: () => links.map((link) => ({ subnet: subnetOf(link) })),
    },
    election: {
      table: new Map([[address, { address, interfaces, candidates: ['n2'] }]]),
      rules: { heldOn: () => [address] },
      livesOn: () => false,
    },
  } as unknown as UnheardDeps)
  unheard.read()
  now += REPORT_UNHEARD_AFTER_MS
  return unheard.read().map((member) => member.interface)
}

test('a member counts as unheard only on links where clients may ask', () => {
  expect(listReported([LAN, NAT], '192.0.2.128', 'all')).toEqual([LAN.name])
  expect(listReported([LAN, NAT], '203.0.113.1', 'all')).toEqual(['nat'])
  expect(listReported([LAN, NAT], '192.0.2.128', [LAN.name, 'nat'])).toEqual([LAN.name, 'nat'])
})
