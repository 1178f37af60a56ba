import type { Heartbeat } from '@clarion/heartbeat'
import { type HeartbeatPort, type HeartbeatPortOptions, heartbeatKey } from '@clarion/heartbeat/net'
import type { Ip } from '@clarion/inet'
import type { PacketSocket } from '@clarion/link/net'
import { expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import { ETH0 } from '../../main/testing/sample-facts.ts'
import { Heartbeats } from './heartbeats.ts'

const key = (byte: number) => new Uint8Array(32).fill(byte)

/** On one link; `beat` returns the requested addresses in the next heartbeat. `early`: keys that come before the start. */
function stage(...early: readonly number[]) {
  let options: HeartbeatPortOptions | undefined
  const sent: Heartbeat[] = []
  const port: Partial<HeartbeatPort> = { send: (heartbeat) => sent.push(heartbeat) > 0 }
  const socket: Partial<PacketSocket> = { match() {}, close() {} }
  const clock = virtualClock()
  const heartbeats = new Heartbeats({
    deps: {
      openHeartbeats(_, given) {
        options = given
        return port as HeartbeatPort
      },
      openPacketSocket: () => socket as PacketSocket,
      openLinkCounters: () => ({ received: () => 0, close() {} }),
    },
    timing: { intervalMs: 100, returnAfterMs: 0 },
    clock,
    onDrop() {},
    onFault() {},
    report() {},
  })
  for (const byte of early) heartbeats.addKey(key(byte))
  heartbeats.start(undefined, key(1), {
    onHeartbeat() {},
    onUnproven() {},
    onRead() {},
    onArrival() {},
    onKernel() {},
    onSwitchTest() {},
  })
  heartbeats.setLinks([ETH0])
  const beat = (holdCount: number, kind: Heartbeat['kind'] = 'beat') => {
    heartbeats.perform({ do: 'send', link: ETH0.index, heartbeat: { kind, holdCount } as Heartbeat, to: undefined })
    return sent.at(-1)?.requested
  }
  const accepted = () => options?.keys().flatMap((known) => [1, 2, 3, 4].filter((byte) => known.equals(heartbeatKey(key(byte)))))
  const ids = () => {
    sent.length = 0
    beat(0)
    return sent.map(({ cluster }) => cluster)
  }
  return { clock, heartbeats, beat, accepted, ids, heard: () => options?.clusters() }
}
const addresses = Array.from({ length: 10 }, (_, i) => `192.0.2.${i}` as Ip)

test('heartbeats name each address once that clients have requested, a few at a time', () => {
  const { heartbeats, beat } = stage()
  for (const address of [...addresses, ...addresses]) heartbeats.answered(address, ETH0.index)
  expect([beat(100, 'ask'), beat(100), beat(100), beat(100)]).toEqual([
    undefined,
    addresses.slice(0, 8),
    addresses.slice(8),
    undefined,
  ])
})

test('they name none while the node has few addresses, or of another link', () => {
  const { heartbeats, beat } = stage()
  heartbeats.answered('192.0.2.1' as Ip, ETH0.index)
  heartbeats.answered('192.0.2.2' as Ip, 7)
  expect([beat(10), beat(100)]).toEqual([undefined, undefined])
})

test('the last three keys are accepted, however often and how early each comes', () => {
  const { heartbeats, accepted } = stage(2, 2)
  expect(accepted()).toEqual([1, 2])
  for (const byte of [2, 3, 3]) heartbeats.addKey(key(byte))
  expect(accepted()).toEqual([1, 2, 3])
  heartbeats.addKey(key(4))
  expect(accepted()).toEqual([2, 3, 4])
})

test('with a new id of the cluster they are sent with both for ten minutes, and heard with both', () => {
  const { clock, heartbeats, ids, heard } = stage()
  const [former] = ids()
  heartbeats.addCluster('recreated')
  const [newest, ...others] = ids()
  expect([others, heard()]).toEqual([[former], [newest, former]])
  clock.advance(600_000)
  expect([ids(), heard()]).toEqual([[newest], [newest, former]])
})
