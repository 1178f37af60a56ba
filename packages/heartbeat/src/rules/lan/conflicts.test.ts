import type { Mac } from '@clarion/inet'
import { describe, expect, test } from '@jest/globals'
import { BEAT, LanStage, LINK, NODE_B, NODE_C, PRINTER, VIP, vip } from '../../testing/lan-stage.ts'
import type { ConflictPolicy } from './facts.ts'

const VIPS = Array.from({ length: 250 }, (_, n) => vip(n))
const [SECOND, THIRD, FIVE] = [vip(1), vip(2), VIPS.slice(0, 5)]
const OLD = { isServing: false }

/** A speaker that hears nodes b and c, on a LAN where these MACs answer for all addresses. */
function stage(policy: ConflictPolicy = 'warn', answerersOfAll = [PRINTER]) {
  const on = Object.assign(new LanStage(), { policy, answerersOfAll })
  on.nodes.set(NODE_B, 'b').set(NODE_C, 'c')
  on.heard.add('b').add('c')
  return on
}

function mayRepeat(on: LanStage, address = VIP): boolean {
  on.lan.correctClients(address, LINK)
  return on.pass(0).length > 0
}

const claim = (on: LanStage, mac: Mac) => on.lan.hearLanClaim(VIP, LINK, mac, false, on.now)
const timesOf = (did: readonly string[], word: string) =>
  did.flatMap((what) => (what.includes(word) ? Number.parseInt(what, 10) : []))

describe('an address that no speaker has answered for', () => {
  test('is announced after probes of the LAN for 200 ms', () => {
    const on = stage('warn', [])
    on.add([VIP])
    expect(on.take(VIP)).toBe(false)
    expect([on.pass(60_000), on.reported]).toEqual([['0 probe 1', `200 announce ${VIP}`], []])
  })
  test('is also checked by a better candidate that takes it from its first owner', () => {
    const on = stage('warn', [])
    on.add([VIP])
    on.hearOwner(VIP, 'b')
    on.pass(100)
    expect(on.take(VIP)).toBe(false)
  })
  test('is checked together with others, 1,000 a second', () => {
    const on = stage('warn', [])
    on.add(VIPS)
    for (const address of VIPS) expect(on.take(address)).toBe(false)
    const did = on.pass(600)
    expect(did.filter((what) => what.includes('probe'))).toEqual(Array.from({ length: 10 }, (_, i) => `${25 * i} probe 25`))
    expect(timesOf(did, 'announce')).toHaveLength(250)
  })
  test('is not announced by this node if another node gets it meanwhile', () => {
    const on = stage('warn', [])
    on.add([VIP])
    on.take(VIP)
    on.held.clear()
    on.lan.forgetStopped(VIP, LINK, on.now)
    expect(on.pass(60_000)).toEqual([])
  })
})

describe('is announced at once and checked afterwards:', () => {
  test.each<[string, (on: LanStage) => void]>([
    ['an address that existed when this speaker started', (on) => on.add([VIP], OLD)],
    [
      'an address that another speaker has answered for',
      (on) => {
        on.add([VIP])
        on.hearOwner(VIP, 'b')
        on.pass(3_000)
      },
    ],
    [
      'an address that its Service had before its endpoints were gone',
      (on) => {
        on.add([VIP], OLD)
        on.delete(VIP)
        on.add([VIP])
      },
    ],
    [
      'every address beside speakers without heartbeats, whose MACs are not known',
      (on) => Object.assign(on, { knowsSpeakers: false }).add([VIP]),
    ],
  ])('%s', (_, given) => {
    const on = stage('warn', [])
    given(on)
    const checked = `${on.now + 5_000} probe 1`
    expect([on.take(VIP), on.pass(60_000)]).toEqual([true, [checked]])
  })
  test('an address of a lost node, although no owner was heard for it', () => {
    const on = stage()
    on.add([VIP])
    expect(on.take(VIP, { mayBeNew: false })).toBe(true)
  })
  test('but not an address that existed when this speaker started, if its pool yields', () => {
    const on = stage('yield')
    on.add([VIP], OLD)
    expect([on.take(VIP), timesOf(on.pass(9_000), 'announce'), on.stateOf(VIP)]).toEqual([false, [], 'AddressConflict'])
  })
  test('but not an address that another Service had', () => {
    const on = stage()
    on.add([VIP], OLD)
    on.delete(VIP)
    on.add([VIP], { service: 'web/new' })
    expect(on.take(VIP)).toBe(false)
  })
})

const conflict = (policy: ConflictPolicy, mac = PRINTER, node?: string) => ({
  do: 'report-conflict',
  address: VIP,
  machine: { mac, link: LINK, node },
  policy,
})

describe('another machine answers', () => {
  test('warn: the address is announced nevertheless; the conflict is reported once, and so is its end', () => {
    const on = stage('warn', [NODE_B, PRINTER])
    on.counted.add(NODE_B)
    on.add([VIP])
    on.take(VIP)
    expect(on.pass(40_000).slice(0, 2)).toEqual(['0 probe 1', `200 announce ${VIP}`])
    expect([on.reported, mayRepeat(on)]).toEqual([[conflict('warn')], false])
    on.answerersOfAll = [NODE_B]
    expect(on.pass(60_000)).toHaveLength(2)
    expect([on.reported.at(-1), mayRepeat(on)]).toEqual([{ ...conflict('warn'), machine: undefined }, true])
  })
  test('yield: the address is not announced before that machine is gone, which is noticed within 7 s', () => {
    const on = stage('yield')
    on.add([VIP])
    on.take(VIP)
    expect(on.pass(20_000).filter((what) => !what.includes('probe'))).toEqual([])
    expect([on.reported, on.take(VIP)]).toEqual([[conflict('yield')], false])
    on.answerersOfAll = []
    expect(on.pass(7_000).map((what) => what.split(' ')[1])).toEqual(['probe', 'probe', 'announce'])
  })
  test('yield: an announced address is withdrawn', () => {
    const on = stage('yield')
    on.add([VIP])
    expect([on.take(VIP, { mayBeNew: false }), on.pass(9_000)]).toEqual([true, ['5000 probe 1', `5200 withdraw ${VIP}`]])
  })
  test('yield: the next owner learns of it, and checks the LAN before it announces', () => {
    const [linkOwner, next] = [stage('yield'), stage('yield')]
    for (const on of [linkOwner, next]) on.add([VIP], OLD)
    linkOwner.take(VIP)
    linkOwner.pass(6_000)
    const heartbeat = linkOwner.lan.addParts(LINK, BEAT)
    expect(heartbeat.left).toEqual([{ address: VIP, mac: PRINTER }])
    next.lan.hearHeartbeat(LINK, heartbeat, 0)
    expect(next.take(VIP, { mayBeNew: false, mayHaveMissed: false })).toBe(false)
    expect([timesOf(next.pass(4_000), 'announce'), next.stateOf(VIP)]).toEqual([[], 'AddressConflict'])
  })
  test.each([true, false])(
    'defend: the address is announced again once in 10 s, if the machine claims it all the time: %s',
    (claims) => {
      const on = stage('defend')
      on.add([VIP], OLD)
      on.take(VIP)
      const did: string[] = []
      while (on.now < 60_000) {
        if (claims) claim(on, PRINTER)
        did.push(...on.pass(500))
      }
      const times = timesOf(did, 'again')
      expect(times).toHaveLength(6)
      for (const [i, time] of times.entries()) expect(time - (times[i - 1] ?? -10_000)).toBeGreaterThanOrEqual(10_000)
    },
  )
  test.each([
    ['a printer', PRINTER],
    ['the kernel of a node', NODE_C],
  ])('a claim of %s is checked a second later, when a planned move is over', (_, mac) => {
    const on = stage('warn', [])
    on.counted.add(NODE_B)
    on.add([VIP], OLD)
    on.take(VIP)
    on.pass(6_000)
    claim(on, NODE_B)
    expect(on.pass(2_000)).toEqual([])
    claim(on, mac)
    expect(on.pass(2_000)).toEqual(['9000 probe 1'])
  })
})

describe('another node has the address on an interface, and its kernel answers', () => {
  test('it is reported with its name, and the address is announced, also with yield', () => {
    const on = stage('yield', [NODE_B])
    on.add([VIP])
    on.take(VIP)
    expect(on.pass(1_000)).toEqual(['0 probe 1', `200 announce ${VIP}`])
    expect([on.reported, mayRepeat(on)]).toEqual([[conflict('warn', NODE_B, 'b')], true])
  })
  test.each(['stops', 'begins'])('an owner that %s during the check is none', (step) => {
    const on = stage('warn', [NODE_B])
    on.counted = new Set(step === 'stops' ? [NODE_B] : [])
    on.add([VIP], OLD)
    on.take(VIP)
    on.pass(5_100)
    on.counted = new Set(step === 'stops' ? [] : [NODE_B])
    on.pass(1_000)
    expect(on.reported).toEqual([])
  })
  test('if several do, for all addresses, each address is reported once', () => {
    const on = stage('warn', [NODE_B, NODE_C])
    on.add(FIVE, OLD)
    for (const address of FIVE) on.take(address)
    on.pass(10_000)
    on.answerersOfAll = [NODE_C, NODE_B]
    on.pass(60_000)
    expect(on.reported).toEqual(FIVE.map((address) => ({ ...conflict('warn', NODE_B, 'b'), address })))
  })
  test('the conflict ends when it stops answering', () => {
    const on = stage('warn', [NODE_B])
    on.add([VIP])
    on.take(VIP)
    on.pass(1_000)
    on.answerersOfAll = []
    on.pass(600_000)
    expect(on.reported).toEqual([conflict('warn', NODE_B, 'b'), { ...conflict('warn'), machine: undefined }])
  })
  test('a printer that answers too counts first', () => {
    const on = stage('yield', [NODE_B, PRINTER])
    on.add([VIP])
    on.take(VIP)
    on.pass(1_000)
    expect([on.reported, on.stateOf(VIP)]).toEqual([[conflict('yield')], 'AddressConflict'])
  })
})

test('a machine that answers for addresses of three Services is a proxy: it is reported once, and is no conflict any more', () => {
  const on = stage('yield')
  on.add(FIVE)
  for (const address of [VIP, SECOND]) on.take(address)
  on.pass(1_000)
  expect([VIP, SECOND].map(on.stateOf)).toEqual(['AddressConflict', 'AddressConflict'])
  on.take(THIRD)
  expect(on.pass(1_000).slice(1)).toEqual([VIP, SECOND, THIRD].map((address) => `1200 announce ${address}`))
  for (const address of FIVE.slice(3)) on.take(address)
  on.pass(60_000)
  const proxies = on.reported.filter((effect) => effect.do === 'report-proxy')
  expect(proxies).toEqual([{ do: 'report-proxy', mac: PRINTER, link: LINK, addresses: [VIP, SECOND, THIRD] }])
})

test('a machine is no proxy because it had an address that another machine has now', () => {
  const on = stage()
  on.add([VIP, SECOND, THIRD], OLD)
  on.take(VIP)
  on.pass(10_000)
  on.answerers.set(VIP, ['02:00:00:00:00:98' as Mac])
  on.pass(30_000)
  for (const address of [SECOND, THIRD]) on.take(address)
  on.pass(10_000)
  expect(on.reported.map((effect) => (effect.do === 'report-conflict' ? effect.address : effect.do))).toEqual([
    VIP,
    VIP,
    SECOND,
    THIRD,
  ])
})

test('a machine that announces unasked is no proxy, for however many Services it answers', () => {
  const on = stage()
  on.add(FIVE, OLD)
  for (const address of FIVE) on.take(address)
  claim(on, PRINTER)
  on.pass(10_000)
  expect(on.reported.map((effect) => effect.do)).toEqual(FIVE.map(() => 'report-conflict'))
  expect(FIVE.some((address) => mayRepeat(on, address))).toBe(false)
})

describe('the address of the default gateway', () => {
  const besideGateway = (facts: Partial<LanStage>): LanStage => Object.assign(stage(), { policy: undefined, gateway: VIP }, facts)

  test.each([{}, { knowsSpeakers: false }])('is never announced, even if it is old and the router is a proxy: %j', (facts) => {
    const on = besideGateway(facts)
    on.add(FIVE, OLD)
    expect(FIVE.map((address) => on.take(address, { mayBeNew: false }))).toEqual([false, true, true, true, true])
    expect(on.watch(30_000)).toEqual(['BeingChecked', 'AddressConflict'])
  })
  test('is answered only while the router is away', () => {
    const on = besideGateway({ answerersOfAll: [] })
    on.add([VIP])
    on.take(VIP)
    expect(on.watch(20_000)).toEqual(['BeingChecked', 'Answers'])
    on.answerersOfAll = [PRINTER]
    expect(on.watch(6_000).at(-1)).toBe('AddressConflict')
  })
  test('follows a policy that the pool names', () => {
    const on = besideGateway({ policy: 'warn' })
    on.add([VIP])
    on.take(VIP)
    expect(on.watch(20_000)).toEqual(['BeingChecked', 'Answers'])
  })
})

describe('a host that may give its address up', () => {
  const aims = (on: LanStage, ...purposes: readonly string[]) =>
    on.sent.filter(({ purpose }) => purposes.includes(purpose)).map(({ ofHosts }) => ofHosts?.get(VIP))

  test.each(['yield', 'warn'] as const)('with %s, is watched by unicast, and looked for at all MACs once missed', (policy) => {
    const on = stage(policy)
    on.add([VIP])
    on.take(VIP)
    on.pass(6_000)
    on.answerersOfAll = []
    on.pass(60_000)
    expect(aims(on, 'new', 'conflict', 'claimed')).toEqual(['all', PRINTER, PRINTER, 'all'])
  })

  test.each([
    [PRINTER, PRINTER],
    [NODE_C, 'all'],
  ])('is known to the successor: a last owner that left it to %s makes it ask %s', (mac, aim) => {
    const on = stage('yield')
    on.add([VIP], OLD)
    on.lan.hearHeartbeat(LINK, { ...BEAT, left: [{ address: VIP, mac }] }, on.now)
    on.take(VIP, { mayBeNew: false })
    on.pass(100)
    expect(aims(on, 'new', 'rival')).toEqual([aim, aim])
  })

  test.each([
    ['yield', [PRINTER], PRINTER],
    ['warn', [PRINTER], 'all'],
    ['warn', [], undefined],
  ] as const)('with %s and %j, the search for a rival asks %s', (policy, hosts, aim) => {
    const on = Object.assign(stage(policy, [...hosts]), { candidates: ['a', 'd'] })
    on.add([VIP])
    on.take(VIP)
    on.pass(1_000)
    on.pods.set('192.0.2.14', 'd')
    on.pass(3_000)
    expect(new Set(aims(on, 'sample'))).toEqual(new Set([aim]))
  })

  test('is asked as by a client during each check for rivals, and not after it', () => {
    const on = Object.assign(stage('warn', []), { candidates: ['a', 'd'], hasStrangers: true })
    on.add([VIP], OLD)
    for (const _ of ['first takeover', 'second takeover']) {
      on.take(VIP)
      on.pass(250)
      expect(new Set(aims(on, 'rival', 'sample'))).toEqual(new Set(['all']))
      on.pass(1_000)
      on.sent.length = 0
      on.pass(2_000)
      expect(new Set(aims(on, 'rival', 'sample'))).toEqual(new Set([undefined]))
      on.sent.length = 0
    }
  })

  test.each([
    [[], 3],
    [[{ address: VIP, mac: PRINTER }], 0],
  ])('a takeover that leaves %j to it is verified %i times', (left, times) => {
    const on = stage('yield')
    on.heard.delete('b')
    on.add([VIP], OLD)
    for (const linkOwner of ['b', 'c']) on.hearOwner(VIP, linkOwner)
    on.lan.hearHeartbeat(LINK, { ...BEAT, left }, on.now)
    on.pass(10_000)
    expect(aims(on, 'verification')).toHaveLength(times)
  })
})
