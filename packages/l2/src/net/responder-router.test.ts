/** The frames for a router and for EVPN leaves, as they leave the responder. */
import { type Ip, isDrop } from '@clarion/inet'
import { ETHERTYPE_ARP, ETHERTYPE_IPV6 } from '@clarion/link/wire'
import { describe, expect, test } from '@jest/globals'
import { ip, mac } from '../../../inet/src/testing/addresses.ts'
import { answerArp } from '../rules/answer-arp.ts'
import { answerNdp } from '../rules/answer-ndp.ts'
import { createRateLimit } from '../rules/rate-limit.ts'
import { fakeSockets, link } from '../testing/fake-sockets.ts'
import { testResponder } from '../testing/test-responder.ts'
import { ARP_REPLY } from '../wire/arp.ts'
import { decodeArpFrame, encodeArpFrame } from '../wire/arp-frame.ts'
import { decodeNdpFrame, encodeNdpFrame } from '../wire/ndp.ts'
import type { ResponderOptions } from './responder.ts'

const [IPV4, IPV6] = [ip('10.0.0.40'), ip('2001:db8::40')]
const gateways = [ip('10.0.0.1'), ip('fe80::1')]
const addresses = [
  { ip: ip('10.0.0.11'), prefixLength: 16 },
  { ip: ip('fe80::11'), prefixLength: 64 },
  { ip: ip('2001:db8::11'), prefixLength: 64 },
]
const eth0 = link('eth0', 2, { addresses, gateways })
const ROUTER = { name: 'lan', mac: mac('02:00:00:00:00:01') }
const ROUTER_TABLE = new Map(gateways.map((gateway) => [gateway, 'all'] as const))
const many = (count: number) => Array.from({ length: count }, (_, i) => ip(`10.0.${1 + (i >> 8)}.${i & 255}`))

/** Names a frame, and makes the router's answer to it. */
function examine(bytes: Uint8Array): { form: string; from?: Ip; answer?: Uint8Array } {
  const toRouter = (from: Ip, answer: Uint8Array) => ({
    form: addresses.some((own) => own.ip === from) ? 'probe' : 'router',
    from,
    answer,
  })
  const [arp, ndp] = [decodeArpFrame(bytes), decodeNdpFrame(bytes)]
  if (!isDrop(ndp)) {
    const answer = answerNdp(ndp, ROUTER, ROUTER_TABLE)
    return isDrop(answer) ? { form: 'request' } : toRouter(ndp.source, encodeNdpFrame(answer))
  }
  if (isDrop(arp) || arp.arp.targetIp === '255.255.255.255') return { form: 'update' }
  const answer = answerArp(arp, ROUTER, ROUTER_TABLE)
  return isDrop(answer)
    ? { form: arp.arp.op === ARP_REPLY ? 'reply' : 'request' }
    : toRouter(arp.arp.senderIp, encodeArpFrame(answer))
}

function behindRouter(over: Partial<ResponderOptions> = {}) {
  const sockets = fakeSockets()
  const sent: { at: number; form: string }[] = []
  const router = { takes: (_form: string, _from?: Ip) => true, entries: new Set<Ip | undefined>() }
  const stage = testResponder({
    ...over,
    open: (at, options) => ({
      ...sockets.open(at, options),
      send(bytes) {
        const { form, from, answer } = examine(bytes)
        sent.push({ at: stage.clock.now(), form })
        if (!router.takes(form, from) || answer === undefined) return true
        if (form === 'router') router.entries.add(from)
        stage.clock.after(1, () => sockets.on('eth0', options.etherType).receive(answer))
        return true
      },
    }),
  })
  stage.responder.setLinks([eth0])
  const timesOf = (wanted: string) => sent.flatMap(({ at, form }) => (form === wanted ? at : []))
  return { ...stage, sockets, sent, router, timesOf, forms: () => sent.map(({ form }) => form).join(' ') }
}

describe.each([
  [IPV4, ETHERTYPE_ARP, gateways[0], 'request router update reply', 'request update request update request reply'],
  [IPV6, ETHERTYPE_IPV6, gateways[1], 'request router update', 'request update request request update request'],
])('%s', (address, etherType, gateway, firstRound, laterRounds) => {
  test('has ten frames at most if the router answers, and the answer ends no update', async () => {
    const { responder, clock, forms, timesOf, drops } = behindRouter()
    responder.announce(address, 'all')
    await clock.pass(120_000)
    expect(forms()).toBe(`${firstRound} ${laterRounds}`)
    expect([timesOf('router'), timesOf('update'), drops.size]).toEqual([[5], [5, 1_100, 3_300], 0])
  })

  test('is repeated with a back-off for a minute, reported, and then repeated with the refresh until it is answered', async () => {
    const { responder, clock, router, timesOf } = behindRouter({ refreshMs: 180_000 })
    router.takes = (form) => form === 'probe'
    responder.announce(address, 'all')
    await clock.pass(7_000)
    expect(responder.announcements.listIgnored()).toEqual([])
    await clock.pass(1_000)
    expect(responder.announcements.listIgnored()).toEqual([{ link: 'eth0', address, router: gateway }])
    await clock.pass(100_000)
    router.takes = () => true
    await clock.pass(600_000)
    expect(timesOf('router')).toEqual([
      5, 505, 1_205, 2_305, 4_205, 7_705, 14_405, 22_705, 31_005, 39_305, 47_605, 55_905, 180_000,
    ])
    expect(responder.announcements.listIgnored()).toEqual([])
  })

  test('is neither repeated nor reported while the router is dead, and reaches it after its return', async () => {
    const { responder, clock, router, timesOf } = behindRouter()
    router.takes = () => false
    responder.announce(address, 'all')
    await clock.pass(30_000)
    expect([timesOf('router'), timesOf('probe').length, responder.announcements.listIgnored()]).toEqual([[5], 7, []])
    router.takes = () => true
    await clock.pass(9_000)
    expect(router.entries).toEqual(new Set([address]))
  })

  test('gets only its first frame from a speaker that may be cut off, and the router is not blamed', async () => {
    let mayRepeat = false
    const { responder, clock, router, forms } = behindRouter({ mayRepeat: () => mayRepeat })
    responder.announce(address, 'all')
    await clock.pass(30_000)
    expect([forms().replaceAll(' probe', ''), responder.announcements.listIgnored()]).toEqual(['request', []])
    mayRepeat = true
    await clock.pass(9_000)
    expect(router.entries).toEqual(new Set([address]))
  })

  test('reaches the router and the leaves again with a correction', async () => {
    const { responder, clock, sent, forms } = behindRouter()
    responder.announce(address, 'all')
    await clock.pass(10_000)
    sent.length = 0
    responder.announcements.repeatOnce(address)
    await clock.pass(10_000)
    expect(forms()).toBe(firstRound)
  })

  test('reaches a router whose route comes later, once', async () => {
    const { responder, clock, timesOf } = behindRouter()
    responder.setLinks([{ ...eth0, gateways: [] }])
    responder.announce(address, 'all')
    for (let change = 0; change < 3; change++) {
      await clock.pass(10_000)
      responder.setLinks([eth0])
    }
    expect(timesOf('router')).toEqual([11_105])
  })

  type Stage = ReturnType<typeof behindRouter>
  test.each<[string, (stage: Stage) => void]>([
    ['it is withdrawn', ({ responder }) => responder.withdraw(address)],
    ['the speaker leaves', ({ responder }) => responder.quiet()],
    ['the speaker becomes a stand-in', ({ responder }) => responder.announce(address, 'all', new Map([['eth0', ROUTER.mac]]))],
    ['the carrier is lost', ({ responder }) => responder.setLinks([{ ...eth0, carrier: false }])],
    ['the route is gone', ({ responder }) => responder.setLinks([{ ...eth0, gateways: [] }])],
    ['the socket is lost', ({ sockets }) => sockets.on('eth0', etherType).options.onClosed('gone')],
  ])('has no more requests and no report when %s', async (_, change) => {
    const stage = behindRouter()
    stage.router.takes = (form) => form === 'probe'
    stage.responder.announce(address, 'all')
    await stage.clock.pass(14_200) // A probe is under way.
    change(stage)
    stage.sent.length = 0
    await stage.clock.pass(60_000)
    expect([stage.sent, stage.responder.announcements.listIgnored()]).toEqual([[], []])
  })
})

test.each([
  [60, 4_000],
  [400, 16_000],
])('a router that takes 30 frames a second acknowledges %i addresses within %i ms, and is not reported', async (count, ms) => {
  const { responder, clock, router } = behindRouter()
  const limit = createRateLimit(30, 10)
  router.takes = () => limit.take(clock.now())
  for (const address of many(count)) responder.announce(address, 'all')
  while (clock.now() < ms) {
    await clock.pass(500)
    expect(responder.announcements.listIgnored()).toEqual([])
  }
  expect(router.entries.size).toBe(count)
})

test('one filtered address is reported alone, and does not hold up the rounds of the others', async () => {
  const { responder, clock, router, timesOf } = behindRouter()
  router.takes = (_, from) => from !== IPV4
  for (const address of [IPV4, ...many(1)]) responder.announce(address, 'all')
  await clock.pass(15_000)
  expect(responder.announcements.listIgnored().map(({ address }) => address)).toEqual([IPV4])
  expect(timesOf('request').at(-1)).toBeLessThan(4_500)
})

test('a takeover of 2,000 addresses creates 512 entries, for the first ones, and the refresh adds none', async () => {
  const { responder, clock, router, sent } = behindRouter({ refreshMs: 180_000 })
  for (const address of many(2_000)) responder.announce(address, 'all')
  await clock.pass(300_000)
  expect([...router.entries]).toEqual(many(512))
  expect(sent.length).toBeGreaterThan(18_000)
})

test('an IPv6 address beyond the bound gets no router solicitation either', async () => {
  const { responder, clock, forms } = behindRouter({ maxRouterEntries: () => 0 })
  responder.announce(IPV6, 'all')
  await clock.pass(10_000)
  expect(forms()).toBe('request request request request request')
})

test('a router that lacks the IPv6 prefix of the pool is not reported, until it answers the node in that prefix', async () => {
  const { responder, clock, router } = behindRouter()
  router.takes = (_, from) => from === 'fe80::11'
  responder.announce(IPV6, 'all')
  await clock.pass(30_000)
  expect(responder.announcements.listIgnored()).toEqual([])
  router.takes = (form) => form === 'probe'
  await clock.pass(10_000)
  expect(responder.announcements.listIgnored()).toMatchObject([{ address: IPV6 }])
})

test.each([
  [IPV4, 3],
  [IPV6, 0],
])('on a plain link %s gets %i updates, and its request to the router', async (address, updates) => {
  const { responder, clock, timesOf } = behindRouter({ isPlain: () => true })
  responder.announce(address, 'all')
  await clock.pass(10_000)
  expect([timesOf('update').length, timesOf('router').length]).toEqual([updates, 1])
})

test.each([
  [true, '192.0.0.8'],
  [false, '0.0.0.0'],
])('a link without an address repeats a lost request; the router answers the dummy address: %s', async (answers, sender) => {
  const { responder, clock, router } = behindRouter({ answersDummy: () => answers })
  responder.setLinks([{ ...eth0, addresses: [], routed: addresses }])
  router.takes = () => false
  responder.announce(IPV4, 'all')
  await clock.pass(30_000)
  router.takes = () => true
  await clock.pass(9_000)
  expect([...router.entries]).toEqual([sender, IPV4])
})
