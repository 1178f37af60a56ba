/** Routes follow large and frequent changes of the cluster, and changes of the node's links, within one session. */

import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import {
  bgpAdvertisement,
  bgpPeer,
  manyServices,
  metallbObject,
  nodeObjects,
  peerWithBfd,
  serviceObjects,
  WEB_ROUTE,
  WEB_ROUTE6,
} from '@clarion/lab/bgp/objects'
import { becomes, ROUTED_POOLS } from '@clarion/lab/bgp/routed-lan'
import { settleBfd } from '@clarion/lab/bgp/routers'
import { assertTime, clusterTest, startScriptedPeer } from '@clarion/lab/bgp/suite'
import { epoch } from '@clarion/lab/instruments/epoch'
import { ipBatch, run } from '@clarion/lab/machine/run'
import { setSysctl } from '@clarion/lab/network/topology'
import { pathInLab } from '@clarion/lab/path-in-lab'
import { dice } from '@clarion/lab/sim/dice'
import { NODE_FLAG } from '../../scripts/build.ts'

clusterTest('a temporary or deprecated address is a next hop only if there is no other', 'bird', 1, async (cluster) => {
  const n1 = cluster.lan.node('n1')
  const [first, second] = ['2001:db8:1::11', '2001:db8:1::111']
  const nextHopBecomes = (ip: string) => becomes(() => cluster.lan.nextHops(WEB_ROUTE6), [ip])
  cluster.write('peers', [bgpPeer({ dualStackAddressFamily: true })])
  await cluster.startRouter('bird')
  setSysctl(n1.ns, 'ipv6/conf/eth0/use_tempaddr', 2)
  ipBatch(n1.ns, [`address add ${second}/64 dev eth0 nodad mngtmpaddr`])
  await becomes(() => run('ip', ['-n', n1.ns, 'address', 'show', 'temporary', '-tentative']).includes('inet6'), true)
  cluster.startSpeaker(n1)
  await nextHopBecomes(second)
  ipBatch(n1.ns, [`address change ${second}/64 dev eth0 nodad preferred_lft 0`])
  await nextHopBecomes(first)
  ipBatch(n1.ns, [`address change ${first}/64 dev eth0 nodad preferred_lft 0`])
  await nextHopBecomes(second)
})

clusterTest('a node that is cut off from the other nodes lowers its routes', 'bird', 3, async (cluster) => {
  const { lan } = cluster
  const [n1, n2, n3] = [lan.node('n1'), lan.node('n2'), lan.node('n3')]
  cluster.write('peers', [bgpPeer()])
  const router = await cluster.startRouter('bird')
  // The nodes reach the router on the LAN, and each other on a second switch.
  ipBatch(lan.switchNs, ['link add inner up type bridge'])
  for (const [i, node] of lan.nodes.entries()) {
    const inner = { ...node, ip: `198.19.0.${i + 1}` }
    ipBatch(lan.switchNs, [`link add inner-${node.name} up master inner type veth peer name eth1 netns ${node.ns}`])
    ipBatch(node.ns, [`address add ${inner.ip}/24 dev eth1`, 'link set eth1 up'])
    cluster.write(node.name, nodeObjects(inner))
    await cluster.startSpeaker(inner).log.message('BGP session established', { within: 60_000 })
  }
  await lan.routedTo(WEB_ROUTE, lan.nodes)
  // A port that leaves the switch keeps its carrier.
  for (const fault of ['down', 'nomaster']) {
    ipBatch(lan.switchNs, [`link set inner-n2 ${fault}`])
    await becomes(() => router.paths(WEB_ROUTE).find(({ nextHop }) => nextHop === n2.ip)?.communities, '65535:0')
    await lan.routedTo(WEB_ROUTE, [n1, n3])
    ipBatch(lan.switchNs, ['link set inner-n2 up master inner'])
    await lan.routedTo(WEB_ROUTE, lan.nodes)
  }
})

clusterTest('BFD stays up when its intervals grow or shrink tenfold', 'frr', 1, async (cluster) => {
  const n1 = cluster.lan.node('n1')
  cluster.write('peers', peerWithBfd(300))
  const router = await cluster.startRouter('frr')
  cluster.startSpeaker(n1)
  await cluster.lan.routedTo(WEB_ROUTE, [n1])
  await settleBfd(router)
  const log = cluster.watchLog(n1)
  for (const ms of [300, 3_000, 300]) {
    cluster.write('peers', peerWithBfd(ms))
    await sleep(4_000)
    assert.deepEqual([ms, log.all({ msg: 'BFD session down' })], [ms, []])
  }
})

clusterTest('1,000 changes of Services, pools, advertisements and BFD times reset nothing', 'frr', 1, async (cluster) => {
  const { lan } = cluster
  const n1 = lan.node('n1')
  const random = dice(1)
  const below = (limit: number) => Math.floor(random() * limit)
  const writePool = (addresses: readonly string[]) =>
    cluster.write('pool', [metallbObject('IPAddressPool', 'routed', { addresses })])
  const changes = [
    () => cluster.write('many', manyServices(below(20), [n1])),
    () => cluster.write('web', serviceObjects('web', [`203.0.113.${below(256)}`], below(2) === 0 ? [] : [n1])),
    () => writePool(ROUTED_POOLS.slice(0, 1 + below(3))),
    () =>
      cluster.write('advertisement', [bgpAdvertisement({ aggregationLength: 32 - below(8), communities: [`1:${below(9)}`] })]),
    () => cluster.write('peers', peerWithBfd(300 + below(700))),
  ]
  cluster.write('peers', peerWithBfd(300))
  const router = await cluster.startRouter('frr')
  cluster.startSpeaker(n1)
  await lan.routedTo(WEB_ROUTE, [n1])
  await settleBfd(router)
  const log = cluster.watchLog(n1)
  for (let i = 0; i < 1_000; i++) {
    changes[below(changes.length)]?.()
    await sleep(50)
  }
  writePool(ROUTED_POOLS)
  cluster.write('web', [])
  cluster.write('many', manyServices(2, [n1]))
  cluster.write('advertisement', [bgpAdvertisement()])
  cluster.write('peers', peerWithBfd(1_200))
  await becomes(() => Object.keys(JSON.parse(router.command('show bgp ipv4 json')).routes), ['198.18.0.0/32', '198.18.0.1/32'])
  await becomes(() => router.command('show bfd peers').includes('1200ms'), true)
  console.log(`  figures: ${log.all({ event: 'configLoaded' }).length} configurations loaded`)
  assert.deepEqual(log.all({ event: 'sessionDown' }), [])
  assert.deepEqual(log.all({ msg: 'BFD session down' }), [])
})

clusterTest('10,000 routes come and go in full messages, and never hold the fast worker', 'frr', 1, async (cluster) => {
  const { lan, lifetime } = cluster
  const n1 = lan.node('n1')
  cluster.write('peers', [bgpPeer()])
  const router = await cluster.startRouter('frr')
  const countPrefixes = () =>
    Number(/Prefixes: +(\d+)/.exec(readFileSync(`/proc/${router.program.pid}/net/fib_triestat`, 'utf8'))?.[1])
  const before = countPrefixes()
  const listener = await startScriptedPeer(lan.client, 'listen', 0, lifetime)
  cluster.write('listener', [bgpPeer({ peerAddress: lan.client.ip, peerASN: 64_502 }, 'listener')])
  const objects = manyServices(9_999, [n1])
  for (let i = 0; i < objects.length; i += 200) cluster.write(`many-${i}`, objects.slice(i, i + 200))
  const { complaints: turns } = cluster.startSpeaker(n1, {
    nodeFlags: [NODE_FLAG, '--import', pathInLab('bgp/time-turns.mjs')],
  })
  await listener.log.message('update', { within: 300_000 }, ({ announced }) => String(announced) === '')
  await becomes(countPrefixes, before + 10_000)
  const firstTurn = turns.mark()
  for (const [what, nodeSelectors, routes, goalMs] of [
    ['withdrawn', [{ matchLabels: { rack: 'none' } }], 0, 1_000],
    ['announced', [], 10_000, 3_000],
  ] as const) {
    const [since, changedAt] = [listener.log.mark(), epoch()]
    cluster.write('advertisement', [bgpAdvertisement({ nodeSelectors })])
    await becomes(countPrefixes, before + routes)
    const doneAt = epoch()
    await becomes(() => listener.log.mark() - since, 13) // An UPDATE has room for about 810 host routes.
    const firstAt = Number(listener.log.lines[since]?.fields.at)
    assertTime(
      `${what} ${Math.round(firstAt - changedAt)} ms after the edit; then in the router's kernel`,
      doneAt - firstAt,
      goalMs,
    )
  }
  const cpuTimes = turns.lines.slice(firstTurn).map(({ fields }) => Number(fields.cpuMs))
  assert.ok(firstTurn > 0)
  assertTime('CPU time of the longest turn', Math.max(0, ...cpuTimes), 20)
})
