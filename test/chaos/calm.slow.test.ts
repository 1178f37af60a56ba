/** These tests say where an address is, and when. Most repeat a fault or vary it, which the timeline of a stored history cannot do. */
import { inElectionOrder } from '@clarion/core'
import { ipOf, rank } from '@clarion/lab/sim/speaker'
import { describe, expect, test } from '@jest/globals'
import { Facts } from './history.ts'
import { allCards, macOf } from './network.ts'
import { nextWorld } from './play.ts'
import { openMemoryStage } from './stages/memory.ts'
import type { World } from './stages/stage.ts'

const orderOf = (address: string, ...nodes: readonly string[]) => inElectionOrder(ipOf(address), nodes, rank)
const [FIRST = '', SECOND = '', THIRD = '', FOURTH = '', FIFTH = ''] = orderOf('192.0.2.131', 'n1', 'n2', 'n3', 'n4', 'n5')
const nodes = (...names: readonly string[]) => names.map((name) => `node ${name}`)
const TWO = [...nodes(FIRST, SECOND), 'service s1 ipv4']
const THREE = [...TWO, ...nodes(THIRD)]
const FIVE = [...THREE, ...nodes(FOURTH, FIFTH)]
const each = (names: readonly string[], fault: string, ...rest: readonly string[]) =>
  names.map((name) => [fault, name, ...rest].join(' '))
/** A node that starts within this time of the first one takes its share of the addresses. */
const COLD_START_MS = 120_000
const end = (facts: readonly string[]) => facts.map((line) => `end ${line}`)

/** Returns a function that makes changes, lets time pass, and returns the nodes to which the client was sent on meanwhile. */
async function begin(...setting: readonly string[]) {
  let world: World = { facts: new Facts(setting), speakers: new Map() }
  const stage = await openMemoryStage(world.facts)
  let last: string | undefined
  const play = async (ms: number, ...changes: readonly string[]) => {
    world = nextWorld({ ...world, facts: changes.reduce((facts, line) => facts.with(line), world.facts) }, ms)
    await stage.become(world)
    await stage.pass(ms)
    return stage.takeClaims('c1').flatMap(({ mac }) => {
      const [before, node] = [last, allCards(world.facts).find((card) => card.mac === mac)?.machine]
      last = node
      return node === before ? [] : [node]
    })
  }
  await play(10_000)
  return Object.assign(play, { stage, holder: () => last })
}

/** Plays the faults ten times, at different phases of the heartbeats, and returns all moves. */
async function repeat(setting: readonly string[], ms: number, faults: readonly string[]) {
  const play = await begin(...setting)
  const moves = []
  for (let i = 0; i < 10; i++) moves.push(...(await play(ms, ...faults)), ...(await play(2_013, ...end(faults))))
  return moves
}

describe('a node that holds nothing takes nothing after', () => {
  test.each([
    ['a cut of 0.3 s', [...TWO, 'gateway ipv4', 'chatter'], 300, [`uplink-cut ${SECOND} lan`]],
    ['a cut of 1.2 s', [...THREE, 'chatter'], 1_200, [`uplink-cut ${THIRD} lan`]],
    ['a cut of 4 s', [...THREE, 'gateway ipv4'], 4_000, [`uplink-cut ${THIRD} lan`]],
    ['a flap of the cluster network', [...TWO, 'two-networks', 'gateway ipv4'], 2_000, [`cable-out ${SECOND} cluster`]],
    [
      'the whole switch was silent',
      [...THREE, 'gateway ipv4', 'chatter'],
      4_000,
      each([FIRST, SECOND, THIRD], 'uplink-cut', 'lan'),
    ],
    ['a filter of multicast', [...THREE, 'gateway ipv4'], 4_000, ['filter multicast all <> all']],
  ])('%s', async (_, setting, ms, faults) => expect(await repeat(setting, ms, faults)).toEqual([]))
})

describe('a deaf node announces once, and the holder corrects it', () => {
  test('and its gossip, which has missed the refutation of a suspicion, moves nothing later', async () => {
    const play = await begin(...THREE, 'gateway ipv4')
    for (let i = 0; i < 12; i++) {
      await play(2_000, `deaf ${SECOND}`)
      expect(await play(12_137, `end deaf ${SECOND}`)).toEqual([])
    }
  })

  test('also if it has started deaf', async () => {
    const play = await begin(...TWO, 'gateway ipv4', `deaf ${SECOND}`)
    expect([play.holder(), await play(5_000, `end deaf ${SECOND}`)]).toEqual([FIRST, []])
  })
})

test.each([1_000, 1_550, 1_600, 1_650, 4_000])(
  'a switch that blocks four ports for %i ms, and opens the holder’s 0.2 s after the first, moves nothing',
  async (ms) => {
    const play = await begin(...THREE, ...nodes(FOURTH), 'gateway ipv4')
    const [first, others] = [each([SECOND], 'uplink-cut', 'lan'), each([THIRD, FOURTH, FIRST], 'uplink-cut', 'lan')]
    await play(ms, ...first, ...others)
    expect([await play(200, ...end(first)), await play(5_000, ...end(others))]).toEqual([[], []])
  },
)

test('an address that was taken on a silent LAN is confirmed when a member is heard, and stays when its former holder is back', async () => {
  const play = await begin(...THREE, `stop ${THIRD}`)
  expect(await play(10_000, `uplink-cut ${FIRST} lan`)).toEqual([SECOND])
  expect([await play(10_000, `end stop ${THIRD}`), await play(10_000, `end uplink-cut ${FIRST} lan`)]).toEqual([[], []])
})

describe.each([
  ['two', TWO],
  ['five', FIVE],
])('among %s nodes', (_, setting) => {
  test('a speaker that pauses for 1.8 s keeps its address', async () =>
    expect(await repeat(setting, 1_800, [`pause ${FIRST}`])).toEqual([]))

  test('a speaker that stays frozen loses it no later than by gossip, and does not get it back', async () => {
    const play = await begin(...setting)
    expect([await play(6_000, `pause ${FIRST}`), await play(10_000), await play(10_000, `end pause ${FIRST}`)]).toEqual([
      [SECOND],
      [],
      [],
    ])
  })

  test('a speaker that starts during a pause of the holder takes nothing', async () => {
    const play = await begin(...setting, `crash ${SECOND}`)
    const during = await play(1_800, `pause ${FIRST}`, `end crash ${SECOND}`)
    expect([during, await play(10_000, `end pause ${FIRST}`)]).toEqual([[], []])
  })

  test('a node that dies during the grace is replaced within a second', async () => {
    const play = await begin(...setting, 'gateway ipv4')
    await play(700, `pause ${FIRST}`)
    expect(await play(1_000, `power-off ${FIRST}`)).toEqual([SECOND])
  })

  test('a node that dies is replaced within 0.36 s', async () => {
    const play = await begin(...setting, 'gateway ipv4')
    expect(await play(360, `power-off ${FIRST}`)).toEqual([SECOND])
  })
})

test.each(['chatter', 'switch-frames', 'overlay'])(
  'the last node beside a dead gateway announces within 2 s: %s',
  async (setting) => {
    const play = await begin(...TWO, 'gateway ipv4', setting)
    expect(await play(2_000, `power-off ${FIRST}`, 'silent-gateway')).toEqual([SECOND])
  },
)

describe.each([
  ['power-off', 4_000],
  ['stop', 4_000],
  ['crash', 9_000],
])('after %s of the holder, the other node announces within %i ms, although', (failure, withinMs) => {
  test.each([
    [`pause ${SECOND}`, 250, 250],
    [`pause ${SECOND}`, 300, 60],
    [`pause ${SECOND}`, 400, 900],
    [`cable-out ${SECOND} lan`, 250, 250],
    [`uplink-cut ${SECOND} lan`, 400, 300],
  ])('%s lasts for %i ms, and comes back after %i ms', async (fault, awayMs, backMs) => {
    const play = await begin(...TWO, 'gateway ipv4')
    const turn = async (...more: readonly string[]) => [
      ...(await play(awayMs, fault, ...more)),
      ...(await play(backMs, `end ${fault}`)),
    ]
    const told = [...(await turn()), ...(await turn(`${failure} ${FIRST}`))]
    for (let ms = awayMs + backMs; ms < withinMs; ms += awayMs + backMs) told.push(...(await turn()))
    expect(told).toEqual([SECOND])
  })
})

test('the address stays on a node whose spare card has taken it during a loss of multicast', async () => {
  const play = await begin(...TWO, `spare-card ${FIRST}`)
  const lost = 'filter multicast all <> all'
  expect([await play(600, lost), await play(10_000, `end ${lost}`)]).toEqual([[], []])
})

test.each([
  ['pause', 2_100],
  ['power-off', 1_300],
  ['crash', 1_300],
])('a speaker that starts beside a lasting %s of the only other one answers within %d ms', async (fault, ms) => {
  const play = await begin(...TWO, `crash ${SECOND}`)
  expect(await play(ms, `${fault} ${FIRST}`, `end crash ${SECOND}`)).toEqual([SECOND])
})

test('a speaker answers no waiting request after a pause in which an unknown one has announced the address', async () => {
  const cut = `uplink-cut ${SECOND} lan`
  const play = await begin(...TWO, cut)
  await play(10_000, `pause ${SECOND}`, `end ${cut}`)
  await play.stage.ask(['192.0.2.131'])
  expect(await play(10_000, `end pause ${SECOND}`)).toEqual([])
})

describe('a node without IP', () => {
  test.each([
    ['three', THREE],
    ['five', FIVE],
  ])('loses its address within 4 s, and does not take it back: %s nodes', async (_, setting) => {
    const play = await begin(...setting, 'gateway ipv4')
    expect(await play(4_000, `without-ip ${FIRST}`)).toHaveLength(1)
    expect(await play(120_000)).not.toContain(FIRST)
  })

  test('loses its address as fast when another node dies with it', async () => {
    const play = await begin(...FIVE, 'gateway ipv4')
    expect(await play(4_000, `without-ip ${FIRST}`, `power-off ${THIRD}`)).toEqual([SECOND])
  })

  test('is not assumed when gossip is lost for 2 s', async () => {
    const play = await begin(...THREE, 'gateway ipv4')
    const lost = `filter gossip ${FIRST} <> all`
    for (let i = 0; i < 10; i++) expect([await play(2_000, lost), await play(8_100, `end ${lost}`)]).toEqual([[], []])
  })

  test('takes no address from the nodes that its own gossip has lost', async () => {
    const play = await begin(...THREE, 'gateway ipv4')
    expect(await play(40_000, `without-ip ${SECOND}`)).toEqual([])
  })

  test('is not assumed where a firewall stops all gossip, so updates keep their stand-in', async () => {
    const play = await begin(...THREE, 'gateway ipv4')
    expect([await play(40_000, 'filter gossip all <> all'), await play(5_000, `replace ${FIRST}`)]).toEqual([[], []])
  })

  test.each([1, 2, 3, 4, 5, 6])('is not assumed by the node that notices such a firewall first: seed %i', async (seed) => {
    const play = await begin(...THREE, 'gateway ipv4', `seed ${seed}`)
    expect(await play(6_000, 'filter gossip all <> all')).toEqual([])
  })

  test('is not assumed by the node that notices the end of such a firewall first', async () => {
    const play = await begin(...THREE, 'gateway ipv4')
    const firewall = 'filter gossip all <> all'
    for (let ms = 3_000; ms < 7_000; ms += 270)
      expect([await play(ms, firewall), await play(8_000, `end ${firewall}`)]).toEqual([[], []])
  })

  test('is not assumed by either side of a partition of gossip', async () => {
    const play = await begin(...FIVE, 'gateway ipv4')
    expect(await play(40_000, `filter gossip ${FIRST},${SECOND} <> ${THIRD},${FOURTH},${FIFTH}`)).toEqual([])
  })
})

describe('a node with the condition NetworkUnavailable', () => {
  test('keeps its address for 30 s, each time anew', async () => {
    const play = await begin(...TWO)
    const [set, cleared] = [`network-unavailable ${FIRST}`, `end network-unavailable ${FIRST}`]
    await play(90_000)
    expect([await play(20_000, set), await play(1_000, cleared), await play(29_000, set), await play(4_000)]).toEqual([
      [],
      [],
      [],
      [SECOND],
    ])
  })

  test('takes no address while another node can', async () => {
    const play = await begin(...THREE, `network-unavailable ${SECOND}`)
    expect([await play(1_000, `stop ${FIRST}`), await play(1_000, `stop ${THIRD}`)]).toEqual([[THIRD], [SECOND]])
  })

  test.each([[`local s1 ${FIRST}`], [`network-unavailable ${SECOND}`]])('keeps it for good beside %s', async (other) => {
    const play = await begin(...TWO)
    expect(await play(40_000, `network-unavailable ${FIRST}`, other)).toEqual([])
    await play.stage.ask(['192.0.2.131'])
    expect(play.stage.takeClaims('c1').map(({ mac }) => mac)).toEqual([macOf(FIRST, 0)])
  })
})

describe('with default settings an address stays on its node', () => {
  test.each([
    ['through a cordon', [], [`cordon ${FIRST}`]],
    ['when a better node joins', [`stop ${FIRST}`], []],
    ['when a Local Service gets a pod on a better node', ['local s1 all', `local s1 ${SECOND}`], []],
  ])('%s', async (_, before, during) => {
    const play = await begin(...THREE, ...before)
    expect([await play(COLD_START_MS, ...during), await play(100_000, ...end([...before.slice(-1), ...during]))]).toEqual([
      [],
      [],
    ])
  })

  test.each([
    ['one network', []],
    ['two networks', ['two-networks']],
  ])('through blinks of the carrier that are 10 s apart, with %s', async (_, setting) => {
    const play = await begin(...THREE, 'gateway ipv4', ...setting)
    const cables = [`cable-out ${FIRST} lan`, ...(setting.length > 0 ? [`cable-out ${FIRST} cluster`] : [])]
    const moves = []
    for (const cable of cables)
      for (const ms of [20, 100, 200]) moves.push(...(await play(ms, cable)), ...(await play(10_013, `end ${cable}`)))
    expect(moves).toEqual([])
  })

  test('and moves at most once if the carrier is back just as the next node takes over', async () => {
    for (let ms = 240; ms <= 360; ms += 20) {
      const play = await begin(...THREE, 'gateway ipv4')
      const moves = [...(await play(ms, `cable-out ${FIRST} lan`)), ...(await play(3_000, `end cable-out ${FIRST} lan`))]
      expect([[], [SECOND]]).toContainEqual(moves)
    }
  })

  test('but leaves a pulled cable within 0.4 s, and a loose one at its second blink', async () => {
    const cable = `cable-out ${FIRST} lan`
    expect(await (await begin(...THREE, 'gateway ipv4'))(400, cable)).toEqual([SECOND])
    const play = await begin(...THREE, 'gateway ipv4')
    const moves = []
    for (let i = 0; i < 2; i++) moves.push([...(await play(200, cable)), ...(await play(200, `end ${cable}`))])
    expect(moves).toEqual([[], [SECOND]])
  })

  test.each([[[]], [['local s1 all']]])('but leaves a node that shuts down at once, with %j', async (setting) => {
    const play = await begin(...THREE, ...setting)
    const shutdown = `shutting-down ${FIRST}`
    expect([await play(400, shutdown), await play(100_000, `end ${shutdown}`)]).toEqual([[SECOND], []])
  })

  test('but returns to a preferred node after 90 s', async () => {
    const play = await begin(...THREE, `prefer ${THIRD}`, `stop ${THIRD}`)
    await play(COLD_START_MS)
    expect([await play(88_000, `end stop ${THIRD}`), await play(7_000)]).toEqual([[], [THIRD]])
  })

  test('but leaves a cordoned node whose speaker is killed, without a stand-in', async () => {
    const play = await begin(...THREE, 'gateway ipv4', `cordon ${SECOND}`)
    await play(1_000, `cordon ${FIRST}`)
    expect(await play(2_500, `crash ${FIRST}`)).toEqual([THIRD])
  })
})

describe('with failback by the hash an address returns', () => {
  test('only to a pod that has been ready for 90 s', async () => {
    const flap = [`local s1 ${SECOND}`]
    const play = await begin(...TWO, 'local s1 all', 'return-by-hash')
    await play(90_000)
    const moves = [await play(2_000, ...flap), await play(2_000, ...end(flap)), await play(2_000, ...flap)]
    expect([...moves, await play(88_000, ...end(flap)), await play(5_000)]).toEqual([[SECOND], [], [], [], [FIRST]])
  })

  test.each([
    [1_000, [FIRST], []],
    [5_000, [], [FIRST]],
  ])('to a candidate that learns of its new Service %i ms late', async (lateMs, atOnce, later) => {
    const play = await begin(...nodes(FIRST, SECOND), 'return-by-hash')
    expect(await play(lateMs, `api-away ${FIRST}`, 'service s1 ipv4')).toEqual([SECOND])
    expect([await play(1_000, `end api-away ${FIRST}`), await play(100_000)]).toEqual([atOnce, later])
  })
})

test('a holder whose carrier flaps for twenty seconds announces after each return', async () => {
  const play = await begin(...TWO, 'gateway ipv4', `stop ${SECOND}`)
  const announced = []
  for (let i = 0; i < 24; i++) {
    await play(250, `cable-out ${FIRST} lan`)
    await play(0, `end cable-out ${FIRST} lan`)
    await play.stage.pass(600)
    announced.push(play.stage.takeClaims('c1').length > 0)
  }
  expect(announced.slice(2)).not.toContain(false)
})

test('a node without IPv6 answers for an IPv6 address only while no other node does', async () => {
  const [first = '', second = ''] = orderOf('2001:db8:1::131', 'n1', 'n2')
  const play = await begin(...nodes(first, second), 'service s1 ipv6', `without-ipv6 ${first}`, `stop ${second}`)
  expect([play.holder(), await play(2_000, `end stop ${second}`), await play(100_000)]).toEqual([first, [second], []])
})

test('an address stays through the cordon and an update, and moves to an uncordoned node at the end', async () => {
  const play = await begin(...THREE)
  expect(await play(100_000, `cordon ${FIRST}`, `cordon ${SECOND}`)).toEqual([])
  expect([await play(3_000, `replace ${FIRST}`), await play(3_000, `end replace ${FIRST}`)]).toEqual([[], []])
  expect(await play(1_000, `stop ${FIRST}`)).toEqual([THIRD])
})

test('behind a filter of heartbeats, a node without IPv6 leaves an IPv6 address to one that has it', async () => {
  const [first = '', second = '', third = ''] = orderOf('2001:db8:1::166', 'n1', 'n2', 'n3')
  const setting = [...nodes(first, second, third), 'service s36 ipv6', 'gateway ipv4', 'filter heartbeats all <> all']
  const play = await begin(...setting, `without-ipv6 ${first}`)
  expect(play.holder()).toBe(second)
  expect(await play(20_000)).toEqual([])
})
