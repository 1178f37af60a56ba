import { isDrop } from '@clarion/inet'
import { LinkFault } from '@clarion/link/net'
import { ETHERTYPE_IPV6 } from '@clarion/link/wire'
import { expect, test } from '@jest/globals'
import { ip, mac } from '../../../inet/src/testing/addresses.ts'
import { ndpAnnouncement, ndpProbe } from '../rules/answer-ndp.ts'
import { link } from '../testing/fake-sockets.ts'
import { testResponder } from '../testing/test-responder.ts'
import { decodeNdpFrame, encodeNdpFrame, solicitedNodeGroup } from '../wire/ndp.ts'

const VIP = ip('2001:db8::12:3456')
const SHARING = ip('2001:db8:1::12:3456') // the same last three bytes
const CLIENT = mac('02:00:00:00:00:99')
const GROUP = solicitedNodeGroup(VIP).mac
const eth0 = link('eth0', 1)

const asked = encodeNdpFrame({ ...ndpProbe(VIP, CLIENT), source: ip('2001:db8::99'), linkMac: CLIENT })
const sent = (frames: readonly Uint8Array[]) =>
  frames.map((bytes) => {
    const frame = decodeNdpFrame(bytes)
    if (isDrop(frame)) throw new Error(frame.drop)
    return frame
  })

function answering() {
  const made = testResponder()
  made.responder.setLinks([eth0])
  made.responder.announce(VIP, 'all')
  return { ...made, socket: made.sockets.on('eth0', ETHERTYPE_IPV6) }
}

test('an IPv6 address is announced five times, by one frame each', () => {
  const { clock, socket, announced } = answering()
  clock.advance(60_000)
  expect(sent(socket.sent)).toEqual(Array(5).fill(ndpAnnouncement(VIP, eth0.mac)))
  expect(announced.map(([at]) => at)).toEqual([0, 1_100, 2_200, 3_300, 4_400])
})

test('a solicitation is answered to its sender; once the speaker is quiet, its answer lets a successor’s win', () => {
  const { responder, socket, answered } = answering()
  socket.sent.length = 0
  socket.receive(asked)
  responder.quiet()
  socket.receive(asked)
  const answer = { ...ndpAnnouncement(VIP, eth0.mac), destinationMac: CLIENT, destination: '2001:db8::99', solicited: true }
  expect(sent(socket.sent)).toEqual([answer, { ...answer, override: false }])
  expect(answered).toEqual([
    [VIP, 'eth0'],
    [VIP, 'eth0'],
  ])
})

test('the group of an address is joined while an address needs it, and again on a new socket', () => {
  const { responder, clock, sockets, socket } = answering()
  responder.announce(SHARING, 'all')
  clock.advance(1)
  expect([...socket.groups]).toEqual([GROUP])
  responder.withdraw(VIP)
  expect([...socket.groups]).toEqual([GROUP])
  socket.options.onClosed('eth0 is gone')
  responder.setLinks([eth0])
  clock.advance(1)
  const next = sockets.on('eth0', ETHERTYPE_IPV6)
  expect(next).not.toBe(socket)
  expect([...next.groups]).toEqual([GROUP])
  responder.withdraw(SHARING)
  expect([...next.groups]).toEqual([])
})

test('the group is joined again when the MTU was too small for IPv6: the kernel forgets it then', () => {
  const { responder, clock, sockets, socket } = answering()
  for (const mtu of [1_200, 9_000]) responder.setLinks([{ ...eth0, mtu }])
  clock.advance(1)
  const next = sockets.on('eth0', ETHERTYPE_IPV6)
  expect([next === socket, ...next.groups]).toEqual([false, GROUP])
  responder.setLinks([eth0])
  expect(sockets.on('eth0', ETHERTYPE_IPV6)).toBe(next)
})

test('a refused group is a fault; announcements go on', () => {
  const { clock, socket, faults } = answering()
  for (const group of socket.groups) socket.options.onJoined?.(group, new LinkFault('SOCKET_REFUSED', 'ENOMEM'))
  clock.advance(10_000)
  expect([faults, socket.sent.length]).toEqual([[['eth0', 'ENOMEM']], 5])
})

test('another machine with the address is noticed, and found by a request', async () => {
  const { responder, clock, socket, foreign } = answering()
  const theirs = encodeNdpFrame(ndpAnnouncement(VIP, CLIENT))
  socket.receive(theirs)
  expect(foreign).toEqual([{ address: VIP, mac: CLIENT, link: 'eth0' }])
  const taken = responder.questions.findConflicts([VIP, SHARING])
  expect(sent(socket.sent).filter(({ kind }) => kind === 'solicitation')).toEqual([
    ndpProbe(VIP, eth0.mac),
    ndpProbe(SHARING, eth0.mac),
  ])
  socket.receive(theirs)
  clock.advance(20)
  socket.receive(theirs) // It confirms its answer.
  clock.advance(300)
  expect(new Set((await taken).keys())).toEqual(new Set([VIP]))
})

test('one family continues when the other has no socket', () => {
  const { responder, socket, faults } = answering()
  const VIP4 = ip('192.0.2.40')
  responder.announce(VIP4, 'all')
  socket.options.onClosed('no IPv6 here')
  expect([...responder.answering().keys()]).toEqual([VIP4])
  expect(faults).toEqual([['eth0', 'no IPv6 here']])
})
