/** Whole speakers, judged by what their frames and deletions do to other machines. */
import { isDrop, u8, u16 } from '@clarion/inet'
import { decodeArpFrame } from '@clarion/l2'
import { describe, expect, test } from '@jest/globals'
import { settleOwners } from './follow-owners.ts'

const GATEWAY = 'gateway ipv4'

async function begin(count: number, ...setting: readonly string[]) {
  const frames = new Set<Uint8Array>()
  const deletions: string[] = []
  const cluster = await settleOwners(count, setting, {
    onFrame: (frame) => u16(frame, 12) !== 0x88b5 && frames.add(frame),
    onEffect: (node, effect) =>
      effect.do === 'delete-former-l2-statuses' && deletions.push(`${node}: ${effect.nodes.toSorted()}`),
  })
  /** The senders and destinations of the ARP requests for an address. */
  const requestsFor = (ip: string) =>
    [...frames].map(decodeArpFrame).flatMap((frame) => {
      if (isDrop(frame) || frame.arp.op !== 1 || frame.arp.targetIp !== ip || frame.arp.senderIp === ip) return []
      return `${frame.arp.senderIp} > ${frame.destination}`
    })
  const solicitations = () => [...frames].filter((frame) => u16(frame, 12) === 0x86dd && u8(frame, 54) === 133).length
  return { ...cluster, frames, requestsFor, solicitations, deletions: () => deletions.splice(0) }
}

test.each([
  ['chatter', '192.0.2.12', false],
  ['arp-suppression', '0.0.0.0', true],
])('with %s a silent node is probed from %s, and router solicitations are sent: %s', async (network, sender, solicits) => {
  const { play, frames, requestsFor, solicitations } = await begin(2, network, GATEWAY, 'gateway ipv6')
  await play(2_000, 'service s2 ipv6', 'local s2 n1')
  frames.clear()
  expect(await play(600, 'end local s2 n1', 'power-off n1')).toContain('n2')
  expect([new Set(requestsFor('192.0.2.11')), solicitations() > 0]).toEqual([
    new Set([`${sender} > 02:00:00:00:00:11`]),
    solicits,
  ])
})

test('a speaker that has restarted soon knows the switch again', async () => {
  const { play, frames, solicitations } = await begin(2, GATEWAY, 'gateway ipv6')
  await play(15_000, 'stop n2')
  await play(4_000, 'end stop n2')
  frames.clear()
  expect([(await play(2_000, 'service s2 ipv6', 'local s2 n2')).includes('n2'), solicitations()]).toEqual([true, 0])
})

test('a host with the IP of a Service gets one request to all, and is then watched by unicast', async () => {
  const { play, requestsFor } = await begin(2, 'foreign s2')
  await play(12_000, 'service s2 ipv4', 'local s2 n1')
  const requests = requestsFor('192.0.2.132')
  expect(requests.filter((request) => request.endsWith('ff:ff'))).toEqual(['192.0.2.11 > ff:ff:ff:ff:ff:ff'])
  expect(requests.filter((request) => request === '192.0.2.11 > 02:00:00:00:00:04')).toHaveLength(2)
})

describe('the statuses of a former owner', () => {
  test('are deleted after each takeover, also by the last survivor of three', async () => {
    const { play, nodes, deletions } = await begin(3, GATEWAY)
    await play(2_000, `power-off ${nodes[0]}`)
    expect(deletions()).toEqual([`${nodes[1]}: ${nodes[0]}`])
    await play(2_500, `power-off ${nodes[1]}`)
    expect(deletions()).toEqual([`${nodes[2]}: ${nodes.slice(0, 2).sort()}`])
  })

  test('stay until the gateway answers a node that hears nobody', async () => {
    const { play, deletions } = await begin(3, GATEWAY, 'chatter')
    await play(12_000, 'power-off n1', 'power-off n3', 'silent-gateway')
    expect(deletions()).toEqual([])
    await play(4_000, 'end silent-gateway')
    expect(deletions()).toEqual(['n2: n1,n3'])
  })

  test('stay until the gateway has answered for the first time', async () => {
    const { play, nodes, deletions } = await begin(3, GATEWAY, 'silent-gateway')
    await play(3_000, `power-off ${nodes[0]}`)
    expect(deletions()).toEqual([])
    await play(62_000, 'end silent-gateway')
    expect(new Set(deletions())).toEqual(new Set([`${nodes[1]}: ${nodes[0]}`]))
  })

  test.each([
    [GATEWAY, 'uplink-cut n2 lan'],
    ['two-networks', 'split lan n2'],
    ['overlay', 'split lan n2'],
    ['without-heartbeats', 'uplink-cut n2 lan'],
  ])('stay with %s and %s', async (setting, cut) => {
    const { play, stage, deletions } = await begin(3, setting, 'chatter')
    await play(14_000, cut)
    expect(stage.readAnswering?.('n2').size).toBe(1)
    await play(4_000, `end ${cut}`)
    expect(deletions().filter((line) => line.startsWith('n2'))).toEqual([])
  })

  test.each([
    ['power-off n1', ['n2: n1']],
    ['stalled n2', []],
  ])('of two without a gateway, after %s: %j', async (fault, deleted) => {
    const { play, deletions } = await begin(2, 'chatter')
    await play(4_000, fault)
    expect(deletions()).toEqual(deleted)
  })

  test('stay if it is heard on another link', async () => {
    const { play, nodes, deletions } = await begin(3, 'two-networks', 'listed-interface', GATEWAY)
    expect([await play(3_000, `uplink-cut ${nodes[0]} lan`), deletions()]).toEqual([[nodes[1]], []])
  })

  test('stay if it is a member of gossip whose heartbeats never arrive', async () =>
    expect((await begin(3, GATEWAY, 'filter heartbeats n2 <> all')).deletions()).toEqual([]))
})
