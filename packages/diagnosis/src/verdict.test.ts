import { expect, test } from '@jest/globals'
import { evaluateInstallation } from './verdict.ts'

type Attempt = Parameters<typeof evaluateInstallation>[1][number]

const attempt = (service: string, outcome: string, result = 'Reached', ports: readonly object[] = []) =>
  ({ service, result, ports, verdict: { outcome, message: `About ${service}.` } }) as Attempt

const WORKS = attempt('web', 'Works')
const UNTRIED = attempt('vpn', 'CannotTell', 'Untried')
const SILENT = attempt('proxy', 'CannotTell', 'Reached', [{ result: 'accepted' }, { result: 'accepted', reply: 'silent' }])
const PARTLY = attempt('gateway', 'CannotTell', 'Reached', [{ result: 'accepted' }, { result: 'refused' }])
const FAILS = attempt('shop', 'Fails', 'Failed')

test.each<[string, string, readonly Attempt[]]>([
  ['No problem was found.', 'Works', [WORKS]],
  ['About vpn.', 'CannotTell', [WORKS, UNTRIED]],
  ['About proxy.', 'CannotTell', [UNTRIED, SILENT]],
  ['About gateway.', 'CannotTell', [UNTRIED, PARTLY]],
  ['About shop.', 'Fails', [SILENT, FAILS, WORKS]],
  ['No connection was tested.', 'CannotTell', []],
])('the worst connection decides: %s', (message, outcome, attempts) => {
  expect(evaluateInstallation([], attempts, ['web']).verdict).toMatchObject({ outcome, message })
})

test.each([
  [[], /no announced Service/],
  [undefined, /^Only this node was checked/],
])('nothing is proved if the announced Services are %j', (announced, message) => {
  expect(evaluateInstallation([], [], announced).verdict).toMatchObject({
    outcome: 'CannotTell',
    message: expect.stringMatching(message),
  })
})

test('Services outside the sample, and those without a port to test, are untested', () => {
  expect(evaluateInstallation([], [WORKS, UNTRIED, FAILS], ['web', 'vpn', 'shop', 'mail'])).toMatchObject({
    announced: 4,
    verdict: { untested: { services: ['vpn', 'mail'] } },
  })
})

test('a Service beyond the limit leaves a doubt, unlike one that the user has not named', () => {
  const judge = (beyondLimit: number) => evaluateInstallation([], [WORKS], ['web', 'mail'], beyondLimit).verdict.outcome
  expect([judge(1), judge(0)]).toEqual(['CannotTell', 'Works'])
})

test.each<[readonly Attempt[], string]>([
  [[WORKS], 'Clarion ignores a request of web.'],
  [[], 'Clarion ignores a request of web. No connection was tested.'],
  [[FAILS], 'About shop. Clarion ignores a request of web.'],
])('the verdict begins with the worst that was found: %#', (attempts, message) => {
  const ignored = { kind: 'ignored-request', level: 'warning', name: 'web', message: '', remedy: '', causes: [] } as const
  expect(evaluateInstallation([ignored], attempts, ['web']).verdict.message).toBe(message)
})
