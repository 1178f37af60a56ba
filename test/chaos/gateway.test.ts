/** Whole speakers probe their gateway as often as a decision needs it. */
import { isDrop } from '@clarion/inet'
import { ARP_REQUEST, decodeArpFrame } from '@clarion/l2'
import { expect, test } from '@jest/globals'
import { settleOwners } from './follow-owners.ts'
import { GATEWAY, isInPool } from './network.ts'

async function begin(count: number, ...setting: readonly string[]) {
  const probes = new Map<Uint8Array, string>()
  const effects: string[] = []
  const cluster = await settleOwners(count, ['gateway ipv4', ...setting], {
    onEffect: (node, effect) => effects.push(`${node} ${effect.do}`),
    onFrame(bytes) {
      const frame = decodeArpFrame(bytes)
      if (isDrop(frame) || frame.arp.op !== ARP_REQUEST) return
      if (frame.arp.targetIp === GATEWAY.ipv4 && !isInPool(frame.arp.senderIp)) probes.set(bytes, frame.arp.senderIp)
    },
  })
  const countProbes = async (ms: number, ...changes: readonly string[]) => {
    probes.clear()
    await cluster.play(ms, ...changes)
    return probes.size
  }
  return { ...cluster, countProbes, effects, listSenders: () => [...new Set(probes.values())].sort() }
}

test('the only node asks once a minute, and after a new carrier until it has an answer', async () => {
  const { countProbes, play } = await begin(1)
  expect(await countProbes(120_000)).toBe(2)
  await play(1_000, 'cable-out n1 lan', 'uplink-cut n1 lan')
  expect(await countProbes(10_000, 'end cable-out n1 lan')).toBeGreaterThan(15)
  expect(await play(5_000, 'end uplink-cut n1 lan')).toEqual(['n1'])
  expect(await countProbes(40_000)).toBe(0)
})

test('the only node takes a quiet LAN for no cut, and repeats the announcement of a new IP', async () => {
  const { play } = await begin(1)
  expect(await play(65_000)).toEqual([])
  expect([await play(1_000, 'service s2 ipv4'), await play(2_000)]).toEqual([['n1'], ['n1']])
})

test('the last survivor asks twice a second, also when it has forgotten the heartbeats of the others', async () => {
  const { countProbes, play } = await begin(2)
  await play(65_000, 'power-off n2')
  expect(await countProbes(10_000)).toBeGreaterThan(15)
})

test('a speaker that starts from kept facts knows no pods, and yet is not the only one', async () => {
  const { countProbes, play } = await begin(2)
  await play(10_000) // The speaker keeps its facts in this time.
  await play(1_000, 'power-off n2', 'crash n1', 'api-away n1')
  await play(15_000, 'end crash n1')
  expect(await countProbes(10_000)).toBeGreaterThan(15)
})

test('a node without an address on the LAN takes over as fast as any, and deletes the status of the dead owner', async () => {
  const { play, nodes, effects } = await begin(2, 'two-networks', 'lan-without-address', 'listed-interface')
  expect(await play(500, `power-off ${nodes[0]}`)).toEqual([nodes[1]])
  await play(15_000)
  expect(effects).toContain(`${nodes[1]} delete-former-l2-statuses`)
})

test.each([
  ['has answered the dummy address', [], ['192.0.0.8']],
  ['has never answered', ['silent-gateway'], ['0.0.0.0', '192.0.0.8']],
])('the senders of probes without an address, when a request is lost to a gateway that %s', async (_, setting, senders) => {
  const { countProbes, listSenders } = await begin(2, 'two-networks', 'lan-without-address', 'listed-interface', ...setting)
  await countProbes(65_000, 'silent-gateway', 'service s2 ipv4')
  expect(listSenders()).toEqual(senders)
})
