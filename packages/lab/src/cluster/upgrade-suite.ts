/**
 * A cluster in use moves from an earlier release to this one and back, node by node, like an update of a DaemonSet. One node is off at
 * first, and comes back between the two.
 */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseAllDocuments } from 'yaml'
import { assertAnsweredAlone, assertMovedAlone, openStream, type TrafficStream, timed } from '../judges/stream.ts'
import { openLifetime } from '../machine/lifetime.ts'
import { whyNoLan } from '../network/lane.ts'
import { type LanCluster, openLanCluster } from './lan-cluster.ts'
import { DIST } from './programs.ts'
import { earlierRelease, whyNoRelease } from './release.ts'

/** If two nodes take an IP at once, the winner must announce it again within this time, before its regular repeat at 1.1 s. */
const CORRECTED_WITHIN_MS = 500

export function upgradeSuite(release: string): void {
  const skip = whyNoLan() ?? whyNoRelease(release) ?? false
  describe(`from ${release} to this release and back`, { skip, timeout: 240_000 }, () => testUpgrade(release))
}

/** Reads `minReadySeconds` of a build's DaemonSet, which is the pause between two nodes of a rolling update. */
function minReadyMsOf(dist: string): number {
  const manifest = parseAllDocuments(readFileSync(join(dist, '..', 'manifests', 'clarion.yaml'), 'utf8'))
  const speakers = manifest.find((object) => object.get('kind') === 'DaemonSet')
  return 1_000 * Number(speakers?.getIn(['spec', 'minReadySeconds']) ?? 0)
}

function testUpgrade(release: string): void {
  const lifetime = openLifetime()
  let cluster: LanCluster
  let stream: TrafficStream
  let earlier: string

  before(async () => {
    earlier = earlierRelease(console.log, release).dist
    cluster = await openLanCluster({ prefix: 'clarion-up', nodes: 4, off: 1, lifetime, dist: earlier })
    stream = await openStream({ ...cluster, unread: cluster.unread })
  })
  after(() => lifetime.end())

  const rollOut = (what: string, dist: string, { nodes = cluster.lan.nodes, minReadyMs = minReadyMsOf(dist) } = {}) =>
    stream.during(what, () =>
      timed(async () => {
        await cluster.startController(dist)
        for (const node of nodes) {
          if (node !== nodes[0]) await sleep(minReadyMs)
          await cluster.speaker(node).stop()
          await cluster.start(node, dist)
        }
      }),
    )

  test('to this release', async () => assertMovedAlone(await rollOut('upgrade', DIST, { nodes: cluster.lan.nodes.slice(0, -1) })))
  test('the node that was off returns with it', async () => {
    const last = cluster.lan.node('n4')
    cluster.faults.plugCable(last)
    assertMovedAlone(await stream.during('a node comes back', () => timed(() => cluster.start(last, DIST))))
  })
  test('and back', async () => assertMovedAlone(await rollOut('roll back', earlier)))

  // A new speaker first listens before it takes IPs. If the next node stops during that time, two nodes may take the IP at once.
  test('without a wait between the nodes nothing is lost, and a tie is corrected', async () => {
    const cost = await rollOut('upgrade without a wait', DIST, { minReadyMs: 0 })
    assertAnsweredAlone(cost)
    const announcements = stream.watch.records().filter(({ ip, kind }) => ip === stream.address && kind === 'gratuitous')
    for (const stray of cost.history.strays) {
      const last = announcements.findLast(({ at }) => at <= stray.at + CORRECTED_WITHIN_MS)
      assert.notEqual(last?.mac, stray.mac, 'clients were left with a node that does not answer')
    }
  })
}
