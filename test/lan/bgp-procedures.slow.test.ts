/** Follows each procedure of docs/bgp-procedures.md step by step, with two real routers and a client that keeps connecting. */
import assert from 'node:assert/strict'
import { BgpCluster } from '@clarion/lab/bgp/bgp-cluster'
import { metallbObject, nodeObjects, secretObject, serviceObjects, WEB_IP } from '@clarion/lab/bgp/objects'
import { becomes } from '@clarion/lab/bgp/routed-lan'
import type { RouterKind } from '@clarion/lab/bgp/routers'
import { clusterTest } from '@clarion/lab/bgp/suite'
import type { ConnectionsResult } from '@clarion/lab/instruments/connections'
import { eventually } from '@clarion/lab/machine/eventually'
import { connectionsDuring, hostOf, NAMES, type Name, peerOf, reaches, startTwoRouters } from './two-routers.ts'

const EXCLUDED = { 'node.kubernetes.io/exclude-from-external-load-balancers': 'true' }
const RANGE = '203.0.113.96/28'
const pool = (...addresses: readonly string[]) => metallbObject('IPAddressPool', 'routed', { addresses })
const password = (name: string, text: string) => secretObject(name, { password: text }, 'kubernetes.io/basic-auth')

async function begin(cluster: BgpCluster, kind: RouterKind, { peer = {}, service = {} } = {}) {
  const { nodes } = cluster.lan
  cluster.write('pool', [pool(RANGE)])
  cluster.write('web', serviceObjects('web', [WEB_IP], nodes, service))
  cluster.write('secret', [password('shared', 'old')])
  for (const name of NAMES) cluster.write(name, [peerOf(cluster, name, peer)])
  const routers = await startTwoRouters(cluster, kind, 'old')
  for (const node of nodes) cluster.startSpeaker(node)
  await cluster.startEchoes()
  await reaches(cluster, WEB_IP, nodes)
  return routers
}

const sessionsUp = (cluster: BgpCluster, name: Name) =>
  becomes(() => cluster.clarion('peers', name).match(/ Up +\S+ +ipv4 +[1-9]/g)?.length, cluster.lan.nodes.length)

/** A connection that is half open at the moment when a router hashes its flows anew can be reset, like an open one. */
function assertNewOnesWork({ opened, answered }: ConnectionsResult): void {
  assert.ok(answered > 0 && opened - answered <= 1, `${answered} of ${opened}`)
}

function assertNoneBreaks({ opened, answered, heldLost }: ConnectionsResult): void {
  assert.ok(opened > 0)
  assert.deepEqual({ answered, heldLost }, { answered: opened, heldLost: 0 })
}

for (const kind of ['frr', 'bird'] as const) {
  clusterTest('rotate a password', kind, 3, async (cluster) => {
    const routers = await begin(cluster, kind, { peer: { passwordSecret: { name: 'shared' } } })
    const result = await connectionsDuring(cluster, WEB_IP, async () => {
      for (const name of NAMES) {
        const logs = cluster.lan.nodes.map((node) => cluster.watchLog(node))
        cluster.write(`${name}-2`, [password(`${name}-2`, `new-${name}`)])
        cluster.write(name, [peerOf(cluster, name, { passwordSecret: { name: `${name}-2` } })])
        await Promise.all(logs.map((log) => log.next({ event: 'sessionDown' })))
        routers[name].reload(`new-${name}`)
        await Promise.all(logs.map((log) => log.next({ event: 'sessionUp' })))
        await sessionsUp(cluster, name)
        await reaches(cluster, WEB_IP, cluster.lan.nodes)
      }
    })
    assertNewOnesWork(result)
  })

  clusterTest('take a router out', kind, 3, async (cluster) => {
    const routers = await begin(cluster, kind)
    const result = await connectionsDuring(cluster, WEB_IP, async () => {
      await sessionsUp(cluster, 'tor-a')
      routers['tor-b'].drain()
      await reaches(cluster, WEB_IP, cluster.lan.nodes, ['tor-a'])
      cluster.write('tor-b', [])
      await becomes(() => routers['tor-b'].paths(`${WEB_IP}/32`), [])
      cluster.faults.pullCable(hostOf(cluster, 'tor-b'))
      await sessionsUp(cluster, 'tor-a')
    })
    assertNewOnesWork(result)
  })

  clusterTest('remove a node for good', kind, 3, async (cluster) => {
    const routers = await begin(cluster, kind, { service: { externalTrafficPolicy: 'Local' } })
    const [node, others] = [cluster.lan.node('n3'), cluster.lan.nodes.slice(0, 2)]
    const load = () => cluster.clarion('owners', '--node', 'n3')
    const result = await connectionsDuring(cluster, WEB_IP, async () => {
      cluster.write('n3', nodeObjects(node, { isCordoned: true }))
      assert.match(load(), /1 route by BGP/) // The pod of a DaemonSet stays through the drain.
      cluster.write('n3', nodeObjects(node, { isCordoned: true, nodeLabels: EXCLUDED }))
      await eventually('an empty node', async () => !load().includes('by BGP'))
      await cluster.speaker(node).kill()
      cluster.faults.pullCable(node)
      cluster.write('n3', [])
      for (const router of Object.values(routers)) {
        if (kind === 'bird') router.reload()
        else router.command('configure', 'router bgp', `no neighbor ${node.ip}`)
      }
      await reaches(cluster, WEB_IP, others)
    })
    assertNewOnesWork(result)
  })

  clusterTest('add a range', kind, 3, async (cluster) => {
    const routers = await begin(cluster, kind)
    const [{ nodes }, ip] = [cluster.lan, '198.18.7.1']
    const result = await connectionsDuring(cluster, WEB_IP, async () => {
      cluster.write('pool', [pool(RANGE, '198.18.7.0/24')])
      for (const router of Object.values(routers)) router.reload()
      cluster.write('new', serviceObjects('new', [ip], nodes))
      await reaches(cluster, ip, nodes)
    })
    assertNoneBreaks(result)
    assertNoneBreaks(await connectionsDuring(cluster, ip, () => sessionsUp(cluster, 'tor-a')))
  })

  clusterTest('move an IP to another cluster', kind, 4, async ({ lan, lifetime }) => {
    const clusterOf = (from: number) => new BgpCluster({ ...lan, nodes: lan.nodes.slice(from, from + 2) }, lifetime)
    const [former, next] = [clusterOf(0), clusterOf(2)]
    const routers = await begin(former, kind)
    next.write('web', [])
    next.write('pool', [pool('198.18.7.0/24')])
    for (const name of NAMES) next.write(name, [peerOf(next, name, { myASN: 64_513 })])
    for (const node of next.lan.nodes) next.startSpeaker(node)
    await next.startEchoes()
    const result = await connectionsDuring(former, WEB_IP, async () => {
      next.write('pool', [pool('198.18.7.0/24', `${WEB_IP}/32`)])
      for (const name of NAMES) routers[name].add(next.clarion('peers', name, '--router-config', kind))
      next.write('web', serviceObjects('web', [WEB_IP], next.lan.nodes))
      for (const name of NAMES) await becomes(() => routers[name].paths(`${WEB_IP}/32`).length, 4)
      former.write('web', [])
      await reaches(former, WEB_IP, next.lan.nodes)
    })
    assertNewOnesWork(result)
  })

  clusterTest('hand an IP to another Service', kind, 3, async (cluster) => {
    const [{ nodes }, other] = [cluster.lan, '203.0.113.101']
    const requesting = (name: string, loadBalancerIP: string) => serviceObjects(name, [], nodes, { loadBalancerIP })
    const holders = () =>
      cluster
        .clarion('owners')
        .match(/^203\S+ +\S+/gm)
        ?.map((row) => row.replace(/ +/, ' '))
    cluster.startController()
    await begin(cluster, kind)
    cluster.write('web', [...requesting('web', WEB_IP), ...requesting('next', other)])
    await reaches(cluster, other, nodes)
    const result = await connectionsDuring(cluster, WEB_IP, async () => {
      cluster.write('web', [...requesting('web', other), ...requesting('next', WEB_IP)])
      await becomes(holders, [`${WEB_IP} default/next`, `${other} default/web`])
      await reaches(cluster, WEB_IP, nodes)
    })
    // The route is withdrawn for a moment. The routers refuse new connections meanwhile, for less than two seconds.
    assert.ok(result.answered > 0 && result.opened - result.answered < 40)
  })
}
