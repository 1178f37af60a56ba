/** Edits of Services that must not cost them a working IP, with the controller's real loop and the prediction of `clarion plan`. */
import { describe, expect, test } from '@jest/globals'
import { established, type Manifest, openStage, pool, reservation, type Stage, service } from './stage.ts'

const LAN = pool('lan', { addresses: ['192.0.2.0/28'] })
const listIps = ({ facts }: Stage) => Array.from(facts.services.values(), ({ name, ips }) => `${name} ${ips}`).sort()

/** Applies the edit, and returns the IPs afterwards. The plan must have named just the Services whose IPs change. */
async function edit(stage: Stage, ...manifests: Manifest[]) {
  const [before, { changes }] = [listIps(stage), stage.plan(manifests)]
  await stage.apply(manifests)
  const planned = changes.filter(({ from, to }) => `${from}` !== `${to}`).map(({ service, to }) => `${service.slice(5)} ${to}`)
  expect(planned.sort()).toEqual(listIps(stage).filter((line) => !before.includes(line)))
  return listIps(stage)
}

describe('a request for a taken IP', () => {
  const asking = (name: string, ip: string) => service(name, {}, { annotations: { 'metallb.io/loadBalancerIPs': ip } })
  const BEFORE = ['a 192.0.2.0', 'b 192.0.2.1', 'c 192.0.2.2', 'd 198.51.100.0']

  async function start(lan = LAN) {
    const stage = openStage()
    const pinned = BEFORE.map((line) => asking(line.slice(0, 1), line.slice(2)))
    await stage.apply([lan, pool('dmz', { addresses: ['198.51.100.0/28'] }), ...pinned])
    return stage
  }

  test('leaves the Service its IP, until the other one is free', async () => {
    const stage = await start()
    expect(await edit(stage, asking('a', '192.0.2.1'))).toEqual(BEFORE)
    await stage.remove([service('b')])
    expect(listIps(stage)[0]).toBe('a 192.0.2.1')
  })

  test('of another pool takes the Service off its present network', async () => {
    expect(await edit(await start(), asking('a', '198.51.100.0'))).toEqual(['a ', ...BEFORE.slice(1)])
  })

  test('costs no IP if the holder waits for a taken IP too', async () => {
    expect(await edit(await start(), asking('a', '192.0.2.1'), asking('b', '192.0.2.2'))).toEqual(BEFORE)
  })

  test('completes a rotation whose last request comes later', async () => {
    const stage = await start()
    await edit(stage, asking('a', '192.0.2.1'), asking('b', '192.0.2.2'))
    expect(await edit(stage, asking('c', '192.0.2.0'))).toEqual(['a 192.0.2.1', 'b 192.0.2.2', 'c 192.0.2.0', 'd 198.51.100.0'])
  })

  test('completes a swap with a Service that requests a reservation', async () => {
    const stage = await start()
    await stage.apply([reservation('door', { addresses: ['192.0.2.0'], allow: [{ namespaces: ['shop'] }] })])
    await edit(stage, service('b', {}, { annotations: { 'clarion.dev/reservation': 'door' } }))
    expect((await edit(stage, asking('a', '192.0.2.1'))).slice(0, 2)).toEqual(['a 192.0.2.1', 'b 192.0.2.0'])
  })

  test('begins no swap that one of its Services could not complete', async () => {
    const stage = await start()
    await stage.apply([reservation('never', { mode: 'Exclude', addresses: ['192.0.2.0'] })])
    expect(await edit(stage, asking('a', '192.0.2.1'), asking('b', '192.0.2.0'))).toEqual(BEFORE)
  })

  test('begins no swap in a pool with a strict cool-down', async () => {
    const strict = pool('lan', LAN.spec, { annotations: { 'clarion.dev/rest-released': '24h,strict' } })
    expect(await edit(await start(strict), asking('a', '192.0.2.1'), asking('b', '192.0.2.0'))).toEqual(BEFORE)
  })
})

describe('two Services that share an IP', () => {
  const sharer = (name: string, spec = {}, key = 'dns') => {
    const ports = [{ port: 53, protocol: name.toUpperCase() }]
    return service(name, { ports, selector: { app: 'dns' }, ...spec }, { annotations: { 'metallb.io/allow-shared-ip': key } })
  }
  const LOCAL = { externalTrafficPolicy: 'Local' }
  const SHARED = ['tcp 192.0.2.0', 'udp 192.0.2.0']
  const listWarnings = (stage: Stage) => stage.listEvents().flatMap(({ type, reason }) => (type === 'Warning' ? reason : []))

  async function start() {
    const stage = openStage()
    await stage.apply([LAN, sharer('udp'), sharer('tcp')].map(established))
    return stage
  }

  test.each([
    ['policy', LOCAL, 'dns'],
    ['key', {}, 'domain'],
  ])('keep it if both get a new %s within the release delay, and a third can join them', async (_, spec, key) => {
    const stage = await start()
    await stage.apply([sharer('udp', spec, key)], 9_000)
    expect(await edit(stage, sharer('tcp', spec, key))).toEqual(SHARED)
    expect(stage.facts.services.get('shop/udp')?.assignedCondition?.reason).toBe('Assigned')
    expect(await edit(stage, sharer('sctp', spec, key))).toEqual(['sctp 192.0.2.0', ...SHARED])
  })

  test('part after the delay if only one changes, with a Warning', async () => {
    const stage = await start()
    expect(await edit(stage, sharer('udp', LOCAL))).toEqual(['tcp 192.0.2.0', 'udp 192.0.2.1'])
    expect(listWarnings(stage)).toEqual(expect.arrayContaining(['PoolJustGone', 'ClearAssignment']))
  })

  test('part at once if one takes the port of the other', async () => {
    const stage = await start()
    await stage.apply([sharer('udp', { ...LOCAL, ports: [{ port: 53, protocol: 'TCP' }] })], 1_000)
    expect(listIps(stage)).toEqual(['tcp 192.0.2.0', 'udp 192.0.2.1'])
  })
})
