/** Whole speakers, judged by the heartbeats and probes that they send. No client notices these, so neither judges nor timelines show them. */
import { isDrop, type Mac, macAt, u16 } from '@clarion/inet'
import { decodeArpFrame } from '@clarion/l2'
import type { MemoryPort } from '@clarion/link'
import { expect, test } from '@jest/globals'
import { settleOwners } from './follow-owners.ts'
import { ETHERTYPE_HEARTBEAT, GATEWAY } from './network.ts'

async function begin(count: number, ...setting: readonly string[]) {
  const frames = new Set<Uint8Array>()
  const nics = new Map<string, MemoryPort | undefined>()
  const cluster = await settleOwners(count, setting, {
    onFrame: (frame) => frames.add(frame),
    amendHost(node, host, [nic]) {
      nics.set(node, nic)
      return host
    },
  })
  frames.clear()
  /** Returns the sender's MAC of each ARP request for the address. */
  const probersOf = (ip: string) =>
    [...frames]
      .map(decodeArpFrame)
      .flatMap((frame) => (!isDrop(frame) && frame.arp.op === 1 && frame.arp.targetIp === ip ? frame.arp.senderMac : []))
  return { ...cluster, frames, nics, probersOf }
}

test('only three of five members probe the kernel of a dead node', async () => {
  const { play, probersOf } = await begin(6)
  await play(1_000, 'power-off n1')
  expect(new Set(probersOf('192.0.2.11')).size).toBe(3)
})

test('after a pause, a speaker does not probe the gateway while it waits for the members to report it again', async () => {
  const { play, frames, probersOf } = await begin(3, 'gateway ipv4')
  await play(1_500, 'pause n2')
  frames.clear()
  await play(300, 'end pause n2')
  expect(probersOf(GATEWAY.ipv4)).toEqual([])
})

test('heartbeats come from the new MAC after a bond or bridge has changed it', async () => {
  const { stage, frames, nics } = await begin(1)
  const mac = '02:00:00:00:00:99' as Mac
  nics.get('n1')?.change({ mac })
  await stage.pass(100)
  frames.clear()
  await stage.pass(2_000)
  const heartbeats = [...frames].filter((frame) => u16(frame, 12) === ETHERTYPE_HEARTBEAT)
  expect(new Set(heartbeats.map((frame) => macAt(frame, 6)))).toEqual(new Set([mac]))
})
