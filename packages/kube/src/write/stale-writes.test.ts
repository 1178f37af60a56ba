/** Writes that were planned from a stale cache must not take an IP from a Service, nor give one to two Services. */
import { ADDRESS_ASSIGNED, ANNOUNCED, type Effect } from '@clarion/core'
import { BACKUP, type PlainObject, textAt } from '@clarion/kinds'
import { describe, expect, test } from '@jest/globals'
import { ip } from '../../../inet/src/testing/addresses.ts'
import { dropClaim, leftBehind } from './leave.ts'
import { openStaleController } from './testing/stale-controller.ts'

const address = ip('192.0.2.1')
const claimUid = 'v4-192-0-2-1'
const CLAIM = `addressclaims/${claimUid}`
const WEB = 'services/web'
const sharing = { key: 'k', backend: '' }
const holder = (name: string, more = {}) => ({ namespace: 'shop', name, uid: name, ...more })
const claimOf = (phase: string, ...holders: PlainObject[]) => ({
  spec: { address, pool: 'lan', sharing, holders },
  status: { phase, since: '2026-05-01T10:00:00Z', ...(phase === 'Resting' && { restsUntil: '2026-05-01T11:00:00Z' }) },
})
const ASSIGNED = claimOf('Assigned', holder('web'))
const SHARED = claimOf('Assigned', holder('web'), holder('api'))
const RELEASING = claimOf('Releasing', holder('web'))
const SERVICE = { metadata: { namespace: 'shop' }, spec: { type: 'LoadBalancer', clusterIPs: ['10.96.0.1'] } }

/** The claim has the version 1, and Service shop/web the version 2. */
const start = (claim: PlainObject, service: PlainObject = SERVICE) => openStaleController({ [CLAIM]: claim, [WEB]: service })

const ofWeb = { address, claimUid, serviceUid: 'web', since: undefined }
const onlyIfGone = { service: 'shop/web', uid: 'web' } as const
const onlyIfAt = { key: 'shop/web', resourceVersion: '2' } as const
const ofApi = { address, service: 'shop/api', serviceUid: 'api', sharing, ports: ['TCP/81'] } as const

type Row = readonly [effect: Effect, claim: PlainObject, after: unknown]
const IF_GONE: readonly Row[] = [
  [{ do: 'mark-releasing', address, claimUid, resourceVersion: '1', onlyIfGone }, ASSIGNED, { phase: 'Releasing' }],
  [{ do: 'delete-claim', ...ofWeb, onlyIfGone }, RELEASING, undefined],
  [{ do: 'rest-claim', ...ofWeb, onlyIfGone, cooldown: { for: 'shop/web', until: 9_000 } }, RELEASING, { phase: 'Resting' }],
  [{ do: 'leave-claim', ...ofWeb, onlyIfGone }, SHARED, { holders: [{ uid: 'api' }] }],
  [{ do: 'join-claim', ...ofApi, onlyIfGone }, ASSIGNED, { holders: [{ uid: 'api' }] }],
]
const IF_AT: readonly Row[] = [
  [{ do: 'mark-releasing', address, claimUid, resourceVersion: '1', onlyIfAt }, ASSIGNED, { phase: 'Releasing' }],
  [{ do: 'mark-leaving', ...ofWeb, onlyIfAt }, SHARED, { holders: [{ releasing: '2' }, { uid: 'api' }] }],
]
const END_COOLDOWN: Row = [{ do: 'end-rest', address, claimUid, resourceVersion: '1' }, claimOf('Resting'), undefined]
const name = (rows: readonly Row[]) => rows.map(([effect, claim, after]) => ({ effect, claim, after }))

describe.each(name(IF_GONE))('$effect.do for a Service that seems deleted', ({ effect, claim, after }) => {
  test.each(['deleted', 'created again'])('is done if it was %s, and the cache shows the result', async (how) => {
    const { server, cluster } = await start(claim)
    if (how === 'deleted') server.objects.delete(WEB)
    else server.patch(WEB, { metadata: { uid: 'another' } })
    expect(await cluster.perform(effect)).toEqual({ done: true })
    expect({ claim: cluster.facts.claims.get(address), isStored: server.objects.has(CLAIM) }).toMatchObject({
      claim: after,
      isStored: after !== undefined,
    })
  })

  test.each([
    [undefined, 'Conflict'],
    [429, 'Unavailable'],
    [500, 'Unavailable'],
    [403, 'Forbidden'],
  ])('is refused if it exists, and reading it fails with %s', async (status, why) => {
    const { server, cluster } = await start(claim)
    if (status !== undefined) server.failures.set(WEB, status)
    expect([await cluster.perform(effect), server.writes]).toMatchObject([{ why }, []])
  })
})

describe.each(name(IF_AT))('$effect.do for a Service that seems not to use the IP', ({ effect, claim, after }) => {
  test('is done if the Service is unchanged', async () => {
    const { cluster } = await start(claim)
    expect([await cluster.perform(effect), cluster.facts.claims.get(address)]).toMatchObject([{ done: true }, after])
  })

  test.each(['has changed', 'cannot be read'])('is refused if the Service %s', async (how) => {
    const { server, cluster } = await start(claim)
    if (how === 'has changed') server.patch(WEB, { status: { loadBalancer: { ingress: [{ ip: address }] } } })
    else server.failures.set(WEB, 500)
    expect([await cluster.perform(effect), server.writes]).toMatchObject([{ done: false }, []])
  })
})

describe.each(name([...IF_GONE, ...IF_AT, END_COOLDOWN]))('$effect.do', ({ effect, claim }) => {
  async function startAllowed(stored = claim) {
    const stage = await start(stored)
    if ('onlyIfGone' in effect) stage.server.objects.delete(WEB)
    return stage
  }

  test('leaves a claim that another controller has just given to a Service', async () => {
    const { server, cluster } = await startAllowed()
    server.beforeWrite = () => server.patch(CLAIM, claimOf('Assigned', holder('other')))
    expect([await cluster.perform(effect), server.writes]).toMatchObject([{ why: 'Conflict' }, []])
  })

  test('is not sent without the Lease', async () => {
    const { server, cluster, lease } = await startAllowed()
    lease.isHeld = false
    expect([await cluster.perform(effect), server.writes]).toMatchObject([{ done: false }, []])
  })

  test('leaves a later claim of the address, which the cache has got since the plan', async () => {
    const later = { ...claim, metadata: { uid: 'later' }, spec: { address, pool: 'lan', holders: [holder('other')] } }
    const { server, cluster } = await startAllowed(later)
    expect([await cluster.perform(effect), server.writes]).toMatchObject([{ why: 'Conflict' }, []])
  })
})

test('the end of a cooldown deletes its claim', async () => {
  const [effect, claim] = END_COOLDOWN
  const { server, cluster } = await start(claim)
  expect([await cluster.perform(effect), server.writes]).toEqual([{ done: true }, [`DELETE ${CLAIM}`]])
})

test('the end of a cooldown checks the stored claim if the cache has none', async () => {
  const [effect] = END_COOLDOWN
  const { server, cluster } = await openStaleController({})
  server.patch(CLAIM, ASSIGNED)
  expect([await cluster.perform(effect), server.writes]).toMatchObject([{ why: 'Conflict' }, []])
})

describe('a Service that is to get the IP', () => {
  const create: Effect = { do: 'claim-address', ...ofApi, pool: 'lan' }
  const join: Effect = { do: 'join-claim', ...ofApi }

  test('creates the claim, which is in the cache at once', async () => {
    const { server, cluster } = await openStaleController({})
    expect(await cluster.perform(create)).toEqual({ done: true })
    expect(server.lastWritePath).toContain('fieldManager=clarion-controller') // Otherwise it could pass for a claim from a backup.
    expect(cluster.facts.claims.get(address)?.holders).toMatchObject([{ uid: 'api' }])
  })

  test.each([
    ['of another Service', ASSIGNED, [{ uid: 'web' }]],
    ['that cannot be parsed', { spec: {} }, undefined],
  ])('does not get it if the cache has missed a claim %s', async (_, claim, holders) => {
    const { server, cluster } = await openStaleController({})
    server.patch(CLAIM, claim)
    const outcome = await cluster.perform(create)
    expect([outcome, cluster.facts.claims.get(address)?.holders]).toMatchObject([{ why: 'AlreadyExists' }, holders])
  })

  test.each([
    ['is deleted', undefined],
    ['has gone to a Service that does not share', { spec: { sharing: null, holders: [holder('other')] } }],
    ['cannot be parsed', { spec: { holders: 'none' } }],
  ])('does not rely on the cache for being a holder already, because the claim %s', async (_, change) => {
    const { server, cluster } = await start(ASSIGNED)
    expect(await cluster.perform(join)).toEqual({ done: true })
    expect([await cluster.perform(join), server.writes.length]).toEqual([{ done: true }, 1])
    if (change === undefined) server.objects.delete(CLAIM)
    else server.patch(CLAIM, change)
    expect([await cluster.perform(join), server.writes.length]).toMatchObject([{ done: false }, 1])
  })
})

describe('the status of a Service', () => {
  const status = { do: 'write-status', service: 'shop/web', uid: 'web', resourceVersion: '2' } as const
  const give: Effect = { ...status, ips: [address], pool: 'lan', onlyIfClaimed: [address] }
  const take: Effect = { ...status, ips: [], pool: undefined, unlessClaimed: [address] }

  test.each([
    ['its own', { given: true, taken: false }, ASSIGNED],
    ['being released', { given: false, taken: true }, RELEASING],
    ["another Service's", { given: false, taken: true }, claimOf('Assigned', holder('other'))],
    ['deleted', { given: false, taken: true }, 404],
    ['not readable', { given: false, taken: false }, 500],
    ['not parsable', { given: false, taken: false }, { spec: { holders: 'none' } }],
  ])('follows the stored claim, which is %s: %j', async (_, expected, stored) => {
    const isWritten = async (effect: Effect, cached: PlainObject) => {
      const { server, cluster } = await start(cached)
      if (typeof stored === 'number') server.failures.set(CLAIM, stored)
      else server.patch(CLAIM, stored)
      const { done } = await cluster.perform(effect)
      expect(server.writes).toHaveLength(Number(done))
      return done
    }
    expect({ given: await isWritten(give, ASSIGNED), taken: await isWritten(take, RELEASING) }).toEqual(expected)
  })

  test('is not written over a later version', async () => {
    const { server, cluster } = await start(ASSIGNED)
    server.patch(WEB, {})
    expect([await cluster.perform(give), server.writes]).toMatchObject([{ why: 'Conflict' }, []])
  })

  test('is in the cache at once, and its IP in the annotation from which a restored Service gets it back', async () => {
    const { server, cluster } = await start(ASSIGNED)
    await cluster.perform(give)
    expect(cluster.facts.services.get('shop/web')?.ips).toEqual([address])
    expect(server.objects.get(WEB)).toMatchObject({ metadata: { annotations: { [BACKUP]: expect.stringContaining(address) } } })
  })
})

test.each([
  [ADDRESS_ASSIGNED, true],
  [ANNOUNCED, false],
] as const)('the first condition %s of a Service from MetalLB backs its IP up: %s', async (type, backsUp) => {
  const { server, cluster } = await start(ASSIGNED, { ...SERVICE, status: { loadBalancer: { ingress: [{ ip: address }] } } })
  const condition = { type, status: 'True', reason: 'Assigned', message: '' } as const
  await cluster.perform({ do: 'write-condition', service: 'shop/web', uid: 'web', ...condition })
  const backup = textAt(server.objects.get(WEB), 'metadata', 'annotations', BACKUP) ?? ''
  expect([server.writes.length, backup.includes(address)]).toEqual([1, backsUp])
})

describe('the choice of a reservation', () => {
  const DOOR = 'addressreservations/door'
  const spec = { mode: 'Static', fromPool: { pool: 'lan', ipv4: 1 }, allow: [{ namespaces: ['shop'] }] }
  const about = { name: 'door', uid: 'door', generation: 1, conditions: [] }
  const choose: Effect = { do: 'write-reservation-status', ...about, chosen: [address], heldBy: undefined, addresses: [] }
  const OTHER_CHOICE = { status: { chosen: ['192.0.2.9'] } }

  test('is stored, and copied into the annotation from which a restored reservation gets it back', async () => {
    const { server, cluster } = await openStaleController({ [DOOR]: { spec } })
    await cluster.perform(choose)
    const annotations = { [BACKUP]: expect.stringContaining(address) }
    expect(server.objects.get(DOOR)).toMatchObject({ status: { chosen: [address] }, metadata: { annotations } })
  })

  test.each([
    ['our own', {}, address],
    ['that of another controller', OTHER_CHOICE, '192.0.2.9'],
  ])('is in the cache before the watch reports it, if it is %s', async (_, change, stored) => {
    const { server, cluster } = await openStaleController({ [DOOR]: { spec } })
    server.patch(DOOR, change)
    await cluster.perform(choose)
    expect(cluster.facts.reservations.get('door')?.chosen).toEqual([stored])
  })

  test.each([
    ['another controller has chosen', OTHER_CHOICE, false],
    ['another controller chooses between the read and the write', OTHER_CHOICE, true],
    ['the reservation was created again', { metadata: { uid: 'another' } }, false],
  ])('is dropped if %s', async (_, change, isLate) => {
    const { server, cluster } = await openStaleController({ [DOOR]: { spec } })
    if (isLate) server.beforeWrite = () => server.patch(DOOR, change)
    else server.patch(DOOR, change)
    expect([await cluster.perform(choose), server.writes]).toMatchObject([{ done: false }, []])
  })
})

describe('clarion leave', () => {
  test.each([
    [undefined, 1],
    ['other', 0],
  ])('takes the claim of a Service with the class %s: %i', async (loadBalancerClass, count) => {
    const service = { ...SERVICE, spec: { ...SERVICE.spec, ...(loadBalancerClass && { loadBalancerClass }) } }
    const { services, claims } = leftBehind((await start(SHARED, service)).cluster.facts, undefined)
    expect([services.length, claims.length]).toEqual([count, count])
  })

  test('does not delete a later claim of the address', async () => {
    const { server, client, cluster } = await start(ASSIGNED)
    server.patch(CLAIM, { metadata: { uid: 'later' } })
    const outcomes = await Promise.all(Array.from(cluster.facts.claims.values(), (claim) => dropClaim(client, claim)))
    expect([outcomes, server.writes]).toMatchObject([[{ done: false }], []])
  })
})
