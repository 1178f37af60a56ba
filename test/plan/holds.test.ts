/** Delays and holds as owners and operators meet them, with the controller's real loop. */
import { describe, expect, test } from '@jest/globals'
import { isFailure } from '../../packages/cli/src/commands/plan/plan.ts'
import { decideAll } from '../../packages/diagnosis/src/cluster/decide.ts'
import { textAt } from '../../packages/kinds/src/plain.ts'
import { established, type Manifest, NAMESPACE, namespace, openStage, pool, reservation, type Stage, service } from './stage.ts'

const SIX = ['a', 'b', 'c', 'd', 'e', 'f']
const LAN = pool('lan', { addresses: ['192.0.2.0/26'] })
const NEW = pool('new', { addresses: ['198.51.100.0/26'] })
const team = (range: string) => reservation('team', { addresses: [range], allow: [{ namespaces: ['shop'] }] })
const annotated = (annotations: object) => (name: string) => service(name, {}, { annotations })
const ofTeam = annotated({ 'clarion.dev/reservation': 'team' })
const labelled = (app: string) => (name: string) => service(name, {}, { labels: { app } })
const forApp = (app: string) =>
  pool('lan', { addresses: ['192.0.2.0/26'], serviceAllocation: { serviceSelectors: [{ matchLabels: { app } }] } })
const confirm = (token: string | undefined) => namespace(NAMESPACE, {}, { annotations: { 'clarion.dev/confirm-release': token } })

const listIps = ({ facts }: Stage) => SIX.flatMap((name) => facts.services.get(`shop/${name}`)?.ips ?? [])
const readSummary = ({ admin }: Stage) =>
  textAt(admin.get('ConfigurationState', `${NAMESPACE}/controller`), 'status', 'errorSummary') ?? ''
const findToken = (stage: Stage) => /confirm-release: (\w+)/.exec(readSummary(stage))?.[1]
const readCondition = ({ facts }: Stage) => facts.services.get('shop/a')?.assignedCondition
const listRecords = ({ admin }: Stage) =>
  admin.all('AddressClaim').flatMap((object) => textAt(object, 'metadata', 'annotations', 'status.clarion.dev/requests') ?? [])

/** The Services of the start are established. */
async function start(...manifests: Manifest[]) {
  const stage = openStage()
  await stage.apply(manifests.map(established))
  return { stage, before: listIps(stage) }
}

describe('labels are no request', () => {
  const open = () => start(forApp('web'), NEW, ...SIX.map(labelled('web')))

  test('a young relabelled Service moves after the delay, and says so meanwhile', async () => {
    const { stage } = await start(forApp('web'), NEW)
    await stage.apply(SIX.map(labelled('web')))
    const before = listIps(stage)
    await stage.apply([labelled('wep')('a')], 9_000)
    expect([listIps(stage), readCondition(stage)]).toMatchObject([before, { status: 'True', reason: 'PoolJustGone' }])
    await stage.apply([], 2_000)
    expect(listIps(stage)).toEqual(['198.51.100.0', ...before.slice(1)])
  })

  test('six are held, and each condition names the labels until the edit is undone', async () => {
    const { stage, before } = await open()
    await stage.apply(SIX.map(labelled('wep')))
    const cause = 'the serviceSelectors of the pool do not match the labels of the Service'
    expect(readSummary(stage)).toContain(`6 of the Services would lose their addresses, because ${cause}.`)
    expect(readCondition(stage)).toMatchObject({
      status: 'True',
      reason: 'MassReleaseHeld',
      message: `192.0.2.0 of pool lan, kept: its release is held until the change is undone or an administrator confirms it (MassReleaseHeld): ${cause}. Fix: undo the change of pools, reservations or labels`,
    })
    await stage.apply(SIX.map(labelled('web')))
    expect([listIps(stage), findToken(stage), readCondition(stage)?.message]).toEqual([
      before,
      undefined,
      '192.0.2.0 of pool lan',
    ])
  })

  test('a confirmation does not cover a second loss of an IP that came back from its cool-down', async () => {
    const { stage, before } = await start(forApp('web'), labelled('web')('a'))
    const relabel = (app: string) => stage.apply([established(labelled(app)('a'))])
    await relabel('wep')
    await stage.apply([confirm(findToken(stage))])
    expect(listIps(stage)).toEqual([])
    await relabel('web')
    expect(listIps(stage)).toEqual(before)
    await relabel('wep')
    expect([listIps(stage), readCondition(stage)?.reason]).toEqual([before, 'MassReleaseHeld'])
  })

  test('a pool that follows their labels ends the hold', async () => {
    const { stage, before } = await open()
    await stage.apply(SIX.map(labelled('shop')), 3_000)
    await stage.apply([forApp('shop')])
    expect([listIps(stage), findToken(stage)]).toEqual([before, undefined])
  })

  test('those that are left of an old hold stay held, and the commands see that', async () => {
    const { stage, before } = await open()
    await stage.apply(SIX.map(labelled('wep')), 3_000)
    await stage.apply(SIX.slice(1).map(labelled('web')))
    expect([listIps(stage), readSummary(stage)]).toEqual([before, expect.stringContaining('1 of the Services')])
    expect(decideAll(stage.facts, undefined).releaseHold?.token).toBe(findToken(stage))
    expect(stage.plan([labelled('web')('new')])).toMatchObject({ hold: null, changes: [{ service: 'shop/new' }] })
  })
})

describe('the record of a request', () => {
  test('stands only on the claims of Services that name a reservation, and goes with the annotation', async () => {
    const { stage } = await start(LAN, team('192.0.2.8/29'), ofTeam('a'), annotated({ 'metallb.io/address-pool': 'lan' })('b'))
    const uid = stage.facts.services.get('shop/a')?.uid ?? ''
    expect(listRecords(stage)).toEqual([JSON.stringify({ [uid]: { reservation: 'team' } })])
    await stage.apply([service('a')])
    expect(listRecords(stage)).toEqual([])
  })

  test('is added for a Service that names the reservation which has its IP already', async () => {
    const { stage, before } = await start(LAN, ...SIX.map((name) => service(name)))
    await stage.apply([team('192.0.2.0/29'), ...SIX.map(ofTeam)])
    await stage.apply([team('192.0.2.8/29')])
    expect([listIps(stage), findToken(stage)]).toEqual([
      before,
      decideAll(stage.facts, undefined).releaseHold?.token ?? 'a token',
    ])
  })

  test('outlasts a reservation that is deleted and comes back with another range', async () => {
    const { stage, before } = await start(LAN, team('192.0.2.8/29'), ...SIX.map(ofTeam))
    await stage.remove([team('192.0.2.8/29')])
    await stage.apply([team('192.0.2.16/29')])
    expect([listIps(stage), findToken(stage)?.length]).toEqual([before, 8])
  })

  test('keeps the name of a renamed pool, also beside a sharer that requests none', async () => {
    const sharing = (name: string) => ({ 'metallb.io/allow-shared-ip': name })
    const requesters = SIX.map((name) => annotated({ ...sharing(name), 'metallb.io/address-pool': 'lan' })(name))
    const { stage, before } = await start(LAN, ...requesters)
    await stage.apply(SIX.map((name) => service(`${name}2`, { ports: [{ port: 81 }] }, { annotations: sharing(name) })))
    await stage.remove([LAN], 100)
    await stage.apply([pool('old', LAN.spec)])
    expect(Array.from(stage.facts.claims.values(), ({ pool, holders }) => [pool, holders.length])).toEqual(
      SIX.map(() => ['old', 2]),
    )
    await stage.apply([pool('lan', NEW.spec)])
    expect([listIps(stage), readSummary(stage)]).toEqual([before, expect.stringContaining('the requested pool no longer has')])
  })
})

describe('while a renumbered team is held', () => {
  const toNew = annotated({ 'metallb.io/address-pool': 'new' })
  async function open() {
    const started = await start(LAN, team('192.0.2.8/29'), ...SIX.map(ofTeam), service('other'))
    await started.stage.apply([NEW, team('198.51.100.8/29')])
    return started
  }

  test.each(['other', 'a'])('the plan for a move of Service %s passes, and warns of the hold', async (name) => {
    const { stage } = await open()
    const report = stage.plan([toNew(name)])
    expect(report.changes).toMatchObject([{ service: `shop/${name}`, change: 'Moved' }])
    expect([report.hold, report.unchanged, isFailure(report, false)]).toEqual([null, 6, false])
    expect(report.warnings).toContainEqual(expect.stringMatching(/^in the cluster: \d of 7 Services would lose/))
  })

  test.each([
    ['nothing', [NEW]],
    ['a pool', [pool('more', { addresses: ['203.0.113.0/28'] }), toNew('other')]],
    [
      'a Service that stays held',
      [service('a', { ports: [{ port: 81 }] }, { annotations: { 'clarion.dev/reservation': 'team' } })],
    ],
  ])('a plan that changes %s fails', async (_, edit) => {
    const { stage } = await open()
    expect(isFailure(stage.plan(edit), false)).toBe(true)
  })

  test('its unused token confirms no other range', async () => {
    const { stage, before } = await open()
    const token = findToken(stage)
    await stage.apply([team('198.51.100.16/29')])
    await stage.apply([confirm(token)])
    expect(listIps(stage)).toEqual(before)
    await stage.apply([confirm(findToken(stage))])
    expect(listIps(stage)).toContain('198.51.100.16')
  })
})

test('the plan fails if owners could move into a range that the same edit takes away', async () => {
  const { stage } = await start(LAN, NEW, ...SIX.map(annotated({ 'metallb.io/address-pool': 'lan' })))
  const moves = SIX.map(annotated({ 'metallb.io/address-pool': 'new' }))
  const report = stage.plan([...moves, pool('new', { addresses: ['203.0.113.0/26'] })])
  expect([report.hold, report.changes.filter(({ problem }) => problem), isFailure(report, false)]).toEqual([null, [], true])
  expect(isFailure(stage.plan(moves), false)).toBe(false)
})

test('the plan promises no hold that owners prevent by requesting a new pool which cannot serve them', async () => {
  const { stage } = await start(LAN, ...SIX.slice(1).map((name) => service(name)))
  await stage.apply([service('a')])
  const edit = [
    pool('six', { addresses: ['2001:db8::/120'] }),
    ...SIX.slice(1).map(annotated({ 'metallb.io/address-pool': 'six' })),
  ]
  const { hold, changes } = stage.plan([...edit, pool('lan', NEW.spec)])
  expect([hold, changes.find((one) => one.service === 'shop/a')?.change]).toEqual([null, 'Moved'])
})

describe('a typo in the range of a pool with one established Service', () => {
  const TYPO = pool('lan', { addresses: ['192.0.3.0/26'] })
  async function open() {
    const { stage } = await start(LAN, service('a'))
    await stage.apply([service('b')])
    return { stage, before: listIps(stage) }
  }

  test('is confirmed in the same commit with the token of the plan', async () => {
    const { stage, before } = await open()
    const { holdToken } = stage.plan([TYPO])
    expect(stage.plan([confirm(holdToken), TYPO])).toMatchObject({
      hold: null,
      changes: [{ change: 'Moved' }, { change: 'Moved' }],
    })
    await stage.apply([confirm(holdToken), TYPO], 9_000)
    expect(listIps(stage)).toEqual(before)
    await stage.apply([], 2_000)
    expect(listIps(stage)).toEqual(['192.0.3.0', '192.0.3.1'])
  })

  test('keeps its token when a young Service comes', async () => {
    const { stage } = await open()
    const { holdToken } = stage.plan([TYPO])
    await stage.apply([service('c')])
    await stage.apply([confirm(holdToken), TYPO])
    expect(listIps(stage)).toEqual(['192.0.3.0', '192.0.3.1', '192.0.3.2'])
  })

  test('answers a confirmation that matches nothing, and its events advise only the present token', async () => {
    const { stage } = await open()
    await stage.apply([TYPO])
    const former = findToken(stage)
    await stage.apply([pool('lan', NEW.spec)])
    await stage.apply([confirm(former)])
    const events = stage.listEvents().filter(({ type }) => type === 'Warning')
    expect(events.at(-1)?.reason).toBe('ConfirmationUnmatched')
    expect(readSummary(stage)).toContain('does not match this hold')
    expect(new Set(JSON.stringify(events).match(/(?<=confirm-release(=|: ))\w+/g))).toEqual(new Set([findToken(stage)]))
  })

  test('gets no token from the plan if that depends on the order of the edits', async () => {
    const { stage } = await open()
    const report = stage.plan([TYPO, team('192.0.2.32/28'), ofTeam('c')])
    expect([report.hold, report.holdToken]).toEqual([
      expect.stringContaining('token that the controller then reports'),
      undefined,
    ])
    expect(JSON.stringify(report)).not.toContain('confirm-release')
  })

  test('shows a mistyped request, which costs no IP when the typo is undone', async () => {
    const { stage, before } = await open()
    await stage.apply([TYPO, annotated({ 'metallb.io/loadBalancerIPs': '10.0.0.1' })('a')])
    expect(readCondition(stage)?.message).toContain(
      'Its request is refused (["10.0.0.1"] is not allowed in config: no pool offers it)',
    )
    await stage.apply([LAN])
    expect([listIps(stage), readCondition(stage)?.message]).toEqual([
      before,
      expect.stringContaining('kept: ["10.0.0.1"] is not'),
    ])
  })
})

test('a held Service gets the IP that it requests as soon as that is free', async () => {
  const { stage } = await start(LAN, NEW, service('a'), annotated({ 'metallb.io/address-pool': 'new' })('b'))
  await stage.remove([LAN])
  await stage.apply([established(annotated({ 'metallb.io/loadBalancerIPs': '198.51.100.0' })('a'))])
  expect(listIps(stage)).toEqual(['192.0.2.0', '198.51.100.0'])
  await stage.remove([service('b')], 1_000)
  expect([listIps(stage), findToken(stage)]).toEqual([['198.51.100.0'], undefined])
})

test('a request for an IP in no pool keeps the present one, also together with another pool', async () => {
  const { stage, before } = await start(LAN, NEW, service('a'), service('b'))
  const typo = { 'metallb.io/loadBalancerIPs': '10.0.0.1' }
  await stage.apply([annotated(typo)('a'), annotated({ ...typo, 'metallb.io/address-pool': 'new' })('b')])
  expect(listIps(stage)).toEqual(before)
})

test('a range moves to another pool in two commits, a day apart', async () => {
  const { stage, before } = await start(LAN, NEW, service('a'))
  await stage.apply([pool('lan', { addresses: ['192.0.2.32/27'] })], 86_400_000)
  await stage.apply([pool('new', { addresses: ['198.51.100.0/26', '192.0.2.0/27'] })])
  expect([listIps(stage), findToken(stage), readCondition(stage)?.message]).toEqual([before, undefined, '192.0.2.0 of pool new'])
})

test('the token of a plan leaves alone what a mistyped label holds', async () => {
  const inNew = annotated({ 'metallb.io/address-pool': 'new' })
  const { stage } = await start(forApp('web'), NEW, labelled('web')('a'), inNew('b'))
  await stage.apply([labelled('wep')('a')])
  const shrunk = pool('new', { addresses: ['198.51.100.32/27'] })
  const { holdToken, afterConfirmation } = stage.plan([shrunk])
  expect(afterConfirmation.map(({ service, change }) => `${service} ${change}`).sort()).toEqual(['shop/a Held', 'shop/b Moved'])
  await stage.apply([shrunk, confirm(holdToken)])
  expect([listIps(stage), readCondition(stage)?.reason]).toEqual([['192.0.2.0', '198.51.100.32'], 'MassReleaseHeld'])
})

describe('the plan and the controller agree on who is established', () => {
  /** Returns what the plan says about the first Service, and the IP that it has after the edit. */
  async function predictAndApply(stage: Stage, ...manifests: Manifest[]) {
    const { changes } = stage.plan(manifests)
    await stage.apply(manifests)
    return [changes.find(({ service }) => service === 'shop/a')?.change, listIps(stage)[0]]
  }
  const renumbered = (network: string, annotations = {}) => pool('lan', { addresses: [`${network}.0/26`] }, { annotations })

  test('a Service that was pending for a day follows the correction of its first pool, and is established after that move', async () => {
    const stage = openStage()
    await stage.apply([service('a')], 86_400_000)
    await stage.apply([LAN])
    expect(await predictAndApply(stage, renumbered('192.0.3'))).toEqual(['Moved', '192.0.3.0'])
    expect(await predictAndApply(stage, renumbered('192.0.4'))).toEqual(['Held', '192.0.3.0'])
  })

  test('its first IP is established after an hour', async () => {
    const stage = openStage()
    await stage.apply([service('a')], 86_400_000)
    await stage.apply([LAN], 3_700_000)
    expect(await predictAndApply(stage, renumbered('192.0.3'))).toEqual(['Held', '192.0.2.0'])
  })

  test('a Service that is restored before its claim is established', async () => {
    const { stage } = await start(LAN)
    const backup = JSON.stringify({ service: 'shop/a', ips: ['192.0.2.7'] })
    await stage.apply([annotated({ 'status.clarion.dev/backup': backup })('a')])
    expect(await predictAndApply(stage, renumbered('192.0.3'))).toEqual(['Held', '192.0.2.7'])
  })

  test('an established Service follows a changing range', async () => {
    const changing = { 'clarion.dev/changing-range': 'IPv6, IPv4' }
    const { stage } = await start(renumbered('192.0.2', changing), service('a'))
    expect(await predictAndApply(stage, renumbered('192.0.3', changing))).toEqual(['Moved', '192.0.3.0'])
  })

  test('an established Service follows its label to a pool that announces it, and back', async () => {
    const side = (app: string, addresses: readonly string[]) => {
      const serviceSelectors = [{ matchLabels: { app } }]
      const own = pool(app, { addresses, serviceAllocation: { serviceSelectors } })
      return [own, { ...own, kind: 'L2Advertisement', spec: { ipAddressPools: [app], serviceSelectors } }]
    }
    const { stage } = await start(...side('out', ['192.0.2.0/26']), ...side('in', ['198.51.100.0/26']), labelled('out')('a'))
    expect(await predictAndApply(stage, labelled('in')('a'))).toEqual(['Moved', '198.51.100.0'])
    expect(await predictAndApply(stage, labelled('uot')('a'))).toEqual(['Held', '198.51.100.0'])
    expect(await predictAndApply(stage, labelled('out')('a'))).toEqual(['Moved', '192.0.2.0'])
  })
})
