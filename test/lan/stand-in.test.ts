/** The stand-in between real kernels: the client accepts its answers, and the absent node answers its probes. */
import assert from 'node:assert/strict'
import { describe, type TestContext, test } from 'node:test'
import { openLanCluster } from '@clarion/lab/cluster/lan-cluster'
import { WEB } from '@clarion/lab/cluster/manifests'
import { getHttp } from '@clarion/lab/instruments/instruments'
import { eventually } from '@clarion/lab/machine/eventually'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { openLifetime } from '@clarion/lab/machine/lifetime'
import { judge } from '@clarion/lab/machine/processes'
import { ipBatch, run } from '@clarion/lab/machine/run'
import { whyNoLan } from '@clarion/lab/network/lane'
import type { Host } from '@clarion/lab/network/topology'

const PATIENCE = { within: 30_000 }

/** Replaces the pod of the node that has the address, up to the moment when its speaker is missed. `prepare` changes that node first. */
async function beginStandIn(t: TestContext, prepare = (_absent: Host) => {}) {
  const lifetime = openLifetime()
  t.after(() => lifetime.end())
  const flags = ['--failover-profile=steady', '--failover-return-after=never'] // n2 starts late, and must not take the address.
  const cluster = await openLanCluster({ prefix: 'clarion-stand', nodes: 2, twoNetworks: true, off: 1, lifetime, flags })
  const { lan, address, faults } = cluster
  const [absent, standIn] = [lan.node('n1'), lan.node('n2')]
  const awaitLine = async (node: Host, msg: string) =>
    (await cluster.speaker(node).log.message(msg, PATIENCE, ({ ip }) => ip === address)).fields
  /** Returns the node at which a client without a cache reaches the address. */
  const findReached = () => {
    faults.forgetNeighbours(lan.client)
    judge(lan.client, 'ping', ['-c', '1', '-W', '4', address])
    const entry = run('ip', ['-n', lan.client.ns, 'neigh', 'show', address])
    return lan.nodes.find(({ mac }) => entry.includes(mac))?.name
  }
  await awaitLine(absent, 'announcing')
  // n1 can take the address on its second link a second later. It would be new there, so n2 would take it as the better candidate.
  await eventually('n1 to answer on both links', async () => {
    const { body } = await getHttp(absent, `http://127.0.0.1:17472/explain?service=${WEB}`, lifetime)
    return JSON.parse(body).interfaces.length === 2
  })
  prepare(absent)
  faults.plugCable(standIn)
  await cluster.start(standIn)
  const readMetrics = `fetch('http://127.0.0.1:9120/metrics').then((r) => r.text()).then(console.log)`
  const hears = async (members: number) =>
    judge(standIn, process.execPath, ['-e', readMetrics]).output.includes(`clarion_failover_members ${members}`)
  await eventually('n2 to hear n1', () => hears(2))
  cluster.edit('speakers.yaml', (text) => text.replace('name: speaker-n1', "$&\n  deletionTimestamp: '2026-01-01T00:00:00Z'"))
  await awaitLine(standIn, 'standing in')
  await cluster.speaker(absent).stop()
  await eventually('n2 to miss n1', () => hears(1))
  return { cluster, absent, standIn, awaitLine, findReached }
}

describe('while the pod of a speaker is replaced', { skip: whyNoLan() ?? false, timeout: HUNG_AFTER_MS }, () => {
  test('a client learns the MAC of its node, and the new speaker takes the address back', async (t) => {
    const { cluster, absent, awaitLine, findReached } = await beginStandIn(t)
    assert.equal(findReached(), 'n1')
    cluster.edit('speakers.yaml')
    await cluster.start(absent)
    assert.equal((await awaitLine(absent, 'took over')).because, 'SpeakerBack')
    assert.equal(findReached(), 'n1')
  })

  test('a node with only IPv6 on the LAN answers the probes, until its uplink is cut', async (t) => {
    const { cluster, absent, standIn, awaitLine, findReached } = await beginStandIn(t, ({ ns, ip }) =>
      ipBatch(ns, [`address del ${ip}/24 dev eth0`, 'route add 192.0.2.0/24 dev eth0']),
    )
    assert.equal(findReached(), 'n1')
    cluster.faults.cutUplink(absent)
    assert.equal((await awaitLine(standIn, 'stand-in ended')).reason, 'MemberLost')
    assert.equal(findReached(), 'n2')
  })

  test('behind a switch that drops its answers, the stand-in announces itself before the client gives up', async (t) => {
    const { cluster, standIn, awaitLine, findReached } = await beginStandIn(t)
    const mend = cluster.faults.inspectArp(standIn)
    assert.equal(findReached(), 'n2')
    assert.equal((await awaitLine(standIn, 'stand-in ended')).reason, 'StandInIgnored')
    assert.equal(mend(), 3)
  })
})
