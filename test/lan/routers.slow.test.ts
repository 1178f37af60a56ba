/** EVPN on real FRR, and the harm that requests to a router could do. */
import assert from 'node:assert/strict'
import { describe, type TestContext, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { MAX_ROUTER_ENTRIES } from '@clarion/l2/rules'
import { whyNoRouter } from '@clarion/lab/bgp/routers'
import {
  announceServices,
  DUAL_STACK,
  prepareCluster,
  waitForMembers,
  writeServices,
} from '@clarion/lab/cluster/announce-services'
import { electionOrder } from '@clarion/lab/cluster/election'
import { earlierRelease, whyNoRelease } from '@clarion/lab/cluster/release'
import { getHttp } from '@clarion/lab/instruments/instruments'
import { type Flow, measureFlows, powerOff } from '@clarion/lab/judges/routed-takeover'
import { eventually } from '@clarion/lab/machine/eventually'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { openLifetime } from '@clarion/lab/machine/lifetime'
import type { Program } from '@clarion/lab/machine/processes'
import { ipBatch, run } from '@clarion/lab/machine/run'
import { buildFabric, type Leaf } from '@clarion/lab/network/fabric'
import { whyNoLan } from '@clarion/lab/network/lane'
import { addRouter, startForwarding } from '@clarion/lab/network/router'
import { buildLan, DOCUMENTATION, type Host } from '@clarion/lab/network/topology'

const [IPV4, IPV6] = DUAL_STACK
/** The rounds of an announcement, and the check for conflicts that follows them, are over after this time. */
const AFTERMATH_MS = 8_000

function openLan(t: TestContext, nodes: number) {
  const lifetime = openLifetime()
  t.after(() => lifetime.end())
  return { lifetime, lan: buildLan({ prefix: 'clarion-fabric', nodes, lifetime }) }
}

const listConflicts = (speakers: readonly Program[]) =>
  speakers.flatMap(({ log }) =>
    log.lines.flatMap(({ text }) => (/conflict|claims our|routerNotAnswering/.test(text) ? text : [])),
  )

const listFlows = (leaves: readonly Leaf[]): readonly Flow[] =>
  leaves.flatMap(({ neighbour, routed }) => [
    { client: neighbour, address: IPV4 },
    ...DUAL_STACK.map((address) => ({ client: routed, address })),
  ])

function assertOutages(t: TestContext, outages: readonly number[], mostMs: number): void {
  t.diagnostic(`outages of ${outages.map(Math.round)} ms`)
  assert.ok(Math.max(...outages) < mostMs, `outages of ${outages} ms`)
}

describe('on EVPN, speakers that have found no cache', {
  skip: whyNoLan() ?? whyNoRouter('frr') ?? false,
  timeout: HUNG_AFTER_MS,
}, () => {
  const terms = { settleMs: AFTERMATH_MS, patienceMs: 20_000 }

  test('fail over between two nodes behind the same leaf, also for the clients of another leaf', async (t) => {
    const { lifetime, lan } = openLan(t, 2)
    const leaves = await buildFabric(lan, lifetime, [lan.nodes, []])
    const speakers = await announceServices(lan.nodes, [DUAL_STACK], lifetime)
    assertOutages(t, await measureFlows(lan, listFlows(leaves), { ...terms, lifetime }), 4_000)
    assert.deepEqual(listConflicts(speakers), [])
  })

  test('fail over to a speaker that has just started', async (t) => {
    const { lifetime, lan } = openLan(t, 2)
    const leaves = await buildFabric(lan, lifetime)
    const [owner, heir] = electionOrder(lan, IPV4)
    assert.ok(owner !== undefined && heir !== undefined)
    const programs = prepareCluster(lan.nodes, lifetime)
    writeServices(programs, [DUAL_STACK])
    const first = programs.speaker(owner)
    const harden = (): Promise<void> => waitForMembers([first, programs.speaker(heir)])
    assertOutages(t, await measureFlows(lan, listFlows(leaves), { ...terms, lifetime, harden }), 10_000)
  })

  test('fail over on a link without IPv4', async (t) => {
    const { lifetime, lan } = openLan(t, 2)
    const leaves = await buildFabric(lan, lifetime)
    for (const { ns, ip } of lan.nodes) ipBatch(ns, [`address delete ${ip}/24 dev eth0`])
    const nodes = lan.nodes.map((node) => ({ ...node, ip: node.ip6 }))
    await announceServices(nodes, [[IPV6]], lifetime)
    const flows = listFlows(leaves).filter(({ address }) => address === IPV6)
    assertOutages(t, await measureFlows(lan, flows, { ...terms, lifetime }), 10_000)
  })
})

describe('requests to routers', { skip: whyNoLan() ?? false, timeout: HUNG_AFTER_MS }, () => {
  test('on EVPN, a new IPv6 address is reached, and clients behind all leaves follow a failover', {
    skip: whyNoRouter('frr') ?? false,
  }, async (t) => {
    const { lifetime, lan } = openLan(t, 3)
    const leaves = await buildFabric(lan, lifetime)
    const speakers = await announceServices(lan.nodes, [DUAL_STACK], lifetime)
    const knowsIpv6 = ({ ns }: { ns: string }) => run('ip', ['-n', ns, 'neigh', 'show', IPV6, 'nud', 'all']).includes('lladdr')
    await eventually('all leaves to know the address without any client', async () => leaves.every(knowsIpv6))
    const outages = await measureFlows(lan, listFlows(leaves), { lifetime, settleMs: 2 * AFTERMATH_MS, patienceMs: 10_000 })
    assertOutages(t, outages, 4_000)
    assert.deepEqual(listConflicts(speakers), [])
  })

  test('a takeover of 2,000 unused IPs stays within the bound of entries', async (t) => {
    const { lifetime, lan } = openLan(t, 2)
    const router = addRouter(lan, lifetime)
    const services = Array.from({ length: 4_100 }, (_, i) => [`2001:db8:1:0:8000::${(i + 1).toString(16)}`])
    await announceServices(lan.nodes, services, lifetime)
    const countAnnounced = async (node: Host) =>
      (await getHttp(node, 'http://127.0.0.1:9120/metrics', lifetime)).body.split('\nmetallb_layer2_gratuitous_sent{').length - 1
    const countEntries = () => [...router.readNeighbours().keys()].filter((address) => address.includes(':8000:')).length
    await sleep(90_000) // The start has used the speakers' shares for a minute.
    assert.ok(countEntries() <= MAX_ROUTER_ENTRIES, `${countEntries()} entries after the start`)
    ipBatch(router.ns, ['neigh flush dev eth0'])
    powerOff(lan.node('n1'))
    await eventually('n2 to announce all IPs', async () => (await countAnnounced(lan.node('n2'))) === services.length)
    await sleep(AFTERMATH_MS)
    t.diagnostic(`${countEntries()} entries`)
    assert.ok(countEntries() > 0 && countEntries() <= MAX_ROUTER_ENTRIES, `${countEntries()} entries after the takeover`)
  })

  test('nodes that forward IPv6 pass the router’s answer on neither in a loop nor to all', async (t) => {
    const { lifetime, lan } = openLan(t, 2)
    const router = addRouter(lan, lifetime)
    const nft = (script: string) => run('ip', ['netns', 'exec', lan.switchNs, 'nft', '-f', '-'], script)
    for (const { ns } of lan.nodes) {
      ipBatch(ns, [`route del local ${DOCUMENTATION.pools[1]} dev lo`]) // As with kube-proxy's iptables, the kernel lacks the IP.
      startForwarding(ns)
    }
    nft('table bridge seen { chain frames { type filter hook prerouting priority 0; icmpv6 type != 143 counter; }; }')
    const speakers = await announceServices(lan.nodes, [[IPV6]], lifetime)
    const findOwner = () => lan.nodes.findIndex(({ mac }) => mac === router.readNeighbours().get(IPV6))
    await eventually('the router to learn the IP', async () => findOwner() >= 0)
    await sleep(AFTERMATH_MS)
    const first = findOwner()
    await speakers[first]?.stop() // Its kernel goes on forwarding.
    await eventually('the router to follow the move', async () => findOwner() !== first)
    await sleep(AFTERMATH_MS)
    const frames = Number(/packets (\d+)/.exec(nft('list table bridge seen'))?.[1])
    t.diagnostic(`${frames} frames of ICMPv6`)
    assert.ok(frames >= 20 && frames < 80, `${frames} frames of ICMPv6`)
  })

  for (const released of ['n1', 'n2'])
    test(`a speaker of the last release on ${released} sees no conflict in them`, {
      skip: whyNoRelease() ?? false,
    }, async (t) => {
      const { lifetime, lan } = openLan(t, 2)
      const router = addRouter(lan, lifetime)
      const { dist } = earlierRelease(console.error)
      const speakers = await announceServices(lan.nodes, [DUAL_STACK], lifetime, ({ name }) =>
        name === released ? dist : undefined,
      )
      const flows = DUAL_STACK.map((address) => ({ client: router.client, address }))
      const outages = await measureFlows(lan, flows, { lifetime, settleMs: AFTERMATH_MS, patienceMs: 10_000 })
      assert.ok(Math.max(...outages) < 2_000, `outages of ${outages} ms`)
      assert.deepEqual(listConflicts(speakers), [])
    })
})
