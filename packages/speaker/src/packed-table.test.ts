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
      const rest = { address, rankedBy: address, service: 'web/shop', interfaces: ['eth0'], conflict: 'yield' } as const
      const sets = all.map((one) => ({ do: 'set' as const, entry: { ...rest, ...one } }))
      const message: ToWorker = { type: 'table', revision: 7n, deltas: [...sets, { do: 'delete', address }] }
      expect(unpackMessage(structuredClone(packMessage(message)))).toEqual(message)
    }),
  )
})
