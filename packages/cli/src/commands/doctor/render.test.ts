import type { CheckFinding, Examination, FindingLine } from '@clarion/diagnosis'
import { expect, test } from '@jest/globals'
import fc from 'fast-check'
import { evaluateInstallation } from '../../../../diagnosis/src/verdict.ts'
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

test('on a terminal, notes give way to fit one screen, and commands stay whole', () => {
  const findings = [
    ...Array.from({ length: 10 }, (): FindingLine => ({ ...failIn('services'), level: 'note' })),
    failIn('limits'),
  ]
  const text = renderFindings({ ...EXAMINATION, findings }, false, { ...PLAIN, columns: 80 })
  expect(text.split('\n').length).toBeLessThanOrEqual(24)
  expect(text).not.toMatch(/.{81}/)
  expect(text).toMatch(new RegExp(`PROBLEM +limits.*${COMMAND}.*7 more findings`, 's'))
})

test('every problem and warning is printed, and equal ones share a line', () => {
  const finding = fc.record({
    kind: fc.constantFrom('connect', 'waiting'),
    level: fc.constantFrom('ok', 'note', 'warning', 'problem', 'skipped'),
    fault: fc.nat(30),
    hasCause: fc.boolean(),
  })
  const cause: CheckFinding = { kind: 'arp', level: 'problem', message: '<cause>', remedy: 'fix it', causes: [] }
  fc.assert(
    fc.property(fc.array(finding, { maxLength: 300, size: 'max' }), fc.integer({ min: 40, max: 200 }), (drawn, columns) => {
      const found = drawn.map(
        (one, i): CheckFinding => ({
          ...cause,
          ...one,
          name: `s${i}`,
          message: `<${Object.values(one)}>`,
          causes: one.hasCause ? [cause] : [],
        }),
      )
      const text = renderFindings(evaluateInstallation([cause, ...found], [], []), false, { ...PLAIN, columns })
      const faults = found.filter(({ level }) => level === 'problem' || level === 'warning')
      expect(faults.filter(({ message }) => text.split(message).length !== 2)).toEqual([])
    }),
    { numRuns: 50 },
  )
})

test('a pipe gets whole lines, and -o wide all of them', () => {
  expect(renderFindings(EXAMINATION, true, PLAIN).match(new RegExp(`^PROBLEM .*${MESSAGE}$`, 'gm'))).toHaveLength(11)
})
