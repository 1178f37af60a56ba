import { describe, expect, test } from '@jest/globals'
import type { Decision, Refusal } from '../addresses/decision.ts'
import type { ClaimView } from '../facts.ts'
import { effectsFor } from './effects.ts'
import { lossWarning } from './hold-messages.ts'
import {
  type AssignedCondition,
  assignedStep,
  isSaidToBeRestored,
  messagesFor,
  refusalMessage,
  refusalMessageFor,
  refusedWriteStep,
} from './messages.ts'
import { claim, service } from './testing/views.ts'

const web = service({ name: 'web', namespace: 'shop' })
const shown = service({ name: 'web', namespace: 'shop', ips: ['192.0.2.1'], from: 'gold' })
const ips = shown.ips
const kept: Decision = { decision: 'Kept', ips, pool: 'gold', additional: undefined }
const refused = (refusal: Refusal, has: typeof ips = []): Decision => ({
  decision: 'Refused',
  refusal,
  ips: has,
  pool: has.length > 0 ? 'gold' : undefined,
  lost: undefined,
})
const [IP] = ips
if (IP === undefined) throw new Error('none')
const taken = (by: string): Refusal => ({ why: 'AddressTaken', ip: IP, by })

describe('the condition', () => {
  test.each<[string, Decision, AssignedCondition]>([
    ['kept', kept, { status: 'True', reason: 'Assigned', message: '192.0.2.1 of pool gold' }],
    [
      'given, one address of two',
      {
        ...kept,
        decision: 'Granted',
        how: 'Automatic',
        lost: undefined,
        additional: { why: 'PoolExhausted', pool: 'gold', wanted: 'ipv6' },
      },
      { status: 'True', reason: 'Assigned', message: '192.0.2.1 of pool gold; no second address: no available IPs in pool gold' },
    ],
    [
      'refused',
      refused({ why: 'PoolsExhausted', wanted: 'ipv4' }),
      { status: 'False', reason: 'PoolsExhausted', message: 'no available IPs' },
    ],
    [
      'refused a new request, keeps its addresses',
      refused({ why: 'RequestInvalid', message: 'no such thing' }, ips),
      { status: 'True', reason: 'Assigned', message: '192.0.2.1 of pool gold, kept: no such thing' },
    ],
    [
      'held, without the count and the token',
      refused({ why: 'MassReleaseHeld', cause: 'OutsidePools', scope: 'all', token: 'abc', because: 'a cause' }, ips),
      {
        status: 'True',
        reason: 'MassReleaseHeld',
        message:
          '192.0.2.1 of pool gold, kept: its release is held until the change is undone or an administrator confirms it (MassReleaseHeld): a cause. Fix: undo the change of pools, reservations or labels',
      },
    ],
    [
      'held, while its status is empty',
      refused({ why: 'MassReleaseHeld', cause: 'OutsidePools', scope: 'all', token: 'abc', because: 'a cause' }),
      'as-it-is',
    ],
    [
      'delayed',
      refused({ why: 'PoolJustGone', because: 'a cause', until: 0 }, ips),
      {
        status: 'True',
        reason: 'PoolJustGone',
        message:
          '192.0.2.1 of pool gold, kept: it loses its address after the release delay, at 1970-01-01T00:00:00Z, because a cause',
      },
    ],
    [
      'while the first configuration is refused',
      refused({ why: 'PoolsUnknown' }),
      {
        status: 'False',
        reason: 'PoolsUnknown',
        message: 'the configuration of the address pools is refused, and there is no earlier one',
      },
    ],
    ['another class', { decision: 'NotOurs', why: 'OtherClass' }, 'as-it-is'],
    ['no load balancer any more', { decision: 'Cleared', why: 'NotLoadBalancer' }, undefined],
  ])('%s', (_, decision, expected) => expect(messagesFor(web, decision).condition).toEqual(expected))
})

describe('another namespace is not named', () => {
  test.each([
    ['bank/vault', 'address 192.0.2.1 is already in use by another service'],
    ['shop/blog', 'address 192.0.2.1 is already in use by shop/blog'],
  ])('%s', (by, said) => {
    const refusal = taken(by)
    expect(refusalMessageFor(web, refusal)).toBe(said)
    expect(messagesFor(web, refused(refusal)).condition).toMatchObject({ message: said })
    expect(messagesFor(web, refused(refusal)).standing[0]?.message).toContain(said)
    expect(refusalMessage(refusal)).toContain(by) // for the log
  })
})

describe('events that go with the status', () => {
  const TRUE = { status: 'True', reason: 'Assigned', message: '192.0.2.1 of pool gold' } as const
  const index = (...claims: readonly ClaimView[]) => ({
    claimsOf: () => claims,
    isClaimedByOthers: () => false,
    claimAt: () => undefined,
    cooldownRuleOf: () => undefined,
  })
  const cleared: Decision = { decision: 'Cleared', why: 'NotLoadBalancer' }
  const written = (...args: Parameters<typeof effectsFor> extends [...infer P, number] ? P : never) =>
    effectsFor(...args, 0).effects.find((effect) => effect.do === 'write-status')

  test('the condition goes with the status in one write', () => {
    const { effects } = effectsFor(web, kept, messagesFor(web, kept).condition, index(), 0)
    expect(effects.map((effect) => effect.do)).toEqual(['claim-address', 'write-status'])
    expect(effects.at(-1)).toMatchObject({ ips, condition: TRUE })
  })
  test('nothing is written again, and no write is made only for the condition', () => {
    expect(written({ ...web, assignedCondition: TRUE }, kept, TRUE, index())).not.toHaveProperty('condition')
    expect(effectsFor(shown, kept, TRUE, index(claim(IP, shown, { pool: 'gold' })), 0).effects).toEqual([])
  })
  test('a cleared status gets the reason, or no condition', () => {
    const refusal = messagesFor(web, refused({ why: 'PoolsExhausted', wanted: 'ipv4' })).condition
    expect(written({ ...shown, assignedCondition: TRUE }, cleared, refusal, index())).toMatchObject({
      ips: [],
      condition: refusal,
    })
    expect(written({ ...shown, assignedCondition: TRUE }, cleared, undefined, index())).toMatchObject({ condition: null })
    expect(written(shown, cleared, undefined, index())).not.toHaveProperty('condition')
  })
  test('a Service loses the condition Announced in the same write as its IP', () => {
    const announced = { ...shown, announcedCondition: { status: 'True', reason: 'Announced', message: 'from n1' } } as const
    expect(written({ ...announced, isLoadBalancer: false }, cleared, undefined, index())).toMatchObject({
      removesAnnounced: true,
    })
    expect(written(announced, cleared, undefined, index())).toMatchObject({ removesAnnounced: true })
    expect(written(shown, cleared, undefined, index())).not.toHaveProperty('removesAnnounced')
  })
})

describe('conditions that are still to be written', () => {
  const TRUE = { status: 'True', reason: 'Assigned', message: '192.0.2.1 of pool gold' } as const
  test('a Service that has its address', () => {
    expect(assignedStep(shown, kept, undefined)).toMatchObject({ do: 'write-condition', ...TRUE })
    expect(assignedStep({ ...shown, assignedCondition: TRUE }, kept, undefined)).toBeUndefined()
    expect(assignedStep(shown, undefined, undefined)).toBeUndefined()
    expect(assignedStep(shown, kept, 'ours')).toBeUndefined()
    expect(assignedStep(web, kept, undefined)).toBeUndefined() // its status write includes it
  })
  test('a Service that is no load balancer any more', () => {
    const gone = { ...web, isLoadBalancer: false, assignedCondition: TRUE }
    expect(assignedStep(gone, { decision: 'NotOurs', why: 'NotLoadBalancer' }, undefined)).toMatchObject({
      do: 'remove-condition',
    })
    expect(assignedStep({ ...web, isLoadBalancer: false }, undefined, undefined)).toBeUndefined()
  })
})

test('the condition of a Service with an address stays while another allocator is active', () => {
  expect(assignedStep(shown, refused({ why: 'OtherAllocatorActive' }, ips), undefined)).toBeUndefined()
})

test('a missing backup annotation is written with the condition, if the caller permits that', () => {
  const unsaved = { ...shown, lacksBackup: true } as const
  expect(assignedStep(unsaved, kept, undefined, true)).toMatchObject({ service: 'shop/web', backsUp: true })
  expect(assignedStep(unsaved, kept, undefined)).not.toHaveProperty('backsUp')
})

test('a refused write is put into the condition once', () => {
  const step = refusedWriteStep(web, 'denied')
  expect(step).toMatchObject({ service: 'shop/web', status: 'False', reason: 'WriteRefused' })
  expect(refusedWriteStep({ ...web, assignedCondition: step }, 'denied')).toBeUndefined()
})

test('the event of a held Service advises a pool, or an IP if its own is from no known pool', () => {
  const refusal = { why: 'MassReleaseHeld', cause: 'OutsidePools', scope: 'all', token: 't', because: 'of an edit' } as const
  const adviceFor = (more: { from?: string }) =>
    /metallb\.io\/[\w-]+/.exec(lossWarning(service({ name: 'web', ...more }), refusal, 'lb').message)?.[0]
  expect([adviceFor({ from: 'lan' }), adviceFor({})]).toEqual(['metallb.io/address-pool', 'metallb.io/loadBalancerIPs'])
})

/** Never change this text: controllers of the next release read it. */
test.each([
  ['there are no address pools', undefined],
  ['there are no address pools (restored from a backup)', []],
])('the condition of a waiting Service says whether it was restored: %s', (message, formerIps) => {
  const condition = { status: 'False', reason: 'NoPools', message } as const
  const waiting = { ...service({ name: 'web' }), ...(formerIps && { formerIps }) }
  expect(
    messagesFor(waiting, { decision: 'Refused', refusal: { why: 'NoPools' }, ips: [], pool: undefined, lost: undefined })
      .condition,
  ).toEqual(condition)
  expect(isSaidToBeRestored(condition)).toBe(formerIps !== undefined)
})
