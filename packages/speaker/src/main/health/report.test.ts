import { expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import { speakerMetrics } from '../metrics.ts'
import { quietLog } from '../testing/sample-facts.ts'
import { HealthReport } from './report.ts'

const ISOLATED = { reason: 'Isolated', effect: 'RanksLast' } as const

function begin() {
  const [clock, metrics] = [virtualClock(), speakerMetrics('0', 'n1')]
  const logged: string[] = []
  const note = (msg: string, fields?: Record<string, unknown>) => void logged.push(`${msg}: ${fields?.reason}`)
  const log = { ...quietLog(), info: note, warn: note }
  const report = new HealthReport({ node: 'n1', clock, log, metrics, perform: async () => {}, writeState() {} })
  const play = (ms: number, health?: Parameters<HealthReport['take']>[0]) => {
    report.take(health)
    clock.advance(ms)
    return logged.splice(0)
  }
  const series = async () => (await metrics.registry.getSingleMetricAsString('clarion_node_unhealthy')).split('\n').slice(2)
  return { play, series }
}

test('the log and the metric follow each reason to its end', async () => {
  const { play, series } = begin()
  for (const reason of ['Isolated', 'ForwardingOff'] as const) {
    expect(play(3_000, { ...ISOLATED, reason })).toEqual([`node unhealthy: ${reason}`])
    expect(await series()).toEqual([`clarion_node_unhealthy{node="n1",reason="${reason}",effect="RanksLast"} 1`])
  }
  expect([play(3_000), await series()]).toEqual([['node healthy again: ForwardingOff'], []])
})

test('a blink is not reported, and a link that flaps at most every two seconds', () => {
  const { play } = begin()
  expect([play(200, ISOLATED), play(3_000)]).toEqual([[], []])
  const lines = Array.from({ length: 25 }, () => [play(400, ISOLATED), play(400)]).flat(2)
  expect(lines).toHaveLength(10)
})
