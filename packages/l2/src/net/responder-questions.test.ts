/** Requests of the responder to the LAN, and its regular announcements. */
import type { Ip, Mac } from '@clarion/inet'
import { ETHERTYPE_ARP, ETHERTYPE_IPV6 } from '@clarion/link/wire'
import { describe, expect, test } from '@jest/globals'
import { ip, mac } from '../../../inet/src/testing/addresses.ts'
import { ndpAnnouncement } from '../rules/answer-ndp.ts'
import { answer, read } from '../testing/client.ts'
import { link } from '../testing/fake-sockets.ts'
import { testResponder } from '../testing/test-responder.ts'
import { encodeArpFrame } from '../wire/arp-frame.ts'
import { decodeNdpFrame, encodeNdpFrame } from '../wire/ndp.ts'

const [IPV4, IPV6] = [ip('192.0.2.40'), ip('2001:db8::40')]
const addresses = [
  { ip: ip('fe80::1'), prefixLength: 64 },
  { ip: ip('192.0.2.11'), prefixLength: 24 },
  { ip: ip('2001:db8::11'), prefixLength: 64 },
]
const [eth0, eth1] = [link('eth0', 1, { addresses }), link('eth1', 2)]
const STRANGER = mac('02:00:00:00:00:99')
const SOLICITED = { solicited: true, destination: ip('2001:db8::11'), destinationMac: eth0.mac }
const claims = (address: Ip, by: Mac) =>
  address === IPV4 ? encodeArpFrame(answer(address, by)) : encodeNdpFrame({ ...ndpAnnouncement(address, by), ...SOLICITED })

describe.each([
  [IPV4, ETHERTYPE_ARP],
  [IPV6, ETHERTYPE_IPV6],
])('who has %s?', (address, etherType) => {
  test('is requested on one link, and every machine that answers there counts except this one', async () => {
    const { responder, sockets, clock } = testResponder()
    responder.setLinks([eth0, eth1])
    const answers = responder.questions.whoHas([address], 'eth0')
    expect([sockets.on('eth0', etherType).sent, sockets.on('eth1', etherType).sent].map(({ length }) => length)).toEqual([1, 0])
    for (const by of [STRANGER, CLONE, eth1.mac]) sockets.on('eth0', etherType).receive(claims(address, by))
    sockets.on('eth1', etherType).receive(claims(address, mac('02:00:00:00:00:98')))
    clock.advance(300)
    expect(await answers).toEqual(new Map([[address, new Map([STRANGER, CLONE].map((mac) => [mac, 'eth0']))]]))
  })
})

test('who has the same address? A proxy of neighbour discovery has not; 200 ms are enough', async () => {
  const { responder, sockets, clock } = testResponder()
  responder.setLinks([eth0])
  const answers = responder.questions.findConflicts([IPV4, IPV6])
  const [arp, ndp] = [sockets.on('eth0', ETHERTYPE_ARP), sockets.on('eth0', ETHERTYPE_IPV6)]
  expect([arp.sent.length, ndp.sent.length]).toEqual([1, 1])
  // The answer to a question from `::` goes to all nodes: clients would believe the other machine.
  expect(Object(decodeNdpFrame(ndp.sent[0] ?? new Uint8Array())).source).toBe('2001:db8::11')
  arp.receive(claims(IPV4, STRANGER))
  ndp.receive(encodeNdpFrame({ ...ndpAnnouncement(IPV6, CLONE, false), ...SOLICITED }))
  ndp.receive(claims(IPV6, STRANGER))
  clock.advance(20)
  expect(read(arp.sent[1] ?? new Uint8Array())).toMatchObject({
    destination: STRANGER,
    arp: { senderIp: '0.0.0.0', targetIp: IPV4 },
  })
  arp.receive(claims(IPV4, STRANGER))
  clock.advance(180)
  const own = new Map([[STRANGER, 'eth0']])
  expect(await answers).toEqual(new Map([IPV4, IPV6].map((address) => [address, own])))
})
const CLONE = mac('02:00:00:00:00:97')

test.each([
  [IPV4, ETHERTYPE_ARP],
  [IPV6, ETHERTYPE_IPV6],
])(
  'an answer for %s from the cache of a switch is no conflict and no foreign claim, but a client would get it',
  async (address, etherType) => {
    const { responder, sockets, clock, foreign } = testResponder()
    responder.setLinks([eth0])
    responder.announce(address, 'all')
    const [conflicts, asClient] = [responder.questions.findConflicts([address]), responder.questions.whoHas([address], 'eth0')]
    for (const _ of [conflicts, asClient]) sockets.on('eth0', etherType).receive(claims(address, STRANGER))
    clock.advance(300)
    expect([(await conflicts).size, (await asClient).size, foreign]).toEqual([0, 1, []])
  },
)

test('requests for announced addresses leave the filter as it is: with thousands of addresses a new one costs time', async () => {
  const { responder, sockets, clock } = testResponder()
  responder.setLinks([eth0])
  for (const address of [IPV4, IPV6]) responder.announce(address, 'all')
  clock.advance(1_000)
  const filters = () => [ETHERTYPE_ARP, ETHERTYPE_IPV6].map((etherType) => sockets.on('eth0', etherType).match)
  const [arp, ndp] = filters()
  expect(arp).toMatchObject({ width: 4 })
  const answers = responder.questions.findConflicts([IPV4, IPV6])
  sockets.on('eth0').receive(claims(IPV4, STRANGER))
  clock.advance(20)
  sockets.on('eth0').receive(claims(IPV4, STRANGER))
  clock.advance(1_000)
  expect(await answers).toEqual(new Map([[IPV4, new Map([[STRANGER, 'eth0']])]]))
  clock.advance(1_000)
  const now = filters()
  expect([now[0] === arp, now[1] === ndp]).toEqual([true, true])
})

test('a request comes from an address of the requested network; without one it is a probe', () => {
  const { responder, sockets } = testResponder()
  responder.setLinks([eth0, eth1])
  for (const name of ['eth0', 'eth1']) void responder.questions.whoHas([IPV4, IPV6], name)
  const asked = (name: string) => [
    read(sockets.on(name).sent[0] ?? new Uint8Array()).arp.senderIp,
    Object(decodeNdpFrame(sockets.on(name, ETHERTYPE_IPV6).sent[0] ?? new Uint8Array())).source,
  ]
  expect([asked('eth0'), asked('eth1')]).toEqual([
    ['192.0.2.11', '2001:db8::11'],
    ['0.0.0.0', '::'],
  ])
})

test('a request never comes from the requested address, which an interface of this node may have: it would announce it', () => {
  const { responder, sockets } = testResponder()
  const left = [IPV6, IPV4].map((ip) => ({ ip, prefixLength: ip === IPV4 ? 32 : 128 }))
  const elsewhere = { ip: ip('198.51.100.11'), prefixLength: 24 }
  responder.setLinks([link('eth0', 1, { addresses: [...left, elsewhere, ...addresses.slice(0, 1)] })])
  void responder.questions.whoHas([IPV4, IPV6], 'eth0')
  expect(read(sockets.on('eth0').sent[0] ?? new Uint8Array()).arp.senderIp).toBe('0.0.0.0')
  expect(Object(decodeNdpFrame(sockets.on('eth0', ETHERTYPE_IPV6).sent[0] ?? new Uint8Array())).source).toBe('fe80::1')
})

test('a link that may not repeat gets the first frame of an announcement, and of each correction', () => {
  const { responder, clock, announced } = testResponder({ mayRepeat: () => false })
  responder.setLinks([eth0])
  responder.announce(IPV4, 'all')
  clock.advance(2_000)
  expect(announced).toHaveLength(1)
  responder.announcements.repeatOnce(IPV4)
  clock.advance(10_000)
  expect(announced).toHaveLength(2)
})

describe('refreshing', () => {
  const MINUTES = 60_000
  const refreshing = (arrives: boolean) => {
    const stage = testResponder({ refreshMs: 3 * MINUTES, mayRepeat: () => arrives })
    stage.responder.setLinks([eth0])
    for (const address of [IPV4, IPV6]) stage.responder.announce(address, 'all')
    stage.clock.advance(MINUTES)
    stage.announced.length = 0
    return stage
  }
  test('announces each address once in three minutes, in both forms of ARP', () => {
    const { clock, announced } = refreshing(true)
    clock.advance(3 * MINUTES)
    expect(announced.map(([, address]) => address)).toEqual([IPV4, IPV4, IPV6])
  })
  test('announces nothing if no frame arrives, and nothing once this speaker is leaving', () => {
    const deaf = refreshing(false)
    deaf.clock.advance(10 * MINUTES)
    const leaving = refreshing(true)
    leaving.responder.quiet()
    leaving.clock.advance(10 * MINUTES)
    expect([deaf.announced, leaving.announced]).toEqual([[], []])
  })
  test('takes a quarter of the budget at most, for any number of addresses', () => {
    const { responder, clock, announced } = refreshing(true)
    for (let i = 0; i < 5_000; i++) responder.announce(ip(`10.0.${i >> 8}.${i & 255}`), 'all')
    clock.advance(20 * MINUTES) // the rounds of the takeover
    announced.length = 0
    clock.advance(MINUTES)
    expect(announced.length).toBeGreaterThan(1_400)
    expect(announced.length).toBeLessThanOrEqual(1_500) // of 100 frames a second
  })
})
