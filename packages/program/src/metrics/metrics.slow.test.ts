import { setTimeout as sleep } from 'node:timers/promises'
import { expect, test } from '@jest/globals'
import { commonMetrics } from './metrics.ts'

test('the lag of the event loop shows a stall, and not the time between its samples', async () => {
  const { registry } = commonMetrics('test')
  await sleep(800)
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 500)
  await sleep(50)
  const text = await registry.metrics()
  const lag = (figure: string) => Number(new RegExp(`^nodejs_eventloop_lag_${figure}_seconds (.+)$`, 'm').exec(text)?.[1])
  expect(lag('min')).toBeLessThan(0.2)
  expect(lag('max')).toBeGreaterThan(0.2)
})
