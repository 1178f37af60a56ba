import type { Ip, Mac } from '@clarion/inet'
import { expect, test } from '@jest/globals'
import type { LinkMember } from './member.ts'
import { StandIns } from './stand-ins.ts'

const [CLAIMED, OTHER] = ['192.0.2.100', '192.0.2.101'] as [Ip, Ip]
const LINK = 1

test('an address that a third MAC has claimed gets no new stand-in until the absence is over', () => {
  const standIns = new StandIns({ findPathTo: () => undefined, isLostByGossip: () => false, onEnd: () => {} })
  const absent = { node: 'b', boot: 'first', mac: 'b', beat: {}, kernel: { address: '192.0.2.12' } } as unknown as LinkMember
  for (const address of [CLAIMED, OTHER]) standIns.begin(LINK, address, absent, 0)
  standIns.hearLanClaim(LINK, CLAIMED, 'third' as Mac)

  standIns.release(LINK, CLAIMED)
  standIns.begin(LINK, CLAIMED, absent, 100)
  expect([standIns.endOf(LINK, CLAIMED), standIns.endOf(LINK, OTHER)]).toEqual(['AddressClaimed', undefined])

  for (const address of [CLAIMED, OTHER]) standIns.release(LINK, address)
  standIns.begin(LINK, CLAIMED, absent, 200)
  expect(standIns.endOf(LINK, CLAIMED)).toBeUndefined()
})
