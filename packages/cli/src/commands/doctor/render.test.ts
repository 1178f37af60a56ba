import type { Examination, FindingLine } from '@clarion/diagnosis'
import { expect, test } from '@jest/globals'
import { PLAIN } from '../../output/paint.ts'
import { renderFindings } from './render.ts'

const COMMAND = 'kubectl -n shop describe service web'
const MESSAGE = 'many words '.repeat(9).trim()
const failIn = (check: string): FindingLine => ({
  check,
  level: 'problem',
  message: MESSAGE,
  remedy: `see why the pods do not listen: ${COMMAND}. Then wait`,
})
const EXAMINATION: Examination = {
  verdict: { outcome: 'Fails', message: MESSAGE, untested: { checks: [], services: [] } },
  findings: [...Array(10).fill('services'), 'limits'].map(failIn),
  down: [],
  announced: 0,
  connections: [],
}

test('a terminal gets one screen with each failing check, and whole commands', () => {
  const text = renderFindings(EXAMINATION, false, { ...PLAIN, columns: 80 })
  expect(text.split('\n').length).toBeLessThanOrEqual(24)
  expect(text).not.toMatch(/.{81}/)
  expect(text).toMatch(new RegExp(`PROBLEM +limits.*${COMMAND}.*7 more findings, with further problems`, 's'))
})

test('a pipe gets whole lines, and -o wide all of them', () => {
  expect(renderFindings(EXAMINATION, true, PLAIN).match(new RegExp(`^PROBLEM .*${MESSAGE}$`, 'gm'))).toHaveLength(11)
})
