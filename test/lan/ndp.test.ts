/** An IPv6 address on a LAN: kernels as clients, a switch that forwards only to members of a group, and an owner that dies. */
import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { type LanCluster, openLanCluster } from '@clarion/lab/cluster/lan-cluster'
import { IPV6_MANIFESTS, UDP_PORT } from '@clarion/lab/cluster/manifests'
import { startMeter } from '@clarion/lab/instruments/instruments'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { openLifetime } from '@clarion/lab/machine/lifetime'
import { judge } from '@clarion/lab/machine/processes'
import { run } from '@clarion/lab/machine/run'
import { whyNoLan } from '@clarion/lab/network/lane'
import { type Host, setSysctl } from '@clarion/lab/network/topology'

const VIP = '2001:db8:1:0:8000::'
const READY_MS = 20_000
const TAKEOVER_MS = 4 * 450 // four times the goal of the failover bench

describe('an IPv6 address', { skip: whyNoLan() ?? false, timeout: HUNG_AFTER_MS }, () => {
  const lifetime = openLifetime()
  let cluster: LanCluster

  before(async () => {
    cluster = await openLanCluster({ prefix: 'clarion-ndp', nodes: 3, lifetime })
    cluster.programs.write('six.yaml', IPV6_MANIFESTS)
    await cluster.announced(VIP)
  })
  after(() => lifetime.end())

  /** The MAC that the client has for the address, after a new request. */
  function owner(): Host {
    const { client, nodes } = cluster.lan
    cluster.faults.forgetNeighbours(client)
    const { output } = judge(client, 'ping', ['-6', '-c', '3', '-i', '0.2', '-W', '1', VIP])
    const entry = run('ip', ['-n', client.ns, '-6', 'neigh', 'show', VIP])
    const node = nodes.find(({ mac }) => entry.includes(mac))
    assert.ok(node !== undefined, `${entry}${output}`)
    return node
  }

  test('is found by a client, which keeps it as long as the owner answers its probes', () => {
    const { client } = cluster.lan
    owner()
    setSysctl(client.ns, 'ipv6/neigh/eth0/base_reachable_time_ms', 500)
    setSysctl(client.ns, 'ipv6/neigh/eth0/delay_first_probe_time', 1)
    const { output } = judge(client, 'ping', ['-6', '-c', '60', '-i', '0.1', '-W', '1', VIP])
    assert.match(output, /60 packets transmitted, 60 received/)
  })

  test('cannot be taken by a machine that checks for duplicates', async () => {
    const { watcher } = cluster.lan
    for (const link of ['all', 'eth0']) setSysctl(watcher.ns, `ipv6/conf/${link}/accept_dad`, 1)
    run('ip', ['-n', watcher.ns, 'address', 'add', `${VIP}/128`, 'dev', 'eth0'])
    const state = () => run('ip', ['-n', watcher.ns, '-6', 'address', 'show', 'dev', 'eth0'])
    const until = performance.now() + 5_000
    while (state().includes('tentative') && !state().includes('dadfailed') && performance.now() < until)
      await new Promise((resolve) => setTimeout(resolve, 50))
    assert.match(state(), /dadfailed/)
    run('ip', ['-n', watcher.ns, 'address', 'del', `${VIP}/128`, 'dev', 'eth0'])
  })

  test('is found if a switch forwards only to members of its group', async () => {
    const { switchNs } = cluster.lan
    const bridge = (...options: readonly string[]) =>
      run('ip', ['-n', switchNs, 'link', 'set', 'br0', 'type', 'bridge', ...options])
    const timing = ['mcast_query_interval', '300', 'mcast_query_response_interval', '50', 'mcast_startup_query_interval', '100']
    setSysctl(switchNs, 'ipv6/conf/br0/disable_ipv6', 0) // a querier needs an address of its own
    bridge('mcast_snooping', '1', 'mcast_querier', '1', ...timing)
    const has = owner()
    const subscribed = () => run('ip', ['netns', 'exec', switchNs, 'bridge', 'mdb', 'show'])
    const until = performance.now() + 10_000
    while (!subscribed().includes('ff02::1:ff00:0') && performance.now() < until)
      await new Promise((resolve) => setTimeout(resolve, 100))
    assert.match(subscribed(), new RegExp(`port ${has.port} .*ff02::1:ff00:0`))
    assert.equal(owner(), has)
    bridge('mcast_snooping', '0')
  })

  test('has another owner soon after its node has died', async () => {
    const { client } = cluster.lan
    const has = owner()
    const meter = await startMeter(client, { address: VIP, port: UDP_PORT, rate: 200 }, lifetime)
    await meter.answeredBy(has.name, READY_MS)
    cluster.faults.pullCable(has)
    await Promise.any(cluster.lan.nodes.filter((node) => node !== has).map(({ name }) => meter.answeredBy(name, READY_MS, 0)))
    const { longestGap } = await meter.stop()
    assert.ok(longestGap.ms < TAKEOVER_MS, JSON.stringify(longestGap))
    cluster.faults.plugCable(has)
  })
})
