/** Each limit of a heartbeat, just exceeded. The rules of several nodes exchange encoded heartbeats, without gossip and clients. */
import { type Ip, ipFromInt, isDrop, type Mac } from '@clarion/inet'
import { expect, test } from '@jest/globals'
import { decodeHeartbeat, encodeHeartbeat } from '../wire/codec.ts'
import { MAX_ABSENT } from '../wire/parts.ts'
import type { HeartbeatEffect } from './effects.ts'
import { Failover } from './failover.ts'
import { MAX_LISTED_HOLDS } from './holds.ts'

const LINK = 1
const CLUSTER = '1122334455667788'
const SIGNING = { keys: [new Uint8Array()], hmac: () => new Uint8Array(32) }
const idOf = (n: number) => n.toString(16).padStart(16, '0')
const macOf = (n: number) => `02:00:00:00:00:${idOf(n).slice(-2)}` as Mac

/** `candidatesOf` returns the nodes that may hold the address with this index, by their numbers. */
function lan(addresses: readonly Ip[], candidatesOf: (index: number) => readonly number[]) {
  const nodes = new Map<number, Failover>()
  const seen = { takes: [] as string[], listedHolds: 0 }
  let now = 0

  const perform = (n: number, effects: readonly HeartbeatEffect[]): void => {
    for (const effect of effects) {
      if (effect.do === 'take') seen.takes.push(`${n} ${effect.why}`)
      if (effect.do === 'probe-kernel') nodes.get(n)?.kernelAnswered(LINK, effect.ip, effect.mac, now)
      if (effect.do !== 'send') continue
      const beat = decodeHeartbeat(encodeHeartbeat(effect.heartbeat, SIGNING), CLUSTER, SIGNING)
      if (isDrop(beat)) throw new Error(beat.drop)
      if (n === 0 && beat.kind === 'beat') seen.listedHolds = beat.holds.length
      for (const [other, rules] of nodes)
        if (other !== n && (effect.to ?? macOf(other)) === macOf(other))
          perform(other, rules.heartbeat(LINK, beat, macOf(n), now, now))
    }
  }

  const start = (n: number, options = {}): void => {
    const heartbeat = { cluster: CLUSTER, boot: idOf(n), intervalMs: 100 }
    const rules = new Failover({
      node: idOf(n),
      electsByHeartbeat: true,
      heartbeat,
      returnAfterMs: 90_000,
      rank: String,
      ...options,
    })
    const changes = addresses.map((address, i) => {
      const candidates = candidatesOf(i).map(idOf)
      return { do: 'set', entry: { address, candidates, wanted: candidates, rankedBy: address, links: new Set([LINK]) } } as const
    })
    rules.setLinks([{ index: LINK, carrier: true, address: `198.51.100.${n + 1}` as Ip }], undefined, now)
    rules.setMembers({ isAlive: () => true, sendsHeartbeats: () => true }, now)
    rules.applyTable(changes, now)
    rules.setSpeaker({ ready: true })
    nodes.set(n, rules)
  }

  /** Returns the takeovers meanwhile, as counts by node and cause. */
  const pass = (ms: number) => {
    for (const end = now + ms; now < end; now += 10) for (const [n, rules] of nodes) perform(n, rules.tick(now))
    const takes = Map.groupBy(seen.takes.splice(0), String)
    return Object.fromEntries(Array.from(takes, ([what, all]) => [what, all.length]))
  }
  return { nodes, seen, start, pass }
}

const ipv4s = (length: number) => Array.from({ length }, (_, i) => `192.0.2.${i + 1}` as Ip)
const ipv6sOfManyNetworks = (length: number) =>
  Array.from({ length }, (_, i) => ipFromInt((0x20010db8n << 96n) + (BigInt(i + 1) << 64n) + 1n, 'ipv6'))

test.each([
  ['one hold more than a heartbeat lists', 2, ipv4s(MAX_LISTED_HOLDS + 1)],
  ['IPv6 holds that do not fit beside the reports', 24, ipv6sOfManyNetworks(MAX_LISTED_HOLDS)],
])('with %s, a new speaker takes nothing from the owner, and everything after its death', (_, size, addresses) => {
  const { nodes, seen, start, pass } = lan(addresses, () => [0, 1])
  for (let n = 0; n < size; n++) if (n !== 1) start(n)
  expect(pass(2_000)).toEqual({ '0 Vacant': addresses.length })
  start(1)
  expect(pass(1_500)).toEqual({})
  expect(seen.listedHolds).toBeLessThan(addresses.length)
  nodes.delete(0)
  expect(pass(2_500)).toEqual({ '1 HolderLost': addresses.length })
})

test('a speaker stands in for eight nodes, and takes the address of a ninth', () => {
  const owners = Array.from({ length: MAX_ABSENT + 1 }, (_, i) => i + 1)
  const { nodes, start, pass } = lan(ipv4s(owners.length), (i) => [i + 1, 0])
  for (const n of [0, ...owners]) start(n, { standsIn: true, isRestarting: () => true })
  pass(1_000)
  for (const n of owners) nodes.get(n)?.setSpeaker({ leaving: true })
  expect(pass(300)).toEqual({ '0 StandsIn': MAX_ABSENT, '0 HolderLeaving': 1 })
})
