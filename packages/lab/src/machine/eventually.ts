import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'

type Found<T> = T | false | undefined

/** For states without events: calls the function until it finds something, and returns that. */
export async function eventually<T>(
  what: string,
  find: () => Found<T> | Promise<Found<T>>,
  within = 30_000,
  everyMs = 50,
): Promise<T> {
  for (const deadline = performance.now() + within; ; await sleep(everyMs)) {
    const found = await find()
    if (found) return found
    assert.ok(performance.now() < deadline, `not within ${within / 1_000} s: ${what}`)
  }
}
