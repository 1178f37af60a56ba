import type { Ip } from '@clarion/inet'
import { expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import type { FromWorker } from '../../protocol.ts'
import type { Cause } from './causes.ts'
import { Outages } from './outages.ts'

const VIP = '192.0.2.40' as Ip
const LOST: Cause = { because: 'MemberLost', link: 'eth0', silentMs: 350 }

/** The frames for eth0 go out 400 and 800 ms after the causes. */
function measure(...causes: readonly Cause[]): readonly FromWorker[] {
  const [clock, reports] = [virtualClock(), [] as FromWorker[]]
  const outages = new Outages(clock, (message) => reports.push(message))
  for (const cause of causes) outages.noteCause(VIP, cause)
  for (const link of ['eth1', 'eth0', 'eth0']) {
    outages.noteAnnounced(VIP, link)
    clock.advance(400)
  }
  return reports
}

test('an outage lasts until the first frame on the link of the takeover', () => {
  expect(measure(LOST)).toEqual([{ type: 'outages', outagesMs: new Map([[VIP, 750]]) }])
})

test('no outage is reported without a last heartbeat, or after this node has stopped', () => {
  expect(measure({ ...LOST, silentMs: undefined })).toEqual([])
  expect(measure({ ...LOST, silentMs: Number.POSITIVE_INFINITY })).toEqual([])
  expect(measure(LOST, { because: 'AnotherHolds', link: 'eth0' })).toEqual([])
})
