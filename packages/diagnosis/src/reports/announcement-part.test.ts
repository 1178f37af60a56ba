import { expect, test } from '@jest/globals'
import { AT } from '../cluster/testing/test-cluster.ts'
import { reportedPart } from './announcement-part.ts'

test('a speaker that does not know the Service counts as silent', () => {
  expect(reportedPart([{ from: 'n1', answer: { status: 404, body: undefined } }], [], AT)).toEqual({
    silent: ['n1 did not answer: it does not know this Service yet'],
  })
})
