/** When an owner announces its address again by itself. */
import type { Ip, Mac } from '@clarion/inet'
import { expect, test } from '@jest/globals'
import type { Heartbeat } from '../wire/heartbeat.ts'
import type { HeartbeatEffect } from './effects.ts'
import { Failover } from './failover.ts'

const [IPV4, IPV6, NEW] = ['192.0.2.40' as Ip, '2001:db8::40' as Ip, '192.0.2.41' as Ip]
const [MAC, LINK, STEP] = ['02:00:00:00:00:02' as Mac, 1, 50]

/** Node a answers for both addresses; b is another candidate, and is heard while `hears` says so. */
function stage() {
  const heartbeat = { cluster: '', boot: 'a', intervalMs: 100 }
  const rules = new Failover({ node: 'a', electsByHeartbeat: true, heartbeat, returnAfterMs: 90_000, rank: (node) => node })
  const candidates = ['a', 'b']
  const entry = (address: Ip) => ({ address, candidates, wanted: candidates, rankedBy: IPV4, links: { has: () => true } })
  rules.setLinks([{ index: LINK, carrier: true }], undefined, 0)
  rules.setSpeaker({ ready: true })
  rules.setMembers({ isAlive: () => true, sendsHeartbeats: () => true }, 0)
  rules.applyTable(
    [IPV4, IPV6].map((address) => ({ do: 'set', entry: entry(address) })),
    0,
  )
  /** Addresses that b has, and does not name. */
  const world = { unknown: 0 }
  let now = 0
  const beat = (): Heartbeat => ({
    ...{ kind: 'beat', ready: true, leaving: false, isolated: false, cluster: '', node: 'b', linkIndex: LINK, boot: 'b' },
    ...{ sequence: now, intervalMs: 100, revision: 0n, holdCount: world.unknown, holdDigest: 0, nonce: undefined, holds: [] },
    reports: [{ node: 'a', linkIndex: LINK, ageMs: 10, arrives: true, heard: true, suspect: false }],
  })
  /** The addresses announced again meanwhile. */
  const pass = (ms: number, arrives: 'heartbeats' | 'frames' | 'nothing'): readonly Ip[] => {
    const effects: HeartbeatEffect[] = []
    for (const until = now + ms; now < until; now += STEP) {
      if (arrives === 'heartbeats' && now % 100 === 0) effects.push(...rules.heartbeat(LINK, beat(), MAC, now, now))
      if (arrives === 'frames') rules.on(LINK)?.reception.arrived(now, now)
      effects.push(...rules.tick(now))
    }
    return effects.flatMap((effect) => (effect.do === 'announce' ? [effect.address] : []))
  }
  return { rules, world, entry, pass: Object.assign(pass, { now: () => now }) }
}

test('after a partition: clients of the other side may have that node’s entry', () => {
  const { rules, pass } = stage()
  pass(3_000, 'heartbeats')
  expect(rules.holdsOn(IPV6)).toEqual([LINK])
  expect([pass(1_000, 'heartbeats'), pass(2_000, 'frames')]).toEqual([[], []])
  expect(pass(1_000, 'heartbeats').toSorted()).toEqual([IPV4, IPV6])
})

test('not while the other node’s addresses are unknown: they may be the same', () => {
  const { world, pass } = stage()
  pass(3_000, 'heartbeats')
  pass(2_000, 'frames')
  world.unknown = 2
  expect(pass(9_900, 'heartbeats')).toEqual([])
  expect(pass(1_000, 'heartbeats').toSorted()).toEqual([IPV4, IPV6])
})

test('when a frame arrives on a link that was silent', () => {
  const { rules, pass } = stage()
  pass(3_000, 'frames')
  expect(rules.holdsOn(IPV4)).toEqual([LINK])
  expect([pass(1_000, 'frames'), pass(5_000, 'nothing')]).toEqual([[], []])
  expect(pass(1_000, 'frames').toSorted()).toEqual([IPV4, IPV6])
})

test('on a quiet LAN without other speakers, not after every silence', () => {
  const { pass } = stage()
  pass(3_000, 'frames')
  const announced = Array.from({ length: 20 }, () => {
    pass(2_000, 'nothing')
    return pass(1_000, 'frames').length
  })
  expect(announced.filter((count) => count > 0).length).toBeGreaterThanOrEqual(4)
  expect(announced.filter((count) => count > 0).length).toBeLessThanOrEqual(6)
})

test('what was taken while no frame arrived, however short before others were announced after a silence', () => {
  const { rules, entry, pass } = stage()
  pass(3_000, 'frames')
  pass(5_000, 'nothing')
  expect(pass(1_000, 'frames').toSorted()).toEqual([IPV4, IPV6])
  pass(1_200, 'nothing')
  rules.applyTable([{ do: 'set', entry: entry(NEW) }], pass.now())
  pass(500, 'nothing')
  expect(rules.holdsOn(NEW)).toEqual([LINK])
  expect(pass(1_000, 'frames')).toContain(NEW)
})
