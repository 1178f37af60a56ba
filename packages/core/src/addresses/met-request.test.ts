import { describe, expect, test } from '@jest/globals'
import { claim, service } from '../allocate/testing/views.ts'
import { findMetRequest, isSameRecord, metRequestToRecord } from './met-request.ts'

const IP = '192.0.2.1'
const web = (request = {}) => service({ name: 'web', ips: [IP], ...request })
const DOOR = { askReservation: 'door' }

describe('the record of a request in a claim', () => {
  test.each([
    ['no request', {}, 'lan', undefined],
    ['the pool that the claim names', { askPool: 'lan' }, 'lan', undefined],
    ['a pool that was renamed', { askPool: 'lan' }, 'office', { pool: 'lan' }],
    ['a reservation', DOOR, 'lan', { reservation: 'door' }],
    ['both', { ...DOOR, askPool: 'lan' }, 'office', { pool: 'lan', reservation: 'door' }],
  ])('for %s', (_, request, pool, record) => {
    expect(metRequestToRecord(web(request), claim(IP, web(), { pool: 'lan' }), pool, true)).toStrictEqual(record)
  })

  test('keeps a reservation that has lost the address, and gains none that never had it', () => {
    expect(metRequestToRecord(web(DOOR), claim(IP, web(DOOR)), 'lan', false)).toEqual({ reservation: 'door' })
    expect(metRequestToRecord(web(DOOR), claim(IP, web()), 'lan', false)).toBeUndefined()
  })

  test('does not count for another Service', () => {
    expect(findMetRequest(service({ name: 'mail', ...DOOR }), claim(IP, web(DOOR)))).toEqual({})
  })

  test('equals only one with the same pool and reservation', () => {
    const records = [undefined, { pool: 'lan' }, { reservation: 'door' }, { pool: 'lan', reservation: 'door' }]
    for (const one of records) expect(records.filter((other) => isSameRecord(structuredClone(one), other))).toStrictEqual([one])
  })
})
