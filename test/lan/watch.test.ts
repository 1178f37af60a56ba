/** `clarion owners --watch` beside three speakers: what it prints is what the client has suffered. */
import assert from 'node:assert/strict'
import { dirname, join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { electionOrder } from '@clarion/lab/cluster/election'
import { type LanCluster, openLanCluster } from '@clarion/lab/cluster/lan-cluster'
import { UDP_PORT, WEB } from '@clarion/lab/cluster/manifests'
import { DIST } from '@clarion/lab/cluster/programs'
import { relayHealthPort, startMeter } from '@clarion/lab/instruments/instruments'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { openLifetime } from '@clarion/lab/machine/lifetime'
import { freeze, nodeProgram, type Program, start } from '@clarion/lab/machine/processes'
import { whyNoLan } from '@clarion/lab/network/lane'
import type { Host } from '@clarion/lab/network/topology'

const WITHIN_MS = 30_000

const awaitText = ({ log }: Program, pattern: string, since = 0) =>
  log.waitFor(({ text }) => new RegExp(pattern).test(text), { what: pattern, within: WITHIN_MS, since })

describe('clarion owners --watch', { skip: whyNoLan() ?? false, timeout: HUNG_AFTER_MS }, () => {
  const lifetime = openLifetime()
  let cluster: LanCluster
  let owner: Host
  let heir: Host
  let watch: Program

  const startWatch = (host: Host, ...words: readonly string[]): Program => {
    const args = ['owners', '--watch', `--cluster=folder:${cluster.programs.folder}`, ...words]
    return start({ name: 'owners --watch', host, ...nodeProgram(join(DIST, 'clarion.mjs'), args) }, lifetime)
  }

  before(async () => {
    cluster = await openLanCluster({ prefix: 'clarion-watch', nodes: 3, lifetime, flags: ['--failover-return-after=1'] })
    const { lan, address, programs } = cluster
    ;[owner = lan.client, heir = lan.client] = electionOrder(lan, address)
    const sockets = dirname(programs.folder)
    await Promise.all(lan.nodes.map((node) => relayHealthPort(node, sockets, lifetime)))
    watch = startWatch(lan.client, `--speaker-sockets=${sockets}`)
    await awaitText(watch, `${WEB}:? +${owner.name} `)
  })
  after(() => lifetime.end())

  test('prints the takeover from a node whose stream stays open, with the outage of the client', async (t) => {
    const meter = await startMeter(cluster.lan.client, { address: cluster.address, port: UDP_PORT, rate: 200 }, lifetime)
    await meter.answeredBy(owner.name, WITHIN_MS)
    const since = watch.log.mark()
    cluster.faults.cutUplink(owner)
    freeze(cluster.speaker(owner))
    const served = await meter.answeredBy(heir.name, WITHIN_MS)
    const shown = await awaitText(watch, `${WEB}: ${heir.name} on eth0 \\(MemberLost ${owner.name}\\)$`, since)
    const move = await awaitText(watch, `moved from ${owner.name} .*outage [\\d.]+ s`, since)
    await awaitText(watch, `${owner.name} is lost`, since)
    const [outageMs, gapMs] = [1_000 * Number(move.text.split(' ').at(-2)), (await meter.stop()).longestGap.ms]
    t.diagnostic(
      `shown after ${Math.round(shown.at - served.at)} ms; outage ${outageMs} ms, at the client ${Math.round(gapMs)} ms`,
    )
    assert.ok(shown.at - served.at < 4_000)
    assert.ok(outageMs >= 300 && Math.abs(outageMs - gapMs) < 400)
  })

  test('on a node, -o json has the earlier move from the local speaker', async () => {
    const local = startWatch(heir, '-o', 'json')
    const { fields } = await awaitText(local, '"type":"move".*"because":"MemberLost"')
    assert.deepEqual([fields.from, typeof fields.outageMs], [[owner.name], 'number'])
    await awaitText(local, `only the speaker of ${heir.name} is asked`)
    await local.stop()
  })

  test('prints the return, and follows a restarted speaker', async () => {
    const since = watch.log.mark()
    await cluster.kill(owner)
    await awaitText(watch, `${owner.name} did not answer`, since)
    cluster.faults.mendAll()
    await cluster.start(owner)
    await awaitText(watch, `${owner.name} is no longer lost`, since)
    await awaitText(watch, `to ${owner.name} \\(BetterCandidate\\), outage not measured`, since)
  })
})
