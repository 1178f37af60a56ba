/** Whole speakers on nodes that are slow, stalled or sick: an IP stays on a busy node, and leaves a broken one. */
import { describe, expect, test } from '@jest/globals'
import { settleOwners } from './follow-owners.ts'
import { macOf } from './network.ts'

const [GATEWAY, VIP] = ['gateway ipv4', '192.0.2.131']

/** With these options IPs move most readily, so the tests also show that health holds such moves back. */
const EAGER = ['return-by-hash', 'move-on-cordon']

async function begin(count: number, ...setting: readonly string[]) {
  const events: string[] = []
  const states = new Map<string, unknown>()
  const cluster = await settleOwners(count, [...EAGER, ...setting], {
    onEffect(node, effect) {
      if (effect.do === 'record-node-event') events.push(`${effect.node} ${effect.type} ${effect.reason}`)
      if (effect.do === 'write-configuration-state') states.set(node, effect.health)
    },
  })
  const [first = '', second = '', third = ''] = cluster.nodes
  const lowered = (beyond = 1) => {
    const paths = cluster.stage.readPaths('router', `${VIP}/32`) as readonly { nextHop: string; pathLength: number }[]
    return paths.filter(({ pathLength }) => pathLength > beyond).map(({ nextHop }) => `n${nextHop.at(-1)}`)
  }
  return { ...cluster, first, second, third, states, lowered, events: () => events.splice(0).sort() }
}

describe('a sick owner', () => {
  test('loses its IP once, gets it back by the failback, and loses it again at the next fault', async () => {
    const { play, stage, first, second, events, states, lowered } = await begin(2, 'bgp')
    const fault = `forwarding-off ${first}`
    expect(await play(5_500, fault)).toEqual([])
    expect(await play(3_500)).toEqual([second])
    expect([events(), lowered()]).toEqual([[`${first} Warning ForwardingOff`], [first]])
    expect(states.get(first)).toEqual({ reason: 'ForwardingOff', effect: 'RanksLast' })
    expect((await stage.readReports(second, []))?.log).toContainEqual(expect.objectContaining({ because: 'HolderUnhealthy' }))
    expect(await play(88_000, `end ${fault}`)).toEqual([second])
    expect([events(), lowered(), states.get(first)]).toEqual([[`${first} Normal NodeHealthy`], [], undefined])
    expect(await play(12_000)).toEqual([first])
    expect([await play(9_000, fault), events()]).toEqual([[second], [`${first} Warning ForwardingOff`]])
  })

  test('skips a node that has the same fault a little later, and takes the IP when the healthy one dies', async () => {
    const { play, first, second, third } = await begin(3)
    await play(4_000, `forwarding-off ${first}`)
    expect(await play(12_000, `forwarding-off ${second}`)).toEqual([third])
    expect(await play(600, `power-off ${third}`)).toEqual([first])
  })

  test('reports a dead proxy after 30 s, and loses its IP after three minutes', async () => {
    const { play, first, second, events, lowered } = await begin(2, 'bgp')
    expect([await play(29_000, `proxy-down ${first}`), events()]).toEqual([[], []])
    expect([await play(7_000), events()]).toEqual([[], [`${first} Warning ProxyUnhealthy`]])
    expect([await play(143_000), lowered()]).toEqual([expect.not.arrayContaining([second]), []])
    expect([await play(7_000), lowered()]).toEqual([expect.arrayContaining([second]), [first]])
  })

  test('keeps its IP if its speaker restarts together with its proxy', async () => {
    const { play, first, second, states } = await begin(2)
    await play(3_000, `proxy-down ${first}`, `replace ${first}`)
    expect(await play(45_000, `end replace ${first}`)).not.toContain(second)
    expect(states.get(first)).toEqual({ reason: 'ProxyUnhealthy', effect: 'ReportOnly' })
  })

  test.each([
    ['NoBetterNode', [], ['n1', 'n2']],
    ['ReportOnly', ['stay-when-unhealthy'], ['n1']],
  ])('keeps its IP and its routes with the effect %s', async (effect, setting, sick) => {
    const { play, first, states, lowered } = await begin(2, 'bgp', ...setting)
    expect([await play(12_000, ...sick.map((node) => `forwarding-off ${node}`)), lowered()]).toEqual([[], []])
    expect(states.get(first)).toEqual({ reason: 'ForwardingOff', effect })
  })
})

describe('a cordoned owner', () => {
  async function drainOwner(...setting: readonly string[]) {
    const { play, nodes } = await settleOwners(2, setting)
    const [first = '', second = ''] = nodes
    expect(await play(5_000, `cordon ${first}`)).toEqual([])
    return { play, first, second }
  }

  test('gives its IP up as soon as its proxy stops, and does not take it back', async () => {
    const { play, first, second } = await drainOwner()
    expect(await play(10_000, `proxy-down ${first}`)).toEqual([second])
    expect(await play(100_000, `end proxy-down ${first}`, `end cordon ${first}`)).not.toContain(first)
  })

  test.each([
    ['the other proxy is down too', [], 'proxy-down'],
    ['the other node is cordoned too', [], 'cordon'],
    ['health moves no IP', ['stay-when-unhealthy'], undefined],
  ])('keeps its IP if %s', async (_, setting, fault) => {
    const { play, first, second } = await drainOwner(...setting)
    if (fault !== undefined) await play(15_000, `${fault} ${second}`)
    expect(await play(20_000, `proxy-down ${first}`)).toEqual([])
  })
})

describe('a sick node', () => {
  test('takes the IP from an isolated owner', async () => {
    const { play, first, second, third } = await begin(3, 'two-networks')
    await play(9_000, `forwarding-off ${second}`, `forwarding-off ${third}`)
    expect(await play(3_000, `uplink-cut ${first} cluster`)).toEqual([second])
  })

  test('keeps its IP through an update if the healthy node is no candidate', async () => {
    const { play, first, second } = await begin(3)
    await play(9_000, `local s1 ${first},${second}`, `forwarding-off ${first}`, `forwarding-off ${second}`)
    expect([...(await play(3_000, `replace ${first}`)), ...(await play(9_000, `end replace ${first}`))]).not.toContain(second)
  })

  test('takes nothing back from a cordoned healthy one when its speaker restarts', async () => {
    const { play, first, second } = await begin(2)
    expect(await play(9_000, `cordon ${second}`, `forwarding-off ${first}`)).toEqual([second])
    await play(1_000, `crash ${first}`)
    expect(await play(5_000, `end crash ${first}`)).not.toContain(first)
  })

  test.each(['proxy-down', 'forwarding-off'])(
    'with %s gets no traffic back while the proxy of the healthy one restarts',
    async (fault) => {
      const { play, first, second, lowered } = await begin(2, 'bgp')
      await play(190_000, `${fault} ${first}`)
      const restarting = await play(150_000, `proxy-down ${second}`)
      expect(lowered()).toEqual([first])
      expect([...restarting, ...(await play(20_000))]).not.toContain(first)
    },
  )

  test('that only lacks the health port takes the IP from one that does not forward, and keeps it', async () => {
    const { play, first, second } = await begin(2)
    await play(190_000, `proxy-down ${second}`)
    expect(await play(9_000, `forwarding-off ${first}`)).toEqual([second])
    expect(await play(100_000)).not.toContain(first)
  })

  test('whose pods terminate has a worse route than another sick one', async () => {
    const { play, lowered } = await begin(3, 'bgp')
    await play(190_000, 'local s1 n2,n3', 'proxy-down n2', 'proxy-down n3')
    await play(1_000, 'terminating s1 n2')
    expect([lowered().sort(), lowered(12)]).toEqual([['n2', 'n3'], ['n2']])
  })

  test('keeps its IP beside a node whose network is unavailable', async () => {
    const { play, first, second } = await begin(2)
    expect(await play(10_000, `network-unavailable ${second}`, `forwarding-off ${first}`)).toEqual([])
  })

  test('is not worse than one that is excluded from load balancing', async () => {
    const { play, first, second, states } = await begin(2)
    await play(12_000, `exclude ${second}`, `forwarding-off ${first}`)
    expect(states.get(first)).toMatchObject({ effect: 'NoBetterNode' })
  })
})

test('a node that forwards only on its own interface is healthy', async () => {
  const { play, events } = await begin(2, 'forwards-on-eth0 n1')
  expect([await play(10_000), events()]).toEqual([[], []])
})

test('a speaker that does not wait after a boot still checks its node', async () => {
  const { play, events } = await begin(2, 'no-wait-for-proxy', 'cilium-taint n1')
  expect([await play(9_000, 'forwarding-off n1'), events()]).toEqual([['n2'], ['n1 Warning ForwardingOff']])
})

test('a fault that is only reported does not hold back the failback', async () => {
  const { play, first, second } = await begin(2, 'stay-when-unhealthy')
  expect(await play(1_000, `cordon ${first}`, `forwarding-off ${first}`)).toEqual([second])
  expect(await play(100_000, `end cordon ${first}`)).toContain(first)
})

test('a booted node whose proxy never answers ranks last after 30 s', async () => {
  const { play, states } = await begin(2, 'cilium-taint n1', 'proxy-down n1')
  await play(26_000, 'end cilium-taint n1')
  expect(states.get('n1')).toEqual({ reason: 'ProxyUnhealthy', effect: 'RanksLast' })
})

test('a wait after a boot lowers the routes, and is no warning', async () => {
  const { play, events, lowered } = await begin(2, 'bgp', 'cilium-taint n1')
  expect([events(), lowered()]).toEqual([['n1 Normal WaitsForCNIAgent'], ['n1']])
  await play(1_000, 'end cilium-taint n1')
  expect([events(), lowered()]).toEqual([['n1 Normal NodeHealthy'], []])
})

test('an isolation is reported at its beginning and its end', async () => {
  const { play, first, second, events } = await begin(3, 'two-networks')
  expect([await play(3_000, `uplink-cut ${first} cluster`), events()]).toEqual([[second], [`${first} Warning Isolated`]])
  await play(3_000, `end uplink-cut ${first} cluster`)
  expect(events()).toEqual([`${first} Normal NodeHealthy`])
})

test('an owner whose gossip waits in a long queue keeps its IP', async () => {
  const { play, first, events } = await begin(3)
  const others = (await play(20_000, `long-queue ${first}`)).filter((node) => node !== first)
  expect([others, events()]).toEqual([[], []])
})

describe('a spare NIC without an address', () => {
  test('takes nothing from an owner whose heartbeats are filtered', async () => {
    const { play, second } = await begin(3, GATEWAY, 'spare-card n1')
    expect([second, await play(5_000, 'filter heartbeats all <> all')]).toEqual(['n1', expect.not.arrayContaining(['n1'])])
  })

  test('takes no answer on another NIC for a sign that its own cut has ended', async () => {
    const { play } = await begin(3, GATEWAY, 'spare-card n2')
    await play(4_000, 'spare-cut n2')
    await play(1_800, 'pause n1')
    expect(await play(5_000, 'end spare-cut n2', 'end pause n1')).not.toContain('n2')
  })
})

describe('a NIC that stops sending', () => {
  test.each([
    [2, GATEWAY],
    [3, 'chatter'],
  ])('on a standby among %i with %s misleads no client, however often', async (count, setting) => {
    const { play, first, second } = await begin(count, setting)
    for (const ms of [800, 8_000]) {
      const named = [...(await play(ms, `stalled ${second}`)), ...(await play(2_000, `end stalled ${second}`))]
      expect(new Set(named)).toEqual(new Set([first]))
    }
  })

  test('leaves the IP of a cordoned owner to the next node', async () => {
    const { play, first, second, third } = await begin(3)
    await play(1_000, `stalled ${second}`)
    expect(await play(3_000, `cordon ${first}`)).toContain(third)
    expect(await play(3_000, `end stalled ${second}`)).not.toContain(second)
  })

  test('takes the IP of a cordoned owner once it sends again', async () => {
    const { play, first, second } = await begin(2, GATEWAY)
    await play(1_000, `stalled ${second}`)
    await play(3_000, `cordon ${first}`)
    expect(await play(2_000, `end stalled ${second}`)).toContain(second)
  })

  test('on the owner moves the IP once', async () => {
    const { play, first, second } = await begin(2, GATEWAY)
    expect([await play(3_000, `stalled ${first}`), await play(3_000, `end stalled ${first}`)]).toEqual([[second], [second]])
  })

  test('is assumed for 30 s at most', async () => {
    const { play, stage, second } = await begin(2, GATEWAY)
    const answersAfter = async (ms: number) => play(ms, `stalled ${second}`).then(() => stage.readAnswering?.(second).has(VIP))
    expect([await answersAfter(29_000), await answersAfter(3_000)]).toEqual([false, true])
  })

  test.each([
    [800, []],
    [4_000, ['silent-gateway']],
  ])('is not assumed beside a deaf owner, whose IP moves within %i ms with %j', async (ms, faults) => {
    const { play, first, second } = await begin(2, GATEWAY)
    expect(await play(ms, `deaf ${first}`, ...faults)).toContain(second)
  })

  test('does not delay the takeover from an owner that leaves', async () => {
    const { play, first, second } = await begin(2, GATEWAY)
    await play(700, 'silent-gateway', `deaf ${first}`)
    expect(await play(500, `stop ${first}`)).toContain(second)
  })

  test('leaves the IP of an owner that leaves to the third node', async () => {
    const { play, first, second, third } = await begin(3, GATEWAY)
    await play(1_000, `stalled ${second}`)
    expect(await play(4_000, `stop ${first}`)).toEqual([third])
    expect(await play(5_000, `end stalled ${second}`)).toEqual([third])
  })

  test('is not assumed if both other nodes are deaf', async () => {
    const { play, nodes } = await begin(3, 'chatter')
    expect(await play(800, `deaf ${nodes[0]}`, `deaf ${nodes[1]}`)).toContain(nodes[2])
  })
})

describe('a node that has taken an IP blindly', () => {
  test('does not answer the request that ends its cut', async () => {
    const { play, stage, first, second } = await begin(2, GATEWAY)
    for (const ms of [3_030, 4_070]) {
      await play(ms, `uplink-cut ${second} lan`)
      expect(stage.readAnswering?.(second).has(VIP)).toBe(true)
      await play(0, `end uplink-cut ${second} lan`)
      await stage.ask([VIP])
      expect(await play(3_000)).toEqual([first])
    }
  })

  test.each([
    [8_000, [350, 0]],
    [9_500, [0]],
  ])('answers as the last survivor: after %i ms, requests wait %j ms', async (silentMs, waitsMs) => {
    const { play, stage, first, second } = await begin(2)
    await play(silentMs, `power-off ${first}`)
    for (const ms of waitsMs) {
      await stage.ask([VIP])
      await stage.pass(ms)
      expect(stage.takeClaims('c1').filter(({ isAnswer }) => isAnswer)).toMatchObject([{ mac: macOf(second, 0) }])
    }
  })
})
