import { STATE_VERSION } from '@clarion/core'
import { expect, test } from '@jest/globals'
import { AT } from '../cluster/testing/test-cluster.ts'
import { reportedPart } from './announcement-part.ts'

const NO_OWNERS = { owners: [], nodes: [] }

test('a speaker that does not know the Service counts as silent', () => {
  expect(reportedPart([{ from: 'n1', answer: { status: 404, body: undefined } }], NO_OWNERS, [], AT)).toEqual({
    silent: ['n1 did not answer: it does not know this Service yet'],
  })
})

test.each([
  ['the status of an owner that did not reply', 'n2', {}, 'LinksCut'],
  ['any status if there is no owner', null, {}, 'LinksCut'],
  ['no status of another node', 'n3', {}, undefined],
  ['no status if the owner has replied', 'n1', {}, undefined],
  ['the speaker’s reason before a status', 'n2', { refused: 'NoEndpoints' }, 'NoEndpoints'],
  ['the speaker’s own words first', 'n2', { refused: 'NoEndpoints', unanswered: { why: 'New', message: '', remedy: '' } }, 'New'],
])('the refusal comes from %s', (_, owner, reasons, why) => {
  const body = {
    apiVersion: STATE_VERSION,
    kind: 'ServiceState',
    node: 'n1',
    version: '0.13.0',
    at: AT,
    service: 'shop/web',
    refused: null,
    pool: 'lan',
    advertisements: [],
    candidates: { items: [], more: 0 },
    addresses: [{ address: '192.0.2.1', owner, since: AT, because: 'Started', member: null }],
    interfaces: [],
    ...reasons,
  }
  const statuses = ['n1', 'n2'].map((node) => ({ node, interfaces: undefined, unanswered: 'LinksCut: no carrier. Plug it in.' }))
  const part = reportedPart([{ from: 'n1', answer: { status: 200, body } }], NO_OWNERS, statuses, AT)
  expect(part).toMatchObject({ no: why === undefined ? null : { why } })
})
