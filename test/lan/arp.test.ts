/** The ARP watcher and the evaluation of its records, with answers by kernels and arping. */
import assert from 'node:assert/strict'
import { after, afterEach, before, describe, test } from 'node:test'
import { epoch } from '@clarion/lab/instruments/epoch'
import { type ArpWatch, compareAnswerTimes, watchArp } from '@clarion/lab/instruments/instruments'
import { firstOfNewOwner, neverTwoAnswerersLongerThan, neverUnansweredLongerThan, owners } from '@clarion/lab/judges/history'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { type Lifetime, openLifetime } from '@clarion/lab/machine/lifetime'
import { judge } from '@clarion/lab/machine/processes'
import { whyNoLan } from '@clarion/lab/network/lane'
import { buildLan, type Host, type Lan, setSysctl } from '@clarion/lab/network/topology'

const VIP = '192.0.2.128'
const NOBODYS = '192.0.2.129'
const WITHIN = 5_000

/** The kernel of a node answers for every address that it accepts, or stops. */
const answerArp = (node: Host, yes: boolean) => setSysctl(node.ns, 'ipv4/conf/all/arp_ignore', yes ? 0 : 1)

describe('the nodes that answer ARP', { skip: whyNoLan() ?? false, timeout: HUNG_AFTER_MS }, () => {
  let lifetime: Lifetime
  let lan: Lan
  let watch: ArpWatch

  before(async () => {
    lifetime = openLifetime()
    lan = buildLan({ prefix: 'clarion-arp', nodes: 3, lifetime })
    watch = await watchArp(lan.watcher, [VIP, lan.node('n1').ip], 20, lifetime)
  })
  afterEach(() => {
    for (const node of lan.nodes) answerArp(node, false)
  })
  after(() => lifetime.end())

  const heardFrom = (ip: string, mac: string, since: number) =>
    watch.waitFor((claim) => claim.ip === ip && claim.mac === mac && claim.at > since, `${mac} to claim ${ip}`, WITHIN)
  /** All answer in turn, each for a good while. */
  async function answering(node: Host, count: number, since: number) {
    for (let i = 0, at = since; i < count; i++) at = (await heardFrom(VIP, node.mac, at)).at
  }

  test('the answer of a kernel, with its time', async () => {
    const { kind, micros } = await heardFrom(lan.node('n1').ip, lan.node('n1').mac, 0)
    assert.equal(kind, 'answer')
    assert.ok(micros !== undefined && micros > 0 && micros < 1_000_000, `${micros} µs`)
  })

  test('the request of arping', async () => {
    const since = epoch()
    judge(lan.client, 'arping', ['-c', '1', '-i', 'eth0', lan.node('n2').ip])
    assert.equal((await heardFrom(lan.client.ip, lan.client.mac, since)).kind, 'question')
  })

  test('an unsolicited announcement', async () => {
    const since = epoch()
    judge(lan.node('n3'), 'arping', ['-U', '-c', '1', '-w', '100000', '-i', 'eth0', '-S', NOBODYS, NOBODYS])
    assert.equal((await heardFrom(NOBODYS, lan.node('n3').mac, since)).kind, 'gratuitous')
  })

  test('silence, while no kernel may answer', async () => {
    const since = epoch()
    for (let i = 0, at = since; i < 5; i++) at = (await heardFrom(lan.node('n1').ip, lan.node('n1').mac, at)).at
    assert.equal(neverUnansweredLongerThan(50, watch.records(), VIP, { from: since, until: epoch() }).length, 1)
  })

  test('an address that moves: its owners, and the first frame of the new one', async () => {
    const [n1, n2] = [lan.node('n1'), lan.node('n2')]
    const since = epoch()
    answerArp(n1, true)
    await answering(n1, 10, since)
    const moved = epoch()
    answerArp(n1, false)
    answerArp(n2, true)
    const mayAnswer = epoch() // A busy machine needs a second for the two commands.
    await answering(n2, 10, moved)
    const records = watch.records().filter((r) => r.at > since)
    assert.deepEqual(
      owners(records, VIP).map((o) => o.mac),
      [n1.mac, n2.mac],
    )
    assert.deepEqual(neverTwoAnswerersLongerThan(50, records, VIP), [])
    const first = firstOfNewOwner(records, VIP, moved)
    assert.equal(first?.mac, n2.mac)
    assert.ok(first.at - mayAnswer < 500, `${first.at - mayAnswer} ms`)
  })

  test('two answering nodes are noticed', async () => {
    const [n1, n2] = [lan.node('n1'), lan.node('n2')]
    const since = epoch()
    answerArp(n1, true)
    answerArp(n2, true)
    await Promise.all([answering(n1, 20, since), answering(n2, 20, since)])
    const [breach] = neverTwoAnswerersLongerThan(
      200,
      watch.records().filter((r) => r.at > since),
      VIP,
    )
    assert.ok(breach?.breach === 'TwoAnswerers')
    assert.deepEqual(new Set(breach.macs), new Set([n1.mac, n2.mac]))
    assert.ok(breach.ms > 200 && breach.ms < WITHIN, `${breach.ms} ms`)
  })

  test('answer times of two addresses, requested in turn', async () => {
    const times = await compareAnswerTimes(lan.watcher, { vip: NOBODYS, kernel: lan.node('n3').ip, count: 3, pause: 1 }, lifetime)
    assert.deepEqual(times.vip, { asked: 3, unanswered: 3 })
    assert.equal(times.kernel.unanswered, 0)
    assert.ok(times.kernel.micros !== undefined && times.kernel.micros.p50 > 0 && times.kernel.micros.p50 < 50_000)
  })
})
