import { describe, expect, test } from '@jest/globals'
import { ip } from '../../../inet/src/testing/addresses.ts'
import { claim, service } from '../allocate/testing/views.ts'
import type { ClaimEdit, Freeing } from '../effects.ts'
import type { ClaimView, Holder } from '../facts.ts'
import { editClaim, MAX_HOLDERS, whyNotFreed } from './claim-rules.ts'

const address = ip('198.51.100.0')
const SHARING = { key: 'k', backend: '' }
const holder = (name: string, ports: readonly string[], releasing?: string): Holder => ({
  service: `shop/${name}`,
  uid: `uid-${name}`,
  ports,
  ...(releasing !== undefined && { releasing }),
})
const held = (...holders: readonly Holder[]): ClaimView => ({
  ...claim(address, service({ name: 'x' })),
  sharing: SHARING,
  holders,
})
const join = (name: string, ports: readonly string[], sharing: typeof SHARING | undefined = SHARING): ClaimEdit => ({
  do: 'join-claim',
  address,
  service: `shop/${name}`,
  serviceUid: `uid-${name}`,
  ports,
  sharing,
})
const A = holder('a', ['TCP/80'])
const B = holder('b', ['TCP/443'])
const of = { address, claimUid: `claim-${address}` }
const at = (resourceVersion: string) => ({ key: 'shop/a', resourceVersion })

test('a claim is completed only if an earlier release wrote it, and keeps its holders', () => {
  const there = held(A, B)
  expect(editClaim(there, { do: 'complete-claim', address })).toBe(there)
  const former: ClaimView = { ...there, isIncomplete: true }
  expect(editClaim(former, { do: 'complete-claim', address })).toEqual({ pool: there.pool, sharing: SHARING, holders: [A, B] })
})

describe('joining', () => {
  test('again by the same Service changes nothing', () => {
    const there = held(A)
    expect(editClaim(there, join('a', ['TCP/80']))).toBe(there)
  })
  test.each<readonly [string, ClaimView, ClaimEdit, readonly Holder[] | string]>([
    ['another port', held(A), join('b', ['TCP/443']), [A, B]],
    ['a port that is taken', held(A), join('b', ['TCP/443', 'TCP/80']), 'port TCP/80 is already in use on 198.51.100.0'],
    ['a port of a holder that is leaving', held(A, holder('c', ['TCP/443'], '1')), join('b', ['TCP/443']), 'port TCP/443'],
    ['another key', held(A), join('b', ['TCP/443'], { key: 'l', backend: '' }), 'another key'],
    ['other backends', held(A), join('b', ['TCP/443'], { key: 'k', backend: 'app=x' }), 'another key'],
    ['no sharing terms', { ...held(A), sharing: undefined }, join('b', [], undefined), 'another key'],
    ['a claim in phase Releasing', { ...held(A), phase: 'Releasing' }, join('b', ['TCP/443']), 'is Releasing'],
    ['the same Service again, while it leaves', held(A, { ...B, releasing: '1' }), join('b', ['TCP/443']), 'is leaving'],
    ['alone, with another key', held(A), join('a', ['TCP/1'], { key: 'l', backend: '' }), [holder('a', ['TCP/1'])]],
    ['alone, without a key any more', held(A), join('a', [], undefined), [holder('a', [])]],
    ['with others, another port', held(A, B), join('a', ['TCP/22']), [holder('a', ['TCP/22']), B]],
    ['with others, their port', held(A, B), join('a', ['TCP/443']), 'port TCP/443'],
    ['with others, another key', held(A, B), join('a', ['TCP/80'], { key: 'l', backend: '' }), 'another key'],
  ])('%s', (_, before, edit, wanted) => {
    const after = editClaim(before, edit)
    if (typeof wanted === 'string') expect(after).toMatchObject({ why: 'Conflict', message: expect.stringContaining(wanted) })
    else expect(after).toEqual({ pool: before.pool, sharing: 'sharing' in edit ? edit.sharing : undefined, holders: wanted })
  })

  test('a renamed pool: the claim gets the new name once', () => {
    const before = held(A, B)
    const after = editClaim(before, { ...join('a', ['TCP/80']), pool: 'gold' } as ClaimEdit)
    expect(after).toEqual({ pool: 'gold', sharing: SHARING, holders: [A, B] })
    const renamed = { ...before, pool: 'gold' }
    expect(editClaim(renamed, { ...join('b', ['TCP/443']), pool: 'gold' } as ClaimEdit)).toBe(renamed)
  })

  test('an edit that changes nothing returns the claim itself', () => {
    const before = held(A, B)
    expect(editClaim(before, join('a', ['TCP/80']))).toBe(before)
  })

  test('has a greatest size', () => {
    const many = Array.from({ length: MAX_HOLDERS }, (_, i) => holder(`h${i}`, [`TCP/${i + 1}`]))
    expect(editClaim(held(...many), join('b', ['UDP/1']))).toHaveProperty('why')
    expect(editClaim(held(...many.slice(1)), join('b', ['UDP/1']))).toHaveProperty('holders')
  })
})

describe('leaving', () => {
  const mark = (version: string): ClaimEdit => ({ do: 'mark-leaving', ...of, serviceUid: 'uid-a', onlyIfAt: at(version) })
  const leave = (since: string | undefined): ClaimEdit => ({ do: 'leave-claim', ...of, serviceUid: 'uid-a', since })

  test('is marked with the version of the Service, and removed with the same version', () => {
    const marked = holder('a', ['TCP/80'], '7')
    expect(editClaim(held(A, B), mark('7'))).toMatchObject({ sharing: SHARING, holders: [marked, B] })
    expect(editClaim(held(marked, B), leave('7'))).toMatchObject({ sharing: SHARING, holders: [B] })
  })

  test.each<readonly [string, ClaimView, ClaimEdit]>([
    ['not marked', held(A, B), leave('7')],
    ['an older mark than the present one', held(holder('a', ['TCP/80'], '8'), B), leave('7')],
    ['no mark', held(holder('a', ['TCP/80'], '8'), B), leave(undefined)],
    ['alone', held(holder('a', ['TCP/80'], '7')), leave('7')],
    ['marked alone', held(A), mark('7')],
    ['no holder', held(B, holder('c', [])), leave('7')],
    ['another claim', { ...held(holder('a', [], '7'), B), uid: 'other' }, leave('7')],
    ['a mark on another claim', { ...held(A, B), uid: 'other' }, mark('7')],
  ])('refused: %s', (_, before, edit) => expect(editClaim(before, edit)).toMatchObject({ why: 'Conflict' }))

  test('a holder that is gone needs no mark', () => {
    const gone: ClaimEdit = { ...leave(undefined), onlyIfGone: { service: 'shop/a', uid: 'uid-a' } } as ClaimEdit
    expect(editClaim(held(A, B), gone)).toMatchObject({ sharing: SHARING, holders: [B] })
  })
})

describe('a claim in cooldown', () => {
  const inCooldown: ClaimView = { ...held(), phase: 'Resting', cooldown: { for: 'shop/a', since: 0, until: 1 } }
  const wake = { ...join('b', ['TCP/80'], { key: 'l', backend: '' }), pool: 'p' }

  test('a caller that knows of the cooldown ends it: it has one holder then, and shares under the key of that one', () => {
    expect(editClaim(inCooldown, { ...wake, do: 'join-claim', wakes: true } as ClaimEdit)).toEqual({
      pool: 'p',
      sharing: { key: 'l', backend: '' },
      holders: [holder('b', ['TCP/80'])],
      wakes: true,
    })
  })
  test('a caller that does not know of the cooldown neither joins nor leaves it', () => {
    expect(editClaim(inCooldown, wake)).toMatchObject({ why: 'Conflict', message: expect.stringContaining('is Resting') })
    expect(editClaim(inCooldown, { ...of, do: 'leave-claim', serviceUid: 'uid-a', since: '1' })).toHaveProperty('why')
  })
  test('is not taken over if its cooldown has ended', () => {
    expect(editClaim({ ...held(A), sharing: undefined }, { ...wake, do: 'join-claim', wakes: true } as ClaimEdit)).toHaveProperty(
      'why',
    )
  })
})

describe('a claim is freed', () => {
  const leaving: ClaimView = { ...held({ ...A, releasing: '7' }), phase: 'Releasing' }
  const freeing: Freeing = { ...of, serviceUid: 'uid-a', since: '7' }

  test('for the holder that leaves it, with its mark', () => expect(whyNotFreed(leaving, freeing)).toBeUndefined())
  test('for a holder that is gone, with any mark', () => {
    const onlyIfGone = { service: 'shop/a', uid: 'uid-a' }
    expect(whyNotFreed(leaving, { ...freeing, since: undefined, onlyIfGone })).toBeUndefined()
    expect(whyNotFreed(leaving, { ...freeing, serviceUid: 'uid-b', onlyIfGone })).toMatch(/another Service/)
  })
  test.each<readonly [string, ClaimView, Partial<Freeing>, RegExp]>([
    ['another claim', leaving, { claimUid: 'another' }, /another one/],
    ['assigned', { ...leaving, phase: 'Assigned' }, {}, /Assigned, not Releasing/],
    ['one in cooldown', { ...leaving, phase: 'Resting', holders: [] }, {}, /Resting, not Releasing/],
    ['one of another holder by now', leaving, { serviceUid: 'uid-b' }, /another Service/],
    ['a mark made later', leaving, { since: '6' }, /leaves 198.51.100.0 again/],
    ['an unknown mark', leaving, { since: undefined }, /leaves 198.51.100.0 again/],
  ])('not: %s', (_, claim_, part, why) => expect(whyNotFreed(claim_, { ...freeing, ...part })).toMatch(why))
})
