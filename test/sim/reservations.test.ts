/** Reservations and quotas on the controller's real loop and an API server in memory: addresses, choices, writes and events. */

import { type Simulation, simulate } from '@clarion/lab/sim/simulate'
import { beforeEach, describe, expect, test } from '@jest/globals'
import { stringify } from 'yaml'
import { isPlainObject, type PlainObject } from '../../packages/kinds/src/plain.ts'
import * as manifests from './manifests.ts'

let sim: Simulation

beforeEach(() => {
  sim = simulate({ nodes: [] })
  sim.api.write('pool.yaml', manifests.poolYaml('web', { addresses: ['192.0.2.0/29'] }))
})

const settle = () => sim.after(2_000)
const write = (kind: string, name: string, spec: object) =>
  sim.api.write(`${kind}-${name}.yaml`, stringify({ apiVersion: 'clarion.dev/v1alpha1', kind, metadata: { name }, spec }))
const reserve = (name: string, spec: object) => write('AddressReservation', name, { mode: 'Static', ...spec })
const limit = (name: string, spec: object) =>
  write('AddressQuota', name, { scope: 'EachNamespace', namespaces: ['shop'], ...spec })
const remove = (kind: string, name: string) => sim.api.write(`${kind}-${name}.yaml`, undefined)
const addService = (name: string, words: manifests.ServiceWords = {}) =>
  sim.api.write(`service-${name}.yaml`, manifests.serviceYaml(`shop/${name}`, words))
const removeService = (name: string) => sim.api.write(`service-${name}.yaml`, undefined)
const shown = (name: string) => sim.facts.services.get(`shop/${name}`)?.ips.join(' ')
const readVip = () => sim.api.admin.get('AddressReservation', 'vip')
const readTeam = () => sim.api.admin.get('AddressQuota', 'team')
const status = (object: PlainObject | undefined): PlainObject => {
  const written = object?.status
  return isPlainObject(written) ? written : {}
}
const reasons = (object: PlainObject | undefined) => {
  const { conditions } = status(object)
  const all = Array.isArray(conditions) ? conditions.filter(isPlainObject) : []
  return Object.fromEntries(all.map(({ type, reason }) => [String(type), reason]))
}

describe('a reservation', () => {
  test('with a pool chooses the lowest free addresses, once', async () => {
    addService('a')
    sim.startController()
    await settle()
    write('AddressReservation', 'router', { mode: 'Exclude', addresses: ['192.0.2.1'] })
    reserve('vip', { fromPool: { pool: 'web', ipv4: 2 }, allow: [{ namespaces: ['shop'] }] })
    await settle()
    expect(shown('a')).toBe('192.0.2.0')
    expect(status(readVip()).chosen).toEqual(['192.0.2.2', '192.0.2.3'])
    expect(reasons(readVip())).toEqual({ Ready: 'InForce', Conflict: 'NoConflict' })
    removeService('a')
    await settle()
    addService('b')
    await settle()
    expect(shown('b')).toBe('192.0.2.4')
    expect(status(readVip()).chosen).toEqual(['192.0.2.2', '192.0.2.3'])
  })

  test('keeps its chosen addresses over a restart, and no Service gets them meanwhile', async () => {
    reserve('vip', { fromPool: { pool: 'web', ipv4: 1 } })
    sim.startController()
    await settle()
    sim.stopController()
    addService('a')
    sim.startController()
    await settle()
    expect([status(readVip()).chosen, shown('a')]).toEqual([['192.0.2.0'], '192.0.2.1'])
  })

  test('gives no address that its status does not have', async () => {
    sim.startController()
    await settle()
    reserve('vip', { fromPool: { pool: 'web', ipv4: 1 }, allow: [{ namespaces: ['shop'] }] })
    addService('a', { annotations: { 'clarion.dev/reservation': 'vip' } })
    await sim.after(100) // less than a batch
    expect([shown('a'), status(readVip()).chosen]).toEqual(['192.0.2.0', ['192.0.2.0']])
  })

  test('that wants more addresses than the pool has reports it, and chooses when there are more', async () => {
    reserve('vip', { fromPool: { pool: 'late', ipv4: 2 } })
    sim.startController()
    await settle()
    expect(reasons(readVip()).Ready).toBe('PoolUnknown')
    sim.api.write('late.yaml', manifests.poolYaml('late', { addresses: ['198.51.100.1/32'] }))
    await settle()
    expect([reasons(readVip()).Ready, status(readVip()).chosen]).toEqual(['PoolExhausted', ['198.51.100.1']])
    sim.api.write('late.yaml', manifests.poolYaml('late', { addresses: ['198.51.100.1/32', '198.51.100.9/32'] }))
    await settle()
    expect(status(readVip()).chosen).toEqual(['198.51.100.1', '198.51.100.9'])
    expect(reasons(readVip()).Ready).toBe('InForce')
  })

  test('lists the holders of its addresses, and follows changes', async () => {
    reserve('vip', { addresses: ['192.0.2.5'], autoBind: [{ namespace: 'shop', name: 'a' }] })
    sim.startController()
    await settle()
    const row = () => status(readVip()).addresses
    expect([row(), status(readVip()).heldBy]).toEqual([[{ address: '192.0.2.5', state: 'Free' }], undefined])
    addService('a')
    await settle()
    const holder = { namespace: 'shop', name: 'a' }
    expect([row(), status(readVip()).heldBy]).toEqual([[{ address: '192.0.2.5', state: 'Bound', holder }], 'shop/a'])
    reserve('vip', { addresses: ['192.0.2.5'] })
    await settle()
    expect(row()).toEqual([{ address: '192.0.2.5', state: 'HeldByOther', holder }])
    expect(shown('a')).toBe('192.0.2.5')
  })

  test('deleted while it is in use: the operator gets an event, the Service keeps the address', async () => {
    reserve('vip', { addresses: ['192.0.2.5'], autoBind: [{ namespace: 'shop', name: 'a' }] })
    addService('a')
    sim.startController()
    await settle()
    remove('AddressReservation', 'vip')
    await settle()
    expect(shown('a')).toBe('192.0.2.5')
    const warnings = sim.operatorEvents.filter(({ reason }) => reason === 'ReservationDeleted')
    expect(warnings.map(({ type, message }) => [type, message])).toEqual([
      ['Warning', expect.stringContaining('192.0.2.5 (shop/a)')],
    ])
  })

  test('expires without any other event: a Service that waited for its address gets another', async () => {
    addService('b')
    sim.startController()
    await settle()
    const autoBind = [{ namespace: 'shop', name: 'a' }]
    reserve('vip', { addresses: ['192.0.2.0'], autoBind, expires: new Date(60_000).toISOString() })
    addService('a')
    await settle()
    expect([shown('b'), shown('a')]).toEqual(['192.0.2.0', ''])
    await sim.after(60_000)
    expect([shown('b'), shown('a')]).toEqual(['192.0.2.0', '192.0.2.1'])
  })

  test('expires, and reports it', async () => {
    reserve('vip', { addresses: ['192.0.2.5'], expires: new Date(60_000).toISOString() })
    sim.startController()
    await settle()
    expect(reasons(readVip()).Ready).toBe('InForce')
    await sim.after(60_000)
    expect(reasons(readVip()).Ready).toBe('ReservationExpired')
  })

  test('with a fault is named in its condition and in the log, and stays closed', async () => {
    reserve('vip', { addresses: ['192.0.2.0', 'nonsense'] })
    addService('a')
    sim.startController()
    await settle()
    expect(reasons(readVip()).Ready).toBe('AddressInvalid')
    expect(sim.lines.filter(({ fields }) => fields.fault === 'AddressInvalid')).toHaveLength(1)
    expect(shown('a')).toBe('192.0.2.1')
  })
})

describe('a quota', () => {
  test('has its count in its status, and serves waiting Services when it is raised', async () => {
    limit('team', { ipv4: 1 })
    addService('a')
    addService('b')
    sim.startController()
    await settle()
    expect([shown('a'), shown('b')]).toEqual(['192.0.2.0', ''])
    expect(status(readTeam()).used).toEqual([{ namespace: 'shop', ipv4: 1, ipv6: 0 }])
    limit('team', { ipv4: 2 })
    await settle()
    expect(shown('b')).toBe('192.0.2.1')
    limit('team', { ipv4: 1 })
    await settle()
    expect([shown('a'), shown('b'), reasons(readTeam())]).toEqual([
      '192.0.2.0',
      '192.0.2.1',
      { Ready: 'InForce', Exceeded: 'LimitPassed' },
    ])
  })

  test('has room again when a Service is deleted, and when the quota is deleted', async () => {
    limit('team', { ipv4: 1 })
    for (const name of ['a', 'b', 'c']) addService(name)
    sim.startController()
    await settle()
    removeService('a')
    await settle()
    expect([shown('b'), shown('c')]).toEqual(['192.0.2.1', ''])
    remove('AddressQuota', 'team')
    await settle()
    expect(shown('c')).toBe('192.0.2.2')
  })
})

test('statuses are written on change only', async () => {
  reserve('vip', { addresses: ['192.0.2.5'] })
  limit('team', { ipv4: 5 })
  sim.startController()
  await settle()
  const before = [readVip(), readTeam()]
  sim.api.write('other.yaml', manifests.poolYaml('other', { addresses: ['198.51.100.0/24'] }))
  await settle()
  const after = [readVip(), readTeam()]
  expect(after[0]).toBe(before[0])
  expect(after[1]).toBe(before[1])
  expect(before).not.toContain(undefined)
})
