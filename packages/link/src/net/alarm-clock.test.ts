import { expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import { createAlarmClock } from './alarm-clock.ts'

function open() {
  const base = virtualClock()
  const events: string[] = []
  let cancel = (): void => {}
  const openAlarm = (onRing: () => void) => (ms: number) => {
    cancel()
    if (ms === Infinity) return
    cancel = base.after(ms, () => {
      events.push(`wakes @${base.now()}`)
      onRing()
    })
  }
  return { base, events, clock: createAlarmClock(openAlarm, base), note: (what: string) => () => void events.push(what) }
}

test('a cancelled timer does not wake the thread', () => {
  const { base, events, clock, note } = open()
  clock.after(100, note('beat'))
  clock.after(40, note('overdue'))()
  base.advance(1_000)
  expect(events).toEqual(['wakes @100', 'beat'])
})

test('a timer with slack shares a later wake-up and runs last, or gets its own in the end', () => {
  const { base, events, clock, note } = open()
  clock.after(50, note('counters'), 100)
  clock.after(101, note('pass'), 100)
  clock.after(100, note('beat'))
  base.advance(1_000)
  expect(events).toEqual(['wakes @100', 'beat', 'counters', 'wakes @201', 'pass'])
})

test('a timer can cancel one that is due with it, and set another', () => {
  const { base, events, clock, note } = open()
  clock.after(10, () => {
    cancel()
    clock.after(5, note('next'))
  })
  const cancel = clock.after(10, note('cancelled'))
  base.advance(1_000)
  expect(events).toEqual(['wakes @10', 'wakes @15', 'next'])
})
