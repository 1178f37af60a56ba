import { describe, expect, test } from '@jest/globals'
import { RetryQueue } from './retry-queue.ts'

const recording = () => {
  const waits: number[] = []
  const runs: (() => void)[] = []
  const after = (ms: number, run: () => void) => {
    waits.push(ms)
    runs.push(run)
    return () => {
      runs[runs.indexOf(run)] = () => {}
    }
  }
  return { clock: { now: () => 0, after }, waits, runs }
}

describe('RetryQueue', () => {
  test('the limit doubles with each failure and ends at half a minute', () => {
    const { clock, waits } = recording()
    const backoff = new RetryQueue<string>(clock, () => 1)
    for (let i = 0; i < 12; i++) backoff.failed('a', () => {})
    expect(waits.slice(0, 4)).toEqual([50, 100, 200, 400])
    expect(waits.at(-1)).toBe(30_000)
  })

  test('the wait is random up to the limit, and a success begins anew', () => {
    const { clock, waits } = recording()
    const backoff = new RetryQueue<string>(clock, () => 0.5)
    backoff.failed('a', () => {})
    backoff.failed('a', () => {})
    backoff.forget('a')
    backoff.failed('a', () => {})
    expect(waits).toEqual([25, 50, 25])
  })

  test('a key that succeeded or was stopped is not tried again', () => {
    const { clock, runs } = recording()
    const backoff = new RetryQueue<string>(clock, () => 1)
    const tried: string[] = []
    backoff.failed('a', () => tried.push('a'))
    backoff.failed('b', () => tried.push('b'))
    backoff.forget('a')
    backoff.stop()
    for (const run of runs) run()
    expect(tried).toEqual([])
  })

  test('with `retryAllNow` each is tried once at once, and waits as long as before after the next failure', () => {
    const { clock, runs, waits } = recording()
    const backoff = new RetryQueue<string>(clock, () => 1)
    const tried: string[] = []
    backoff.failed('a', () => tried.push('a'))
    backoff.retryAllNow()
    backoff.retryAllNow()
    for (const run of runs) run()
    expect(tried).toEqual(['a'])
    backoff.failed('a', () => tried.push('a'))
    expect(waits).toEqual([50, 100])
  })

  test('a cancelled retry is not tried, and the next failure still doubles the wait', () => {
    const { clock, runs, waits } = recording()
    const backoff = new RetryQueue<string>(clock, () => 1, { first: 1_000, longest: 10_000 })
    const tried: string[] = []
    backoff.failed('a', () => tried.push('first'))
    expect(backoff.isWaiting('a')).toBe(true)
    backoff.cancel('a')
    expect(backoff.isWaiting('a')).toBe(false)
    backoff.retryAllNow()
    backoff.failed('a', () => tried.push('replaced'))
    backoff.failed('a', () => tried.push('last'))
    for (const run of runs) run()
    expect([tried, waits, backoff.isWaiting('a')]).toEqual([['last'], [1_000, 2_000, 4_000], false])
  })
})
