import { expect, test } from '@jest/globals'
import { ip } from '../../../inet/src/testing/addresses.ts'
import type { Decision } from '../addresses/decision.ts'
import type { ClaimView } from '../facts.ts'
import { effectsFor } from './effects.ts'
import { claim, service } from './testing/views.ts'

const IP = ip('192.0.2.1')
const web = service({ name: 'web', ips: [IP], from: 'old' })
const index = (...claims: readonly ClaimView[]) => ({
  claimsOf: () => claims,
  isClaimedByOthers: () => false,
  claimAt: () => undefined,
  cooldownRuleOf: () => undefined,
})
const kept: Decision = { decision: 'Kept', ips: [IP], pool: 'new', additional: undefined }
const said = (from: string, pool: string) =>
  effectsFor({ ...web, allocatedFromPool: from }, kept, 'as-it-is', index(claim(IP, web, { pool })), 0).effects

test('a renamed pool: the claim gets the new name, and only the annotation of the Service changes', () => {
  expect(said('old', 'old')).toEqual([
    expect.objectContaining({ do: 'join-claim', address: IP, serviceUid: web.uid, pool: 'new' }),
    expect.objectContaining({ do: 'write-status', ips: [IP], pool: 'new' }),
  ])
})

test.each([
  ['the claim', 'new', 'old', ['join-claim']],
  ['the annotation', 'old', 'new', ['write-status']],
  ['neither', 'new', 'new', []],
])('only missing parts are written: %s', (_, from, pool, steps) => {
  expect(said(from, pool).map((effect) => effect.do)).toEqual(steps)
})

test.each([
  ['is in use', {}, undefined],
  ['is being released', { phase: 'Releasing' }, [IP]],
  ['is being left', { holders: [{ service: web.key, uid: web.uid, ports: [], releasing: '7' }] }, [IP]],
] as const)('the write that takes an address out of the status, if the cached claim %s', (_, state, readAgain) => {
  const cleared: Decision = { decision: 'Cleared', why: 'NotLoadBalancer' }
  const { effects } = effectsFor(web, cleared, undefined, index(claim(IP, web, state)), 0)
  expect(effects.find((effect) => effect.do === 'write-status')?.unlessClaimed).toEqual(readAgain)
})
