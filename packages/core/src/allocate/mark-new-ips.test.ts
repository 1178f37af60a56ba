import type { Mac } from '@clarion/inet'
import { expect, test } from '@jest/globals'
import { ip } from '../../../inet/src/testing/addresses.ts'
import { rebuildAddressIndex } from '../addresses/rebuild-index.ts'
import type { DeclinedIp } from '../facts.ts'
import { markNewIps } from './mark-new-ips.ts'
import { claim, pool, service } from './testing/views.ts'

const [TAKEN, NEXT] = [ip('192.0.2.1'), ip('192.0.2.2')]

test.each<[string, readonly DeclinedIp[], unknown]>([
  ['is new if the sharer has declined it', [{ ip: TAKEN, mac: '02:00:00:00:00:99' as Mac }], [TAKEN]],
  ['is known to clients otherwise', [], undefined],
])('an address whose claim still lists a sharer that has left %s', (_, declined, marked) => {
  const web = { ...service({ name: 'web', ips: [NEXT], from: 'lan' }), ips: [NEXT], newIps: { ips: [NEXT], at: 0, declined } }
  const dns = service({ name: 'dns' })
  const index = rebuildAddressIndex({
    services: new Map([web, dns].map((view) => [view.key, view])),
    claims: new Map([[TAKEN, claim(TAKEN, web)]]),
    namespaces: new Map(),
    config: { pools: [pool('lan', ['192.0.2.0/29'])], l2Advertisements: [], bgp: undefined },
    lbClass: undefined,
  })
  const granted = {
    decision: 'Granted',
    ips: [TAKEN],
    pool: 'lan',
    how: 'Automatic',
    additional: undefined,
    lost: undefined,
  } as const
  expect(markNewIps(dns, granted, [], index, 0)?.ips).toEqual(marked)
})
