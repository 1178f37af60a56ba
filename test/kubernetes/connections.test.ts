/** Stand-in and early marking, installed by Helm and judged by the connections of a client behind a router. */
import assert from 'node:assert/strict'
import { after, afterEach, before, beforeEach, describe, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { becomes } from '@clarion/lab/bgp/routed-lan'
import { startRouter, whyNoRouter } from '@clarion/lab/bgp/routers'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { eventually } from '@clarion/lab/machine/eventually'
import { type Lifetime, openLifetime } from '@clarion/lab/machine/lifetime'
import { freeze } from '@clarion/lab/machine/processes'
import { run } from '@clarion/lab/machine/run'
import { type Faults, faultsOf } from '@clarion/lab/network/faults'
import { isRunning } from '@clarion/lab/network/leftovers'
import type { Host } from '@clarion/lab/network/topology'
import { ETHERTYPE_HEARTBEAT } from '../chaos/network.ts'
import type { KubeCluster } from './cluster.ts'
import {
  exposeEchoes,
  findOwner,
  findSpeaker,
  GOSSIP_PORT,
  installChart,
  OPTIONS_ON,
  openSite,
  ROUTED_POOL,
  renderService,
  SPEAKERS,
  updateSpeakers,
  waitForPods,
} from './connections/site.ts'
import { type Harm, HELD_PER_ADDRESS, NO_HARM, startTraffic, type Traffic } from './connections/traffic.ts'
import { type MarkWatch, watchMarks, watchNeighbours } from './connections/witnesses.ts'
import { POD_RANGE } from './containerd.ts'
import { EXCLUDED } from './in-use.ts'
import type { ProxyMode } from './kube-proxy.ts'
import { assertDoctorFindsOnlyLosses, openShell } from './shell.ts'
import { whyNoKubelets } from './why-no-kubelets.ts'

/** These two bounds are four times the goals. */
const MARKED_WITHIN_MS = 12_000
const MOVED_WITHIN_MS = 1_600
/** Kubernetes alone needs 40 s or more. */
const BEFORE_KUBERNETES_MS = 30_000
const PAST_FAILBACK_MS = 95_000
/** A fault of this length gives the controllers time for several verdicts. */
const OUTAGE_MS = 4_000
/** A stand-in gives up when one client asks three times in 10 s. */
const EXPIRE_EVERY_MS = 8_000

/** Updates go faster with this probe, and leave a new speaker less time before the next one stops. */
const readinessProbe = { initialDelaySeconds: 1, periodSeconds: 1 }
const VALUES = { ...OPTIONS_ON, speaker: { readinessProbe } }
const skip = whyNoKubelets() ?? false

let cluster: KubeCluster
let addresses: readonly string[]
let traffic: Traffic
let faults: Faults
/** The following belong to one test. `owner` has the addresses at its start. */
let lifetime: Lifetime
let owner: Host
let marks: MarkWatch

describe('connections, kube-proxy in mode iptables', { skip, timeout: 900_000 }, () => {
  useSite('iptables')
  testMainCases()

  test('a cordon breaks no connection, an exclusion breaks them once, and a long stand-in afterwards breaks none', async () => {
    const cordoned = await traffic.measureHarm(async () => {
      for (const verb of ['cordon', 'uncordon']) {
        await cluster.kubectl(`${verb} ${owner.name}`)
        await traffic.waitForCalm()
      }
    })
    assert.deepEqual(cordoned, NO_HARM)
    const moved = await traffic.measureHarm(async () => {
      await cluster.kubectl(`label node ${owner.name} ${EXCLUDED}=true`)
      await waitForNextOwner()
      await cluster.kubectl(`label node ${owner.name} ${EXCLUDED}=false --overwrite`)
    })
    assertOneMove(moved)
    const pastReturn = sleep(PAST_FAILBACK_MS)
    const next = await waitForNextOwner()
    const neighbours = await watchNeighbours(cluster.lan.watcher, addresses, lifetime)
    const stayed = await traffic.measureHarm(async () => {
      await withoutSpeakerPod(next, async () => {
        for (let round = 0; round < 4; round++)
          await Promise.all([neighbours.expireEntries('aged', next), sleep(EXPIRE_EVERY_MS)])
      })
      await pastReturn
    })
    assert.deepEqual([stayed, neighbours.listMacs()], [NO_HARM, [next.mac]])
  })

  test('owners, owners --watch and explain learn of a stand-in through the kubelets', async () => {
    const shell = openShell(cluster)
    await withoutSpeakerPod(owner, async () => {
      const { owners } = JSON.parse(await shell('clarion owners -o json'))
      const { from, standsInFor } = owners.find(({ address }: { address: string }) => address === addresses[0])
      assert.deepEqual([from, standsInFor], ['speaker', owner.name])
      assert.match(await shell('clarion explain service default/ipv4'), new RegExp(`traffic stays on ${owner.name}`))
      assert.match(await shell('timeout 10 clarion owners --watch || true'), new RegExp(`stands in for ${owner.name}$`, 'm'))
    })
  })

  test('a node dies during the stand-in: its addresses move at once', async () => {
    const neighbours = await watchNeighbours(cluster.lan.watcher, addresses, lifetime)
    await withoutSpeakerPod(owner, async () => {
      await neighbours.expireEntries('deleted', owner)
      const [, , local] = addresses // The other addresses also lead to the dead pod.
      const harm = await traffic.measureHarm(async () => {
        pullCable(owner)
        await waitForNextOwner()
        await sleep(OUTAGE_MS)
      }, local)
      assertFailuresEnd(harm, MOVED_WITHIN_MS)
      faults.plugCable(owner)
    })
  })

  test('SIGTERM without a deletion of the pod, as at a shutdown, moves the addresses', async () => {
    const harm = await traffic.measureHarm(() => {
      process.kill(findSpeaker(owner), 'SIGTERM')
      return waitForNextOwner()
    })
    assertOneMove(harm)
  })

  test('a killed speaker causes no mark, also while the controllers reach no node', async () => {
    lifetime.onEnd(freeze(cluster.node(owner.name).kubelet)) // It would restart the speaker before the verdict.
    process.kill(findSpeaker(owner), 'SIGKILL')
    await marks.waitForSparing('NodeAnswers')
    for (const node of [...listOthers(), owner]) dropProbes(node)
    await marks.waitForSparing('ReportersUnreachable')
    await sleep(OUTAGE_MS)
    assert.deepEqual(marks.listNodes(), [])
  })

  test('a failed switch causes no mark, although one port returns late', async () => {
    faults.pullCable(...cluster.lan.nodes)
    for (const nodes of [listOthers(), [owner]]) {
      await sleep(OUTAGE_MS)
      for (const node of nodes) faults.plugCable(node)
    }
    await traffic.waitForCalm()
    assert.deepEqual(marks.listNodes(), [])
  })

  test('a dead pod stays ready while it is the last endpoint of a ClusterIP Service', async () => {
    await cluster.kubectl(`label pods --field-selector spec.nodeName=${owner.name} role=primary`)
    await cluster.kubectl.apply(renderService('primary', '', { type: 'ClusterIP', selector: { role: 'primary' } }))
    await cluster.kubectl('wait endpointslice -l kubernetes.io/service-name=primary --for=jsonpath={.endpoints[0]}')
    pullCable(owner)
    await marks.waitForSparing('LastEndpoint')
    await sleep(OUTAGE_MS)
    assert.deepEqual(marks.listNodes(), [])
    await cluster.kubectl('delete service primary')
    await marks.waitForMark(owner)
  })

  test('a node dies while the API server is away: the mark follows its return', async () => {
    const harm = await measureDeath(traffic, async () => {
      for (const host of cluster.lan.others) faults.cutUplink(host)
      await sleep(OUTAGE_MS)
      faults.mendAll()
    })
    assertFailuresEnd(harm, BEFORE_KUBERNETES_MS)
  })

  // This test is the last one, because the controllers then spare the node for ten minutes.
  test('a false verdict heals: the kubelet undoes the mark, and no new connection fails', async () => {
    const healthy = listOthers().at(-1) ?? assert.fail()
    const { failed } = await traffic.measureHarm(async () => {
      dropProbes(healthy)
      lifetime.onEnd(faults.filter(ETHERTYPE_HEARTBEAT, healthy))
      await marks.waitForMark(healthy)
      await marks.waitForSparing('MarkUndone')
      await cluster.kubectl('wait pods --all --for=condition=Ready')
      marks = await watchMarks(cluster, lifetime)
      await sleep(OUTAGE_MS)
    })
    assert.deepEqual([failed, marks.listNodes()], [0, []])
  })
})

describe('connections, kube-proxy in mode nftables', { skip, timeout: 600_000 }, () => {
  useSite('nftables')
  testMainCases()

  test('a node dies in a cluster that announces only by BGP', { skip: whyNoRouter('bird') ?? false }, async () => {
    const address = '203.0.113.17'
    await traffic.stop()
    await switchToBgp(address)
    assertFailuresEnd(await measureDeath(startTraffic(cluster, [address])), MARKED_WITHIN_MS)
  })
})

function testMainCases(): void {
  test("an update of the speakers breaks no connection, although the router's entries expire", async () => {
    const neighbours = await watchNeighbours(cluster.lan.watcher, addresses, lifetime)
    const speaker = findSpeaker(owner)
    const expireDuringStandIn = async () => {
      await eventually("the owner's speaker to end", async () => !isRunning(speaker), 120_000)
      await neighbours.expireEntries('deleted', owner)
    }
    const harm = await traffic.measureHarm(() => Promise.all([updateSpeakers(cluster), expireDuringStandIn()]))
    assert.deepEqual([harm, neighbours.listMacs(), marks.listNodes()], [NO_HARM, [owner.mac], []])
  })

  test('a node dies: its pod is marked until it returns, and new connections fail only for seconds', async () => {
    assertFailuresEnd(await measureDeath(traffic), MARKED_WITHIN_MS)
    faults.plugCable(owner)
    await cluster.kubectl('wait pods --all --for=condition=Ready --timeout=60s')
  })
}

/** The tests of a suite share one cluster, and each starts when it is whole again. */
function useSite(mode: ProxyMode): void {
  before(async () => {
    cluster = await openSite(mode)
    faults = faultsOf(cluster.lan)
    await installChart(cluster, VALUES)
    addresses = await exposeEchoes(cluster)
    traffic = startTraffic(cluster, addresses)
  })
  beforeEach(async () => {
    lifetime = openLifetime()
    const states = ['-n', NAMESPACE, 'get', 'configurationstates', '-o', 'yaml']
    await cluster.kubectl.until('no report of a lost node', states, (text) => !text.includes('NodesLost'))
    await waitForPods(cluster)
    await traffic.waitForCalm()
    await assertDoctorFindsOnlyLosses(cluster)
    owner = (await findOwner(cluster, addresses.slice(0, 1))) ?? assert.fail('the router knows no owner')
    marks = await watchMarks(cluster, lifetime)
  })
  afterEach(() => lifetime.end())
  after(() => cluster?.end())
}

function listOthers(): readonly Host[] {
  return cluster.lan.nodes.filter((node) => node !== owner)
}

async function waitForNextOwner(): Promise<Host> {
  let next = owner
  await eventually('the router to send to another node', async () => {
    next = (await findOwner(cluster, addresses)) ?? owner
    return next !== owner
  })
  return next
}

/** Deletes the pod of the node's speaker. A taint keeps the next one away until the action has ended. */
async function withoutSpeakerPod({ name }: Host, act: () => Promise<void>): Promise<void> {
  await cluster.kubectl(`taint node ${name} test:NoSchedule`)
  await cluster.kubectl(`delete pod ${SPEAKERS} --field-selector spec.nodeName=${name}`)
  await act().finally(() => cluster.kubectl(`taint node ${name} test-`))
  await cluster.kubectl(`wait daemonset ${SPEAKERS} --for=jsonpath={.status.numberAvailable}=3 --timeout=90s`)
}

/** To all other machines this is the node's death. The node returns when the test ends. */
function pullCable(node: Host): void {
  faults.pullCable(node)
  lifetime.onEnd(() => faults.plugCable(node))
}

/** The controllers do not reach the node's gossip port until the test ends. */
function dropProbes({ ns }: Host): void {
  const nft = (script: string) => run('ip', ['netns', 'exec', ns, 'nft', script])
  const rule = `ip saddr ${POD_RANGE} tcp dport ${GOSSIP_PORT} drop`
  nft(`table ip probes { chain input { type filter hook input priority 0; ${rule}; }; }`)
  lifetime.onEnd(() => nft('delete table ip probes'))
}

async function measureDeath(client: Traffic, meanwhile?: () => Promise<void>): Promise<Harm> {
  const harm = await client.measureHarm(async () => {
    pullCable(owner)
    await meanwhile?.()
    await marks.waitForMark(owner)
    await client.waitForCalm()
  })
  assert.deepEqual(marks.listNodes(), [owner.name])
  return harm
}

/** A move breaks each open connection once. At each IP it may also reset one that is just opening, if its segments reach two nodes. */
function assertOneMove({ broken, breaksEach, cut, failed }: Harm): void {
  assert.deepEqual({ broken, breaksEach, cut }, { broken: 3 * HELD_PER_ADDRESS, breaksEach: 1, cut: 0 })
  assert.ok(failed <= 1, `${failed} new connections to one IP failed`)
}

function assertFailuresEnd({ failed, lastFailureMs }: Harm, withinMs: number): void {
  const figures = `${failed} new connections failed, the last one after ${lastFailureMs} ms`
  console.log(`  figures: ${figures}`)
  assert.ok(failed > 0 && lastFailureMs < withinMs, figures)
}

/** Replaces all Services and the L2Advertisement by one Service that the router learns by BGP, with BFD. */
async function switchToBgp(address: string): Promise<void> {
  const { kubectl, lan } = cluster
  const create = (version: string, kind: string, spec: object) =>
    kubectl.apply(
      JSON.stringify({ apiVersion: `metallb.io/${version}`, kind, metadata: { name: 'routed', namespace: NAMESPACE }, spec }),
    )
  await kubectl('delete service -l app=echo')
  await kubectl(`-n ${NAMESPACE} delete l2advertisement lan`)
  await create('v1beta1', 'IPAddressPool', { addresses: [ROUTED_POOL] })
  await create('v1beta1', 'BFDProfile', {})
  await create('v1beta2', 'BGPPeer', { myASN: 64512, peerASN: 64500, peerAddress: lan.watcher.ip, bfdProfile: 'routed' })
  await create('v1beta1', 'BGPAdvertisement', {})
  await kubectl.apply(renderService('routed', address))
  const router = await startRouter('bird', lan.watcher, await openShell(cluster)('clarion peers --router-config bird'), lifetime)
  await becomes(() => [router.paths(`${address}/32`).length, router.bfdUp()], [3, 3])
}
