/** The limits of a keyring whose keys have aliases. */
import { expect, test } from '@jest/globals'
import { sealingOf } from '../testing/node-aead.ts'
import { Keyring } from './keyring.ts'
import { virtualClock } from './virtual-clock.ts'

const MINUTE = 60_000
const keyOf = (byte: number): Uint8Array => new Uint8Array(16).fill(byte)

/** The key 1 has the aliases 101 and 201. */
function openKeyring() {
  const clock = virtualClock()
  const keyring = new Keyring(sealingOf({ keys: [keyOf(1)] }), clock)
  const add = (n: number): void => keyring.add(keyOf(n), [keyOf(100 + n), keyOf(200 + n)])
  const hear = (address: string, n: number): void =>
    keyring.heard(address, keyring.sealing.keys.find(([byte]) => byte === n) ?? keyOf(n))
  const listSent = (address: string) => keyring.to(address).map(({ keys }) => keys[0]?.[0])
  const listAccepted = () => keyring.sealing.keys.map(([byte]) => byte)
  add(1)
  return { clock, keyring, add, hear, listSent, listAccepted }
}

test('aliases do not count among the eight keys', () => {
  const { add, listAccepted } = openKeyring()
  for (let n = 2; n <= 9; n++) add(n)
  expect(listAccepted()).toEqual([9, 8, 7, 6, 5, 4, 3, 2].flatMap((n) => [n, 100 + n, 200 + n]))
})

test('the aliases of a key that comes back are current again', () => {
  const { clock, keyring, add, hear, listSent, listAccepted } = openKeyring()
  hear('b', 101)
  add(2)
  expect(keyring.behind()).toEqual(['b'])
  add(1)
  clock.advance(10 * MINUTE)
  expect([listSent('unheard'), listAccepted(), keyring.behind()]).toEqual([[1], [1, 101, 201], []])
})

test('a further replacement does not prolong the life of a former key', () => {
  const { clock, add, listSent } = openKeyring()
  clock.advance(MINUTE)
  add(2)
  clock.advance(9 * MINUTE)
  add(3)
  expect(listSent('unheard')).toEqual([3, 2, 1])
  clock.advance(MINUTE)
  expect(listSent('unheard')).toEqual([3, 2])
})

test('a member is dialled with its last key first, and then with each other one', () => {
  const { keyring, hear } = openKeyring()
  hear('b', 201)
  expect(keyring.toDial('b').map(({ keys }) => keys[0]?.[0])).toEqual([201, 1, 101])
})

test('a key that differs in one byte, or only in its length, is another key', () => {
  const { keyring } = openKeyring()
  for (const other of [keyOf(1).with(15, 2), new Uint8Array(32).fill(1)]) {
    keyring.add(other)
    expect(keyring.sealing.keys[0]).toEqual(other)
  }
})

test('of more than 10,000 addresses, the one that has been silent for longest is forgotten', () => {
  const { keyring, add, hear } = openKeyring()
  add(2)
  for (let i = 0; i < 10_000; i++) hear(`member ${i}`, 1)
  hear('member 0', 1)
  hear('new', 1)
  expect([keyring.behind().length, keyring.behind()[0]]).toEqual([10_000, 'member 2'])
})
