import { BROADCAST_MAC, type Ip, isDrop, type Mac } from '@clarion/inet'
import { memoryLan } from '@clarion/link/net'
import { ETHERTYPE_ARP } from '@clarion/link/wire'
import { expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import { ip, mac } from '../../../inet/src/testing/addresses.ts'
import type { Foreign } from '../rules/foreign.ts'
import { link } from '../testing/fake-sockets.ts'
import { ARP_REQUEST } from '../wire/arp.ts'
import { type ArpFrame, decodeArpFrame, encodeArpFrame } from '../wire/arp-frame.ts'
import { createResponder } from './responder.ts'

const VIP = ip('192.0.2.40')

/** Two nodes and a client on one LAN, each with one link. */
function lan() {
  const clock = virtualClock()
  const wire = memoryLan(clock)
  const node = (index: number) => {
    const port = wire.attach(link('eth0', index))
    const foreign: Foreign[] = []
    const faults: string[] = []
    const responder = createResponder({
      open: port.open,
      clock,
      onDrop: () => {},
      onAnswered: () => {},
      onAnnounced: () => {},
      onForeign: (lanClaim) => foreign.push(lanClaim),
      onFault: (_, why) => faults.push(why),
    })
    responder.setLinks([port.link])
    port.onChange((now) => responder.setLinks(now === undefined ? [] : [now]))
    return { port, responder, foreign, faults, mac: port.link.mac }
  }
  const client = wire.attach(link('eth0', 9))
  const heard: ArpFrame[] = []
  const socket = client.open(client.link, {
    etherType: ETHERTYPE_ARP,
    onFrame: ({ bytes }) => {
      const frame = decodeArpFrame(bytes)
      if (!isDrop(frame)) heard.push(frame)
    },
    onDrop: () => {},
    onClosed: () => {},
  })
  const answerers = () => heard.filter(({ destination }) => destination === client.link.mac).map(({ arp }) => arp.senderMac)
  return {
    clock,
    a: node(1),
    b: node(2),
    heard,
    /** The nodes that answered since the last request. */
    answerers,
    /** The nodes that answer for the address. */
    ask(targetIp: Ip): readonly Mac[] {
      heard.length = 0
      const arp = {
        op: ARP_REQUEST,
        senderMac: client.link.mac,
        senderIp: ip('192.0.2.9'),
        targetMac: mac('00:00:00:00:00:00'),
        targetIp,
      }
      socket.send(encodeArpFrame({ destination: BROADCAST_MAC, arp }))
      clock.advance(1)
      return answerers()
    },
  }
}

test('one owner answers; when its cable is pulled, the other announces within the millisecond and answers', () => {
  const { clock, a, b, heard, ask } = lan()
  a.responder.announce(VIP, 'all')
  clock.advance(10_000)
  expect(ask(VIP)).toEqual([a.mac])

  a.port.cut()
  expect(a.responder.answering().size).toBe(0)
  expect(ask(VIP)).toEqual([])
  heard.length = 0
  b.responder.announce(VIP, 'all')
  clock.advance(1)
  expect(heard.map(({ arp }) => [arp.senderMac, arp.senderIp, arp.targetIp])).toEqual(Array(2).fill([b.mac, VIP, VIP]))
  expect(ask(VIP)).toEqual([b.mac])
})

test('two owners, as after a partition, notice each other', () => {
  const { clock, a, b, ask } = lan()
  a.responder.announce(VIP, 'all')
  b.responder.announce(VIP, 'all')
  clock.advance(1)
  expect(a.foreign).toEqual([{ address: VIP, mac: b.mac, link: 'eth0' }])
  expect(b.foreign).toEqual([{ address: VIP, mac: a.mac, link: 'eth0' }])
  expect(ask(VIP)).toHaveLength(2)
  b.responder.withdraw(VIP)
  expect(ask(VIP)).toEqual([a.mac])
})

test('an address that a former owner has announced by mistake is corrected before all others are announced', () => {
  const { clock, a, b, heard } = lan()
  const others = Array.from({ length: 250 }, (_, n) => ip(`198.51.100.${n}`))
  for (const address of [...others, VIP]) a.responder.announce(address, 'all')
  b.responder.announce(VIP, 'all')
  clock.advance(2)
  b.responder.withdraw(VIP)
  clock.advance(8)
  const claims = heard.filter(({ arp }) => arp.senderIp === VIP).map(({ arp }) => arp.senderMac)
  expect([claims[0], claims.at(-1)]).toEqual([b.mac, a.mac])
  expect(new Set(heard.map(({ arp }) => arp.senderIp)).size).toBeLessThan(100)
})

test('a link that goes away for good is reported and closed', () => {
  const { a, ask } = lan()
  a.responder.announce(VIP, 'all')
  a.port.remove()
  expect(a.responder.answering().size).toBe(0)
  expect(ask(VIP)).toEqual([])
})

test('old frames from a suspended node’s queue are not answered', () => {
  const { clock, a, answerers, ask } = lan()
  a.responder.announce(VIP, 'all')
  clock.advance(100)
  a.port.freeze()
  expect(ask(VIP)).toEqual([])
  clock.advance(3_000)
  a.port.thaw()
  clock.advance(1)
  expect(answerers()).toEqual([])
  expect(ask(VIP)).toEqual([a.mac])
})

test('a speaker that runs for 50 ms of every 850 answers a request of any moment', () => {
  const { clock, a, answerers, ask } = lan()
  a.responder.announce(VIP, 'all')
  clock.advance(10_000)
  for (let offset = 0; offset < 800; offset += 50) {
    a.port.freeze()
    clock.advance(offset)
    expect(ask(VIP)).toEqual([])
    clock.advance(800 - offset)
    a.port.thaw()
    clock.advance(50)
    expect(answerers()).toEqual([a.mac])
  }
})

test('two speakers that ask at the same time both learn that another machine answers', async () => {
  const { clock, a, b } = lan()
  const free = ip('192.0.2.41')
  const others = ip('192.0.2.42')
  a.responder.announce(VIP, 'all')
  a.responder.announce(others, 'all')
  clock.advance(10_000)
  const first = b.responder.questions.findConflicts([VIP, free])
  clock.advance(100)
  const second = b.responder.questions.findConflicts([others, free])
  clock.advance(300)
  expect([await first, await second].map((answers) => new Set(answers.keys()))).toEqual([new Set([VIP]), new Set([others])])
})

test('an announcement is no answer: its sender may not hear this machine', async () => {
  const { clock, a, b } = lan()
  const answers = b.responder.questions.findConflicts([VIP])
  clock.advance(100)
  a.responder.announce(VIP, 'all')
  clock.advance(100)
  expect(await answers).toEqual(new Map())
})

test('this machine’s own answers do not count', async () => {
  const { clock, a } = lan()
  a.responder.announce(VIP, 'all')
  const taken = a.responder.questions.findConflicts([VIP])
  clock.advance(300)
  expect(await taken).toEqual(new Map())
})

test('one call requests no more than a hundred addresses', async () => {
  const { clock, a, heard } = lan()
  const many = Array.from({ length: 300 }, (_, n) => ip(`198.51.100.${n % 250}`))
  void a.responder.questions.findConflicts([...new Set(many)])
  clock.advance(300)
  expect(heard).toHaveLength(100)
  expect(new Set(heard.map(({ arp }) => `${arp.senderIp} ${arp.targetMac}`))).toEqual(new Set(['0.0.0.0 00:00:00:00:00:00']))
})
