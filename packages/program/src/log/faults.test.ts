import { expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import { deduplicatingLog, trackFaults } from './faults.ts'
import type { Fields, Log } from './log.ts'

const SECOND = 1_000
const MINUTE = 60 * SECOND

/** A lasting log, and the lines since the last look. */
function lasting() {
  const clock = virtualClock()
  const lines: string[] = []
  const line =
    (level: string) =>
    (msg: string, fields: Fields = {}) =>
      void lines.push(`${level} ${msg} ${JSON.stringify(fields)}`)
  const log: Log = { debug: line('debug'), info: line('info'), warn: line('warn'), error: line('error') }
  return {
    log: deduplicatingLog(log, clock),
    lines: () => lines.splice(0),
    pass: clock.advance,
  }
}

test('a fault that lasts is printed when it begins, when it changes and when it ends', () => {
  const { log, lines, pass } = lasting()
  for (let i = 0; i < 600; i++) {
    log.warn('not joined', { address: 'a' })
    pass(6 * SECOND)
  }
  expect(lines()).toEqual(['warn not joined {"address":"a"}'])
  log.warn('not joined', { address: 'b' })
  expect(lines()).toEqual(['warn not joined {"address":"b"}'])
  pass(10 * MINUTE)
  expect(lines()).toEqual(['info fault is over {"address":"a","fault":"not joined","times":600,"seconds":3594}'])
  log.warn('not joined', { address: 'a' })
  expect(lines()).toEqual(['warn not joined {"address":"a"}'])
})

test('faults are remembered up to a limit, and forgotten when they are over', () => {
  const { log, lines, pass } = lasting()
  const flood = () => {
    for (let n = 0; n < 2_000; n++) log.error('fault', { n })
    return lines().length
  }
  expect([flood(), flood()]).toEqual([2_000, 1_000])
  pass(10 * MINUTE)
  lines()
  expect(flood()).toBe(2_000)
})

test('only new and ended faults are passed on', () => {
  const changes: string[] = []
  const report = trackFaults<{ message: string }>(
    ({ message }) => changes.push(`+${message}`),
    ({ message }) => changes.push(`-${message}`),
  )
  for (const all of [['a', 'b'], ['a', 'b'], ['b', 'c', 'c'], []]) report(all.map((message) => ({ message })))
  expect(changes).toEqual(['+a', '+b', '+c', '-a', '-b', '-c'])
})
