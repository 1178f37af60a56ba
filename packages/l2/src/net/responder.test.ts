import type { Clock } from '@clarion/link/net'
import { describe, expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import { ip, mac } from '../../../inet/src/testing/addresses.ts'
import { announcement } from '../rules/announcement.ts'
import { answer, CLIENT, read, request } from '../testing/client.ts'
import { link } from '../testing/fake-sockets.ts'
import { testResponder } from '../testing/test-responder.ts'
import { encodeArpFrame } from '../wire/arp-frame.ts'

const [VIP, OTHER] = [ip('192.0.2.40'), ip('192.0.2.41')]
const [eth0, eth1] = [link('eth0', 1), link('eth1', 2)]
const ROUNDS = [0, 1_100, 2_200, 3_300, 4_400]

describe('answering', () => {
  test('begins with announce, in the same turn, and ends with withdraw', () => {
    const { responder, sockets, answered, drops } = testResponder()
    responder.setLinks([eth0])
    const socket = sockets.on('eth0')
    socket.receive(request(VIP))
    expect(drops).toEqual(new Map([['frame-not-matched', 1]]))
    responder.announce(VIP, 'all')
    socket.sent.length = 0
    socket.receive(request(VIP))
    expect(socket.sent.map(read)).toEqual([answer(VIP, eth0.mac)])
    expect(answered).toEqual([[VIP, 'eth0']])
    responder.withdraw(VIP)
    socket.receive(request(VIP))
    expect(socket.sent).toHaveLength(1)
    expect(drops.get('arp-not-announced')).toBe(1)
  })
  test('continues when the filter has been narrowed to the announced addresses', () => {
    const { responder, sockets, clock, drops } = testResponder()
    responder.setLinks([eth0])
    responder.announce(VIP, 'all')
    responder.announce(OTHER, 'all')
    expect(sockets.on('eth0').match).toBeUndefined()
    clock.advance(550)
    expect(sockets.on('eth0').match).toMatchObject({
      width: 4,
      set: [Uint8Array.of(192, 0, 2, 40), Uint8Array.of(192, 0, 2, 41)],
    })
    responder.withdraw(OTHER)
    clock.advance(550)
    sockets.on('eth0').receive(request(OTHER))
    expect(drops).toEqual(new Map([['frame-not-matched', 1]]))
    sockets.on('eth0').receive(request(VIP))
    expect(sockets.on('eth0').sent.map(read)).toContainEqual(answer(VIP, eth0.mac))
  })
  test('an address that comes just before the filter is narrowed is included', () => {
    const { responder, sockets, clock } = testResponder()
    responder.setLinks([eth0])
    responder.announce(VIP, 'all')
    clock.advance(50)
    responder.withdraw(VIP)
    responder.announce(OTHER, 'all')
    sockets.on('eth0').receive(request(OTHER))
    expect(sockets.on('eth0').sent.map(read)).toContainEqual(answer(OTHER, eth0.mac))
  })
  test('also reaches a client that refreshes its entry with the MAC of a NIC: a bond in balance-alb gives each client one of them', () => {
    const { responder, sockets, drops } = testResponder()
    const nic = link('eth1', 7, { master: eth0.index })
    responder.setLinks([eth0], [nic])
    responder.quiet()
    responder.announce(VIP, 'all')
    for (const destination of [nic.mac, mac('02:00:00:00:00:77')]) sockets.on('eth0').receive(request(VIP, destination))
    expect(sockets.on('eth0').sent.map(read)).toEqual([answer(VIP, eth0.mac)])
    expect(drops).toEqual(new Map([['arp-not-sent-to-us', 1]]))
  })
  test('happens on the named links only', () => {
    const { responder, sockets, drops } = testResponder()
    responder.setLinks([eth0, eth1])
    responder.announce(VIP, ['eth1'])
    responder.announce(OTHER, 'all') // opens the filter of both
    for (const name of ['eth0', 'eth1']) sockets.on(name).receive(request(VIP))
    expect(drops).toEqual(new Map([['arp-announced-on-other-links', 1]]))
    expect(sockets.on('eth1').sent.map(read)).toContainEqual(answer(VIP, eth1.mac))
    expect(responder.answering()).toEqual(
      new Map([
        [VIP, ['eth1']],
        [OTHER, ['eth0', 'eth1']],
      ]),
    )
  })
  test('on a link without a carrier nothing is answered, whatever comes in', () => {
    const { responder, sockets, drops } = testResponder()
    responder.setLinks([{ ...eth0, carrier: false }])
    responder.announce(VIP, 'all')
    sockets.on('eth0').receive(request(VIP))
    expect([sockets.on('eth0').sent, drops]).toEqual([[], new Map([['arp-link-without-carrier', 1]])])
  })
  test('a request is not answered if earlier frames show that another node has the address', () => {
    let isTaken = false
    const { responder, sockets, drops } = testResponder({
      beforeAnswer() {
        if (isTaken) responder.withdraw(VIP)
      },
    })
    responder.setLinks([eth0])
    responder.announce(VIP, 'all')
    sockets.on('eth0').sent.length = 0
    sockets.on('eth0').receive(request(VIP))
    isTaken = true
    sockets.on('eth0').receive(request(VIP))
    expect([sockets.on('eth0').sent.map(read), drops]).toEqual([[answer(VIP, eth0.mac)], new Map([['arp-not-announced', 1]])])
  })
  test('an answer that the kernel refuses is not counted', () => {
    const { responder, sockets, answered, drops } = testResponder()
    responder.setLinks([eth0])
    responder.announce(VIP, 'all')
    sockets.on('eth0').takes = false
    sockets.on('eth0').receive(request(VIP))
    expect(answered).toEqual([])
    expect(drops).toEqual(new Map([['arp-answer-not-sent', 1]]))
  })
})

describe('announcing', () => {
  test('announces the address five times, by request and by reply', () => {
    const { responder, sockets, clock, announced } = testResponder()
    responder.setLinks([eth0])
    responder.announce(VIP, 'all')
    expect(announced).toHaveLength(2) // at once, without a timer
    clock.advance(60_000)
    expect(announced).toEqual(
      ROUNDS.flatMap((at) => [
        [at, VIP, 'eth0'],
        [at, VIP, 'eth0'],
      ]),
    )
    const round = (['request', 'reply'] as const).map((form) => announcement(form, VIP, eth0.mac))
    expect(sockets.on('eth0').sent.map(read)).toEqual([...round, ...round, ...round, ...round, ...round])
    expect(clock.waiting()).toBe(0)
  })
  test('announces again on request, on the links of the address; an address that is not announced stays silent', () => {
    const { responder, clock, announced } = testResponder()
    responder.setLinks([eth0, eth1])
    responder.announce(VIP, ['eth1'])
    clock.advance(60_000)
    announced.length = 0
    responder.announcements.repeat(VIP)
    responder.announcements.repeat(OTHER)
    clock.advance(60_000)
    expect(announced).toEqual(
      ROUNDS.flatMap((at) => [
        [60_000 + at, VIP, 'eth1'],
        [60_000 + at, VIP, 'eth1'],
      ]),
    )
  })
  test('the same call again does nothing; with more links it announces there', () => {
    const { responder, clock, announced } = testResponder()
    responder.setLinks([eth0, eth1])
    responder.announce(VIP, ['eth0'])
    clock.advance(60_000)
    announced.length = 0
    responder.announce(VIP, ['eth0'])
    clock.advance(60_000)
    expect(announced).toEqual([])
    responder.announce(VIP, 'all')
    clock.advance(60_000)
    expect(announced.map(([, , name]) => name)).toEqual(Array(10).fill('eth1'))
  })
  test('stops with withdraw, and on a link that is no longer named', () => {
    const { responder, clock, announced } = testResponder()
    responder.setLinks([eth0, eth1])
    responder.announce(VIP, 'all')
    clock.advance(1_200)
    announced.length = 0
    responder.announce(VIP, ['eth1'])
    clock.advance(1_200)
    expect(announced.map(([, , name]) => name)).toEqual(['eth1', 'eth1'])
    responder.withdraw(VIP)
    announced.length = 0
    clock.advance(60_000)
    expect(announced).toEqual([])
  })
  test('a frame that the kernel refuses is not counted', () => {
    const { responder, sockets, clock, announced } = testResponder()
    responder.setLinks([eth0])
    sockets.on('eth0').takes = false
    responder.announce(VIP, 'all')
    expect(announced).toEqual([])
    sockets.on('eth0').takes = true
    clock.advance(60_000)
    expect(announced).toHaveLength(8)
  })
  test('sets its timer a few times only, when thousands of addresses come in one turn', () => {
    const clock = virtualClock()
    let timers = 0
    const after: Clock['after'] = (ms, run) => {
      timers++
      return clock.after(ms, run)
    }
    const { responder, announced } = testResponder({ clock: { ...clock, after } })
    responder.setLinks([eth0])
    for (let i = 0; i < 5_000; i++) responder.announce(ip(`10.0.${i >> 8}.${i & 255}`), 'all')
    expect(timers).toBeLessThan(200)
    clock.advance(5_000)
    expect(new Set(announced.map(([, address]) => address)).size).toBe(5_000)
  })
  test('once quiet it only answers, whatever happens', () => {
    const { responder, sockets, clock, announced } = testResponder()
    responder.setLinks([eth0])
    responder.announce(VIP, 'all')
    responder.quiet()
    announced.length = 0
    responder.announce(OTHER, 'all')
    responder.setLinks([link('eth0', 1, { mac: mac('02:00:00:00:00:77') })])
    clock.advance(60_000)
    expect(announced).toEqual([])
    sockets.on('eth0').receive(request(VIP))
    expect(sockets.on('eth0').sent.map(read)).toContainEqual(answer(VIP, mac('02:00:00:00:00:77')))
  })
})

describe('reports', () => {
  test('a foreign owner, once a second', () => {
    const { responder, sockets, clock, foreign, drops } = testResponder()
    const nic = link('eth7', 7, { mac: mac('02:00:00:00:00:77'), master: eth0.index })
    responder.setLinks([eth0, eth1], [nic])
    responder.announce(VIP, 'all')
    const lanClaim = encodeArpFrame(announcement('reply', VIP, CLIENT.mac))
    sockets.on('eth0').receive(encodeArpFrame(announcement('reply', VIP, eth1.mac))) // our other link, on the same LAN
    sockets.on('eth0').receive(encodeArpFrame(announcement('reply', VIP, nic.mac))) // a NIC of our bond
    expect(foreign).toEqual([])
    for (let i = 0; i < 5; i++) sockets.on('eth0').receive(lanClaim)
    expect(foreign).toEqual([{ address: VIP, mac: CLIENT.mac, link: 'eth0' }])
    clock.advance(1_000)
    sockets.on('eth0').receive(lanClaim)
    expect(foreign).toHaveLength(2)
    responder.withdraw(VIP)
    sockets.on('eth0').receive(lanClaim)
    expect(foreign).toHaveLength(2)
    responder.announce(VIP, 'all')
    sockets.on('eth0').receive(lanClaim)
    expect(foreign).toHaveLength(3) // no memory of the time before
    expect(drops).toEqual(new Map([['arp-not-a-request', 10]]))
  })
  test('frames that the kernel dropped, over all sockets', () => {
    const { responder } = testResponder()
    responder.setLinks([eth0, eth1])
    expect(responder.kernelDrops()).toBe(12) // two on each link
  })
})

test('close leaves no socket, no timer and no address', () => {
  const { responder, sockets, clock } = testResponder()
  responder.setLinks([eth0, eth1])
  responder.announce(VIP, 'all')
  responder.close()
  expect(sockets.all.map((s) => s.closed)).toEqual([true, true])
  expect(clock.waiting()).toBe(0)
  expect(responder.answering()).toEqual(new Map())
})
