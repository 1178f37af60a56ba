/**
 * The table of `clarion pools -o nftables` in a kernel. The watcher routes the pools to n1, and n1 has a pod. test/kubernetes/ping.test.ts
 * has the real kube-proxy.
 */
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { answersPing, countCrossings, loadRules, reachesKernel, runNft } from '@clarion/lab/judges/strays'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { openLifetime } from '@clarion/lab/machine/lifetime'
import { ipBatch } from '@clarion/lab/machine/run'
import { whyNoLan } from '@clarion/lab/network/lane'
import { buildLan, DOCUMENTATION, type Host, setSysctl } from '@clarion/lab/network/topology'
import { clarion } from '../apiserver/support/clarion.ts'

const ROUTED = ['203.0.113.16/28', '2001:db8:5::/120']
const ADDRESSES = ['203.0.113.17', '2001:db8:5::17']
/** The addresses of n1 and n2, which no Node object names. */
const OF_NODES = ['192.0.2.11-192.0.2.12', '2001:db8:1::11-2001:db8:1::12']

describe('the rules for the pools', { skip: whyNoLan() ?? false, timeout: HUNG_AFTER_MS }, () => {
  const lifetime = openLifetime()
  let n1: Host, n2: Host, client: Host, router: Host, pod: Host
  let folder: string

  async function load(addresses: readonly string[], ...options: readonly string[]): Promise<void> {
    const metadata = { name: 'all', namespace: NAMESPACE }
    const pool = { apiVersion: 'metallb.io/v1beta1', kind: 'IPAddressPool', metadata, spec: { addresses } }
    writeFileSync(join(folder, 'pool.yaml'), JSON.stringify(pool))
    const { code, printed, complained } = await clarion(['pools', '-o', 'nftables', '--cluster', `folder:${folder}`, ...options])
    assert.equal(code, 0, complained)
    loadRules(n1, printed)
  }

  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'clarion-rules-'))
    lifetime.onEnd(() => rmSync(folder, { recursive: true, force: true }))
    const lan = buildLan({
      prefix: 'clarion-rules',
      nodes: 2,
      others: ['pod'],
      lifetime,
      network: { ...DOCUMENTATION, pools: [] },
    })
    ;[n1, n2, client, router] = [lan.node('n1'), lan.node('n2'), lan.client, lan.watcher]
    pod = lan.others[0] ?? assert.fail()
    for (const { ns } of [n1, router]) {
      for (const name of ['ipv4/ip_forward', 'ipv6/conf/all/forwarding']) setSysctl(ns, name, 1)
      for (const link of ['all', 'eth0']) setSysctl(ns, `ipv4/conf/${link}/send_redirects`, 0)
    }
    loadRules(router, 'table ip6 calm { chain out { type filter hook output priority 0; icmpv6 type nd-redirect drop; }; }')
    for (const { ns } of [n1, client]) ipBatch(ns, [`route add default via ${router.ip}`, `route add ::/0 via ${router.ip6}`])
    ipBatch(router.ns, [`route add ${ROUTED[0]} via ${n1.ip}`, `route add ${ROUTED[1]} via ${n1.ip6}`])
    ipBatch(pod.ns, ['link del eth0', `link add eth0 type veth peer name pod netns ${n1.ns}`, 'link set eth0 up'])
    ipBatch(n1.ns, ['link set pod up', 'address add 198.51.100.1/24 dev pod'])
    ipBatch(pod.ns, ['address add 198.51.100.2/24 dev eth0', 'route add default via 198.51.100.1'])
    ipBatch(n2.ns, [`route add 198.51.100.0/24 via ${n1.ip}`])
  })
  after(() => lifetime.end())

  test('answer pings, and end the loop between node and router', async () => {
    for (const address of ADDRESSES) {
      assert.equal(answersPing(client, address), false)
      assert.equal(countCrossings(client, router, address), 32)
    }
    await load([...ROUTED, ...OF_NODES])
    for (const address of ADDRESSES) {
      assert.equal(answersPing(client, address), true)
      assert.equal(countCrossings(client, router, address), 1)
    }
  })

  test('are the same after a second load', async () => {
    const first = runNft(n1, 'list ruleset')
    await load([...ROUTED, ...OF_NODES])
    assert.equal(runNft(n1, 'list ruleset'), first)
  })

  test('spare the addresses of nodes: for clients, the node itself and its pods', () => {
    for (const from of [client, n1]) for (const address of [n1.ip, n1.ip6]) assert.ok(reachesKernel(from, address))
    assert.ok(reachesKernel(pod, n2.ip))
  })

  test('spare a Service whose endpoint is such an address', () => {
    loadRules(
      n1,
      `table ip proxy {
        chain in { type nat hook prerouting priority dstnat; ip daddr 203.0.113.18 tcp dport 9 dnat to ${n2.ip}; }
        chain out { type nat hook postrouting priority srcnat; ct status dnat masquerade; }
      }`,
    )
    assert.ok(reachesKernel(client, '203.0.113.18'))
  })

  test('spare packets that a mark routes to the node itself, as for the Gateway of Cilium', () => {
    ipBatch(n1.ns, ['rule add fwmark 0x200 lookup 2004', 'route add local default dev lo table 2004'])
    loadRules(
      n1,
      `table ip envoy {
        chain in { type filter hook prerouting priority mangle; ip daddr 203.0.113.21 meta mark set 0x200; }
        chain serve { type filter hook input priority filter; meta mark 0x200 tcp dport 9 reject with tcp reset; }
      }`,
    )
    assert.ok(reachesKernel(client, '203.0.113.21'))
  })

  test('let kube-proxy refuse a port without ready pods', () => {
    const [ipv4 = '', ipv6 = ''] = ADDRESSES
    const rules = `ip daddr ${ipv4} tcp dport 9 reject with tcp reset; ip6 daddr ${ipv6} tcp dport 9 reject with tcp reset`
    loadRules(n1, `table inet empty { chain through { type filter hook forward priority filter; ${rules}; }; }`)
    for (const address of ADDRESSES) assert.ok(reachesKernel(client, address))
  })

  test('forget a range that the pools have lost, also the last one of its family', async () => {
    await load(ROUTED.slice(0, 1))
    assert.deepEqual(
      ADDRESSES.map((address) => answersPing(client, address)),
      [true, false],
    )
  })

  test('need --interface if the node’s route to the address leads out of another interface', async () => {
    ipBatch(n1.ns, [`route add ${ROUTED[0]} via 198.51.100.2`])
    assert.equal(answersPing(client, '203.0.113.19'), false)
    await load(ROUTED, '--interface', 'bond0.7', '--interface', 'eth0')
    assert.equal(answersPing(client, '203.0.113.20'), true)
  })
})
