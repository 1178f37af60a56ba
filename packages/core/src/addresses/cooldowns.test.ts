/** Addresses in cooldown under one controller that sees everything: which Service gets which, and which waits. */

import type { Ip } from '@clarion/inet'
import { describe, expect, test } from '@jest/globals'
import fc from 'fast-check'
import { ip } from '../../../inet/src/testing/addresses.ts'
import { Controller } from '../allocate/testing/controller.ts'
import { Store } from '../allocate/testing/store.ts'
import { claim, pinned, pool, type ServiceFields, service } from '../allocate/testing/views.ts'
import { DEFAULT_COOLDOWN } from '../config/pools.ts'
import type { ClaimView, CooldownRule, PoolView } from '../facts.ts'
import { poolCounters } from '../pools/pool.ts'
import { quota, reservation } from '../reserve/testing/objects.ts'
import { planAddresses } from './address-plan.ts'
import { cooldownsToEnd } from './cooldowns.ts'
import { rebuildAddressIndex } from './rebuild-index.ts'

const REST: CooldownRule = { ms: 10, strict: false }
const STRICT: CooldownRule = { ms: 10, strict: true }
const FOUR = '198.51.100.0/30'

class Play {
  readonly store = new Store()
  readonly controller: Controller

  constructor(pools: readonly PoolView[]) {
    this.controller = new Controller(this.store, pools)
  }

  put(...services: readonly ServiceFields[]): this {
    for (const one of services) this.store.put(service(one))
    return this.settled()
  }

  gone(...names: readonly string[]): this {
    for (const name of names) {
      this.store.remove(`shop/${name}`)
      this.settled().after(1)
    }
    return this
  }

  /** Ends cooldowns that are over, as the leader does. */
  after(ms: number): this {
    this.controller.now += ms
    this.store.now = this.controller.now
    this.settled()
    for (const { claim } of cooldownsToEnd(this.controller.index, this.controller.now, false).ended) {
      const { address, uid: claimUid, resourceVersion } = claim
      expect(this.store.perform({ do: 'end-rest', address, claimUid, resourceVersion })).toEqual({ done: true })
    }
    return this.settled()
  }

  settled(): this {
    this.controller.settle()
    return this
  }

  /** Its addresses, or the reason why it has none. */
  of(name: string): string {
    const decision = this.controller.decisions.get(`shop/${name}`)
    if (decision?.decision === 'Refused') return decision.refusal.why
    return this.store.services.get(`shop/${name}`)?.ips.join(' ') ?? 'none'
  }

  get inCooldown(): readonly Ip[] {
    return [...this.store.claims.values()].flatMap(({ address, phase }) => (phase === 'Resting' ? address : [])).sort()
  }
}

const all = (play: Play, ...names: readonly string[]) => names.map((name) => play.of(name))

describe('a Service that comes back', () => {
  test('gets its last address, before older ones', () => {
    const play = new Play([pool('p', [FOUR], { cooldown: REST })]).put({ name: 'a', ask: ['198.51.100.3'] }).gone('a')
    play
      .put({ name: 'a', ask: ['198.51.100.2'] })
      .gone('a')
      .put({ name: 'a' })
    expect([play.of('a'), play.inCooldown]).toEqual(['198.51.100.2', ['198.51.100.3']])
  })
  test('finds it in its pool, even if another pool is tried before', () => {
    const pools = [pool('a', ['198.51.100.8/31']), pool('p', [FOUR], { cooldown: REST })]
    const play = new Play(pools).put({ name: 'x', askPool: 'p' }).gone('x').put({ name: 'x' })
    expect(play.of('x')).toBe('198.51.100.0')
  })
  test('does not get it from a pool that only serves requests', () => {
    const pools = [pool('a', ['198.51.100.8/31']), pool('p', [FOUR], { cooldown: REST, autoAssign: false })]
    const play = new Play(pools).put({ name: 'x', askPool: 'p' }).gone('x').put({ name: 'x' })
    expect([play.of('x'), play.inCooldown]).toEqual(['198.51.100.8', ['198.51.100.0']])
  })
  test('with both families gets both back', () => {
    const both = { families: ['ipv4', 'ipv6'], policy: 'PreferDualStack' } as const
    const play = new Play([pool('p', [FOUR, '2001:db8::/126'], { cooldown: REST })])
    play
      .put({ name: 'x', ...both })
      .gone('x')
      .put({ name: 'other', ...both }, { name: 'x', ...both })
    expect(all(play, 'x', 'other')).toEqual(['198.51.100.0 2001:db8::', '198.51.100.1 2001:db8::1'])
  })
  test('does not get it if a quota refuses', () => {
    const play = new Play([pool('p', [FOUR], { cooldown: REST })]).put({ name: 'x' }).gone('x')
    play.controller.useQuotas([quota('one', { namespaces: ['shop'], ipv4: 0 })])
    expect(play.put({ name: 'x' }).of('x')).toBe('QuotaExceeded')
  })
})

describe('others', () => {
  test('get it before an address of the next pool', () => {
    const gold = pool('gold', ['198.51.100.8/32'], { cooldown: REST, allocation: pinned({ namespaces: ['shop'] }) })
    const play = new Play([gold, pool('p', ['198.51.100.0/32'])]).put({ name: 'x' }).gone('x').put({ name: 'y' }, { name: 'z' })
    expect(all(play, 'y', 'z')).toEqual(['198.51.100.8', '198.51.100.0'])
  })
  test('get an address in cooldown as their second one, rather than none', () => {
    const play = new Play([pool('p', [FOUR, '2001:db8::/128'], { cooldown: REST })])
      .put({ name: 'six', families: ['ipv6'] })
      .gone('six')
    play.put({ name: 'x', families: ['ipv4', 'ipv6'], policy: 'PreferDualStack' })
    expect(play.of('x')).toBe('198.51.100.0 2001:db8::')
  })
  test('never get it in strict mode, not even by request, until the cooldown is over; the former Service gets it by request', () => {
    const play = new Play([pool('p', ['198.51.100.0/32'], { cooldown: STRICT })]).put({ name: 'x' }).gone('x')
    play.put({ name: 'y', ask: ['198.51.100.0'] }, { name: 'z', created: 1 })
    expect(all(play, 'y', 'z')).toEqual(['AddressResting', 'AddressResting'])
    expect(play.put({ name: 'x', ask: ['198.51.100.0'] }).of('x')).toBe('198.51.100.0')
    expect(all(play, 'y', 'z')).toEqual(['AddressTaken', 'PoolsExhausted'])
    play.gone('x').after(8)
    expect(all(play, 'y', 'z')).toEqual(['AddressResting', 'AddressResting'])
    play.after(1)
    expect(all(play, 'y', 'z')).toEqual(['198.51.100.0', 'PoolsExhausted'])
  })
  test('do not learn which Service had it', () => {
    const play = new Play([pool('p', ['198.51.100.0/32'], { cooldown: STRICT })]).put({ name: 'secret' }).gone('secret')
    play.put({ name: 'y', ask: ['198.51.100.0'] }, { name: 'z' })
    const told = play.store.told.filter((line) => /^shop\/[yz]/.test(line))
    expect(told).toHaveLength(2)
    expect(told.join()).not.toContain('secret')
  })
  test('Services that have it by their status keep it, strictly or not', () => {
    const play = new Play([pool('p', [FOUR], { cooldown: STRICT })]).put({ name: 'x' }).gone('x')
    play.put({ name: 'y', ips: ['198.51.100.0'], from: 'p' })
    expect([play.of('y'), play.inCooldown, play.store.claims.get(ip('198.51.100.0'))?.phase]).toEqual([
      '198.51.100.0',
      [],
      'Assigned',
    ])
  })
  test('in a pool without cool-down any more, Services get it like any other address', () => {
    const play = new Play([pool('p', ['198.51.100.0/32'], { cooldown: STRICT })]).put({ name: 'x' }).gone('x').put({ name: 'y' })
    expect(play.of('y')).toBe('AddressResting')
    play.controller.usePools([pool('p', ['198.51.100.0/32'])])
    expect(play.settled().of('y')).toBe('198.51.100.0')
  })
})

test.each([
  ['the default cooldown', DEFAULT_COOLDOWN, 1_000],
  ['its own cooldown', { ...DEFAULT_COOLDOWN }, 10_000],
])('if a family of a pool with %s has too many, those released first end early', (_, cooldown, limit) => {
  const resting = (address: string, since: number, isRestored?: true): ClaimView => ({
    ...claim(address, service({ name: 'gone' })),
    holders: [],
    phase: 'Resting',
    cooldown: { for: 'shop/gone', since, until: 10 ** 9, ...(isRestored && { isRestored }) },
  })
  const ofCi = Array.from({ length: limit + 2 }, (_, i) => resting(`2001:db8::1:${i.toString(16)}`, 10 + i))
  const older = [resting('198.51.100.0', 1), resting('2001:db8::1', 1, true)]
  const index = rebuildAddressIndex({
    services: new Map(),
    claims: new Map([...ofCi.toReversed(), ...older].map((one) => [one.address, one])),
    namespaces: new Map(),
    config: { pools: [pool('p', [FOUR, '2001:db8::/64'], { cooldown })], l2Advertisements: [], bgp: undefined },
    lbClass: undefined,
  })
  expect(cooldownsToEnd(index, 10 ** 6, false).ended.map(({ claim }) => claim.address)).toEqual([
    '2001:db8::1:0',
    '2001:db8::1:1',
  ])
})

test('an address outside the pools, which may be another installation’s, gets a cooldown that runs out', () => {
  const play = new Play([pool('p', [FOUR], { cooldown: REST })]).put({ name: 'x' }, { name: 'y' }).gone('x')
  play.store.remove('shop/y')
  play.controller.usePools([pool('dmz', ['203.0.113.0/30'])])
  expect(play.after(1).inCooldown).toEqual(['198.51.100.0', '198.51.100.1'])
  expect(play.after(REST.ms).inCooldown).toEqual(['198.51.100.1'])
  expect(play.after(DEFAULT_COOLDOWN.ms).inCooldown).toEqual([])
})

describe('a reserved address', () => {
  const vip = reservation('vip', { addresses: ['198.51.100.0'], allow: [{ namespaces: ['shop'] }] })
  const inTeamRange = (cooldown: CooldownRule) => {
    const play = new Play([pool('p', ['198.51.100.0/29'], { cooldown })])
    play.controller.useReservations([reservation('team', { addresses: [FOUR], autoBindNamespaces: ['shop'] })])
    return play.put({ name: 'a' }, { name: 'b' }, { name: 'c' })
  }
  test('returns to its Service, and goes to another only if none is free, the oldest first and never strictly', () => {
    const play = inTeamRange(STRICT).gone('c', 'a', 'b')
    for (const name of ['b', 'x', 'y', 'z']) play.put({ name })
    expect(all(play, 'b', 'x', 'y', 'z')).toEqual(['198.51.100.1', '198.51.100.3', '198.51.100.2', '198.51.100.0'])
  })
  test.each([REST, STRICT])('is not available to others during its cooldown (%j)', (cooldown) => {
    const { index } = inTeamRange(cooldown).gone('a').controller
    expect(Array.from(index.findAvailable(), (entry) => poolCounters(...entry))).toMatchObject([
      { assignedIPv4: 2n, availableIPv4: 4n },
    ])
    expect(planAddresses(index).pools[0]?.counts.get('ipv4')).toMatchObject({ reserved: 2n, 'cool-down': 0n })
  })
  test('reserved during its cooldown, is free for the reservation, and its former Service does not get it without a request', () => {
    const play = new Play([pool('p', [FOUR], { cooldown: STRICT })]).put({ name: 'x' }).gone('x')
    play.controller.useReservations([vip])
    play.put({ name: 'x' }, { name: 'y', askReservation: 'vip' })
    expect(all(play, 'x', 'y')).toEqual(['198.51.100.1', '198.51.100.0'])
  })
})

const NAMES = ['a', 'b', 'c', 'd', 'e']
const act = fc.oneof(
  { weight: 5, arbitrary: fc.record({ do: fc.constant('put' as const), name: fc.constantFrom(...NAMES) }) },
  { weight: 4, arbitrary: fc.record({ do: fc.constant('remove' as const), name: fc.constantFrom(...NAMES) }) },
  { weight: 1, arbitrary: fc.record({ do: fc.constant('wait' as const), ms: fc.integer({ min: 1, max: 12 }) }) },
)
const setting = fc.record({
  rules: fc.tuple(fc.constantFrom(undefined, REST, STRICT), fc.constantFrom(undefined, REST, STRICT)),
  acts: fc.array(act, { maxLength: 30 }),
})

type PlainPool = { readonly ips: readonly string[]; readonly cooldown: CooldownRule | undefined }

/** Two pools of two addresses, as lists that are searched. */
class Plain {
  readonly held = new Map<string, string>()
  readonly waiting: string[] = []
  rests: { readonly ip: string; readonly for: string; readonly since: number; readonly until: number }[] = []
  readonly #pools: readonly PlainPool[]

  constructor(rules: readonly (CooldownRule | undefined)[]) {
    this.#pools = rules.map((cooldown, i) => ({ ips: [`198.51.100.${4 * i}`, `198.51.100.${4 * i + 1}`], cooldown }))
  }

  put(name: string, now: number): void {
    if (this.held.has(name) || this.waiting.includes(name)) return
    if (!this.#give(name, now)) this.waiting.push(name)
  }

  remove(name: string, now: number): void {
    const address = this.held.get(name)
    if (this.waiting.includes(name)) this.waiting.splice(this.waiting.indexOf(name), 1)
    this.held.delete(name)
    const cooldown = this.#pools.find(({ ips }) => ips.includes(address ?? ''))?.cooldown
    if (address !== undefined && cooldown !== undefined)
      this.rests.push({ ip: address, for: name, since: now, until: now + cooldown.ms })
    this.#serve(now)
  }

  passed(now: number): void {
    this.rests = this.rests.filter(({ until }) => until > now)
    this.#serve(now)
  }

  #serve(now: number): void {
    for (const name of [...this.waiting]) if (this.#give(name, now)) this.waiting.splice(this.waiting.indexOf(name), 1)
  }

  #give(name: string, now: number): boolean {
    const own = this.rests.findLast((cooldown) => cooldown.for === name)?.ip
    const found =
      own ?? this.#pools.map((one) => this.#fresh(one) ?? this.#woken(one, now)).find((address) => address !== undefined)
    if (found === undefined) return false
    this.rests = this.rests.filter((cooldown) => cooldown.ip !== found)
    this.held.set(name, found)
    return true
  }

  #fresh({ ips }: PlainPool): string | undefined {
    const taken = new Set([...this.held.values(), ...this.rests.map((cooldown) => cooldown.ip)])
    return ips.find((address) => !taken.has(address))
  }

  #woken({ ips, cooldown }: PlainPool, now: number): string | undefined {
    return this.rests.find((one) => ips.includes(one.ip) && (cooldown?.strict !== true || one.until <= now))?.ip
  }
}

test('the allocator gives what a plain list of addresses in cooldown would give', () => {
  let woken = 0
  fc.assert(
    fc.property(setting, ({ rules, acts }) => {
      const play = new Play(rules.map((cooldown, i) => pool(`p${i}`, [`198.51.100.${4 * i}/31`], { cooldown })))
      const plain = new Plain(rules)
      const lives = new Map<string, number>()
      for (const [i, one] of acts.entries()) {
        const { now } = play.controller
        if (one.do === 'wait') {
          play.after(one.ms)
          plain.passed(now + one.ms)
        } else if (one.do === 'put') {
          if (!lives.has(one.name)) play.put({ name: one.name, uid: `${one.name}-${i}`, created: i })
          lives.set(one.name, i)
          plain.put(one.name, now)
        } else {
          play.store.remove(`shop/${one.name}`)
          play.settled()
          lives.delete(one.name)
          plain.remove(one.name, now)
          play.after(1)
          plain.passed(now + 1)
        }
        const shown = [...play.store.services.values()].flatMap(({ name, ips: [first] }) =>
          first === undefined ? [] : [[name, first]],
        )
        expect(Object.fromEntries(shown)).toEqual(Object.fromEntries(plain.held))
        expect(play.inCooldown).toEqual(plain.rests.map((cooldown) => cooldown.ip).sort())
        woken += plain.rests.length
      }
    }),
  )
  expect(woken).toBeGreaterThan(0)
})
