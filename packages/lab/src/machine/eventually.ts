import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'

type Found<T> = T | false | undefined

/** Polls `find` until it returns a truthy value, or fails after `within` ms. Use it only where no event can be awaited. */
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
