import { type Ip, isDrop, type Mac } from '@clarion/inet'
import { memoryHost, memoryLan } from '@clarion/link/net'
import { expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import { ip, mac } from '../../../inet/src/testing/addresses.ts'
import { aLink } from '../../../link/src/testing/links.ts'
import { answerNdp } from '../rules/answer-ndp.ts'
import { ARP_REPLY, ARP_REQUEST } from '../wire/arp.ts'
import { decodeArpFrame, encodeArpFrame } from '../wire/arp-frame.ts'
import { decodeNdpFrame, encodeNdpFrame, solicitedNodeGroup } from '../wire/ndp.ts'
import { createLinkProbe } from './link-probe.ts'

const GATEWAY = ip('192.0.2.1')
const GROUP = mac('03:43:4c:41:00:01')
const eth0 = aLink({
  index: 2,
  mac: mac('02:00:00:00:00:11'),
  addresses: [
    { ip: ip('198.51.100.11'), prefixLength: 24 },
    { ip: ip('192.0.2.11'), prefixLength: 24 },
  ],
  gateways: [ip('2001:db8::1'), GATEWAY],
})

/** A host with one link, and a router on the LAN that answers while it exists. */
function lan(link = eth0) {
  const clock = virtualClock()
  const wire = memoryLan(clock)
  const plug = wire.attach(link)
  const host = memoryHost([plug])
  const told: string[] = []
  const asked: string[] = []
  const router = { is: true, mac: mac('02:00:00:00:00:01'), answersTo: undefined as Ip | undefined }
  const open = (at: Mac) => {
    const port = wire.attach(aLink({ index: 9, mac: at }))
    const socket = port.open(port.link, {
      etherType: 0x0806,
      onFrame({ bytes }) {
        const frame = decodeArpFrame(bytes)
        if (isDrop(frame) || frame.arp.op !== ARP_REQUEST || !router.is || router.mac !== at) return
        if (![at, 'ff:ff:ff:ff:ff:ff'].includes(frame.destination)) return
        const { senderMac, senderIp, targetIp } = frame.arp
        asked.push(`${senderIp} asks ${frame.destination} for ${targetIp}`)
        const arp = {
          op: ARP_REPLY,
          senderMac: at,
          senderIp: targetIp,
          targetMac: senderMac,
          targetIp: router.answersTo ?? senderIp,
        }
        socket.send(encodeArpFrame({ destination: senderMac, arp }))
      },
      onDrop() {},
      onClosed() {},
    })
  }
  for (const last of ['01', '02']) open(mac(`02:00:00:00:00:${last}`))
  const probe = createLinkProbe({
    open: host.openPacketSocket,
    counters: host.openLinkCounters(),
    clock,
    onGateway: (index, at) => told.push(`gateway of ${index} @${at}`),
    onArrival: (index, at) => told.push(`frame on ${index} since ${at}`),
    onNode: (index, ip, source, at) => told.push(`${ip} from ${source} on ${index} @${at}`),
    group: GROUP,
    onSwitchTest: (index, test, mac) => told.push(`${test} of ${mac} on ${index}`),
    onFault: (name, why) => told.push(`${name}: ${why}`),
  })
  probe.setLinks([link])
  const look = (ms = 100) => {
    probe.countFrames(link.index)
    probe.askGateway(link.index)
    clock.advance(ms)
  }
  return { clock, wire, plug, told, asked, router, probe, look }
}

test('requests all gateways, then only the one that answered, from the nearest address', () => {
  const { told, asked, look } = lan()
  look()
  look()
  expect(asked).toEqual(['192.0.2.11 asks ff:ff:ff:ff:ff:ff for 192.0.2.1', '192.0.2.11 asks 02:00:00:00:00:01 for 192.0.2.1'])
  expect(told).toEqual(['gateway of 2 @0', 'frame on 2 since 0', 'gateway of 2 @100'])
})

test('asks a node at its MAC, also after the socket was closed for idleness', () => {
  const { clock, told, asked, router, probe } = lan()
  for (let i = 0; i < 2; i++) {
    probe.askNode(2, ip('192.0.2.12'), router.mac)
    clock.advance(10_000)
  }
  expect(asked).toEqual(Array(2).fill('192.0.2.11 asks 02:00:00:00:00:01 for 192.0.2.12'))
  expect(told).toEqual([0, 10_000].map((at) => `192.0.2.12 from ${router.mac} on 2 @${at}`))
})

test('finds a gateway that has moved to another NIC', () => {
  const { told, router, look } = lan()
  look()
  router.mac = mac('02:00:00:00:00:02')
  told.length = 0
  for (let i = 0; i < 3; i++) look()
  expect(told).toContain('gateway of 2 @300')
})

test('reports nothing if nothing arrives', () => {
  const { plug, told, look } = lan()
  plug.cut()
  for (let i = 0; i < 5; i++) look()
  expect(told).toEqual([])
})

test('notices frames of any type, dated by the look before', () => {
  const { plug, told, router, look } = lan()
  router.is = false
  look()
  look()
  plug.arrive(new Uint8Array(60))
  look()
  look()
  expect(told).toEqual(['frame on 2 since 100'])
})

test('without a gateway only frames are counted', () => {
  const { plug, told, asked, look } = lan({ ...eth0, gateways: [ip('2001:db8::1') as Ip] })
  plug.arrive(new Uint8Array(60))
  look()
  expect([asked, told]).toEqual([[], ['frame on 2 since 0']])
})

test('a link that is gone is not checked any more', () => {
  const { plug, told, probe, look } = lan()
  plug.remove()
  look()
  probe.setLinks([])
  probe.close()
  expect(told).toEqual(['eth0: eth0 is gone'])
})

test('a gateway with only IPv6 gets solicitations: to its group, then to itself', () => {
  const gateway = ip('fe80::1')
  const { wire, told, look } = lan({ ...eth0, addresses: [{ ip: ip('fe80::11'), prefixLength: 64 }], gateways: [gateway] })
  const port = wire.attach(aLink({ index: 9, mac: mac('02:00:00:00:00:06') }))
  const asked: string[] = []
  const socket = port.open(port.link, {
    etherType: 0x86dd,
    onFrame({ bytes }) {
      const query = decodeNdpFrame(bytes)
      if (isDrop(query)) return
      asked.push(query.destination)
      const answer = answerNdp(query, port.link, new Map([[gateway, 'all']]))
      if (!isDrop(answer)) socket.send(encodeNdpFrame(answer))
    },
    onDrop() {},
    onClosed() {},
  })
  socket.join(solicitedNodeGroup(gateway).mac)
  look()
  look()
  expect(asked).toEqual(['ff02::1:ff00:1', gateway])
  expect(told.filter((line) => line.startsWith('gateway'))).toHaveLength(2)
})

test.each([
  [true, '192.0.2.12', '0.0.0.0'],
  [false, '192.0.2.12', '192.0.2.11'],
  [false, '203.0.113.12', '198.51.100.11'],
])('anonymous: %s; node %s is asked from %s', (isAnonymous, address, sender) => {
  const { clock, told, asked, router: node, probe } = lan()
  probe.askNode(2, ip(address), node.mac, isAnonymous)
  clock.advance(1)
  expect([asked, told]).toEqual([[`${sender} asks ${node.mac} for ${address}`], [`${address} from ${node.mac} on 2 @0`]])
})

test('a link without an address asks its gateway from the dummy address, but never a node', () => {
  const addresses = [{ ip: ip('fe80::11'), prefixLength: 64 }]
  const { clock, asked, router: node, probe } = lan({ ...eth0, addresses, gateways: [GATEWAY] })
  probe.askNode(2, ip('192.0.2.12'), node.mac)
  probe.askGateway(2)
  probe.testSwitch(2, 'decoy', ip('192.0.2.12'), node.mac)
  clock.advance(1)
  expect(asked).toEqual(['192.0.0.8 asks ff:ff:ff:ff:ff:ff for 192.0.2.1'])
})

test('a link that has lost its IPv6 address sends no solicitation, because the dummy address is IPv4', () => {
  const link = { ...eth0, addresses: [...eth0.addresses, { ip: ip('fe80::11'), prefixLength: 64 }], gateways: [ip('fe80::1')] }
  const { clock, wire, probe } = lan(link)
  const node = aLink({ index: 9, mac: mac('02:00:00:00:00:06') })
  const port = wire.attach(node)
  let frames = 0
  const socket = port.open(port.link, { etherType: 0x86dd, onFrame: () => void frames++, onDrop() {}, onClosed() {} })
  socket.join(solicitedNodeGroup(ip('fe80::1')).mac)
  const countSolicitations = () => {
    frames = 0
    probe.askGateway(2)
    probe.askNode(2, ip('fe80::12'), node.mac)
    probe.testSwitch(2, 'anonymous', ip('fe80::12'), node.mac)
    clock.advance(1)
    return frames
  }
  expect(countSolicitations()).toBe(2)
  probe.setLinks([{ ...link, addresses: eth0.addresses }])
  expect(countSolicitations()).toBe(0)
})

test('a link without an address counts only answers to the dummy address, and remembers them through a silence', () => {
  const { told, router, probe, look } = lan({ ...eth0, addresses: [] })
  router.answersTo = ip('192.0.2.128')
  look()
  expect([told, probe.answersDummy(2, GATEWAY)]).toEqual([[], false])
  router.answersTo = undefined
  look()
  router.is = false
  for (let i = 0; i < 4; i++) look()
  expect(probe.answersDummy(2, GATEWAY)).toBe(true)
  expect([probe.answersDummy(2, ip('192.0.2.2')), probe.answersDummy(3, GATEWAY)]).toEqual([false, false])
})

test('the gateway is heard after the link gets an address, and after it loses it', () => {
  const bare = { ...eth0, addresses: [] }
  const { told, probe, look } = lan(bare)
  for (const link of [bare, eth0, bare]) {
    probe.setLinks([link])
    expect(probe.answersDummy(2, GATEWAY)).toBe(false)
    look()
    probe.setLinks([{ ...link }])
    expect(probe.answersDummy(2, GATEWAY)).toBe(link === bare)
  }
  expect(told.filter((line) => line.startsWith('gateway'))).toHaveLength(3)
})

test('follows the default route to another gateway, and asks none after the link is gone', () => {
  const { asked, probe, look } = lan()
  for (const links of [[{ ...eth0, gateways: [ip('192.0.2.2')] }], []]) {
    probe.setLinks(links)
    look()
  }
  expect(asked).toEqual(['192.0.2.11 asks ff:ff:ff:ff:ff:ff for 192.0.2.2'])
})

test('a decoy reaches no node, and the test from 0.0.0.0 does, each time', () => {
  const { clock, told, asked, router: node, probe } = lan()
  for (const test of ['decoy', 'anonymous', 'anonymous'] as const) {
    probe.testSwitch(2, test, ip('192.0.2.12'), node.mac)
    clock.advance(200)
  }
  expect(asked).toEqual(Array(2).fill(`0.0.0.0 asks ${node.mac} for 192.0.2.12`))
  expect(told).toEqual(Array(2).fill(`anonymous of ${node.mac} on 2`))
})

test.each([
  ['decoy', 'the node', 'a switch', 50, 1],
  ['decoy', 'the node', 'a switch', 150, 0],
  ['decoy', 'a switch', 'a switch', 50, 0],
  ['anonymous', 'the node', 'the node', 500, 1],
  ['anonymous', 'the node', 'a switch', 500, 0],
] as const)('%s: two answers that name %s and come from %s after %d ms count %d times', (test, named, source, afterMs, times) => {
  const { clock, told, plug, probe } = lan()
  const macs = { 'the node': mac('02:00:00:00:00:12'), 'a switch': mac('02:00:00:00:00:99') }
  const arp = { op: ARP_REPLY, senderMac: macs[named], senderIp: ip('192.0.2.12'), targetMac: eth0.mac, targetIp: ip('0.0.0.0') }
  probe.testSwitch(2, test, ip('192.0.2.12'), macs['the node'])
  clock.advance(afterMs)
  for (const _ of [1, 2]) plug.arrive(encodeArpFrame({ destination: eth0.mac, arp }, macs[source]))
  clock.advance(1)
  expect(told).toHaveLength(times)
})

test('the answer to a probe of the node does not count for a decoy', () => {
  const { clock, told, router: node, probe } = lan()
  probe.testSwitch(2, 'decoy', ip('192.0.2.12'), node.mac)
  probe.askNode(2, ip('192.0.2.12'), node.mac)
  clock.advance(200)
  expect(told).toEqual([`192.0.2.12 from ${node.mac} on 2 @0`])
})
