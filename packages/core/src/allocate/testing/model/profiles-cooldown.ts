/** The worlds of histories with addresses in cooldown. */
import { ip } from '../../../../../inet/src/testing/addresses.ts'
import type { CooldownRule } from '../../../facts.ts'
import { EVENT_KINDS } from '../events.ts'
import { pool } from '../views.ts'
import type { Profile } from './profiles.ts'

const A = '198.51.100.0'
const B = '198.51.100.1'
const cooldown: CooldownRule = { ms: 15, strict: false }
const strict: CooldownRule = { ms: 15, strict: true }
const order = 'least-recently-used'

const ONE: Omit<Profile, 'name'> = {
  controllers: 2,
  keys: ['shop/a', 'shop/b'],
  shapes: [{}, {}, { ask: [A] }, { share: 'k' }, { share: 'k', ports: ['TCP/443'] }],
  pools: [
    [pool('p', [`${A}/32`], { cooldown })],
    [pool('p', [`${A}/32`], { cooldown: strict })],
    [pool('p', [`${A}/32`])],
    [pool('p', [`${B}/32`], { cooldown })],
    [],
  ],
  addresses: [ip(A), ip(B)],
  strangers: false,
  kinds: EVENT_KINDS,
  waits: true,
  meets: ['AddressResting'],
}

const SOME: Omit<Profile, 'name'> = {
  ...ONE,
  keys: ['shop/a', 'shop/b', 'shop/c'],
  shapes: [...ONE.shapes, { ask: [B] }, { askPool: 'q' }, { families: ['ipv4', 'ipv6'], policy: 'PreferDualStack' }],
  pools: [
    [pool('p', [`${A}/32`, '2001:db8:a::/128'], { cooldown }), pool('q', [`${B}/32`], { cooldown: strict })],
    [pool('p', [`${A}/31`, '2001:db8:a::/127'], { cooldown: strict, order })],
    [pool('p', [`${A}/31`], { order }), pool('q', ['2001:db8:a::/128'], { cooldown })],
    [pool('q', [`${A}/31`], { cooldown })],
    'missing',
  ],
  strangers: true,
}

/** Nearly every edit releases an address, so a late write often meets the next release of its claim. */
const RESTLESS: Omit<Profile, 'name'> = {
  ...ONE,
  keys: ['shop/a'],
  shapes: [{ ask: [A] }, { ask: [B] }],
  pools: [[pool('p', [`${A}/31`], { cooldown })]],
  meets: [],
}

export const RESTING_PROFILES: readonly Profile[] = [
  { name: 'one address that rests', ...ONE },
  { name: 'addresses that rest', ...SOME },
  { name: 'a Service that keeps moving', ...RESTLESS },
]
