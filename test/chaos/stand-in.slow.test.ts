/** Connections break when a client learns another MAC. So these tests follow the nodes that answers and announcements name. */
import { inElectionOrder } from '@clarion/core'
import { ipOf, rank } from '@clarion/lab/sim/speaker'
import { describe, expect, test } from '@jest/globals'
import { servicesOf } from './cluster.ts'
import { Facts } from './history.ts'
import { allCards } from './network.ts'
import { nextWorld } from './play.ts'
import { openMemoryStage } from './stages/memory.ts'
import type { World } from './stages/stage.ts'

const [FIRST = '', SECOND = '', THIRD = ''] = inElectionOrder(ipOf('192.0.2.131'), ['n1', 'n2', 'n3'], rank)
const THREE = ['node n1', 'node n2', 'node n3', 'service s1 dual']

async function begin(...setting: readonly string[]) {
  let world: World = { facts: new Facts(setting), speakers: new Map() }
  const stage = await openMemoryStage(world.facts)
  const nodeOf = (mac: string) => allCards(world.facts).find((card) => card.mac === mac)?.machine
  /** Returns what the client has received, without repetitions: `n1`, or `n2 for n1`. */
  const heard = () => [
    ...new Set(
      stage.takeClaims('c1').map(({ from, mac }) => (from === mac ? nodeOf(mac) : `${nodeOf(from)} for ${nodeOf(mac)}`)),
    ),
  ]
  const lan = {
    stage,
    async play(ms: number, ...changes: readonly string[]) {
      world = nextWorld({ ...world, facts: changes.reduce((facts, line) => facts.with(line), world.facts) }, ms)
      await stage.become(world)
      await stage.pass(ms)
      return heard()
    },
    async ask() {
      await stage.ask(servicesOf(world.facts).flatMap(({ ips }) => ips))
      return heard()
    },
    log: async (node: string) => (await stage.readReports(node, []))?.log ?? [],
    endings: async (node: string) => [
      ...new Set((await lan.log(node)).flatMap(({ msg, reason }) => (msg === 'stand-in ended' ? [reason] : []))),
    ],
  }
  await lan.play(10_000)
  return lan
}

async function beginStandIn(...setting: readonly string[]) {
  const lan = await begin(...THREE, ...setting)
  expect(await lan.play(3_000, `replace ${FIRST}`)).toEqual([])
  expect(await lan.ask()).toEqual([`${SECOND} for ${FIRST}`])
  return lan
}

test.each(['chatter', 'two-networks', 'overlay', 'tunnel', `power-off ${THIRD}`, 'local s1 all'])(
  'clients keep the MAC of a node while its speaker is replaced, and no speaker raises an alarm: %s',
  async (setting) => {
    const lan = await beginStandIn(setting)
    expect(await lan.play(10_000)).toEqual([])
    expect(await lan.play(1_000, `end replace ${FIRST}`)).toEqual([FIRST])
    expect(await lan.ask()).toEqual([FIRST])
    const lines = [...(await lan.log(SECOND)), ...(await lan.log(THIRD))]
    expect(lines.filter(({ msg }) => /ignored|conflict|stand-in ended/.test(String(msg)))).toEqual([])
  },
)

test('the new speaker takes its address back whatever its rank, and no better candidate takes it meanwhile', async () => {
  const lan = await begin(...THREE, 'return-by-hash', `stop ${FIRST}`, `stop ${SECOND}`)
  await lan.play(125_000) // The cold start ends.
  await lan.play(5_000, `end stop ${SECOND}`)
  await lan.play(60_000, `end stop ${FIRST}`, `cordon ${FIRST}`)
  await lan.play(1_000, `replace ${THIRD}`)
  expect(await lan.play(35_000, `end cordon ${FIRST}`)).toEqual([])
  expect(await lan.ask()).toEqual([`${SECOND} for ${THIRD}`])
  expect(await lan.play(1_000, `end replace ${THIRD}`)).toEqual([THIRD])
})

test.each(['crash', 'pause'])(
  'after a %s another node answers for the silent one within 1.1 s, until it is back',
  async (fault) => {
    const lan = await begin(...THREE, 'gateway ipv4')
    expect([await lan.play(1_100, `${fault} ${FIRST}`), await lan.ask()]).toEqual([[], [`${SECOND} for ${FIRST}`]])
    expect(await lan.play(3_000)).toEqual([])
    expect([await lan.play(3_000, `end ${fault} ${FIRST}`), await lan.ask()]).toEqual([[FIRST], [FIRST]])
  },
)

test('a paused speaker gets a stand-in while its node keeps its addresses through a restart of the pod network', async () => {
  const lan = await begin(...THREE, 'gateway ipv4')
  expect(await lan.play(3_000, `network-unavailable ${FIRST}`)).toEqual([])
  expect([await lan.play(1_100, `pause ${FIRST}`), await lan.ask()]).toEqual([[], [`${SECOND} for ${FIRST}`]])
})

test('a short pause costs the holder nothing, also while a client polls', async () => {
  const lan = await begin(...THREE, 'gateway ipv4')
  await lan.play(1_100, `pause ${FIRST}`)
  for (let i = 0; i < 5; i++) expect(await lan.ask()).toEqual([`${SECOND} for ${FIRST}`])
  expect(await lan.play(3_000, `end pause ${FIRST}`)).toEqual([FIRST]) // It answers the requests that have waited.
  expect((await lan.log(FIRST)).filter(({ msg }) => msg === 'withdrawn')).toEqual([])
})

test('one node stands in for two that restart at the same time', async () => {
  const lan = await begin(...THREE, ...Array.from({ length: 10 }, (_, i) => `service s1${i} ipv4`))
  await lan.play(2_000, 'replace n1', 'replace n2')
  expect((await lan.ask()).sort()).toEqual(['n3', 'n3 for n1', 'n3 for n2'])
  await lan.play(2_000, 'end replace n1', 'end replace n2')
  expect((await lan.ask()).sort()).toEqual(['n1', 'n2', 'n3'])
})

const MANY = process.env.CLARION_LONG ? 1_000 : 200

test(`a rolling update changes the MAC of none of ${MANY} addresses`, async () => {
  const services = Array.from({ length: MANY }, (_, i) => `service s${i} ipv6`)
  const lan = await begin('node n1', 'node n2', 'node n3', ...services)
  const learnt = new Set<string>()
  const { takeClaims } = lan.stage
  lan.stage.takeClaims = (client) => takeClaims(client).filter(({ address, mac }) => learnt.add(`${address} ${mac}`))
  await lan.ask()
  for (const node of ['n1', 'n2', 'n3']) {
    await lan.play(2_000, `replace ${node}`)
    expect((await lan.ask()).filter((one) => one?.endsWith(`for ${node}`))).toHaveLength(2)
    await lan.play(2_000, `end replace ${node}`)
  }
  expect((await lan.ask()).sort()).toEqual(['n1', 'n2', 'n3'])
  expect(learnt.size).toBe(MANY)
}, 240_000)

describe('the stand-in announces its own MAC', () => {
  test.each([
    ['MemberLost', 400, `power-off ${FIRST}`],
    ['MemberLost', 400, `cable-out ${FIRST} cluster`],
    ['HolderUnfit', 200, `shutting-down ${FIRST}`],
    ['HolderUnfit', 200, `local s1 ${SECOND},${THIRD}`],
    ['AddressClaimed', 200, 'foreign s1'],
  ])('%s, within %i ms after %s', async (reason, ms, change) => {
    const lan = await beginStandIn('two-networks', 'listed-interface')
    expect((await lan.play(ms, change)).at(-1)).toBe(SECOND)
    expect(await lan.endings(SECOND)).toEqual([reason])
  })

  test('StandInTimeUp, after a minute; the late speaker then waits like any other', async () => {
    const lan = await beginStandIn()
    expect(await lan.play(56_000)).toEqual([])
    expect(await lan.play(2_000)).toEqual([SECOND])
    expect(await lan.endings(SECOND)).toEqual(['StandInTimeUp'])
    expect(await lan.play(3_000, `end replace ${FIRST}`)).not.toContain(FIRST)
  })

  test('StandInIgnored, at the third request of a client in ten seconds', async () => {
    const lan = await beginStandIn()
    for (const ms of [6_000, 6_000, 6_000]) {
      await lan.play(ms)
      expect(await lan.ask()).toEqual([`${SECOND} for ${FIRST}`])
    }
    expect((await lan.ask()).at(-1)).toBe(SECOND)
    expect(await lan.endings(SECOND)).toEqual(['StandInIgnored'])
  })
})

test.each(['api-away all', `local s1 ${FIRST},${SECOND}`, `crash ${THIRD}`, 'service s2 ipv4'])(
  'the stand-in goes on after %s',
  async (change) => {
    const lan = await beginStandIn()
    await lan.play(6_000, change)
    expect(await lan.ask()).toContain(`${SECOND} for ${FIRST}`)
  },
)

test('a new address of the Service is announced without a stand-in', async () => {
  const lan = await beginStandIn(`power-off ${THIRD}`)
  expect(await lan.play(2_000, 'readdress s1')).toEqual([SECOND])
})

test('a pause of the stand-in is no loss of the absent node', async () => {
  const lan = await beginStandIn(`power-off ${THIRD}`)
  await lan.play(2_000, `pause ${SECOND}`)
  expect(await lan.play(1_000, `end pause ${SECOND}`)).toEqual([])
})

describe('the address moves with an announcement', () => {
  test.each(['power-off', 'crash', 'stop', 'replace'])('after %s of its stand-in', async (fault) => {
    const lan = await beginStandIn('gateway ipv4')
    expect(await lan.play(fault === 'crash' ? 2_500 : 600, `${fault} ${SECOND}`)).toEqual([THIRD])
  })

  test.each([
    ['without the option', ['no-stand-in'], [`replace ${FIRST}`]],
    ['after SIGTERM without the deletion of the pod', [], [`stop ${FIRST}`]],
    ['after a crash without the option', ['no-stand-in'], [`crash ${FIRST}`]],
    ['from a cordoned node, with the option', ['move-on-cordon'], [`cordon ${FIRST}`, `replace ${FIRST}`]],
  ])('%s', async (_, setting, changes) => {
    const lan = await begin(...THREE, ...setting)
    expect(await lan.play(2_500, ...changes)).toEqual([SECOND])
  })
})

test.each([
  ['no-return', SECOND],
  ['chatter', SECOND],
  ['return-by-hash', FIRST],
])('the node that answers 100 s after a cordon has ended, with %s: %s', async (setting, node) => {
  const lan = await begin(...THREE, 'move-on-cordon', setting)
  await lan.play(1_000, `cordon ${FIRST}`)
  await lan.play(100_000, `end cordon ${FIRST}`)
  expect(await lan.ask()).toEqual([node])
})

test('the end of the pod on the node that stands in moves nothing', async () => {
  const lan = await beginStandIn('local s1 all')
  expect(await lan.play(3_000, `terminating s1 ${SECOND}`)).toEqual([])
  expect(await lan.play(1_000, `end replace ${FIRST}`)).toEqual([FIRST])
})
