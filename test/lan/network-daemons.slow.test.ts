/** Real daemons check and defend their addresses (RFC 5227): dhcpcd on n1 and on a printer, NetworkManager on n3. None may lose its own. */
import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { metallbObject } from '@clarion/lab/bgp/objects'
import { listIpv4Services, prepareCluster, waitForMembers, writeServices } from '@clarion/lab/cluster/announce-services'
import type { Programs } from '@clarion/lab/cluster/programs'
import { eventually } from '@clarion/lab/machine/eventually'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { type Lifetime, openLifetime } from '@clarion/lab/machine/lifetime'
import { freeze, judge, type Program, start } from '@clarion/lab/machine/processes'
import { ipBatch } from '@clarion/lab/machine/run'
import { faultsOf } from '@clarion/lab/network/faults'
import { whyNoLan } from '@clarion/lab/network/lane'
import { addRouter, type LanRouter } from '@clarion/lab/network/router'
import { buildLan, type Host, type Lan, setSysctl } from '@clarion/lab/network/topology'
import { hasAddress, startDhcpcd, startNetworkManager, whyNoDaemons } from './network-daemons.ts'
import { runDoctor } from './run-doctor.ts'

const GATEWAY = '192.0.2.1'
const SERVICES = listIpv4Services(6)
/** dhcpcd gives way at the second conflict within 10 s, and a speaker checks a conflict every 5 s. */
const WATCH_MS = 12_000
/** The speakers hear each other again after this time, and have room for their next probes. */
const CALM_MS = 4_000

const skip = whyNoLan() ?? whyNoDaemons() ?? false

describe('beside NetworkManager and dhcpcd', { skip, timeout: HUNG_AFTER_MS }, () => {
  const lifetime = openLifetime()
  let lan: Lan
  let router: LanRouter
  let printer: Host
  let programs: Programs
  let speakers: readonly Program[]
  let monitors: readonly Program[]
  let nmcli: (words: string) => string

  const speakerOf = (node: Host): Program => speakers[lan.nodes.indexOf(node)] ?? assert.fail(`${node.name} has no speaker`)
  const listOwners = (): readonly string[] => SERVICES.flat().flatMap((ip) => router.readNeighbours().get(ip) ?? [])

  function assertAddressesKept(): void {
    const changes = monitors.flatMap(({ log }) => log.lines.map(({ text }) => text))
    assert.deepEqual(
      changes.filter((text) => text.startsWith('Deleted')),
      [],
    )
    assert.deepEqual(
      [...lan.nodes, printer].filter((host) => !hasAddress(host)),
      [],
    )
  }

  function addServiceAt({ ip }: Host, annotations: object = {}): void {
    const items = [
      metallbObject('IPAddressPool', 'taken', { addresses: [`${ip}/32`] }, annotations),
      metallbObject('L2Advertisement', 'taken', { ipAddressPools: ['taken'] }),
    ]
    programs.write('taken.json', JSON.stringify({ apiVersion: 'v1', kind: 'List', items }))
    writeServices(programs, [...SERVICES, [ip]])
  }

  /** Resolves with the node that reports it. */
  const waitForConflict = ({ ip }: Host, nodes: readonly Host[]): Promise<Host> =>
    Promise.any(
      nodes.map(async (node) => {
        const { log } = speakerOf(node)
        await log.message('address conflict', { within: 30_000, since: log.mark() }, (fields) => fields.ip === ip)
        return node
      }),
    )

  before(async () => {
    lan = buildLan({ prefix: 'clarion-daemons', nodes: 3, lifetime })
    router = addRouter(lan, lifetime)
    printer = lan.watcher
    const withDhcpcd = [lan.node('n1'), printer]
    await Promise.all(withDhcpcd.map((host) => startDhcpcd(host, GATEWAY, lifetime)))
    nmcli = await startNetworkManager(lan.node('n3'), GATEWAY, lifetime)
    monitors = withDhcpcd.map((host) =>
      start({ name: 'addresses', host, command: 'ip', args: ['-4', 'monitor', 'address'] }, lifetime),
    )
    programs = prepareCluster(lan.nodes, lifetime)
    speakers = lan.nodes.map((node) => programs.speaker(node))
    await waitForMembers(speakers)
    writeServices(programs, SERVICES)
    await eventually('all IPs to be announced', async () => listOwners().length === SERVICES.length)
  })
  after(() => lifetime.end())

  test('a node has its address after each restart of its network, also while its speaker stalls', async () => {
    const node = lan.node('n3')
    for (const stalls of [true, false, true, false]) {
      await sleep(CALM_MS)
      const thaw = stalls ? freeze(speakerOf(node)) : undefined
      try {
        for (const words of stalls ? ['connection up lan'] : ['networking off', 'networking on']) nmcli(words)
        await eventually('n3 to have its address', async () => hasAddress(node), 15_000)
      } finally {
        thaw?.()
      }
    }
    assertAddressesKept()
  })

  test('nodes keep their addresses through failovers, and through a filter of heartbeats', async () => {
    const faults = faultsOf(lan)
    for (const node of lan.nodes) {
      await sleep(CALM_MS)
      const mend = faults.cutUplink(node)
      await eventually(`the IPs to leave ${node.name}`, async () => !listOwners().includes(node.mac))
      mend()
    }
    faults.filter(0x88b5)
    await sleep(WATCH_MS)
    faults.mendAll()
    assertAddressesKept()
  })

  test('a node keeps the address that a Service shares, when doctor tests it', async () => {
    const node = lan.node('n1')
    await sleep(CALM_MS)
    addServiceAt(node)
    await sleep(WATCH_MS)
    assert.match(await runDoctor(lan.client, programs, lifetime), RegExp(`arp +.*${node.ip}`))
    assertAddressesKept()
  })

  test('with the policy yield a host keeps its address, also through doctor and a failover', async () => {
    addServiceAt(printer, { 'clarion.dev/conflict': 'yield' })
    const holder = await waitForConflict(printer, lan.nodes)
    await Promise.all([runDoctor(lan.client, programs, lifetime), sleep(WATCH_MS)])
    assertAddressesKept()
    faultsOf(lan).cutUplink(holder)
    await waitForConflict(
      printer,
      lan.nodes.filter((node) => node !== holder),
    )
    await sleep(WATCH_MS)
    assertAddressesKept()
    const { output } = judge(lan.client, 'arping', ['-r', '-i', 'eth0', '-c', '2', printer.ip])
    assert.deepEqual(new Set(output.trim().split('\n')), new Set([printer.mac]))
  })
})

/** The nodes lose their IPv4 addresses, and the watcher becomes their gateway. Resolves when it has answered each speaker. */
async function startWithoutAddresses(lan: Lan, lifetime: Lifetime): Promise<void> {
  const gateway = lan.watcher
  for (const name of ['all', 'eth0']) setSysctl(gateway.ns, `ipv4/conf/${name}/rp_filter`, 0)
  const script = `exec tcpdump -Z root --immediate-mode -lenpi eth0 'arp src ${gateway.ip} and not arp dst net 192.0.2' 2>&1`
  const answers = start({ name: 'tcpdump', host: gateway, command: 'sh', args: ['-c', script] }, lifetime).log
  await answers.waitFor(({ text }) => text.includes('listening on'), { what: 'its start', within: 30_000 })
  for (const { ns, ip } of lan.nodes)
    ipBatch(ns, [`address delete ${ip}/24 dev eth0`, 'route add 192.0.2.0/24 dev eth0', `route add default via ${gateway.ip}`])

  const nodes = lan.nodes.map((node) => ({ ...node, ip: node.ip6 })) // They gossip over IPv6.
  const programs = prepareCluster(nodes, lifetime)
  writeServices(programs, SERVICES)
  await waitForMembers(nodes.map((node) => programs.speaker(node)))
  for (const { name, mac } of nodes)
    await answers.waitFor(({ text }) => text.includes(`> ${mac}`), { what: `an answer to ${name}`, within: 30_000 })
}

describe('the gateway of nodes without an address', { skip, timeout: HUNG_AFTER_MS }, () => {
  test('keeps its own with dhcpcd when the speakers start, and when it restarts during a failover', async (t) => {
    const lifetime = openLifetime()
    t.after(() => lifetime.end())
    const lan = buildLan({ prefix: 'clarion-gateway', nodes: 2, lifetime })
    const dhcpcd = await startDhcpcd(lan.watcher, GATEWAY, lifetime)
    await startWithoutAddresses(lan, lifetime)
    await sleep(CALM_MS) // Their next probes must do no harm either.

    assert.doesNotMatch(dhcpcd.log.lines.map(({ text }) => text).join('\n'), /claims/)

    await dhcpcd.kill()
    const restarted = startDhcpcd(lan.watcher, GATEWAY, lifetime)
    faultsOf(lan).cutUplink(lan.node('n1'))
    await restarted
    assert.ok(hasAddress(lan.watcher))
  })

  test('keeps its own when NetworkManager reconnects, while the last speaker asks twice a second', async (t) => {
    const lifetime = openLifetime()
    t.after(() => lifetime.end())
    const lan = buildLan({ prefix: 'clarion-gateway', nodes: 2, lifetime })
    const nmcli = await startNetworkManager(lan.watcher, GATEWAY, lifetime)
    await startWithoutAddresses(lan, lifetime)
    faultsOf(lan).cutUplink(lan.node('n1'))

    for (let round = 0; round < 5; round++) {
      nmcli('connection up lan')
      await eventually('the gateway to have its address', async () => hasAddress(lan.watcher), 15_000)
    }
  })
})
