import { expect, test } from '@jest/globals'
import { speakerMetrics } from './metrics.ts'

test('the first move increases a series that Prometheus has seen before', async () => {
  const metrics = speakerMetrics('1.0.0', 'n1')
  const scrape = () => metrics.registry.getSingleMetricAsString('clarion_failover_moves_total')
  expect(await scrape()).toContain('{reason="MemberLost"} 0')
  metrics.moved('MemberLost', 350)
  expect(await scrape()).toContain('{reason="MemberLost"} 1')
})
