import type { Ip } from '@clarion/inet'
import { describe, expect, test } from '@jest/globals'
import fc from 'fast-check'
import type { Heartbeat, Hold } from '../wire/heartbeat.ts'
import { HeardHolds, type HoldSet, MAX_LISTED_HOLDS, OwnHolds } from './holds.ts'

const ip = (n: number) => `192.0.${n >> 8}.${n & 255}` as Ip
const said = (own: HoldSet, holds: readonly Hold[]) =>
  ({ holdCount: own.size, holdDigest: own.digest, holds }) as unknown as Heartbeat

/** All messages of the other so far, as a listener knows them that receives the heartbeats for which `hears` is true. */
function listen(acts: readonly { n: number; term: number; hears: boolean }[], addresses: number) {
  const own = new OwnHolds()
  const heard = new HeardHolds()
  for (let n = 0; n < addresses; n++) own.set(ip(n), { term: 1, declined: false })
  let now = 0
  const beat = (hears: boolean) => {
    now += 100
    const holds = own.takeForHeartbeat(now)
    if (hears) heard.applyHeartbeat(said(own, holds), now)
  }
  while (own.hasChanges) beat(true)
  for (const { n, term, hears } of acts) {
    if (term === 0) own.stop(ip(n), now + 350)
    else own.set(ip(n), { term, declined: false })
    beat(hears)
  }
  return { own, heard, beat }
}

const acts = fc.array(fc.record({ n: fc.nat(120), term: fc.nat(3), hears: fc.boolean() }), { maxLength: 60 })

describe('a listener’s knowledge of the addresses that another speaker holds', () => {
  test.each([0, MAX_LISTED_HOLDS - 5, 100])(
    'is correct with the next heartbeats, or known to be wrong; %d addresses',
    (addresses) => {
      fc.assert(
        fc.property(acts, (history) => {
          const { own, heard, beat } = listen(history, addresses)
          beat(true)
          const isSame = own.size === heard.size && [...own.addresses()].every((a) => heard.get(a)?.term === own.get(a)?.term)
          expect(heard.differsSince === undefined).toBe(isSame)
          if (own.size < MAX_LISTED_HOLDS / 2) for (let i = 0; i < 4; i++) beat(true)
          if (own.size < MAX_LISTED_HOLDS / 2) expect(heard.differsSince).toBeUndefined()
        }),
        { seed: 1 },
      )
    },
  )

  test('is correct after the pieces of the whole list', () => {
    fc.assert(
      fc.property(acts, (history) => {
        const { own, heard } = listen(history, 100)
        const all = [...own.addresses()].map(
          (address): Hold => ({ address, term: own.get(address)?.term ?? 0, declined: false, stopped: false }),
        )
        for (let i = 0; i < all.length; i += MAX_LISTED_HOLDS) heard.applyListPiece(said(own, all.slice(i, i + MAX_LISTED_HOLDS)))
        expect([heard.size, heard.digest, heard.differsSince]).toEqual([own.size, own.digest, undefined])
      }),
      { seed: 1 },
    )
  })
})

test('a stop is named until its time is over, and noticed once', () => {
  const own = new OwnHolds()
  const heard = new HeardHolds()
  own.set(ip(1), { term: 4, declined: false })
  own.stop(ip(1), 350)
  expect(heard.applyHeartbeat(said(own, own.takeForHeartbeat(0)), 0).stopped).toMatchObject([{ address: ip(1) }])
  expect(heard.applyHeartbeat(said(own, own.takeForHeartbeat(100)), 100).stopped).toEqual([])
  expect(own.takeForHeartbeat(400)).toEqual([])
})

test('the end of a stand-in is noticed, although it leaves the digest as it is', () => {
  const own = new OwnHolds()
  const heard = new HeardHolds()
  own.set(ip(1), { term: 1, declined: false, standsInFor: 'b' })
  heard.applyHeartbeat(said(own, own.takeForHeartbeat(0)), 0)
  own.set(ip(1), { term: 1, declined: false })
  expect([...heard.applyHeartbeat(said(own, own.takeForHeartbeat(100)), 100).changed]).toEqual([ip(1)])
  expect(heard.get(ip(1))).toEqual({ term: 1, declined: false })
})
