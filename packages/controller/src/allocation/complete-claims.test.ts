import { Refusals, refuse } from '@clarion/cluster'
import type { ClaimView, Outcome } from '@clarion/core'
import type { Ip } from '@clarion/inet'
import { beforeEach, expect, test } from '@jest/globals'
import { type VirtualClock, virtualClock } from 'memberlist-ts'
import { ip } from '../../../inet/src/testing/addresses.ts'
import { claim, service } from '../testing/fake-cluster.ts'
import { type ClaimCompletion, createClaimCompletion } from './complete-claims.ts'

const CLAIMS = 200
const WRITE_MS = 10

let clock: VirtualClock
let claims: Map<Ip, ClaimView>
let completion: ClaimCompletion
let leads: boolean
let isIdle: boolean
let answer: Outcome
let writeFailed: string[]
let written: Ip[]
let open: number
let mostOpen: number

beforeEach(() => {
  clock = virtualClock()
  claims = new Map()
  for (let i = 0; i < CLAIMS; i++) {
    const address = ip(`192.0.2.${i}`)
    claims.set(address, { ...claim(address, service(`s${i}`)), isIncomplete: true })
  }
  leads = isIdle = true
  answer = { done: true }
  writeFailed = []
  written = []
  open = mostOpen = 0
  completion = createClaimCompletion({
    claims,
    clock,
    refusals: new Refusals({ clock, random: () => 0, log() {} }),
    leads: () => leads,
    isIdle: () => isIdle,
    perform: async ({ address }) => {
      mostOpen = Math.max(mostOpen, ++open)
      await new Promise<void>((resolve) => clock.after(WRITE_MS, resolve))
      open--
      written.push(address)
      if (answer.done) claims.set(address, claim(address, service('a')))
      return answer
    },
    writeFailed: (effect, why) => writeFailed.push(`${effect.do} ${why}`),
  })
})

test('claims are completed a few at a time, and each once', async () => {
  await clock.pass(1_900)
  expect([written.length, mostOpen]).toEqual([128, 4])
  await clock.pass(10_000)
  expect(written.toSorted()).toEqual([...claims.keys()].toSorted())
  expect(clock.waiting()).toBe(0)
})

test('they wait while an assignment is open', async () => {
  isIdle = false
  await clock.pass(60_000)
  expect(written).toEqual([])
  isIdle = true
  await clock.pass(10_000)
  expect(written).toHaveLength(CLAIMS)
})

test('only the leader completes them', async () => {
  leads = false
  await clock.pass(60_000)
  expect(written).toEqual([])
  leads = true
  completion.lead()
  await clock.pass(10_000)
  expect(written).toHaveLength(CLAIMS)
})

test('a claim that an earlier release changes later is completed again', async () => {
  await clock.pass(10_000)
  const address = ip('192.0.2.7')
  claims.set(address, { ...claim(address, service('b')), isIncomplete: true })
  completion.note(address)
  await clock.pass(2_000)
  expect(written.slice(CLAIMS)).toEqual([address])
})

test('a refused write is reported and tried again after a while', async () => {
  for (const address of [...claims.keys()].slice(1)) claims.delete(address)
  for (let i = 0; i < CLAIMS; i++) completion.note(ip(`192.0.2.${i}`))
  answer = { done: false, why: 'Unavailable', message: 'no' }
  await clock.pass(9_000)
  expect(writeFailed).toEqual(['complete-claim Unavailable'])
  answer = { done: true }
  await clock.pass(3_000)
  expect(written).toHaveLength(2)
})

test.each([false, true])(
  'forbidden completions cost one request a second, and are done later; in a new term: %s',
  async (isNewTerm) => {
    answer = refuse('Forbidden', 'no')
    await clock.pass(5_500)
    written = []
    await clock.pass(60_000)
    expect(written).toHaveLength(60)
    if (isNewTerm) {
      leads = false
      await clock.pass(5_000)
      expect([written.length, clock.waiting()]).toEqual([60, 0])
      leads = true
      completion.lead()
    }
    answer = { done: true }
    await clock.pass(5_000)
    expect([...claims.values()].filter(({ isIncomplete }) => isIncomplete)).toEqual([])
  },
)
