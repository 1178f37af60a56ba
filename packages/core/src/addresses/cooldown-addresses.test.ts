import { type Ip, ipFromInt } from '@clarion/inet'
import { describe, expect, test } from '@jest/globals'
import fc from 'fast-check'
import { claim, pool, service } from '../allocate/testing/views.ts'
import type { ClaimView } from '../facts.ts'
import { Pool } from '../pools/pool.ts'
import { noReservations } from '../reserve/reservations.ts'
import { compareIps } from '../sorted.ts'
import { CooldownAddresses } from './cooldown-addresses.ts'

const address = (n: number): Ip => ipFromInt(0xc6336400n + BigInt(n), 'ipv4')
const pools = ['p', 'q'].map((name) => new Pool(pool(name, [`198.51.${name === 'p' ? 100 : 101}.0/24`]), noReservations()))

interface Note {
  readonly n: number
  readonly since: number
  readonly whose: string
  readonly key: string
  readonly rests: boolean
  readonly where: number
}

const note: fc.Arbitrary<Note> = fc.record({
  n: fc.nat(9),
  since: fc.nat(3),
  whose: fc.constantFrom('shop/a', 'shop/b'),
  key: fc.constantFrom('', 'k'),
  rests: fc.boolean(),
  where: fc.nat(2),
})

function claimOf({ n, since, whose, key }: Note): ClaimView {
  const sharing = key === '' ? undefined : { key, backend: '' }
  const cooldown = { for: whose, since, until: since + 1 }
  return { ...claim(address(n), service({ name: 'x' })), holders: [], phase: 'Resting', sharing, cooldown }
}

function positionIn(pool: Pool | undefined) {
  const block = pool?.blocks('ipv4')[0]
  return pool && block && { pool, block, offset: 0 }
}

const bySince = (a: Note, b: Note) => a.since - b.since || compareIps(address(a.n), address(b.n))

describe('addresses in cooldown', () => {
  test('are found as in a plain list', () => {
    fc.assert(
      fc.property(fc.array(note, { maxLength: 40 }), (notes) => {
        const rests = new CooldownAddresses()
        const duplicate = new Map<number, Note>()
        for (const one of notes) {
          rests.note(address(one.n), one.rests ? claimOf(one) : undefined, positionIn(pools[one.where]))
          if (one.rests) duplicate.set(one.n, one)
          else duplicate.delete(one.n)
        }
        const all = [...duplicate.values()].sort(bySince)
        const ips = (some: readonly Note[]) => some.map(({ n }) => address(n))
        expect(rests.size).toBe(all.length)
        for (const whose of ['shop/a', 'shop/b']) {
          expect(rests.keptFor(whose)).toEqual(ips(all.filter((one) => one.whose === whose)).reverse())
        }
        expect(rests.keptFor('k\n')).toEqual(ips(all.filter(({ key }) => key === 'k')).reverse())
        for (const [i, { name }] of pools.entries()) {
          const its = ips(all.filter(({ where }) => where === i))
          expect(rests.findOldest(name, 'ipv4', () => true)).toBe(its[0])
          expect(rests.findOldest(name, 'ipv4', (ip) => ip !== its[0])).toBe(its[1])
          expect(pools[i]?.inCooldown('ipv4')).toBe(its.length)
        }
        for (const n of duplicate.keys()) rests.note(address(n), undefined, undefined)
        expect([rests.size, ...pools.map((each) => each.inCooldown('ipv4'))]).toEqual([0, 0, 0])
      }),
    )
  })
})
