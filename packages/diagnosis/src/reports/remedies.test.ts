/** The compiler ensures that every reason has a remedy; this tests that it is a sentence, and that the reasons are those of core. */
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from '@jest/globals'
import { poolRemedy, remedyFor } from './remedies.ts'

const CORE = join(import.meta.dirname, '..', '..', '..', 'core', 'src')
const wordsOf = (pattern: string, union: RegExp): readonly string[] =>
  globSync(pattern, { cwd: CORE }).flatMap((file) =>
    [...readFileSync(join(CORE, file), 'utf8').matchAll(union)].map(([, word = '']) => word),
  )

/** All fields that a refusal may have. */
const ANY = {
  message: 'm',
  ips: ['192.0.2.1'],
  ip: '192.0.2.1',
  by: 'a/b',
  pool: 'p',
  home: 'h',
  from: 'f',
  asked: ['192.0.2.2'],
  pools: ['p', 'q'],
  wanted: 'dual',
  token: 't',
  cause: 'NoPools',
  has: ['ipv4'],
}

describe('a remedy', () => {
  test('for every refusal', () => {
    const words = wordsOf('addresses/decision.ts', /^ {2}\| \{ readonly why: '(\w+)'/gm)
    expect(words.length).toBeGreaterThan(20)
    for (const why of words)
      expect([why, remedyFor({ why, ...ANY } as never, 'other')]).toEqual([why, expect.stringMatching(/^[a-z].{10,}[^.]$/)])
  })

  test('names the namespace of this Clarion', () => {
    const held = { why: 'MassReleaseHeld', cause: 'OutsidePools', scope: 'all', token: 'abc', because: 'a cause' } as const
    expect(remedyFor(held, 'other')).toContain('kubectl annotate namespace other clarion.dev/confirm-release=abc')
  })
})

test('a Service that needs both families is not advised to add addresses that there are', () => {
  expect(remedyFor({ why: 'PoolsExhausted', wanted: 'dual' }, 'shop')).toContain('both families into one pool')
  expect(remedyFor({ why: 'PoolsExhausted', wanted: 'ipv6' }, 'shop')).toMatch(/^add IPv6 addresses/)
})

test('an unreadable request is advised by its fault', () => {
  const both = 'service can not have both metallb.io/loadBalancerIPs and svc.Spec.LoadBalancerIP'
  expect(remedyFor({ why: 'RequestInvalid', message: both }, 'shop')).toBe('remove one of the two')
  expect(remedyFor({ why: 'RequestInvalid', message: 'invalid metallb.io/loadBalancerIPs: "192.0.2.1/32"' }, 'shop')).toContain(
    'no quotes',
  )
})

test('a full pool names the terms of sharing to a Service that wants to share', () => {
  expect([true, false].map((shares) => poolRemedy({ pool: 'lan', says: 'Full' }, shares).includes('allow-shared-ip'))).toEqual([
    true,
    false,
  ])
})
