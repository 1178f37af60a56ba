import { expect, test } from '@jest/globals'
import { describeHealth } from './node-health.ts'

test.each([
  ['ProxyUnhealthy', 'RanksLast', 'only if no healthy node', true],
  ['ForwardingOff', 'RanksLast', 'only if no healthy node', true],
  ['Isolated', 'RanksLast', 'only if no healthy node', false],
  ['WaitsForProxy', 'RanksLast', /not ready$/, false],
  ['ProxyUnhealthy', 'ReportOnly', 'after three minutes', false],
  ['ForwardingOff', 'ReportOnly', 'routes stay', false],
] as const)('%s with %s says "%s", and its fix names the setting against gathering: %s', (reason, effect, words, isNamed) => {
  const { message, remedy } = describeHealth({ reason, effect })
  expect([message, remedy.includes('moveWhenUnhealthy')]).toEqual([expect.stringMatching(words), isNamed])
})
