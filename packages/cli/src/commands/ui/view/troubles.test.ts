import type { CheckFinding } from '@clarion/diagnosis'
import { expect, test } from '@jest/globals'
import { listProblems } from './troubles.ts'

test.each([
  [{ name: 'n1', state: 'down' }, 'n1, down'],
  [{ name: 'n1' }, 'n1'],
  [{}, 'controller'],
])('a problem points to its cause %j as "%s"', (subject, words) => {
  const cause: CheckFinding = { kind: 'no-leader', level: 'problem', message: 'm', remedy: 'r', causes: [], ...subject }
  const effect: CheckFinding = { kind: 'waiting', level: 'problem', message: 'm', remedy: 'r', causes: [cause] }
  expect(listProblems([cause, effect]).flat()).toMatchObject([{ remedy: 'r' }, { remedy: `solve its cause first: ${words}` }])
})
