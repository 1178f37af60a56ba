/** The command line beside real programs on a folder: its output matches their actions. */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { parseIp } from '@clarion/inet'
import { electionOrder } from '@clarion/lab/cluster/election'
import { clusterManifests, SPEAKER_LABELS, WEB } from '@clarion/lab/cluster/manifests'
import { openPrograms, type Programs } from '@clarion/lab/cluster/programs'
import { eventually } from '@clarion/lab/machine/eventually'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { type Lifetime, openLifetime } from '@clarion/lab/machine/lifetime'
import { judge, nodeProgram, type Program } from '@clarion/lab/machine/processes'
import { run } from '@clarion/lab/machine/run'
import { faultsOf } from '@clarion/lab/network/faults'
import { whyNoLan } from '@clarion/lab/network/lane'
import { buildLan, type Host, type Lan } from '@clarion/lab/network/topology'

const CLARION = join(import.meta.dirname, '..', '..', 'dist', 'clarion.mjs')
const READY_MS = 15_000
const ADDRESS = '192.0.2.128'

describe('clarion, on a folder with a controller and two speakers', { skip: whyNoLan() ?? false, timeout: HUNG_AFTER_MS }, () => {
  let lifetime: Lifetime
  let lan: Lan
  let programs: Programs
  const speakers = new Map<string, Program>()
  const owner = (): Host => electionOrder(lan, ADDRESS)[0] ?? lan.node('n1')
  const heir = (): Host => electionOrder(lan, ADDRESS)[1] ?? lan.node('n2')
  /** Its output on a node, in that node's network. */
  const clarion = (host: Host, ...words: readonly string[]) => {
    const own = ['--cluster', `folder:${programs.folder}`, '--speaker-labels', SPEAKER_LABELS]
    const { command, args } = nodeProgram(CLARION, [...words, ...own])
    return judge(host, command, args)
  }

  before(async () => {
    lifetime = openLifetime()
    lan = buildLan({ prefix: 'clarion-cli', nodes: 2, lifetime })
    programs = openPrograms(lifetime)
    const secret = 'two-and-twenty-letters'
    for (const [name, text] of clusterManifests({ nodes: lan.nodes, addresses: [`${ADDRESS}/25`], secret }))
      programs.write(name, text)
    const controller = programs.controller({ ns: lan.switchNs })
    await controller.log.message('ip allocated', { within: READY_MS }, ({ service }) => service === WEB)
    for (const node of lan.nodes) {
      const speaker = programs.speaker(node, ['--failover-return-after=1'])
      speakers.set(node.name, speaker)
      await speaker.log.message('joined', { within: READY_MS })
    }
    // Answering links are reported once a second.
    const told = new RegExp(`${ADDRESS} +${WEB} +${owner().name} +eth0`)
    await eventually('the owner says so', async () => told.test(clarion(heir(), 'owners').output), READY_MS)
  })
  after(() => lifetime.end())

  test('explains which node answers for a Service, since when and why, from its speaker', () => {
    const { output, code } = clarion(owner(), 'explain', 'service', WEB)
    assert.equal(code, 0, output)
    assert.match(output, new RegExp(`keeps ${ADDRESS} of pool lan`))
    assert.match(
      output,
      new RegExp(`as the speakers reported at .*\\n {2}${owner().name} has announced ${ADDRESS} on eth0 with ARP for \\d+s`),
    )
    assert.match(output, new RegExp(`1 +${owner().name} +announces it`))
    assert.match(output, new RegExp(`2 +${heir().name} +standby`))
  })

  test('names the same node without a reachable speaker, by its status', () => {
    const { output, code } = clarion(lan.client, 'explain', 'service', WEB)
    assert.equal(code, 0, output)
    assert.match(
      output,
      new RegExp(`as ServiceL2Status objects reported at .*\\n {2}${owner().name} announces ${ADDRESS} on eth0 with ARP[,\\n]`),
    )
    assert.match(output, /127\.0\.0\.1:17472 did not answer: no speaker listens there/)
  })

  test('owners and pools of the folder', () => {
    const { output } = clarion(owner(), 'owners')
    assert.match(output, new RegExp(`${ADDRESS} +${WEB} +${owner().name} +eth0 +\\d+s +(Vacant|BetterCandidate)`))
    assert.match(clarion(owner(), 'pools').output, /lan +ipv4 +128 +2 +0 +0 +0 +126 +#\.{9} 1% +yes +all/)
  })

  test('doctor sends ARP requests, and finds a second answering machine', () => {
    const well = clarion(heir(), 'doctor', '-owide', ADDRESS)
    assert.match(well.output, new RegExp(`ok +arp +${ADDRESS} is answered by ${owner().mac} on eth0\n`))
    assert.match(well.output, /ok +gossip-port +2 of 2 accept TCP on 7946 from here/)
    assert.match(well.output, /ok +strict-arp +kube-proxy does not run ipvs here/)
    assert.match(well.output, new RegExp(`ok +icmp +${ADDRESS} answers ICMP echo\\n`))
    assert.match(well.output, new RegExp(`ok +route +${ADDRESS} answers ICMP echo by the kernel’s routing\\n`))
    for (const [check, message] of [
      ['packet-socket', 'packet sockets can be opened'],
      ['netlink', 'interfaces can be listed and watched'],
    ])
      assert.match(well.output, new RegExp(`ok +${check} +${message}\\n`))
    assert.deepEqual(
      [well.code, /\S+ was not tested, because a folder has no proxy\..*\n$/m.test(well.output)],
      [0, true],
      well.output,
    )
    run('ip', ['-n', lan.client.ns, 'address', 'add', `${ADDRESS}/32`, 'dev', 'eth0'])
    const ill = clarion(heir(), 'doctor', '-owide', ADDRESS)
    const atHome = clarion(owner(), 'doctor', '-owide', ADDRESS)
    run('ip', ['-n', lan.client.ns, 'address', 'del', `${ADDRESS}/32`, 'dev', 'eth0'])
    assert.match(ill.output, new RegExp(`PROBLEM +arp +${ADDRESS} is answered by \\S+ and \\S+ on eth0\n +Fix: `))
    assert.match(atHome.output, new RegExp(`PROBLEM +arp +${ADDRESS} is answered by this node and ${lan.client.mac} on eth0`))
    assert.deepEqual([ill.code, atHome.code], [1, 1])
    assert.match(clarion(owner(), 'doctor', '-owide', ADDRESS).output, /is answered by this node alone on eth0/)
    assert.match(
      clarion(heir(), 'doctor', '-owide', '192.0.2.250').output,
      /WARNING +arp +no machine answers ARP for 192\.0\.2\.250 on eth0/,
    )
  })

  test('doctor pings by the kernel’s routing, over IPv6 too, and names an address without a route', () => {
    const { ip, ip6 } = owner()
    const { output, code } = clarion(heir(), 'doctor', '-owide', ip, ip6, '198.51.100.1')
    for (const own of [ip, parseIp(ip6)])
      assert.match(output, new RegExp(`ok +route +${own} answers ICMP echo by the kernel’s routing\\n`))
    assert.match(
      output,
      /WARNING +route +the kernel sends nothing to 198\.51\.100\.1: Network is unreachable\n +Fix: add a route/,
    )
    assert.equal(code, 0)
  })

  test('doctor names the right that it lacks for sending frames', () => {
    const own = ['--cluster', `folder:${programs.folder}`, '--speaker-labels', SPEAKER_LABELS]
    const { command, args } = nodeProgram(CLARION, ['doctor', '-owide', ADDRESS, ...own])
    const { output } = judge(heir(), 'setpriv', ['--bounding-set', '-net_raw', '--inh-caps', '-net_raw', '--', command, ...args])
    assert.match(output, /skipped +packet-socket +packet sockets need CAP_NET_RAW, which this process does not have/)
    assert.match(output, /skipped +icmp +ICMP echo cannot be sent from here: raw sockets need CAP_NET_RAW/)
    assert.match(
      output,
      /skipped +route +ICMP echo cannot be sent by the kernel’s routing from here: raw sockets need CAP_NET_RAW/,
    )
  })

  test('after the owner has died it names the new one, and the lost member', async () => {
    const heirs = speakers.get(heir().name)
    faultsOf(lan).cutUplink(owner())
    await speakers.get(owner().name)?.kill()
    await heirs?.log.message('took over', { within: READY_MS }, ({ ip }) => ip === ADDRESS)
    const explained = () => JSON.parse(clarion(heir(), 'explain', 'service', WEB, '-o', 'json').output).announcement
    await eventually('the new owner reports its links', async () => explained().owners[0].node !== null, READY_MS)
    const announcement = explained()
    const [{ address, node, because, member }] = announcement.owners
    assert.deepEqual([address, node, because, member], [ADDRESS, heir().name, 'MemberLost', owner().name])
    const [first] = announcement.candidates
    assert.deepEqual([first.node, first.rank, first.standing], [heir().name, 2, 'Owner'])
  })

  test('an unknown word gives one sentence and code 2', () => {
    const { output, code } = clarion(heir(), 'explain', 'service', 'shop/none')
    assert.deepEqual(
      [output, code],
      [`clarion: There is no Service shop/none of type LoadBalancer in folder ${programs.folder}.\n`, 2],
    )
  })
})
