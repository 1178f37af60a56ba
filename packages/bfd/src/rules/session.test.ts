import { expect, test } from '@jest/globals'
import type { Control, State } from '../wire/control.ts'
import { Session } from './session.ts'

const FAST = { receiveInterval: 100, transmitInterval: 100 }
const packet = (state: State, more: Partial<Control> = {}): Control => ({
  diagnostic: 0,
  state,
  poll: false,
  final: false,
  demand: false,
  detectMultiplier: 5,
  myDiscriminator: 7,
  yourDiscriminator: 1,
  desiredMinTx: 10_000,
  requiredMinRx: 10_000,
  requiredMinEchoRx: 0,
  ...more,
})

function sessionAfter(...packets: readonly Control[]) {
  const session = new Session(FAST, () => 0)
  session.tick(0)
  for (const one of packets) session.receive(one, 0)
  return session
}

test.each([
  ['Down', [], ['Down', 'Init', 'Up', 'Down']],
  ['Init', [packet('Down')], ['Down', 'Init', 'Up', 'Up']],
  ['Up', [packet('Init')], ['Down', 'Down', 'Up', 'Up']],
])('from %s on AdminDown, Down, Init and Up', (_, before, after) => {
  expect((['AdminDown', 'Down', 'Init', 'Up'] as const).map((state) => sessionAfter(...before, packet(state)).state)).toEqual(
    after,
  )
})

test("on the way Up it sends at once, and follows the peer's shorter interval", () => {
  const session = sessionAfter(packet('Init', { requiredMinRx: 1e6, desiredMinTx: 1e6 }))
  expect(session.tick(0)).toMatchObject({ state: 'Up', poll: true, desiredMinTx: 100_000 })
  expect(session.dueAt).toBe(750)
  expect(session.receive(packet('Up', { poll: true }), 1)).toMatchObject({ poll: false, final: true })
  expect(session.dueAt).toBe(75)
})

test('slower sending and faster detection wait for the end of the poll', () => {
  const session = sessionAfter(packet('Init'), packet('Up', { final: true }))
  session.configure({ transmitInterval: 200, receiveInterval: 50 })
  expect([session.tick(0)?.poll, session.dueAt, session.detectionMs]).toEqual([true, 75, 500])
  session.receive(packet('Up', { final: true }), 1)
  expect([session.dueAt, session.detectionMs, session.tick(150)?.poll]).toEqual([150, 250, false])
})

test("the detection time has the peer's multiplier", () => {
  const session = sessionAfter(packet('Init'))
  expect(session.tick(499)?.state).toBe('Up')
  expect(session.tick(500)).toMatchObject({ state: 'Down', diagnostic: 1, yourDiscriminator: 0, desiredMinTx: 1e6 })
})

test('an own pause delays the verdict by one interval, once', () => {
  const session = sessionAfter(packet('Init'))
  session.excusePause(900, 1_000)
  expect(session.tick(1_099)?.state).toBe('Up')
  session.excusePause(900, 2_000)
  expect(session.tick(2_000)?.state).toBe('Down')
})

test('it is silent when passive, and when the peer asks for no packets', () => {
  expect(new Session({ passiveMode: true }, () => 0).tick(0)).toBeUndefined()
  expect(sessionAfter(packet('Init', { requiredMinRx: 0 })).tick(1)).toBeUndefined()
  expect(sessionAfter(packet('Init'), packet('Up', { demand: true, final: true })).tick(1)).toBeUndefined()
})

test.each([
  [{}, false, 0],
  [{ echoMode: true }, false, 50_000],
  [{ echoInterval: 70 }, false, 70_000],
  [{ echoMode: true, echoInterval: 70 }, true, 0],
])('the profile %j invites echoes (several hops: %s) every %d µs', (profile, multihop, invited) => {
  const session = new Session(profile, () => 0)
  session.multihop = multihop
  expect(session.tick(0)?.requiredMinEchoRx).toBe(invited)
})
