/** Disturbances that must move no address, and that the histories of test/chaos lack. */
import assert from 'node:assert/strict'
import { randomBytes, randomUUID } from 'node:crypto'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { type LanCluster, openLanCluster } from '@clarion/lab/cluster/lan-cluster'
import { MANY_ADDRESSES, servicesWithAddresses } from '@clarion/lab/cluster/many-services'
import { epoch } from '@clarion/lab/instruments/epoch'
import { getHttp, watchArp } from '@clarion/lab/instruments/instruments'
import { historyOf } from '@clarion/lab/judges/history'
import { FAULTS, ownerAlone, takeovers } from '@clarion/lab/judges/takeover'
import { occupyCores } from '@clarion/lab/machine/busy-cores'
import { eventually } from '@clarion/lab/machine/eventually'
import { openLifetime } from '@clarion/lab/machine/lifetime'
import { nodeProgram, start } from '@clarion/lab/machine/processes'
import { run } from '@clarion/lab/machine/run'
import { whyNoLan } from '@clarion/lab/network/lane'
import { buildLan, type Host } from '@clarion/lab/network/topology'
import { pathInLab } from '@clarion/lab/path-in-lab'

const LASTS_MS = 10_000
const WITHIN_MS = 240_000
const SETTLED_MS = 3_000
const ASK_EVERY_MS = 20
const SERVICES = 10_000
const OPTIONS = { skip: whyNoLan() ?? false, timeout: 2 * WITHIN_MS }
/** A node that takes its address back would move it too. */
const SETTING = { prefix: 'clarion-di', nodes: 3, flags: ['--failover-return-after=never'] }
/** A port of the switch sends 10 Mbit/s, so each kilobyte of a burst delays the frames after it by 0.8 ms. */
const SLOW_PORT = ['tbf', 'rate', '10mbit', 'burst', '16kb', 'limit', '1mb']

type Disturbance = (cluster: LanCluster) => Promise<unknown>

const DISTURBANCES: Readonly<Record<string, Disturbance>> = {
  async 'frames are late by up to 100 ms'({ lan, lifetime }) {
    for (const { port } of lan.nodes) run('tc', ['-n', lan.switchNs, 'qdisc', 'add', 'dev', port, 'root', ...SLOW_PORT])
    const program = nodeProgram(pathInLab('instruments/bursts.ts'), ['eth0', ...lan.nodes.map(({ mac }) => mac)])
    const bursts = start({ name: 'bursts', host: lan.client, ...program }, lifetime)
    await bursts.log.message('sending', { within: WITHIN_MS })
    await sleep(LASTS_MS)
    await bursts.kill()
  },
  async 'all cores are busy'({ lifetime }) {
    const end = occupyCores(lifetime)
    await sleep(LASTS_MS)
    await end()
  },
  async 'another machine sends 20,000 ARP requests a second'({ lan, lifetime }) {
    const program = nodeProgram(pathInLab('instruments/flood.ts'), ['eth0', '20000', String(LASTS_MS / 1_000)])
    await start({ name: 'flood', host: lan.watcher, ...program }, lifetime).log.message('flooded', { within: WITHIN_MS })
  },
  async '10,000 Services appear'({ lan, lifetime, edit, stopController }) {
    await stopController()
    const watch = await watchArp(lan.watcher, [], 1_000, lifetime)
    edit('pool.yaml', (text) => text.replace('addresses:', `addresses:\n    - ${MANY_ADDRESSES}`))
    edit('services.yaml', (text) => [text, ...servicesWithAddresses(SERVICES, () => 'n1')].join('---\n'))
    await eventually('their announcements', async () => new Set(watch.records().map(({ ip }) => ip)).size >= SERVICES, WITHIN_MS)
  },
}

async function assertNoMove(cluster: LanCluster, disturb: Disturbance): Promise<void> {
  const { lan, address, lifetime } = cluster
  const watch = await watchArp(lan.watcher, [address], ASK_EVERY_MS, lifetime)
  const owner = await ownerAlone(watch, cluster, SETTLED_MS)
  const from = epoch()
  await disturb(cluster)
  await ownerAlone(watch, cluster, SETTLED_MS)
  const { owners } = historyOf(watch.records(), address, from, epoch())
  assert.deepEqual(new Set(owners.map(({ mac }) => mac)), new Set([owner.mac]))
}

for (const [name, disturb] of Object.entries(DISTURBANCES)) {
  test(`an address stays while ${name}`, OPTIONS, async (t) => {
    const lifetime = openLifetime()
    t.after(() => lifetime.end())
    await assertNoMove(await openLanCluster({ ...SETTING, lifetime }), disturb)
  })
}

test('an address stays while another cluster with the same key loses a node', OPTIONS, async (t) => {
  const lifetime = openLifetime()
  t.after(() => lifetime.end())
  const lan = buildLan({ prefix: SETTING.prefix, nodes: 6, lifetime })
  const secret = randomBytes(16).toString('base64')
  const open = async (nodes: readonly Host[], pool: string): Promise<LanCluster> => {
    const shared = { lan: { ...lan, nodes }, secret, pool, clusterUid: randomUUID() }
    const cluster = await openLanCluster({ ...SETTING, lifetime, shared })
    await cluster.stopController() // The next one needs the same ports.
    return cluster
  }
  const other = await open(lan.nodes.slice(3), '192.0.2.128/26')
  await assertNoMove(await open(lan.nodes.slice(0, 3), '192.0.2.192/26'), async () => {
    let taken = 0
    for await (const one of takeovers(other, [FAULTS.uplinkCut], { runs: 3, settled: SETTLED_MS }))
      if (typeof one !== 'string' && one.frame !== undefined) taken++
    assert.ok(taken > 0, 'no node of the other cluster took over')
  })
  const { body } = await getHttp(lan.node('n1'), 'http://127.0.0.1:9120/metrics', lifetime)
  assert.match(body, /^clarion_drops_total\{reason="heartbeat-foreign-cluster"\} [1-9]/m)
})
