/** The rules of a few nodes on one LAN, in situations that the histories of test/chaos cannot express. */
import type { Ip, Mac } from '@clarion/inet'
import { expect, test } from '@jest/globals'
import type { Heartbeat } from '../wire/heartbeat.ts'
import type { HeartbeatEffect } from './effects.ts'
import { Failover, type FailoverOptions } from './failover.ts'

const VIP = '192.0.2.40' as Ip
const STEP_MS = 10
const manyAddresses = (count: number) => Array.from({ length: count }, (_, i) => `10.0.${i >> 8}.${i & 255}` as Ip)
const macOf = (node: string, link: number) => `${node}/${link}` as Mac

interface Setting extends Partial<Pick<FailoverOptions, 'returnAfterMs' | 'returnsByHash' | 'routeTo'>> {
  readonly intervalMs?: number
  readonly links?: readonly number[]
  /** The node's own address. Its kernel answers no probes. */
  readonly address?: Ip
}

/** All links of all nodes are on this LAN. Every address has the same candidates, and the first one is the best. */
class Lan {
  now = 0
  readonly takeovers: { node: string; at: number }[] = []
  /** Returns the frame as it arrives, or undefined if it is lost. */
  carry = (frame: Heartbeat, _to: string): Heartbeat | undefined => frame
  readonly #nodes = new Map<string, { rules: Failover; links: readonly number[] }>()
  readonly #addresses: readonly Ip[]
  readonly #candidates: readonly string[]

  constructor(candidates: readonly string[], addresses: readonly Ip[] = [VIP]) {
    this.#candidates = candidates
    this.#addresses = addresses
  }

  start(node: string, { intervalMs = 100, links = [1], address, ...options }: Setting = {}) {
    const heartbeat = { cluster: '', boot: String(this.now), intervalMs }
    const rules = new Failover({ node, heartbeat, electsByHeartbeat: true, returnAfterMs: 90_000, rank: String, ...options })
    this.#nodes.set(node, { rules, links })
    this.setLinks(node, links, address)
    rules.setMembers({ isAlive: () => true, sendsHeartbeats: () => true }, this.now)
    const entry = { candidates: this.#candidates, wanted: this.#candidates, rankedBy: VIP, links: { has: () => true } }
    rules.applyTable(
      this.#addresses.map((address) => ({ do: 'set', entry: { ...entry, address } })),
      this.now,
    )
    rules.setSpeaker({ ready: true })
    return rules
  }

  /** Only these links of the node have a carrier from now on. */
  setLinks(node: string, withCarrier: readonly number[], address?: Ip) {
    const { rules, links = [] } = this.#nodes.get(node) ?? {}
    const facts = links.map((index) => ({ index, carrier: withCarrier.includes(index), address }))
    rules?.setLinks(facts, undefined, this.now)
    if (rules !== undefined) this.#nodes.set(node, { rules, links: withCarrier })
  }

  kill(node: string) {
    this.#nodes.delete(node)
  }

  /** Lets time pass, and returns the nodes that have taken an address meanwhile. */
  pass(ms: number) {
    this.takeovers.length = 0
    for (const end = this.now + ms; this.now < end; this.now += STEP_MS)
      for (const [node, { rules }] of this.#nodes) this.#perform(node, rules.tick(this.now))
    return [...new Set(this.takeovers.map(({ node }) => node))]
  }

  #perform(node: string, effects: readonly HeartbeatEffect[]) {
    for (const effect of effects) {
      if (effect.do === 'take') this.takeovers.push({ node, at: this.now })
      if (effect.do !== 'send') continue
      for (const [to, { rules, links }] of this.#nodes)
        for (const link of links) {
          const isAddressed = effect.to === undefined || effect.to === macOf(to, link)
          const frame = isAddressed ? this.carry(effect.heartbeat, to) : undefined
          if (frame !== undefined) this.#perform(to, rules.heartbeat(link, frame, macOf(node, effect.link), this.now, this.now))
        }
    }
  }
}

test('the pauses between the heartbeats of a slower node are no gaps, so they never hold back an announcement', () => {
  const lan = new Lan(['a', 'b'])
  const a = lan.start('a', { intervalMs: 50 })
  lan.start('b', { intervalMs: 200 })
  lan.pass(3_000)
  const mayRepeat = Array.from({ length: 50 }, () => {
    lan.pass(STEP_MS)
    return a.mayRepeat(1, lan.now)
  })
  expect(mayRepeat).not.toContain(false)
})

test('a second NIC takes the address at once when the first one loses its carrier', () => {
  const lan = new Lan(['a', 'b'])
  const a = lan.start('a', { links: [1, 2] })
  lan.start('b')
  lan.pass(3_000)
  expect(a.holdsOn(VIP)).toEqual([1])
  lan.setLinks('a', [2])
  lan.pass(2 * STEP_MS)
  expect(a.holdsOn(VIP)).toContain(2)
  lan.pass(350)
  expect(a.holdsOn(VIP)).toEqual([2])
})

test('a NIC whose replies would leave through a dead one lets a worse candidate go first', () => {
  const lan = new Lan(['a', 'b', 'c'])
  lan.start('a')
  lan.start('b', { links: [1, 2], routeTo: () => 1 })
  lan.start('c', { address: '192.0.2.13' as Ip })
  lan.setLinks('b', [2])
  expect(lan.pass(3_000)).toEqual(['a'])
  lan.kill('a')
  expect(lan.pass(3_000)).toEqual(['c'])
})

test('an owner stops at once if a successor without heartbeats has announced the address just before gossip elects it', () => {
  const lan = new Lan(['metallb', 'a'])
  const a = lan.start('a')
  const sendsHeartbeats = (node: string) => node === 'a'
  a.setMembers({ isAlive: (node) => node === 'a', sendsHeartbeats }, lan.now)
  expect(lan.pass(3_000)).toEqual(['a'])
  a.announced(1, VIP, macOf('metallb', 1), lan.now, lan.now)
  lan.pass(200)
  a.setMembers({ isAlive: () => true, sendsHeartbeats }, lan.now)
  expect(a.holdsOn(VIP)).toEqual([])
})

test('a thousand addresses return to their best candidate at 250 a second', () => {
  const lan = new Lan(['a', 'b'], manyAddresses(1_000))
  lan.start('b')
  lan.pass(2_000)
  lan.start('a', { returnAfterMs: 4_000, returnsByHash: true })
  lan.pass(12_000)
  const firstAt = lan.takeovers[0]?.at ?? 0
  expect(lan.takeovers).toHaveLength(1_000)
  expect(lan.takeovers.filter(({ at }) => at < firstAt + 1_000)).toHaveLength(250)
})

test('a speaker that starts takes nothing while the list of a member’s holds is late', () => {
  const lan = new Lan(['a', 'b'], manyAddresses(1_000))
  lan.start('b')
  lan.pass(3_000)
  lan.carry = (frame) => (frame.kind === 'list' ? undefined : frame)
  lan.start('a')
  expect(lan.pass(900)).toEqual([])
})

test('an owner that was cut off for 3 s loses all of its addresses to a successor that has never heard its terms', () => {
  const lan = new Lan(['a', 'b', 'c'], manyAddresses(200))
  const a = lan.start('a')
  lan.start('c')
  expect(lan.pass(4_000)).toEqual(['a'])
  lan.carry = (frame, to) => ((frame.node === 'a') === (to === 'a') ? frame : undefined)
  lan.start('b')
  lan.start('c')
  expect(lan.pass(3_200)).toEqual(['b'])
  lan.carry = (frame) => frame
  lan.pass(2_000)
  expect([...a.heldOn(1)]).toEqual([])
})

test('a witness whose heartbeats have no room for the owner is awaited, but not for ever', () => {
  const lan = new Lan(['a', 'b'])
  for (const node of ['a', 'b', 'witness']) lan.start(node)
  expect(lan.pass(3_000)).toEqual(['a'])
  const report = { linkIndex: 1, ageMs: 0, arrives: true, heard: true, suspect: false }
  const reports = ['b', ...Array.from({ length: 31 }, (_, i) => `other${i}`)].map((node) => ({ ...report, node }))
  lan.carry = (frame) => (frame.node === 'witness' && frame.kind === 'beat' ? { ...frame, reports } : frame)
  lan.kill('a')
  expect([lan.pass(1_000), lan.pass(1_000)]).toEqual([[], ['b']])
})

test('the own address of a removed node is free for a Service once that node is forgotten', () => {
  const lan = new Lan(['a', 'b'])
  lan.start('a')
  lan.start('b')
  lan.start('removed', { address: VIP })
  expect(lan.pass(1_000)).toEqual([])
  lan.kill('removed')
  expect([lan.pass(59_000), lan.pass(4_000)]).toEqual([[], ['a']])
})
