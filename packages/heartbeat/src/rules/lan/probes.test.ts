import { expect, test } from '@jest/globals'
import fc from 'fast-check'
import { vip } from '../../testing/lan-stage.ts'
import { Probes, type Purpose } from './probes.ts'

const LINK = 2

/** Plays ten seconds. A kernel and the gateway want a probe at the given distances. Returns the times of all frames on the link. */
function play(wanted: readonly (readonly [Purpose, number])[], kernelEveryMs: number, gatewayEveryMs: number) {
  const probes = new Probes()
  const sent: { readonly at: number; readonly kind: string }[] = []
  for (const [purpose, count] of wanted)
    for (let n = 0; n < count; n++)
      probes.want(purpose, purpose === 'sample' || purpose === 'verification' ? LINK : 'all', vip(n), 0)
  let isEverBusy = false
  const next = { kernel: 0, gateway: 0 }
  for (let now = 0; now < 10_000; now += 5) {
    for (const [kind, everyMs] of [
      ['kernel', kernelEveryMs],
      ['gateway', gatewayEveryMs],
    ] as const) {
      if (everyMs === Infinity || now < next[kind] || !probes.budget.take(kind, LINK, now)) continue
      sent.push({ at: now, kind })
      next[kind] = now + everyMs
    }
    for (const { purpose, addresses } of probes.takeDue(now)) sent.push(...addresses.map(() => ({ at: now, kind: purpose })))
    isEverBusy ||= probes.wakeAt(now) <= now
  }
  expect(isEverBusy).toBe(false)
  return sent
}

const mostInSecond = (sent: readonly { readonly at: number }[]) =>
  Math.max(0, ...sent.map(({ at }) => sent.filter((other) => other.at >= at && other.at < at + 1_000).length))

const lanes = (...purposes: readonly Purpose[]) => fc.array(fc.tuple(fc.constantFrom(...purposes), fc.nat(300)), { maxLength: 4 })
const every = fc.integer({ min: 5, max: 300 })

test('a link carries at most 12 probes in any second while no address is new or taken, and while a kernel is probed', () => {
  const calm = fc.tuple(lanes('sample', 'claimed', 'conflict'), fc.oneof(every, fc.constant(Infinity)))
  const watching = fc.tuple(lanes('sample', 'conflict', 'taken', 'verification'), every)
  fc.assert(
    fc.property(fc.oneof(calm, watching), every, ([wanted, kernelEveryMs], gatewayEveryMs) => {
      expect(mostInSecond(play(wanted, kernelEveryMs, gatewayEveryMs))).toBeLessThanOrEqual(12)
    }),
    { numRuns: 30 },
  )
})

test('routine leaves room for the gateway and for the probes of a verdict', () => {
  const sent = play([['conflict', 300]], 500, 500)
  const count = (kind: string) => sent.filter((one) => one.kind === kind).length
  expect([count('kernel'), count('gateway')]).toEqual([20, 20])
  expect(count('conflict')).toBeGreaterThan(40)
})

test('taken addresses are checked at 50 a second while no kernel is probed', () => {
  expect(play([['taken', 1_000]], Infinity, Infinity)).toHaveLength(500)
})

test.each([
  [0, 7, true],
  [0, 8, false],
  [5, 5, true],
  [5, 6, false],
  [5, 10, false],
  [5, 11, true],
])('after %i probes of a kernel and %i announcements, a follow-up has room at once: %s', (kernels, announcements, hasRoom) => {
  const probes = new Probes()
  probes.budget.take('kernel', LINK + 1, 0)
  for (let n = 0; n < kernels; n++) probes.budget.take('kernel', LINK, 0)
  for (let n = 0; n < announcements; n++) probes.budget.count('announcement', LINK, 0)
  expect(probes.budget.roomAt('follow-up', LINK) <= 0).toBe(hasRoom)
})
