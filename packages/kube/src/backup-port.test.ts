import { at, BACKUP, NETBOX_REPORT, type PlainObject, textAt } from '@clarion/kinds'
import { expect, test } from '@jest/globals'
import { asSaved } from './backup-port.ts'

const annotationOf = (saved: unknown, name: string): unknown =>
  JSON.parse(textAt(saved, 'object', 'metadata', 'annotations', name) ?? 'null')

const fromPool = { pool: 'lan', ipv4: 1 }
const saveReservation = (fields: PlainObject) =>
  asSaved('AddressReservation', { metadata: { name: 'team' }, spec: { mode: 'Exclude', fromPool }, ...fields })

test('the chosen IPs of a reservation move from its status to an annotation', () => {
  const saved = saveReservation({ status: { chosen: ['192.0.2.1'] } })
  expect(annotationOf(saved, BACKUP)).toEqual({ reservation: 'team', fromPool, chosen: ['192.0.2.1'] })
  expect(at(saved, 'object', 'status')).toBeUndefined()
  expect(at(saveReservation({}), 'object', 'metadata')).toEqual({ name: 'team' })
})

test('a NetBox exclusion is saved without the record of its last sync', () => {
  const lasting = { pool: 'metallb-system/lan', closed: {}, foreign: ['192.0.2.2'] }
  const report = { ...lasting, lastPass: '2026-01-01T00:00:00Z', seen: ['192.0.2.0/24'], conflictCount: 1, conflicts: ['one'] }
  const saved = saveReservation({ metadata: { name: 'team', annotations: { [NETBOX_REPORT]: JSON.stringify(report) } } })
  expect(annotationOf(saved, NETBOX_REPORT)).toEqual({ ...lasting, conflictCount: 0, conflicts: [] })
})

test('the cooldown of a claim is saved in an annotation', () => {
  const status = { phase: 'Resting', since: '2026-01-01T00:00:00Z', restsUntil: '2026-01-02T00:00:00Z' }
  const saved = asSaved('AddressClaim', {
    metadata: { name: 'v4-192-0-2-1' },
    spec: { address: '192.0.2.1', pool: 'lan' },
    status,
  })
  expect(annotationOf(saved, BACKUP)).toEqual(status)
})

test.each(['AddressClaim', 'AddressReservation'] as const)('an invalid %s is named', (kind) => {
  expect(asSaved(kind, { metadata: { name: 'bad' } })).toEqual({ invalid: expect.stringContaining(`${kind} bad: spec`) })
})
