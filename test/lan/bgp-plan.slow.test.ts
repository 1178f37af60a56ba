/** `clarion plan` against real speakers and BIRD. test/plan/bgp-edits.slow.test.ts has more edits, in memory. `BGP_SEED=7` draws others. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { bgpAdvertisement, bgpPeer } from '@clarion/lab/bgp/objects'
import { becomes, ROUTER } from '@clarion/lab/bgp/routed-lan'
import { clusterTest } from '@clarion/lab/bgp/suite'
import { CommandFailed, run } from '@clarion/lab/machine/run'
import { drawStates, listServices, observeChanges, POOL_OBJECTS, predictChanges, type RouterState } from '../plan/bgp-edits.ts'

const SEED = Number(process.env.BGP_SEED ?? 1)
const EDITS = 20
const PEER_SETTINGS = {
  holdTime: [undefined, '30s', '20s'],
  connectTime: ['1s', '2s'],
  enableGracefulRestart: [undefined, true],
  dualStackAddressFamily: [undefined, true],
}

clusterTest(
  `the router gets the sessions and routes that plan predicts, in ${EDITS} edits of seed ${SEED}`,
  'bird',
  2,
  async (cluster) => {
    const { lan, lifetime } = cluster
    const folder = mkdtempSync(join(tmpdir(), 'clarion-bgp-plan-'))
    lifetime.onEnd(() => rmSync(folder, { recursive: true }))
    cluster.write('pool', POOL_OBJECTS)
    cluster.write('web', listServices(lan.nodes))
    cluster.write('advertisement', [bgpAdvertisement({ ipAddressPools: [] })])
    cluster.write('peers', [bgpPeer({ dualStackAddressFamily: true })])
    const router = await cluster.startRouter('bird')
    cluster.write('advertisement', [])
    cluster.write('peers', [])
    for (const node of lan.nodes) cluster.startSpeaker(node)

    /** A session is known by the node's TCP port. */
    const readRouter = (): RouterState => {
      const sockets = run('ip', ['netns', 'exec', lan.router.ns, 'ss', '-Htn', 'state', 'established', '( sport = :179 )'])
      const sessions = lan.nodes.flatMap(
        ({ name, ip }) =>
          RegExp(`${ip}\\]?:(\\d+)`)
            .exec(sockets)
            ?.slice(1)
            .map((port) => [name, port]) ?? [],
      )
      return { prefixes: router.command('show route').match(/^\S+\/\d+/gm) ?? [], sessions: Object.fromEntries(sessions) }
    }
    const plan = (objects: readonly object[]) => {
      writeFileSync(
        join(folder, 'edit.json'),
        JSON.stringify({ apiVersion: 'v1', kind: 'List', items: [...POOL_OBJECTS, ...objects] }),
      )
      try {
        return JSON.parse(cluster.clarion('plan', '--prune', '-o', 'json', '-f', join(folder, 'edit.json')))
      } catch (error) {
        // A plan after which a Service has no route exits with 1.
        if (error instanceof CommandFailed) return JSON.parse(error.output)
        throw error
      }
    }

    // Each edit is compared with what the router had before it, so a change that comes late fails the next one.
    let before = readRouter()
    const drawing = { routers: [ROUTER.ip], nodes: lan.nodes.map(({ name }) => name), peerSettings: PEER_SETTINGS }
    for (const objects of drawStates(SEED, EDITS, drawing)) {
      const predicted = predictChanges(plan(objects).bgp, 0)
      cluster.write('peers', objects)
      let after = before
      await becomes(() => {
        after = readRouter()
        return observeChanges(before, after)
      }, predicted)
      before = after
    }
  },
)
