/** Speakers beside VRFs, IPVS and a CPU limit. */
import assert from 'node:assert/strict'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { describe, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { startRouter } from '@clarion/lab/bgp/routers'
import { eventually } from '@clarion/lab/machine/eventually'
import type { Lifetime } from '@clarion/lab/machine/lifetime'
import { start } from '@clarion/lab/machine/processes'
import { ipBatch, succeeds } from '@clarion/lab/machine/run'
import { addClusterNetwork, type Host, type Lan, setSysctl } from '@clarion/lab/network/topology'
import { readExample } from '../handbook/example.ts'
import {
  ADDRESS,
  askLan,
  assertFailsOver,
  assertStays,
  openServers,
  PATIENCE_MS,
  pullCables,
  reachesByTcp,
  resource,
  runOn,
  untilOneAnswers,
} from './servers.ts'

const skipWithout = (command: string) => ({ skip: !succeeds(command, ['--version']) && `It needs ${command}.` })

const moveIntoVrf = ({ ns }: Host): void =>
  ipBatch(ns, ['link add red up type vrf table 10', 'link set eth0 master red', `address add ${ADDRESS}/32 dev red`])

const MEASURED_FOR_MS = 5_000
/** The guest counts CPU time in ticks of 10 ms, and 100m would be one tick in each period. */
const LOWEST_LIMIT_MILLICORES = 250
const cgroupOf = ({ name }: Host): string => `/sys/fs/cgroup/${name}`
const readCpuStat = (node: Host, key: string): number =>
  Number(new RegExp(`^${key} (\\d+)$`, 'm').exec(readFileSync(`${cgroupOf(node)}/cpu.stat`, 'utf8'))?.[1])

/** Holds both ends of a connection to port 179 in a VRF. Node cannot bind a socket to a device. */
const HOLD_SESSION = `import signal, socket, sys
vrf, local, remote = sys.argv[1:]
server, client = socket.socket(), socket.socket()
for end, address in (server, (remote, 179)), (client, (local, 0)):
    end.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, vrf.encode())
    end.bind(address)
server.listen()
client.connect((remote, 179))
print('connected')
signal.pause()`

describe('kernels of servers', { timeout: 800_000 }, () => {
  test('a card in a VRF answers if the advertisement names it', async (t) => {
    const advertisement = resource('L2Advertisement', { interfaces: ['eth0'] })
    await assertFailsOver(await openServers(t, { wire: moveIntoVrf, members: addClusterNetwork, advertisement }))
  })

  test('a router in a VRF gets a route from each node that it reaches', skipWithout('bird'), async (t) => {
    const advertisement = `---\n${readExample('docs/reference/bgp.md', 'vrf.yaml')}`
      .replace('peerAddress: 198.51.100.1', 'peerAddress: 192.0.2.10')
      .replace('ipAddressPools: [red]', 'ipAddressPools: [lan]')
    const { lan, lifetime } = await openServers(t, { wire: moveIntoVrf, members: addClusterNetwork, advertisement })
    const sessions = lan.nodes.map(
      ({ name, ip }) =>
        `protocol bgp ${name} { local as 64500; neighbor ${ip} as 64512; passive; ipv4 { import all; export none; }; }`,
    )
    const config = ['protocol device {}', 'protocol kernel { ipv4 { export all; }; }', ...sessions].join('\n')
    const router = await startRouter('bird', lan.client, config, lifetime)
    const untilRoutes = (count: number) =>
      eventually(
        `${count} routes, and TCP`,
        async () => router.paths(`${ADDRESS}/32`).length === count && reachesByTcp(lan),
        PATIENCE_MS,
      )
    await untilRoutes(2)
    const best = router.paths(`${ADDRESS}/32`)[0]?.nextHop
    pullCables(lan, lan.nodes.find(({ ip }) => ip === best)?.port ?? assert.fail(best))
    await untilRoutes(1)
  })

  test('a default gateway is that of the VRF', async (t) => {
    const peer = { myASN: 64_512, peerASN: 64_500, interface: 'gateway-ipv4', vrf: 'red' }
    const annotations = { 'clarion.dev/default-gateway': 'ipv4' }
    const advertisement = resource('BGPAdvertisement', {}) + resource('BGPPeer', peer, 'v1beta2', 'lan', annotations)
    function wire(node: Host) {
      moveIntoVrf(node)
      ipBatch(node.ns, ['route add default via 192.0.2.9 dev eth0 onlink'])
      if (node.name === 'n1') ipBatch(node.ns, ['route add default via 192.0.2.10 vrf red metric 100'])
    }
    const { lan, speakerOf } = await openServers(t, { wire, members: addClusterNetwork, advertisement })
    const refused = await speakerOf(lan.node('n1')).log.message('failed to connect to peer', { within: PATIENCE_MS })
    const undialled = await speakerOf(lan.node('n2')).log.message('peer not dialled', { within: PATIENCE_MS })
    assert.deepEqual(
      [refused.fields.peerAddress, refused.fields.reason, undialled.fields.reason],
      ['192.0.2.10', 'ConnectionRefused', 'NoGateway'],
    )
  })

  test("another program's session counts only in the peer's VRF", skipWithout('python3'), async (t) => {
    const peer = { myASN: 64_512, peerASN: 64_500, peerAddress: '192.0.2.10', vrf: 'red' }
    const advertisement = resource('BGPAdvertisement', {}) + resource('BGPPeer', peer, 'v1beta2')
    // The other session stays inside its node, and has the speaker's addresses. On n2 the kernel takes the router's address as the source.
    async function wire(node: Host, _: Lan, lifetime: Lifetime) {
      moveIntoVrf(node)
      const [vrf, local] = node.name === 'n1' ? ['blue', node.ip] : ['red', peer.peerAddress]
      const addresses = [local, peer.peerAddress].map((ip) => `address replace ${ip}/32 dev ${vrf}`)
      ipBatch(node.ns, ['link add blue up type vrf table 11', ...addresses])
      const program = { command: 'python3', args: ['-Suc', HOLD_SESSION, vrf, local, peer.peerAddress] }
      const { log } = start({ name: `other daemon ${node.name}`, host: node, ...program }, lifetime)
      await log.waitFor(({ text }) => text === 'connected', { what: 'its session', within: PATIENCE_MS })
    }
    const { lan, speakerOf } = await openServers(t, { wire, members: addClusterNetwork, advertisement })
    const failures = lan.nodes.map((node) => speakerOf(node).log.message('failed to connect to peer', { within: PATIENCE_MS }))
    const reasons = (await Promise.all(failures)).map(({ fields }) => fields.reason)
    assert.deepEqual(reasons, ['ConnectionRefused', 'SessionHeldByAnother'])
  })

  test('with IPVS all nodes answer until strictARP is set', skipWithout('ipvsadm'), async (t) => {
    const setArpIgnore = ({ ns }: Host, value: number) => setSysctl(ns, 'ipv4/conf/all/arp_ignore', value)
    const servers = await openServers(t, {
      wire(node) {
        ipBatch(node.ns, ['link add kube-ipvs0 type dummy', `address add ${ADDRESS}/32 dev kube-ipvs0`])
        runOn(node.ns, `ipvsadm -A -t ${ADDRESS}:80 -s rr; ipvsadm -a -t ${ADDRESS}:80 -r ${node.ip}:8080 -m`)
        setArpIgnore(node, 0)
      },
    })
    const { lan } = servers
    await eventually('answers of both nodes', async () => askLan(lan).length === 2, PATIENCE_MS)
    for (const node of lan.nodes) setArpIgnore(node, 1)
    ipBatch(lan.client.ns, ['neigh flush all'])
    assert.match(runOn((await untilOneAnswers(lan)).ns, 'ipvsadm -Lnc'), /:8080/)
    await assertFailsOver(servers)
  })

  // In a guest a speaker at rest needs many times the CPU that it needs on a server, and more on a busy machine. A limit below that need
  // starves it, so the limit follows the measured use.
  test('speakers with a tight CPU limit keep the address, and take it over', async (t) => {
    const servers = await openServers(t, {})
    const { nodes } = servers.lan
    writeFileSync('/sys/fs/cgroup/cgroup.subtree_control', '+cpu')
    await untilOneAnswers(servers.lan)
    for (const node of nodes) {
      mkdirSync(cgroupOf(node))
      writeFileSync(`${cgroupOf(node)}/cgroup.procs`, String(servers.speakerOf(node).pid))
    }
    await sleep(MEASURED_FOR_MS)
    const atRest = Math.max(...nodes.map((node) => readCpuStat(node, 'usage_usec'))) / MEASURED_FOR_MS
    const limit = Math.round(Math.max(LOWEST_LIMIT_MILLICORES, 2 * atRest))
    await assertStays(servers, () => {
      for (const node of nodes) writeFileSync(`${cgroupOf(node)}/cpu.max`, `${100 * limit} 100000`)
    })
    await assertFailsOver(servers)
    for (const node of nodes) assert.ok(readCpuStat(node, 'nr_periods') > 0)
    const throttled = nodes.map((node) => readCpuStat(node, 'nr_throttled')).join(' and ')
    console.log(`  figures: ${Math.round(atRest)}m at rest, limit ${limit}m, throttled ${throttled} times`)
  })
})
