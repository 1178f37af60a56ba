import { Refusals, refuse } from '@clarion/cluster'
import { AddressIndex, type Cooldown, type EndCooldown, type Outcome, type PoolView, readConfig } from '@clarion/core'
import { beforeEach, describe, expect, test } from '@jest/globals'
import { type VirtualClock, virtualClock } from 'memberlist-ts'
import { ip } from '../../../inet/src/testing/addresses.ts'
import { claim, poolsOf, service } from '../testing/fake-cluster.ts'
import { type CooldownTimer, createCooldownTimer } from './cooldown-timer.ts'

const RULE = { ms: 3_600_000, strict: false }
const BEGAN = 1_000_000

let clock: VirtualClock
let index: AddressIndex
let cooldowns: CooldownTimer
let leads: boolean
let isHeld: boolean
let answer: Outcome
let ended: string[]
let writeFailed: string[]
let stepMs: number

const wallNow = () => BEGAN + clock.now() + stepMs
const pools = (more: Partial<PoolView>) => {
  const read = readConfig(poolsOf(['192.0.2.0/24']))
  if ('config' in read) index.usePools({ ...read.config, pools: read.config.pools.map((view) => ({ ...view, ...more })) })
  cooldowns.poolsChanged()
}
const rests = (address: string, cooldown: Cooldown) => {
  index.noteClaim(ip(address), { ...claim(address, service('a')), holders: [], phase: 'Resting', cooldown })
  cooldowns.changed()
}
const until = (ms: number, since = 0): Cooldown => ({ for: 'web/a', since, until: BEGAN + ms })

beforeEach(() => {
  clock = virtualClock()
  index = new AddressIndex(undefined)
  stepMs = 0
  leads = true
  isHeld = false
  answer = { done: true }
  ended = []
  writeFailed = []
  cooldowns = createCooldownTimer({
    index,
    clock,
    refusals: new Refusals({ clock, random: () => 0, log() {} }),
    wallNow,
    leads: () => leads,
    isHeld: () => isHeld,
    perform: async ({ address }: EndCooldown) => {
      ended.push(address)
      if (answer.done) index.noteClaim(address, undefined)
      return answer
    },
    writeFailed: (effect, why) => writeFailed.push(`${effect.do} ${why}`),
  })
  pools({ cooldown: RULE })
})

describe('a resting address', () => {
  test('is freed at the end of its rest, and not before; the first released first', async () => {
    rests('192.0.2.1', until(60_000, 2))
    rests('192.0.2.2', until(60_000, 1))
    rests('192.0.2.3', until(90_000))
    await clock.pass(59_000)
    expect(ended).toEqual([])
    await clock.pass(2_000)
    expect(ended).toEqual(['192.0.2.2', '192.0.2.1'])
    await clock.pass(30_000)
    expect(ended).toEqual(['192.0.2.2', '192.0.2.1', '192.0.2.3'])
    expect(clock.waiting()).toBe(0)
  })
  test('is freed within a minute after a suspend that outlasts its rest', async () => {
    rests('192.0.2.1', until(RULE.ms))
    await clock.pass(1_000)
    stepMs = RULE.ms
    await clock.pass(60_000)
    expect(ended).toEqual(['192.0.2.1'])
  })
  test('with a rest that is longer than the longest timer is waited for in several steps', async () => {
    pools({ cooldown: { ms: 2 ** 32, strict: false } })
    rests('192.0.2.1', until(2 ** 31 + 5_000))
    await clock.pass(2 ** 31)
    expect(ended).toEqual([])
    await clock.pass(6_000)
    expect(ended).toEqual(['192.0.2.1'])
  })
  test('is freed ten seconds after its pool was deleted or lost its cool-down', async () => {
    rests('192.0.2.1', until(900_000))
    await clock.pass(60_000)
    pools({ cooldown: undefined })
    await clock.pass(9_000)
    expect(ended).toEqual([])
    await clock.pass(2_000)
    expect(ended).toEqual(['192.0.2.1'])
  })
  test.each(['there is no pool', 'a release is held'])('stays until its end while %s', async (why) => {
    rests('192.0.2.1', until(900_000))
    isHeld = why === 'a release is held'
    if (isHeld) pools({ cooldown: undefined })
    else {
      index.usePools({ pools: [], l2Advertisements: [], bgp: undefined })
      cooldowns.poolsChanged()
    }
    await clock.pass(800_000)
    expect(ended).toEqual([])
    await clock.pass(101_000)
    expect(ended).toEqual(['192.0.2.1'])
  })
  test('is freed only by the leader', async () => {
    leads = false
    rests('192.0.2.1', until(1_000))
    await clock.pass(60_000)
    expect(ended).toEqual([])
    leads = true
    cooldowns.changed()
    await clock.pass(1_000)
    expect(ended).toEqual(['192.0.2.1'])
  })
  test('whose write was refused is tried again later, and reported', async () => {
    answer = { done: false, why: 'Unavailable', message: 'no' }
    rests('192.0.2.1', until(1_000))
    await clock.pass(9_000)
    expect([ended.length, writeFailed]).toEqual([1, ['end-rest Unavailable']])
    answer = { done: true }
    await clock.pass(3_000)
    expect(ended.length).toBe(2)
  })
})

test.each([
  [true, 0],
  [false, 50],
])('refused ends of rests cost one request a second; then it leads: %s, and %i stay', async (leadsLater, left) => {
  answer = refuse('Forbidden', 'no')
  for (let i = 0; i < 50; i++) rests(`192.0.2.${i}`, until(1_000))
  await clock.pass(5_000)
  ended = []
  await clock.pass(60_000)
  expect(ended).toHaveLength(60)
  answer = { done: true }
  leads = leadsLater
  await clock.pass(5_000)
  expect([index.inCooldown.size, clock.waiting()]).toEqual([left, 0])
})
