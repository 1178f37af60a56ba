/** Which addresses move when nothing has failed. Link 1 of each node leads to the pool's LAN, and every other link to a LAN of its own. */
import type { Ip, Mac } from '@clarion/inet'
import { describe, expect, test } from '@jest/globals'
import { COLD_START_MS } from './cold-start.ts'
import type { AddressCandidates } from './contest.ts'
import type { HeartbeatEffect } from './effects.ts'
import { Failover, type FailoverOptions } from './failover.ts'
import type { Check } from './health-checks.ts'

const [FOUR, SIX] = ['192.0.2.40', '2001:db8::40'] as [Ip, Ip]
const [POOL_LAN, OTHER_LAN] = [1, 2]
const STEP_MS = 20
const LONGER_THAN_THE_DELAY_MS = 100_000

class Cluster {
  now = 0
  /** Each takeover so far, as `node address link`. */
  readonly takeovers: string[] = []
  readonly #nodes = new Map<string, Failover>()
  readonly #unplugged = new Set<string>()
  readonly #entries = new Map<Ip, AddressCandidates>()
  readonly #links: readonly number[]
  readonly #options: Partial<FailoverOptions>

  constructor(links: readonly number[], options: Partial<FailoverOptions> = {}) {
    this.#links = links
    this.#options = options
  }

  start(node: string, options: Partial<FailoverOptions> = {}): Failover {
    const basics = { node, heartbeat: { cluster: '', boot: node, intervalMs: 100 }, electsByHeartbeat: true, rank: String }
    const rules = new Failover({ ...basics, returnAfterMs: 90_000, routeTo: () => POOL_LAN, ...this.#options, ...options })
    this.#nodes.set(node, rules)
    this.setCarrier(node, POOL_LAN, true)
    rules.setMembers({ isAlive: () => true, sendsHeartbeats: () => true }, this.now)
    for (const entry of this.#entries.values()) rules.applyTable([{ do: 'set', entry }], this.now)
    rules.setSpeaker({ ready: true })
    return rules
  }

  /** The node `a` comes first by the hash. */
  announce(address: Ip, more: Partial<AddressCandidates> = {}): void {
    const candidates = ['a', 'b', 'c']
    const entry = { address, candidates, wanted: candidates, rankedBy: FOUR, links: { has: () => true }, ...more }
    this.#entries.set(address, entry)
    for (const rules of this.#nodes.values()) rules.applyTable([{ do: 'set', entry }], this.now)
  }

  setCarrier(node: string, link: number, carrier: boolean): void {
    if (carrier) this.#unplugged.delete(`${node} ${link}`)
    else this.#unplugged.add(`${node} ${link}`)
    const facts = this.#links.map((index) => ({ index, carrier: !this.#unplugged.has(`${node} ${index}`), hasClients: false }))
    this.#nodes.get(node)?.setLinks(facts, undefined, this.now)
  }

  /** Lets time pass, and returns the takeovers meanwhile. */
  pass(ms: number): readonly string[] {
    const before = this.takeovers.length
    for (const end = this.now + ms; this.now < end; this.now += STEP_MS)
      for (const [node, rules] of this.#nodes) this.#perform(node, rules.tick(this.now))
    return this.takeovers.slice(before)
  }

  ownersOf = (address: Ip): readonly string[] =>
    [...this.#nodes].flatMap(([node, rules]) => (rules.holdsOn(address).length > 0 ? node : []))

  #perform(node: string, effects: readonly HeartbeatEffect[]): void {
    for (const effect of effects) {
      if (effect.do === 'take') this.takeovers.push(`${node} ${effect.address} ${effect.link}`)
      if (effect.do !== 'send') continue
      for (const [to, rules] of this.#nodes) {
        if (to === node || this.#unplugged.has(`${to} ${effect.link}`) || (effect.to ?? to) !== to) continue
        this.#perform(to, rules.heartbeat(effect.link, effect.heartbeat, node as Mac, this.now, this.now))
      }
    }
  }
}

/** The node `b` has had the address for a while when `a` joins. */
function afterJoin(entry: Partial<AddressCandidates>, options: Partial<FailoverOptions> = {}): Cluster {
  const cluster = new Cluster([POOL_LAN], options)
  cluster.announce(FOUR, entry)
  cluster.start('b')
  cluster.start('c')
  cluster.pass(COLD_START_MS + 1_000)
  cluster.start('a')
  return cluster
}

test.each<[string, Partial<AddressCandidates>, Partial<FailoverOptions>, string]>([
  ['is better only by the hash', {}, {}, 'b'],
  ['is preferred no more than the owner', { scores: [10, 10, 0] }, {}, 'b'],
  ['is preferred', { scores: [10, 0, 0] }, {}, 'a'],
  ['is better by the hash, with failback by the hash', {}, { returnsByHash: true }, 'a'],
  ['is preferred, without any failback', { scores: [10, 0, 0] }, { returnAfterMs: Infinity }, 'b'],
])('a node joins that %s', (_, entry, options, owner) => {
  const cluster = afterJoin(entry, options)
  expect(cluster.pass(89_000)).toEqual([])
  cluster.pass(11_000)
  expect(cluster.ownersOf(FOUR)).toEqual([owner])
})

test.each<[readonly Check[], string]>([
  [[], 'b'],
  [['ProxyUnhealthy'], 'a'],
  [['ClusterViewStale'], 'a'],
])('the proxy of a cordoned owner stops, and the other node fails the checks %j', (failed, owner) => {
  const cluster = new Cluster([POOL_LAN], { staysOnCordon: true })
  cluster.announce(FOUR)
  const [a, b] = [cluster.start('a'), cluster.start('b')]
  cluster.pass(2_000)
  cluster.announce(FOUR, { wanted: ['b'] })
  b.setCheckResults({ failed, lacksRules: false }, cluster.now)
  a.setCheckResults({ failed: ['ProxyUnhealthy'], lacksRules: false }, cluster.now)
  cluster.pass(5_000)
  expect(cluster.ownersOf(FOUR)).toEqual([owner])
})

describe('while the whole cluster starts', () => {
  function startLate(afterMs: number, before: (cluster: Cluster, owner: Failover) => void = () => {}): Cluster {
    const cluster = new Cluster([POOL_LAN])
    cluster.announce(FOUR)
    cluster.announce(SIX)
    const owner = cluster.start('b')
    cluster.start('c')
    cluster.pass(afterMs)
    before(cluster, owner)
    cluster.pass(2_000)
    cluster.start('a')
    return cluster
  }

  test.each([5_000, 110_000])('a node that starts after %i ms takes both families 3 s later', (afterMs) => {
    const cluster = startLate(afterMs)
    expect(cluster.pass(2_900)).toEqual([])
    expect(cluster.pass(3_000).toSorted()).toEqual([`a ${FOUR} 1`, `a ${SIX} 1`])
    expect(cluster.pass(LONGER_THAN_THE_DELAY_MS)).toEqual([])
  })

  test.each<[string, (cluster: Cluster, owner: Failover) => void]>([
    ['a speaker has restarted', (cluster) => cluster.start('c', { heartbeat: { cluster: '', boot: 'new', intervalMs: 100 } })],
    ['a speaker was lost', (cluster) => cluster.setCarrier('c', POOL_LAN, false)],
    [
      'a speaker without heartbeats has served',
      (cluster, owner) => {
        owner.setMembers({ isAlive: () => true, sendsHeartbeats: (node) => node !== 'a' }, cluster.now)
        cluster.pass(100)
        owner.setMembers({ isAlive: () => true, sendsHeartbeats: () => true }, cluster.now)
      },
    ],
  ])('nothing spreads once %s', (_, before) => {
    expect(startLate(5_000, before).pass(10_000)).toEqual([])
  })

  test('a node that has had a penalty takes nothing', () => {
    const cluster = startLate(5_000)
    cluster.pass(1_000)
    cluster.announce(FOUR, { wanted: ['b', 'c'] })
    cluster.announce(FOUR)
    expect(cluster.pass(10_000)).toEqual([`a ${SIX} 1`])
  })
})

test('a family that is added goes to the owner of the first one, and stays there', () => {
  const cluster = afterJoin({})
  cluster.pass(10_000)
  cluster.announce(SIX)
  cluster.pass(300)
  expect([cluster.ownersOf(SIX), cluster.pass(LONGER_THAN_THE_DELAY_MS)]).toEqual([['b'], []])
})

describe('after a pulled cable on one of two LANs', () => {
  function pullCable(cluster: Cluster, link: number, entry: Partial<AddressCandidates> = {}, asked: readonly number[] = []) {
    cluster.announce(FOUR, entry)
    for (const node of ['a', 'b', 'c']) {
      const rules = cluster.start(node)
      for (const one of asked) rules.on(one)?.requested.add(FOUR)
    }
    cluster.pass(LONGER_THAN_THE_DELAY_MS)
    cluster.setCarrier('a', link, false)
    expect(cluster.pass(5_000)).toEqual([`b ${FOUR} ${link}`])
    cluster.setCarrier('a', link, true)
    return cluster.pass(2 * LONGER_THAN_THE_DELAY_MS)
  }
  const twoLans = (options: Partial<FailoverOptions> = {}) => new Cluster([POOL_LAN, OTHER_LAN], options)
  const OUTSIDE = { routeTo: () => undefined }

  test.each([
    [POOL_LAN, 'b'],
    [OTHER_LAN, 'a'],
  ])('on link %i, the other LAN follows the pool’s LAN to %s', (link, owner) => {
    const cluster = twoLans()
    expect([pullCable(cluster, link), cluster.ownersOf(FOUR)]).toEqual([[`${owner} ${FOUR} ${OTHER_LAN}`], [owner]])
  })

  test('the other LAN waits for a preferred node, which takes the pool’s LAN back', () => {
    expect(pullCable(twoLans(), POOL_LAN, { scores: [10, 0, 0] })).toEqual([`a ${FOUR} ${POOL_LAN}`])
  })

  test('a pool outside every subnet belongs to the LAN on which clients ask', () => {
    expect(pullCable(twoLans(OUTSIDE), OTHER_LAN, {}, [OTHER_LAN])).toEqual([`b ${FOUR} ${POOL_LAN}`])
  })

  test('such a pool moves no more if clients ask on both', () => {
    expect(pullCable(twoLans(OUTSIDE), OTHER_LAN, {}, [POOL_LAN, OTHER_LAN])).toEqual([])
  })
})

describe('beside 60 VLANs without a pool', () => {
  const LINKS = Array.from({ length: 61 }, (_, i) => i + 1)
  const ONE_POOL = { expectsClients: (link: number) => link === POOL_LAN }
  /** With a pool on every VLAN, all links get the same share of the heartbeats. */
  const ALL_ALIKE = { expectsClients: () => true }

  test.each([
    ['a pool', ONE_POOL, false],
    ['a client', {}, true],
  ])('the LAN with %s fails over as fast as an only one', (_, options, isAsked) => {
    const cluster = new Cluster(LINKS, options)
    cluster.announce(FOUR)
    const all = ['a', 'b', 'c'].map((node) => cluster.start(node))
    if (isAsked) for (const rules of all) rules.on(POOL_LAN)?.requested.add(FOUR)
    cluster.pass(10_000)
    expect(all.flatMap((rules) => rules.slowLinks())).toEqual([])
    cluster.setCarrier('a', POOL_LAN, false)
    expect(cluster.pass(400)).toEqual([`b ${FOUR} ${POOL_LAN}`])
  })

  test('a speaker with fast heartbeats takes nothing from one with slow heartbeats, at its start or after a blink', () => {
    const cluster = new Cluster(LINKS)
    cluster.announce(FOUR)
    const owner = cluster.start('b', ALL_ALIKE)
    cluster.start('c', ALL_ALIKE)
    cluster.pass(COLD_START_MS + 1_000)
    expect(owner.slowLinks()).toContainEqual(expect.objectContaining({ link: POOL_LAN }))
    cluster.start('a', ONE_POOL)
    expect(cluster.pass(10_000)).toEqual([])
    cluster.setCarrier('a', POOL_LAN, false)
    cluster.pass(1_000)
    cluster.setCarrier('a', POOL_LAN, true)
    expect(cluster.pass(10_000)).toEqual([])
  })
})
