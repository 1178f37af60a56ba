/**
 * Clients with a wrong entry for an address are corrected, in both families: after an event, from time to time, and when another speaker
 * notices it.
 */
import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { setTimeout as pause } from 'node:timers/promises'
import { type LanCluster, openLanCluster } from '@clarion/lab/cluster/lan-cluster'
import { IPV6_MANIFESTS } from '@clarion/lab/cluster/manifests'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { type Lifetime, openLifetime } from '@clarion/lab/machine/lifetime'
import { run } from '@clarion/lab/machine/run'
import { whyNoLan } from '@clarion/lab/network/lane'
import type { Host } from '@clarion/lab/network/topology'

const SIX = '2001:db8:1:0:8000::'
const READY_MS = 20_000
const WRONG = '02:00:00:00:00:99'
/** All five rounds of a takeover, and a second in which Linux takes no ARP update. */
const ROUNDS_MS = 6_000

async function open(lifetime: Lifetime, prefix: string, nodes: number, every: number): Promise<LanCluster> {
  const cluster = await openLanCluster({ prefix, nodes, lifetime, flags: [`--announce-every=${every}`] })
  cluster.programs.write('six.yaml', IPV6_MANIFESTS)
  await cluster.announced(SIX)
  return cluster
}

const neighbour = ({ client }: LanCluster['lan'], address: string) => run('ip', ['-n', client.ns, 'neigh', 'show', address])

/** The client has a permanent entry with an unknown MAC. */
function mislead({ client }: LanCluster['lan'], ...addresses: readonly string[]) {
  for (const address of addresses)
    run('ip', ['-n', client.ns, 'neigh', 'replace', address, 'lladdr', WRONG, 'dev', 'eth0', 'nud', 'reachable'])
}

/** The client never sends requests: it learns only from announcements. */
async function isToldOf(lan: LanCluster['lan'], address: string, mac: string, within: number) {
  const until = performance.now() + within
  while (!neighbour(lan, address).includes(mac) && performance.now() < until) await pause(20)
  assert.match(neighbour(lan, address), new RegExp(mac), `${address} within ${within} ms`)
}

describe('a single speaker announces again', { skip: whyNoLan() ?? false, timeout: HUNG_AFTER_MS }, () => {
  const lifetime = openLifetime()
  let cluster: LanCluster
  let [node]: readonly Host[] = []
  const both = () => [cluster.address, SIX]
  const areTold = (mac: string, within: number) =>
    Promise.all(both().map((address) => isToldOf(cluster.lan, address, mac, within)))

  before(async () => {
    cluster = await open(lifetime, 'clarion-again', 1, 0)
    ;[node] = cluster.lan.nodes
    await pause(ROUNDS_MS)
  })
  after(() => lifetime.end())

  test('when its carrier is back', async () => {
    assert.ok(node !== undefined)
    cluster.faults.pullCable(node)
    await pause(1_000)
    mislead(cluster.lan, ...both())
    cluster.faults.plugCable(node)
    await areTold(node.mac, ROUNDS_MS)
  })
  test('when its card has another MAC', async () => {
    assert.ok(node !== undefined)
    await pause(ROUNDS_MS)
    mislead(cluster.lan, ...both())
    run('ip', ['-n', node.ns, 'link', 'set', 'eth0', 'address', '02:00:00:00:00:77'])
    await areTold('02:00:00:00:00:77', ROUNDS_MS)
    run('ip', ['-n', node.ns, 'link', 'set', 'eth0', 'address', node.mac])
  })
  test('when its link is renamed while it is up', async () => {
    assert.ok(node !== undefined)
    await pause(ROUNDS_MS)
    mislead(cluster.lan, ...both())
    run('ip', ['-n', node.ns, 'link', 'set', 'eth0', 'name', 'lan0'])
    await areTold(node.mac, ROUNDS_MS)
    run('ip', ['-n', node.ns, 'link', 'set', 'lan0', 'name', 'eth0'])
  })
  test('when frames arrive after the link was silent, although its carrier stayed', async () => {
    assert.ok(node !== undefined)
    await pause(ROUNDS_MS)
    const mend = cluster.faults.cutUplink(node)
    await pause(3_000)
    mislead(cluster.lan, ...both())
    mend()
    run('ip', ['netns', 'exec', cluster.lan.watcher.ns, 'ping', '-c', '1', '-W', '1', node.ip])
    await areTold(node.mac, ROUNDS_MS)
  })
})

describe('of three speakers', { skip: whyNoLan() ?? false, timeout: HUNG_AFTER_MS }, () => {
  const lifetime = openLifetime()
  let cluster: LanCluster
  const both = () => [cluster.address, SIX]

  /** The MAC that the client gets for a new request. */
  function owner(address: string): Host {
    const { client, nodes } = cluster.lan
    run('ip', ['-n', client.ns, 'neigh', 'flush', 'all'])
    run('ip', ['netns', 'exec', client.ns, 'ping', '-c', '2', '-i', '0.2', '-W', '1', address])
    const found = nodes.find(({ mac }) => neighbour(cluster.lan, address).includes(mac))
    assert.ok(found !== undefined, neighbour(cluster.lan, address))
    return found
  }

  before(async () => {
    cluster = await open(lifetime, 'clarion-verify', 3, 2)
  })
  after(() => lifetime.end())

  test('the owner announces again from time to time', async () => {
    await pause(ROUNDS_MS)
    const owners = both().map((address) => [address, owner(address)] as const)
    mislead(cluster.lan, ...both())
    await Promise.all(owners.map(([address, { mac }]) => isToldOf(cluster.lan, address, mac, ROUNDS_MS)))
  })

  for (const family of ['IPv4', 'IPv6'])
    test(`a speaker without a part in a takeover checks the address, and reports a wrong answer: ${family}`, async () => {
      const { lan, faults } = cluster
      const address = family === 'IPv4' ? cluster.address : SIX
      const last = owner(address)
      const flags = family === 'IPv4' ? [] : ['nodad']
      const length = family === 'IPv4' ? 32 : 128
      const change = (what: string) =>
        run('ip', [
          '-n',
          lan.watcher.ns,
          'address',
          what,
          `${address}/${length}`,
          'dev',
          'eth0',
          ...(what === 'add' ? flags : []),
        ])
      change('add')
      const others = lan.nodes.filter((node) => node !== last)
      const marks = new Map(others.map((node) => [node, cluster.speaker(node).log.mark()]))
      faults.pullCable(last)
      const said = (node: Host, times: number) =>
        cluster
          .speaker(node)
          .log.message(
            'announcement ignored',
            { within: READY_MS, since: marks.get(node) ?? 0 },
            (f) => f.ip === address && f.times === times,
          )
      const [first, third] = await Promise.all([1, 3].map((times) => Promise.any(others.map((node) => said(node, times)))))
      assert.equal(first?.fields.mac, lan.watcher.mac)
      const holder = lan.node(String(third?.fields.holder))
      assert.ok(holder !== last)
      // The holder has the report from the other one.
      const heard = await said(holder, 3)
      assert.deepEqual([heard.fields.holder, heard.fields.mac], [holder.name, lan.watcher.mac])
      change('del')
      faults.plugCable(last)
      await cluster
        .speaker(holder)
        .log.message('heartbeats of a node are back', { within: READY_MS, since: marks.get(holder) ?? 0 })
    })
})
