import { DONE } from '@clarion/cluster'
import type { Outcome } from '@clarion/core'
import { expect, test } from '@jest/globals'
import { announcedStage, ON_A, STALE, TRUE } from '../testing/announced-stage.ts'

const refusal = (why: 'Conflict' | 'Forbidden' | 'Invalid' | 'NotFound' | 'Unavailable'): Outcome => ({
  done: false,
  why,
  message: why,
})

test('the announcing node is written once, after a moment, and again only when it changes', async () => {
  const { world, announce, advance, services } = announcedStage(1)
  announce('shop/s0', ON_A)
  await advance(999)
  expect(world.written).toEqual([])
  await advance(1)
  expect(world.written).toEqual(['True shop/s0'])
  expect(services.get('shop/s0')?.announcedCondition).toEqual(TRUE)
  announce('shop/s0', ON_A)
  await advance(60_000)
  expect(world.written).toHaveLength(1)
  announce('shop/s0', [{ node: 'b', interfaces: ['eth0'] }])
  await advance(60_000)
  expect(world.written).toEqual(['True shop/s0', 'True shop/s0'])
})

test('a missing announcement is written when it lasts; a planned move is one write', async () => {
  const { world, announce, advance } = announcedStage(1, { announcedCondition: TRUE })
  await advance(4_999)
  expect(world.written).toEqual([])
  announce('shop/s0', [])
  await advance(4_900)
  expect(world.written).toEqual([])
  announce('shop/s0', [{ node: 'b', interfaces: ['eth0'] }])
  await advance(60_000)
  expect(world.written).toEqual(['True shop/s0'])
  announce('shop/s0', [])
  await advance(9_000)
  expect(world.written).toEqual(['True shop/s0', 'False shop/s0'])
  await advance(60_000)
  expect(world.written).toHaveLength(2)
})

test('the report of a node that is not ready any more is withdrawn when that lasts, and counts again with the node', async () => {
  const { world, announce, advance, conditions, services, nodes } = announcedStage(2)
  const ready = (name: string, is: boolean) => {
    nodes.set(name, {
      name,
      labels: new Map(),
      networkUnavailable: false,
      notReady: !is,
      outOfService: false,
      unschedulable: false,
    })
    conditions.changed([{ kind: 'readiness', name }])
  }
  ready('a', true)
  announce('shop/s0', ON_A)
  announce('shop/s1', [{ node: 'b', interfaces: ['eth0'] }])
  await advance(2_000)
  expect(world.written.sort()).toEqual(['True shop/s0', 'True shop/s1'])
  ready('a', false)
  await advance(4_900)
  expect(world.written).toHaveLength(2)
  await advance(1_100)
  expect(world.written.slice(2)).toEqual(['Unknown shop/s0'])
  expect(services.get('shop/s0')?.announcedCondition?.reason).toBe('NodeNotReady')
  ready('a', true)
  await advance(2_000)
  expect(world.written.slice(3)).toEqual(['True shop/s0'])
  ready('a', false)
  announce('shop/s0', [...ON_A, { node: 'c', interfaces: [] }])
  await advance(60_000)
  expect(services.get('shop/s0')?.announcedCondition?.message).toBe('announced from node c')
  expect(world.written).toHaveLength(5)
})

test('a Service with other changes all the time still gets its condition', async () => {
  const { world, advance, conditions } = announcedStage(1)
  for (let i = 0; i < 20; i++) {
    conditions.changed([{ kind: 'service', key: 'shop/s0' }])
    await advance(500)
  }
  expect(world.written).toEqual(['False shop/s0'])
})

test('a Service that lost its address, or is no load balancer any more, has no condition', async () => {
  for (const more of [{ ips: [] }, { isLoadBalancer: false }]) {
    const { world, advance } = announcedStage(1, { ...more, announcedCondition: TRUE })
    await advance(60_000)
    expect(world.written).toEqual(['none shop/s0'])
  }
})

test('assignments come first, and a thousand conditions are written few at a time', async () => {
  const { world, advance } = announcedStage(1_000)
  world.isIdle = false
  world.slow = 10
  await advance(120_000)
  expect(world.written).toEqual([])
  world.isIdle = true
  await advance(1_500)
  expect(world.written.length).toBeGreaterThan(50)
  world.isIdle = false
  await advance(10_000)
  const paused = world.written.length
  expect(paused).toBeLessThanOrEqual(256)
  world.isIdle = true
  await advance(3_000)
  expect(world.written.length - paused).toBeGreaterThan(400)
  expect(world.written.length - paused).toBeLessThanOrEqual(3 * 256)
  await advance(10_000)
  expect(world.written).toHaveLength(1_000)
  expect(new Set(world.written).size).toBe(1_000)
  expect(world.most).toBe(4)
})

test('no condition is written while the speakers’ reports are not known', async () => {
  const { world, advance, conditions } = announcedStage(1)
  world.stale = [STALE]
  await advance(60_000)
  expect(world.written).toEqual([])
  world.stale = []
  conditions.changed([{ kind: 'health' }])
  await advance(6_000)
  expect(world.written).toEqual(['False shop/s0'])
})

test('a standby writes nothing; a new leader checks everything', async () => {
  const { world, advance, conditions, announce } = announcedStage(2)
  world.leads = false
  announce('shop/s0', ON_A)
  await advance(60_000)
  expect(world.written).toEqual([])
  world.leads = true
  conditions.lead(true)
  await advance(9_000)
  expect(world.written.sort()).toEqual(['False shop/s1', 'True shop/s0'])
})

test('forbidden writes are repeated once a second, and all are done when they are permitted', async () => {
  const { world, advance, services } = announcedStage(1_000)
  world.refuse = refusal('Forbidden')
  await advance(20_000)
  expect(new Set(world.written.splice(0)).size).toBe(1_000)
  await advance(100_000)
  expect(world.written).toHaveLength(100)
  world.refuse = undefined
  await advance(2_000)
  expect([...services.values()].filter((view) => view.announcedCondition === undefined)).toEqual([])
})

test('an unavailable server is asked at the same low rate, and at once when it is back', async () => {
  const { world, advance, conditions } = announcedStage(1)
  world.refuse = refusal('Unavailable')
  await advance(120_000)
  const tries = world.written.length
  expect(tries).toBeLessThan(20)
  world.refuse = undefined
  conditions.changed([{ kind: 'health' }])
  await advance(6_000)
  expect(world.written).toHaveLength(tries + 1)
})

test('a write that succeeds beside a failed one does not make the pause endless', async () => {
  const { world, advance, services } = announcedStage(2)
  Object.defineProperty(world, 'refuse', { get: () => (world.written.length === 1 ? refusal('Unavailable') : undefined) })
  await advance(60_000)
  expect(Array.from(services.values(), ({ announcedCondition }) => announcedCondition?.status)).toEqual(['False', 'False'])
})

test.each(['Conflict', 'Invalid'] as const)('%s is tried again, ever more seldom', async (why) => {
  const { world, advance } = announcedStage(1)
  world.refuse = refusal(why)
  await advance(300_000)
  expect(world.written.length).toBeGreaterThan(3)
  expect(world.written.length).toBeLessThan(30)
  expect(world.writeFailed).toEqual([])
})

test('a deleted Service is not tried again', async () => {
  const { world, advance } = announcedStage(1)
  world.refuse = refusal('NotFound')
  await advance(60_000)
  expect(world.written).toHaveLength(1)
})

test('a write that succeeds with another result: tried at longer and longer intervals', async () => {
  const { world, advance } = announcedStage(1)
  world.refuse = DONE
  await advance(300_000)
  expect(world.written.length).toBeGreaterThan(3)
  expect(world.written.length).toBeLessThan(30)
})

test('after its end it writes nothing', async () => {
  const { world, advance, conditions, announce } = announcedStage(1)
  conditions.stop()
  announce('shop/s0', ON_A)
  await advance(60_000)
  expect(world.written).toEqual([])
})

test('a speaker’s reason is written at once if there is no condition, and later if a node answered before', async () => {
  const { world, announce, advance, services } = announcedStage(1)
  const unanswered = 'NoEndpoints: no endpoint of the Service is ready. Check its pods.'
  announce('shop/s0', [{ node: 'a', interfaces: undefined, unanswered }])
  await advance(1_500)
  expect(services.get('shop/s0')?.announcedCondition?.message).toBe(unanswered)
  announce('shop/s0', ON_A)
  await advance(1_500)
  announce('shop/s0', [{ node: 'a', interfaces: undefined, unanswered }])
  await advance(4_000)
  expect(world.written).toEqual(['False shop/s0', 'True shop/s0'])
  await advance(4_000)
  expect(world.written).toHaveLength(3)
})
