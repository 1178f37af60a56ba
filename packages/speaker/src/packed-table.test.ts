import { expect, test } from '@jest/globals'
import fc from 'fast-check'
import { ip } from '../../inet/src/testing/addresses.ts'
import { packMessage, unpackMessage } from './packed-table.ts'
import type { ToWorker } from './protocol.ts'

const address = ip('192.0.2.1')
const names = fc.shuffledSubarray(['n1', 'n2', '10', '2', 'constructor'])
const lists = fc.record(
  { candidates: names, preferred: names, lasting: names, unavailable: names },
  { requiredKeys: ['candidates'] },
)

test('a table reaches the worker unchanged', () => {
  fc.assert(
    fc.property(fc.array(lists), (all) => {
      const rest = { address, rankedBy: address, interfaces: ['eth0'], conflict: 'yield' } as const
      const sets = all.map((one, i) => ({ do: 'set' as const, entry: { ...rest, ...one, service: `web/s${i}` } }))
      const message: ToWorker = { type: 'table', revision: 7n, deltas: [...sets, { do: 'delete', address }] }
      expect(unpackMessage(structuredClone(packMessage(message, new Map())), new Map())).toEqual(message)
    }),
  )
})

test('after a cordon no name crosses, unless the address was deleted meanwhile', () => {
  const candidates = [...'abcdef']
  const step = fc.oneof(fc.subarray(candidates, { maxLength: 5 }), fc.constantFrom(undefined, 'delete' as const))
  fc.assert(
    fc.property(fc.array(step), (steps) => {
      const [sent, received] = [new Map(), new Map()]
      const entry = { address, rankedBy: address, service: 'web/shop', interfaces: 'all', candidates } as const
      for (const [i, lasting] of steps.entries()) {
        const message: ToWorker = {
          type: 'table',
          deltas: [lasting === 'delete' ? { do: 'delete', address } : { do: 'set', entry: { ...entry, lasting } }],
        }
        const packed = packMessage(message, sent)
        if (i > 0 && steps[i - 1] !== 'delete') expect(packed).toHaveProperty('nodes.length', 0)
        expect(unpackMessage(structuredClone(packed), received)).toEqual(message)
      }
    }),
  )
})
