import type { ClaimView, ServiceKey } from '@clarion/core'
import { expect, test } from '@jest/globals'
import { at, clusterOf } from './testing/cluster.ts'
import { planWithdrawal } from './withdraw-moves.ts'

const holding = (service: ServiceKey) => ({ service, uid: service, ports: [] })

/** The claim of an address to which `mover` shall go. */
const order = (n: number, holder: ServiceKey | undefined, mover: ServiceKey): ClaimView => ({
  address: at(n),
  pool: 'lan',
  sharing: undefined,
  holders: holder === undefined ? [] : [holding(holder)],
  phase: 'Assigned',
  cooldown: undefined,
  uid: `claim-${n}`,
  resourceVersion: '1',
  move: { at: 0, to: new Map([[mover, [at(n)]]]), evicts: [], overrides: [] },
})

/** a and b swap their addresses, and c goes to a free one. */
const START = { a: 1, b: 2, c: 3 }
const OF_A = order(1, 'shop/a', 'shop/b')
const OTHERS = [order(4, undefined, 'shop/c'), order(2, 'shop/b', 'shop/a')]

function interrupt(table: Readonly<Record<string, number>>, ofA: Partial<ClaimView> = {}) {
  const present = clusterOf(table, [{ ...OF_A, ...ofA }, ...OTHERS])
  const { orders, ...interruption } = planWithdrawal([OF_A, ...OTHERS], clusterOf(START), present)
  return { ...interruption, cleared: orders.flatMap(({ address, move }) => (move === undefined ? address : [])) }
}

const ALL_WITHDRAWN = { withdrawn: ['shop/a', 'shop/b', 'shop/c'], unfinished: [], cleared: [at(1), at(4), at(2)] }

test('moves that have not begun are withdrawn', () => expect(interrupt(START)).toEqual(ALL_WITHDRAWN))

test.each<[string, number, Partial<ClaimView>]>([
  ['has stepped aside', 9, { holders: [] }],
  ['still shows an address whose claim is being released', 1, { phase: 'Releasing' }],
  ['is leaving a shared address', 1, { holders: [holding('shop/x'), { ...holding('shop/a'), releasing: '1' }] }],
])('a swap goes on if one Service %s', (_, a, claim) => {
  expect(interrupt({ ...START, a }, claim)).toEqual({ withdrawn: ['shop/c'], unfinished: ['shop/a', 'shop/b'], cleared: [at(4)] })
})

test('another sharer that leaves begins no move', () => {
  expect(interrupt(START, { holders: [holding('shop/a'), { ...holding('shop/x'), releasing: '1' }] })).toEqual(ALL_WITHDRAWN)
})

test.each([
  ['has arrived', { ...START, c: 4 }],
  ['is deleted', { a: 1, b: 2 }],
])('a Service that %s is neither withdrawn nor unfinished', (_, table) => {
  expect(interrupt(table)).toMatchObject({ withdrawn: ['shop/a', 'shop/b'], unfinished: [] })
})

test('an order that was never written is not cleared, and counts as withdrawn', () => {
  expect(interrupt(START, { move: undefined })).toEqual({ ...ALL_WITHDRAWN, cleared: [at(4), at(2)] })
})

test('a move to a shared address goes on as soon as one of its Services has begun', () => {
  const to = new Map((['shop/a', 'shop/b'] as const).map((key) => [key, [at(4)]]))
  const shared = { ...order(4, 'shop/a', 'shop/b'), move: { at: 0, to, evicts: [], overrides: [] } }
  expect(planWithdrawal([shared], clusterOf(START), clusterOf({ ...START, a: 4 }, [shared]))).toMatchObject({
    withdrawn: [],
    unfinished: ['shop/b'],
  })
})

test('a claim that has vanished keeps no other move going', () => {
  const present = clusterOf({ ...START, b: 9 }, OTHERS)
  expect(planWithdrawal([OF_A, ...OTHERS], clusterOf(START), present).unfinished).toEqual([])
})
