/** The alarm clock on a real timerfd. */
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { readdirSync, readFileSync, readlinkSync } from 'node:fs'
import { describe, test } from 'node:test'
import { Worker } from 'node:worker_threads'
import { addonPath, createAlarmClock } from '@clarion/link/net'

const countWakeUps = (): number =>
  Number(/^voluntary_ctxt_switches:\s+(\d+)/m.exec(readFileSync('/proc/thread-self/status', 'utf8'))?.[1])

function isAlarm(fd: string): boolean {
  try {
    return readlinkSync(`/proc/self/fd/${fd}`).includes('timerfd')
  } catch {
    return false // The listing had a descriptor of its own.
  }
}

describe('the alarm clock', () => {
  test('never rings early, and not for a cancelled timer', async () => {
    const clock = createAlarmClock()
    const wakeUps: number[] = []
    for (let round = 0; round < 21; round++) {
      const [begunAt, before] = [clock.now(), countWakeUps()]
      clock.after(3, () => assert.fail('a cancelled timer ran'))()
      await new Promise<void>((resolve) => clock.after(9.9, resolve))
      assert.ok(clock.now() >= begunAt + 9.9)
      wakeUps.push(countWakeUps() - before)
    }
    assert.ok(wakeUps.filter((count) => count <= 1).length > 10, `wake-ups for each timer: ${wakeUps}`)
  })

  test('an exception ends the worker, and the alarm is closed with it', async () => {
    const listAlarms = () => readdirSync('/proc/self/fd').filter(isAlarm)
    const before = listAlarms()
    const source = `require(${JSON.stringify(addonPath())}).openAlarm(() => { throw new Error('rung') })(1)`
    const worker = new Worker(source, { eval: true })
    const [[error]] = await Promise.all([once(worker, 'error'), new Promise((resolve) => worker.on('exit', resolve))])
    assert.equal(error.message, 'rung')
    assert.deepEqual(listAlarms(), before)
  })
})
