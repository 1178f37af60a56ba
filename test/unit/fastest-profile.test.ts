/** The manual and the chart name the largest cluster in which the profile `fastest` keeps its interval. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { chooseIntervals } from '../../packages/heartbeat/src/rules/intervals.ts'
import { ROOT } from '../../scripts/tools.ts'

const FASTEST_MS = 25

function intervalAmong(machines: number): number {
  const link = { members: machines - 1, hasCarrier: true, hasClients: true, gapMs: 0 }
  return chooseIntervals(FASTEST_MS, [link])(link).ms
}

test.each([
  ['docs/layer2.md', /`fastest`.*up to (\d+)/],
  ['charts/clarion/templates/_warnings.tpl', /fastest suits up to (\d+)/],
  ['charts/clarion/templates/_warnings.tpl', /\$isFastest \(gt \$nodes (\d+)/],
])('%s has the limit at %s', (file, pattern) => {
  const machines = Number(pattern.exec(readFileSync(join(ROOT, file), 'utf8'))?.[1])
  expect(intervalAmong(machines)).toBe(FASTEST_MS)
  expect(intervalAmong(machines + 1)).toBeGreaterThan(FASTEST_MS)
})
