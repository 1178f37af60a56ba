/** Networks whose traps only a real kernel has: spare cards, devices that come and go, node addresses without Ethernet, isolated ports. */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { describe, type TestContext, test } from 'node:test'
import { clusterManifests } from '@clarion/lab/cluster/manifests'
import { DIST, openPrograms } from '@clarion/lab/cluster/programs'
import { eventually } from '@clarion/lab/machine/eventually'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { openLifetime } from '@clarion/lab/machine/lifetime'
import { judge, type Program } from '@clarion/lab/machine/processes'
import { ipBatch, run } from '@clarion/lab/machine/run'
import { whyNoLan } from '@clarion/lab/network/lane'
import { addClusterNetwork, buildLan, DOCUMENTATION, type Host, type Lan, setSysctl } from '@clarion/lab/network/topology'

const ADDRESSES = ['192.0.2.128', '2001:db8:1:0:8000::']
const PATIENCE = { within: 40_000 }

/** Starts a cluster with a dual-stack Service. `wire` changes the LAN first, and returns the nodes with their gossip addresses. */
async function openCluster(t: TestContext, count: number, wire = (lan: Lan): readonly Host[] => lan.nodes) {
  const lifetime = openLifetime()
  t.after(() => lifetime.end())
  const lan = buildLan({ prefix: 'clarion-nets', nodes: count, lifetime })
  const nodes = wire(lan)
  const programs = openPrograms(lifetime)
  const manifests = clusterManifests({
    nodes,
    addresses: DOCUMENTATION.pools,
    secret: btoa('0123456789abcdef'),
    isDualStack: true,
  })
  for (const [name, text] of manifests) programs.write(name, text)
  programs.controller({ ns: lan.switchNs })
  const speakers = new Map(nodes.map((node) => [node.name, programs.speaker(node)]))
  await Promise.all(speakers.values().map(({ log }) => log.message('joined', PATIENCE)))
  return { lan, folder: programs.folder, speakerOf: ({ name }: Host): Program => speakers.get(name) ?? assert.fail(name) }
}

/** Returns the node at whose eth0 a client without a cache reaches the address. */
function findReached({ client, nodes }: Lan, address: string): Host | undefined {
  run('ip', ['-n', client.ns, 'neigh', 'flush', 'all'])
  if (judge(client, 'ping', ['-c', '1', '-W', '1', address]).code !== 0) return undefined
  const entry = run('ip', ['-n', client.ns, 'neigh', 'show', address])
  return nodes.find(({ mac }) => entry.includes(mac))
}

const untilReachedAt = (lan: Lan, nodes: readonly Host[]): Promise<unknown> =>
  eventually(`both families to be reached at ${nodes.map(({ name }) => name).join(' or ')}`, async () =>
    ADDRESSES.map((address) => findReached(lan, address)).every((node) => node !== undefined && nodes.includes(node)),
  )

/** Gives the node a new eth0, with a higher index than all of its links. */
function addCard({ switchNs }: Lan, { name, ns, mac, ip, ip6 }: Host): void {
  ipBatch(switchNs, [`link add new-${name} up master br0 type veth peer name eth0 netns ${ns}`])
  ipBatch(ns, [`link set eth0 address ${mac} up`, `address add ${ip}/24 dev eth0`, `address add ${ip6}/64 dev eth0 nodad`])
}

describe('speakers on unusual networks', { skip: whyNoLan() ?? false, timeout: HUNG_AFTER_MS }, () => {
  test('the card with the node’s address answers, not an older spare one on which rp_filter drops the clients', async (t) => {
    const { lan } = await openCluster(t, 1, (lan) => {
      const node = lan.node('n1')
      ipBatch(node.ns, ['link set eth0 down', 'address flush dev eth0', 'link set eth0 name eno1 address 02:00:00:00:01:11 up'])
      addCard(lan, node)
      setSysctl(node.ns, 'ipv4/conf/all/rp_filter', 2)
      return lan.nodes
    })
    await untilReachedAt(lan, lan.nodes)
  })

  test('of two cards in one subnet the one with the route answers, and another node when that card has lost its cable', async (t) => {
    const { lan } = await openCluster(t, 2, (lan) => {
      for (const [i, node] of lan.nodes.entries()) {
        const second = [
          `address add 192.0.2.2${i}/24 dev eno1 metric 600`,
          `address add 2001:db8:1::2${i}/64 dev eno1 metric 600 nodad`,
        ]
        ipBatch(node.ns, [
          'link set eth0 down',
          'address flush dev eth0',
          `link set eth0 name eno1 address 02:00:00:00:01:1${i} up`,
          ...second,
        ])
        addCard(lan, node)
        setSysctl(node.ns, 'ipv4/conf/all/rp_filter', 1)
      }
      return lan.nodes
    })
    await untilReachedAt(lan, lan.nodes)
    const owner = findReached(lan, '192.0.2.128') ?? assert.fail('no owner')
    ipBatch(lan.switchNs, [`link set new-${owner.name} down`])
    await untilReachedAt(
      lan,
      lan.nodes.filter((node) => node !== owner),
    )
  })

  test('doctor reports a card without an address that drops the clients, and its remedy lets them pass', async (t) => {
    const { lan, folder } = await openCluster(t, 1, (lan) => {
      const members = addClusterNetwork(lan)
      const { ns } = lan.node('n1')
      // The client is also the router of the cluster network, so the node's replies leave by eth1.
      ipBatch(lan.switchNs, [`link add q-c up master br1 type veth peer name eth1 netns ${lan.client.ns}`])
      ipBatch(lan.client.ns, ['address add 198.51.100.10/24 dev eth1', 'link set eth1 up'])
      for (const name of ['all', 'eth1']) setSysctl(lan.client.ns, `ipv4/conf/${name}/rp_filter`, 0)
      ipBatch(ns, ['address del 192.0.2.11/24 dev eth0', 'route add default via 198.51.100.10'])
      setSysctl(ns, 'ipv4/conf/all/rp_filter', 2)
      return members
    })
    const node = lan.node('n1')
    const isAnswered = async () => judge(lan.client, 'arping', ['-c', '1', '-i', 'eth0', '192.0.2.128']).code === 0
    await eventually('an answer for the address', isAnswered)
    assert.equal(findReached(lan, '192.0.2.128'), undefined)
    const { output } = judge(node, process.execPath, [join(DIST, 'clarion.mjs'), 'doctor', '--cluster', `folder:${folder}`])
    const settings = /WARNING +rp-filter +eth0 has no IPv4 address.*\n.* sysctl (.*)/.exec(output)?.[1] ?? assert.fail(output)
    for (const [name = '', value] of settings.split(' ').map((setting) => setting.split('=')))
      setSysctl(node.ns, name.replace('net.', '').replaceAll('.', '/'), Number(value))
    await untilReachedAt(lan, [node])
  })

  test('a speaker answers on a card that was made anew, and stops quickly with the sockets of 30 more links', async (t) => {
    const { lan, speakerOf } = await openCluster(t, 1)
    const node = lan.node('n1')
    await untilReachedAt(lan, [node])
    ipBatch(node.ns, ['link del eth0', ...Array.from({ length: 30 }, (_, i) => `link add lan${i} up type bridge`)])
    addCard(lan, node)
    await untilReachedAt(lan, [node])
    assert.ok(judge(node, 'cat', ['/proc/net/packet']).output.split('\n').length > 120, 'the links have sockets')
    assert.equal(await speakerOf(node).stop(2_000), 'ended with code 0')
  })

  test('with node addresses on a link without Ethernet, a node that loses its routes gives up its addresses', async (t) => {
    const routedOf = ({ ip }: Host) => ip.replace('192.0.2', '198.51.100')
    const { lan, speakerOf } = await openCluster(t, 3, ({ nodes }) =>
      nodes.map((node) => {
        const routes = nodes.filter((other) => other !== node).map((other) => `route add ${routedOf(other)} via ${other.ip}`)
        ipBatch(node.ns, [`address add ${routedOf(node)}/32 dev lo`, ...routes])
        return { ...node, ip: routedOf(node) }
      }),
    )
    await untilReachedAt(lan, lan.nodes)
    const errors = lan.nodes.flatMap((node) => speakerOf(node).log.lines.filter(({ fields }) => fields.level === 'error'))
    assert.deepEqual(errors, [])
    const holder = findReached(lan, '192.0.2.128') ?? assert.fail('no node answers')
    ipBatch(holder.ns, ['route flush root 198.51.100.0/24'])
    await untilReachedAt(
      lan,
      lan.nodes.filter((node) => node !== holder),
    )
  })

  test('speaker and doctor report a switch that isolates the ports of the nodes', async (t) => {
    const { lan, folder, speakerOf } = await openCluster(t, 2, (lan) => {
      ipBatch(
        lan.switchNs,
        lan.nodes.map(({ port }) => `link set ${port} type bridge_slave isolated on`),
      )
      return addClusterNetwork(lan)
    })
    const node = lan.node('n1')
    await untilReachedAt(lan, lan.nodes)
    await speakerOf(node).log.waitFor(({ text }) => text.includes('HeartbeatsNotHeard'), { what: 'the report', ...PATIENCE })
    const { output } = judge(node, process.execPath, [join(DIST, 'clarion.mjs'), 'doctor', '--cluster', `folder:${folder}`])
    assert.match(
      output,
      /PROBLEM +heartbeats +n1: no heartbeats \(HeartbeatsNotHeard\): .* of n2 on eth0.*\n.*isolates the ports/,
    )
  })
})
