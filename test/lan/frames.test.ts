/** What speakers and doctor send during a start, a conflict, a failover and a filter of heartbeats, compared with docs/reference/frames.md. */
import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { DUAL_STACK, prepareCluster, waitForMembers, writeServices } from '@clarion/lab/cluster/announce-services'
import { eventually } from '@clarion/lab/machine/eventually'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { openLifetime } from '@clarion/lab/machine/lifetime'
import { type Program, start } from '@clarion/lab/machine/processes'
import { ipBatch, run } from '@clarion/lab/machine/run'
import { faultsOf } from '@clarion/lab/network/faults'
import { whyNoLan } from '@clarion/lab/network/lane'
import { addRouter } from '@clarion/lab/network/router'
import { buildLan, type Host, type Lan, setSysctl } from '@clarion/lab/network/topology'
import { type Frame, parseFrame, readRows } from './frames-table.ts'
import { runDoctor } from './run-doctor.ts'

const [IPV4, IPV6] = DUAL_STACK
const CONTESTED = '192.0.2.129'
const ROUTER_MAC = '02:00:00:00:00:01'
const PATIENCE = { within: 60_000 }
/** A plain LAN without BGP, where all nodes have addresses, needs none of these. So they excuse no frame here. */
const ELSEWHERE = [
  'check without an address',
  'probe of the gateway without an address',
  'probe behind a cache',
  'BGP',
  'BFD',
  'discovery of a peer',
]
/** These depend on whether a greeting or an answer comes first. */
const UNCERTAIN = ['IPv6 update for EVPN', 'search for proxy ARP']

const NAMES: readonly (readonly [name: string, ips: RegExp])[] = [
  ['Service', /^192\.0\.2\.12[89]$|:8000:/],
  ['gateway', /^(192\.0\.2\.|fe80::)1$/],
  ['node', /^(192|2001|fe80).*[.:]1[123]$/],
  ['doctor', /^(192|2001|fe80).*[.:]9$/],
  ['host', /^(192|2001|fe80)/],
]
const nameOf = (ip: string): string => NAMES.find(([, ips]) => ips.test(ip))?.[0] ?? ip

/** A TCP connection counts by its first segment. Kernels answer pings and closed ports. */
const KERNEL_LINES = /Flags \[(?!S\])|echo reply|unreachable/
/** Kernels also answer for their own addresses, and resolve the machines that they send to. */
const KERNEL_FRAMES =
  /^((ARP reply|NA),(node|doctor)|(ARP request|NS),\w+,doctor|ARP request,doctor,node,all|(NS|MLD report),doctor)/

/** No kernel sends any of these, so all of them must have the priority. */
const URGENT = {
  heartbeats: 'ether type 0x88b5',
  ARP: `arp saddr ip { 0.0.0.0, ${IPV4}, ${CONTESTED} }`,
  NDP: 'ip6 daddr ff02::1 icmpv6 type nd-neighbor-advert',
  gossip: 'udp dport 7946',
}

const nft = ({ ns }: Host, script: string): string => run('ip', ['netns', 'exec', ns, 'nft', '-f', '-'], script)

function countPriorities(node: Host): void {
  const rules = Object.entries(URGENT).flatMap(([name, match]) => [
    `${match} meta priority 0:6 counter comment "urgent ${name}"`,
    `${match} meta priority != 0:6 counter comment "ordinary ${name}"`,
  ])
  nft(node, `table netdev sent { chain out { type filter hook egress device eth0 priority 0; ${rules.join('; ')}; }; }`)
}

describe('the frames on a plain LAN', { skip: whyNoLan() ?? false, timeout: HUNG_AFTER_MS }, () => {
  const lifetime = openLifetime()
  const rows = readRows().filter(({ purpose }) => !ELSEWHERE.includes(purpose))
  let lan: Lan
  let capture: Program

  function listFrames(since = 0): readonly Frame[] {
    const machines = [...lan.nodes, lan.watcher, lan.client, { mac: ROUTER_MAC, ip: '192.0.2.1' }]
    const others = [ROUTER_MAC, lan.client.mac]
    return capture.log.lines
      .slice(since)
      .filter(({ text }) => !['\t', ...others].some((start) => text.startsWith(start)) && !KERNEL_LINES.test(text))
      .map(({ text }) => parseFrame(text, nameOf, machines))
      .filter((frame) => !KERNEL_FRAMES.test(frame.join()))
  }

  const waitForFrame = (wanted: string, since = capture.log.mark()): Promise<unknown> =>
    eventually(wanted, async () => listFrames(since).some((frame) => frame.join() === wanted), PATIENCE.within)

  before(async () => {
    lan = buildLan({ prefix: 'clarion-frames', nodes: 3, lifetime })
    const router = addRouter(lan, lifetime)
    ipBatch(router.ns, [`link set eth0 address ${ROUTER_MAC}`])
    ipBatch(lan.client.ns, [`address add ${CONTESTED}/24 dev eth0`])
    for (const { ns } of [...lan.nodes, lan.watcher]) setSysctl(ns, 'ipv6/conf/eth0/accept_ra', 0)
    for (const node of lan.nodes) countPriorities(node)
    const args = ['-tenl', '--immediate-mode', '-s', '128', '-i', 'br0']
    capture = start({ name: 'tcpdump', host: { ns: lan.switchNs }, command: 'tcpdump', args }, lifetime)
    await capture.complaints.waitFor(({ text }) => text.includes('listening'), { what: 'its start', ...PATIENCE })

    const programs = prepareCluster(lan.nodes, lifetime)
    const speakers = lan.nodes.map((node) => programs.speaker(node))
    await waitForMembers(speakers)
    writeServices(programs, [DUAL_STACK, [CONTESTED]])
    await Promise.any(speakers.map(({ log }) => log.message('address conflict', PATIENCE)))
    const findOwner = (): Host | undefined => lan.nodes.find(({ mac }) => mac === router.readNeighbours().get(IPV6))
    await eventually('an owner', async () => findOwner() !== undefined)
    await runDoctor(lan.watcher, programs, lifetime)

    const faults = faultsOf(lan)
    const owner = findOwner() ?? assert.fail('the router has forgotten the owner')
    const mend = faults.cutUplink(owner)
    await eventually('a failover', async () => findOwner() !== owner)
    await waitForFrame('NS,node,Service,all') // The takeover is checked.
    mend()
    faults.filter(0x88b5)
    await waitForFrame('ARP request,0.0.0.0,Service,all')
    faults.mendAll()
    await Promise.all(speakers.map((speaker) => speaker.stop()))
    await capture.stop()
  })
  after(() => lifetime.end())

  test('the reference lists each frame', () => {
    const unlisted = listFrames().filter((frame) => !rows.some((row) => row.covers(frame)))
    assert.deepEqual([...new Set(unlisted.map(String))], [])
  })

  test('each of its rows was sent', () => {
    const frames = listFrames()
    const unseen = rows.filter((row) => !UNCERTAIN.includes(row.purpose) && !frames.some(row.covers))
    assert.deepEqual(
      unseen.map(({ purpose }) => purpose),
      [],
    )
  })

  test('heartbeats, ARP, NDP and gossip’s datagrams leave with priority 6', () => {
    const counters = lan.nodes.map((node) => nft(node, 'list table netdev sent')).join('')
    const counted = Array.from(counters.matchAll(/packets [1-9].* comment "(.*)"/g), ([, name]) => name)
    assert.deepEqual(new Set(counted), new Set(Object.keys(URGENT).map((name) => `urgent ${name}`)))
  })
})
