import { BROADCAST_MAC, type Ip, type Mac } from '@clarion/inet'
import type { Link } from '@clarion/link/rules'
import { expect, test } from '@jest/globals'
import { ARP_REPLY, ARP_REQUEST } from '../wire/arp.ts'
import { type ArpFrame, decodeArpFrame } from '../wire/arp-frame.ts'
import { questionOf, questionToHost, quietQuestionOf, signatureOf } from './question.ts'

const [VIP, OWNER, SIGNATURE] = ['192.0.2.40' as Ip, '02:00:00:00:00:12' as Mac, '02:aa:bb:cc:dd:ee' as Mac]
const LINK = { mac: '02:00:00:00:00:11', addresses: [{ ip: '192.0.2.11', prefixLength: 24 }] } as unknown as Link

test.each([
  ['a probe', '0.0.0.0', quietQuestionOf(LINK, VIP, SIGNATURE)],
  ['a request without an own address', '0.0.0.0', questionToHost('all', { ...LINK, addresses: [] }, VIP, SIGNATURE)],
  ['a request to all', '192.0.2.11', questionToHost('all', LINK, VIP, SIGNATURE)],
  ['a request to one MAC', '192.0.2.11', questionToHost(OWNER, LINK, VIP, SIGNATURE)],
])('%s comes from %s and carries the signature', (_, sender, bytes) => {
  const frame = decodeArpFrame(bytes) as ArpFrame
  expect([frame.arp.senderIp, signatureOf(frame)]).toEqual([sender, SIGNATURE])
})

test.each([
  ['a request with an empty target MAC', BROADCAST_MAC, ARP_REQUEST, '00:00:00:00:00:00' as Mac],
  ['a request that names the broadcast address', OWNER, ARP_REQUEST, BROADCAST_MAC],
  ['a refresh that names the owner', OWNER, ARP_REQUEST, OWNER],
  ['a reply', BROADCAST_MAC, ARP_REPLY, OWNER],
])('%s has no signature', (_, destination, op, targetMac) => {
  const { arp } = decodeArpFrame(questionOf(LINK, VIP)) as ArpFrame
  expect(signatureOf({ destination, arp: { ...arp, op, targetMac } })).toBeUndefined()
})
