/**
 * A cluster in use moves from an earlier release to this one and back, node by node, like an update of a DaemonSet. One node is off at
 * first, and comes back between the two.
 */
import { after, before, describe, test } from 'node:test'
import { assertMovedAlone, openStream, type TrafficStream, timed } from '../judges/stream.ts'
import { openLifetime } from '../machine/lifetime.ts'
import { whyNoLan } from '../network/lane.ts'
import { type LanCluster, openLanCluster } from './lan-cluster.ts'
import { DIST } from './programs.ts'
import { earlierRelease, whyNoRelease } from './release.ts'

export function upgradeSuite(release: string): void {
  const skip = whyNoLan() ?? whyNoRelease(release) ?? false
  describe(`from ${release} to this release and back`, { skip, timeout: 240_000 }, () => testUpgrade(release))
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

  const moves = async (what: string, dist: string, nodes = cluster.lan.nodes) => {
    const cost = await stream.during(what, () =>
      timed(async () => {
        await cluster.startController(dist)
        for (const node of nodes) {
          await cluster.speaker(node).stop()
          await cluster.start(node, dist)
        }
      }),
    )
    assertMovedAlone(cost)
  }

  test('to this release', () => moves('upgrade', DIST, cluster.lan.nodes.slice(0, -1)))
  test('the node that was off returns with it', async () => {
    const last = cluster.lan.node('n4')
    cluster.faults.plugCable(last)
    assertMovedAlone(await stream.during('a node comes back', () => timed(() => cluster.start(last, DIST))))
  })
  test('and back', () => moves('roll back', earlier))
}
