/** The story of `--bgp`: speakers announce a Service to a real BIRD, which spreads a client's traffic over the nodes. */
import assert from 'node:assert/strict'
import type { BgpCluster } from '../bgp/bgp-cluster.ts'
import { cutNode, drainNode, flowsDuring } from '../bgp/events.ts'
import type { Flows } from '../bgp/flows.ts'
import { peerWithBfd, serviceObjects, WEB_IP, WEB_ROUTE } from '../bgp/objects.ts'
import { becomes } from '../bgp/routed-lan.ts'
import type { Router } from '../bgp/routers.ts'
import type { Say, Story } from './story.ts'
import { duration, type Row, thousands } from './table.ts'

const BFD_MS = 100

/** Runs the BGP demo. It rejects if the router does not spread the traffic, or if the drain loses a packet. */
export async function playBgp(cluster: BgpCluster, story: Story, conditions: string): Promise<void> {
  const { nodes } = cluster.lan
  const [n1, n2] = [cluster.lan.node('n1'), cluster.lan.node('n2')]
  const meterAct = (title: string, event: () => Promise<Flows>) =>
    story.act(
      title,
      async (say) => sayFlows(await event(), say),
      (flows) => ({ ...flows }),
    )

  const router = await story.act(
    'A router gets its configuration',
    (say) => configureRouter(cluster, say),
    () => ({}),
  )
  await story.act(
    'Each speaker announces the Service',
    (say) => announce(cluster, router, say),
    (nextHops) => ({ nextHops }),
  )
  const spread = await meterAct('A client behind the router sends from 64 ports', () => flowsDuring(cluster, async () => {}))
  assert.ok(Object.keys(spread.answersByNode).length > 1, 'the router did not spread the traffic')
  const drain = await meterAct(`${n1.name} is drained and switched off, and comes back`, () => drainNode(cluster, n1))
  assert.equal(drain.lost, 0, 'the drain lost packets')
  const cut = await meterAct(`The cable of ${n2.name} is pulled, and BFD notices it`, () => cutNode(cluster, n2))

  const rows: readonly Row[] = [
    ['route', WEB_ROUTE, `${nodes.length} equal next hops`],
    ['drain: packets lost', thousands(drain.lost), `of ${thousands(drain.sent)}`],
    ['cable out → routed around', duration(cut.lossMs), `BFD ${BFD_MS} ms × 3`],
  ]
  story.close(rows, { conditions, drain, cut }, `That was Clarion with BIRD: ${conditions}.`)
}

function configureRouter(cluster: BgpCluster, say: Say): Promise<Router> {
  cluster.write('web', serviceObjects('web', [WEB_IP], cluster.lan.nodes))
  cluster.write('peers', peerWithBfd(BFD_MS))
  return cluster.startRouter('bird', (config) => {
    sayCommand('clarion peers --router-config bird', config, say)
    return config
  })
}

async function announce(cluster: BgpCluster, router: Router, say: Say): Promise<readonly string[]> {
  const { lan } = cluster
  for (const node of lan.nodes) cluster.startSpeaker(node)
  await cluster.startEchoes()
  await lan.routedTo(WEB_ROUTE, lan.nodes)
  await becomes(router.bfdUp, lan.nodes.length)
  sayCommand(`birdc show route ${WEB_ROUTE}`, router.command(`show route ${WEB_ROUTE}`), say)
  return lan.nextHops(WEB_ROUTE)
}

function sayCommand(command: string, output: string, say: Say): void {
  for (const line of [`$ ${command}`, ...output.trimEnd().split('\n')]) say(line)
}

function sayFlows(flows: Flows, say: Say): Flows {
  const answers = Object.entries(flows.answersByNode).map(([node, count]) => `${node} answered ${thousands(count)}`)
  say(`${thousands(flows.sent)} packets: ${answers.sort().join(', ')}, ${thousands(flows.lost)} were lost`)
  return flows
}
