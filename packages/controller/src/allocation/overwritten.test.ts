import { CILIUM_IPAM, readOverwriter, type ServiceView } from '@clarion/core'
import { expect, test } from '@jest/globals'
import { statusOverwritten } from './overwritten.ts'

test.each([
  ['k3s', /^k3s replaces .*disable it for this Service/],
  [CILIUM_IPAM.manager, /^Cilium’s address management .*defaultLBServiceIPAM=none/],
])('the event names the writer %s and its remedy, and the commands can read it', (statusWriter, expected) => {
  const { message } = statusOverwritten({ key: 'shop/web', uid: '1', statusWriter } as ServiceView, 'the addresses')
  expect(message).toMatch(expected)
  expect(readOverwriter(message)).toBe(statusWriter)
})
