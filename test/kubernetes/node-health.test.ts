/** Nodes that live and serve nobody, with default flags. One pod is behind two Services: one in layer 2, and one behind a BGP router. */
import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { becomes } from '@clarion/lab/bgp/routed-lan'
import { whyNoRouter } from '@clarion/lab/bgp/routers'
import { epoch } from '@clarion/lab/instruments/epoch'
import { type ArpWatch, watchArp } from '@clarion/lab/instruments/instruments'
import { eventually } from '@clarion/lab/machine/eventually'
import { type Program, start } from '@clarion/lab/machine/processes'
import { run } from '@clarion/lab/machine/run'
import { faultsOf } from '@clarion/lab/network/faults'
import { type Host, setSysctl } from '@clarion/lab/network/topology'
import { installWithPeer, startBird } from './bgp-peer.ts'
import { curl, POOL_MANIFEST, waitForAddress } from './clarion.ts'
import { type KubeCluster, type KubeNode, openCluster } from './cluster.ts'
import { startTraffic } from './connections/traffic.ts'
import { type EchoService, exposeEcho } from './echo.ts'
import { assertDoctorPasses } from './shell.ts'
import { whyNoKubelets } from './why-no-kubelets.ts'

const ROUTED_IP = '203.0.113.20'
const FORWARDING_GOAL_MS = 10_000
const PROXY_REPORT_MS = 40_000
const PROXY_GOAL_MS = 200_000
/** A slow upgrade of K3s or an image pull keeps a proxy away for this long. */
const RESTART_MS = 90_000
const PATIENCE_MS = 90_000
/** A dead proxy keeps its IP for three minutes, which is longer than a failback takes. */
const MOVE_WITHIN_MS = 240_000
const skip = whyNoKubelets() ?? whyNoRouter('bird') ?? false

let cluster: KubeCluster
let echo: EchoService
let arp: ArpWatch
let routeMonitor: Program

const succeeds = (request: Promise<string>): Promise<boolean> => request.then(Boolean, () => false)
const isServed = (ip: string): Promise<boolean> => succeeds(curl(cluster.lan.client, `http://${ip}/`, '--max-time', '1'))
const waitUntilServed = (): Promise<unknown> =>
  Promise.all([echo.address, ROUTED_IP].map((ip) => eventually(`a page from ${ip}`, () => isServed(ip), PATIENCE_MS)))

function listNextHops(): readonly Host[] {
  const route = run('ip', ['-n', cluster.lan.watcher.ns, 'route', 'show', ROUTED_IP])
  return cluster.lan.nodes.filter(({ ip }) => route.includes(`via ${ip} `))
}

const listRouteChanges = (since: number): readonly number[] =>
  routeMonitor.log.lines.filter(({ at, text }) => at >= since && text.startsWith(ROUTED_IP)).map(({ at }) => at)

/** The MACs that have answered for the IP in layer 2, in the order of their first answers. */
function listOwners(since: number): readonly string[] {
  const claims = arp.records().filter(({ ip, at }) => ip === echo.address && at >= since)
  return [...new Set(claims.map(({ mac }) => mac))]
}

const waitForOwner = (node: Host, since: number): Promise<{ readonly at: number }> =>
  arp.waitFor(
    ({ ip, mac, at }) => ip === echo.address && mac === node.mac && at >= since,
    `${node.name} to answer`,
    MOVE_WITHIN_MS,
  )

const waitForEvent = ({ name }: Host, event: string): Promise<string> =>
  cluster.kubectl.until(`${event} on ${name}`, ['describe', 'node', name], (text) => RegExp(event).test(text), PATIENCE_MS)
const waitForEnd = (node: Host, reason: string): Promise<string> =>
  waitForEvent(node, `Normal +NodeHealthy .* ${reason} has ended`)

const forgetEvents = (): Promise<string> =>
  cluster.kubectl('delete events --all-namespaces --field-selector=involvedObject.kind=Node')

async function startProxy(node: KubeNode): Promise<void> {
  cluster.startProxy(node)
  await eventually('a healthy proxy', () => succeeds(curl(node.host, 'http://127.0.0.1:10256/healthz', '--fail')))
}

async function assertNothingMoves(act: () => Promise<unknown>): Promise<void> {
  const since = epoch()
  await act()
  await waitUntilServed()
  assert.deepEqual(listOwners(since), [echo.owner.mac])
  assert.deepEqual(listRouteChanges(since), [])
  assert.deepEqual(listNextHops(), cluster.lan.nodes)
  await assertDoctorPasses(cluster)
}

async function assertTrafficLeaves(since: number, goalMs: number): Promise<void> {
  assert.equal(await isServed(echo.address), false, 'the fault does no harm')
  const movedMs = (await waitForOwner(echo.next, since)).at - since
  await becomes(
    listNextHops,
    cluster.lan.nodes.filter((node) => node !== echo.owner),
  )
  await waitUntilServed()
  const servedMs = epoch() - since
  const routedMs = Math.max(...listRouteChanges(since)) - since
  const times = `IP moved after ${movedMs.toFixed()} ms, route after ${routedMs.toFixed()}, both served after ${servedMs.toFixed()}`
  console.log(times)
  assert.ok(servedMs < goalMs, times)
}

describe('the health of nodes, in layer 2 and with BGP', { skip, timeout: 1_800_000 }, () => {
  before(async () => {
    cluster = await openCluster('nftables', { hasDefaultTimers: true })
    const { kubectl, lan, lifetime } = cluster
    await installWithPeer(cluster, lan.watcher.ip, { failoverReturnAfter: 90 }) // Each test needs the IP on its first node.
    await kubectl.apply(`${POOL_MANIFEST}spec: {ipAddressPools: [lan]}\n`)
    const router = await startBird(cluster)
    echo = await exposeEcho(cluster)
    await kubectl(`expose service echo --name=routed --type=LoadBalancer --load-balancer-ip=${ROUTED_IP}`)
    await waitForAddress(kubectl, 'routed')
    await becomes(router.bfdUp, lan.nodes.length)
    await becomes(listNextHops, lan.nodes)
    routeMonitor = start({ name: 'routes', host: lan.watcher, command: 'ip', args: ['-oneline', 'monitor', 'route'] }, lifetime)
    arp = await watchArp(lan.watcher, [echo.address], 200, lifetime)
    await waitForOwner(echo.owner, epoch())
    await waitUntilServed()
    await assertDoctorPasses(cluster)
  })
  after(() => cluster?.end())

  test('nothing moves and no connection breaks when the proxies restart slowly in turn, and each node reports it', () =>
    assertNothingMoves(async () => {
      const traffic = startTraffic(cluster, [echo.address, ROUTED_IP])
      const restartAll = async (): Promise<void> => {
        for (const node of cluster.nodes) {
          await node.proxy.stop()
          await sleep(RESTART_MS)
          await startProxy(node)
          await waitForEnd(node.host, 'ProxyUnhealthy')
        }
      }
      const { broken } = await traffic.measureHarm(restartAll).finally(traffic.stop)
      assert.equal(broken, 0)
    }))

  test('nothing moves when the API server restarts', () => assertNothingMoves(() => cluster.restartApiServer()))

  test('nothing moves when the application refuses all connections', () =>
    assertNothingMoves(async () => {
      const leadTo = (targetPort: number): Promise<string> =>
        cluster.kubectl(`patch service echo routed -p ${JSON.stringify({ spec: { ports: [{ port: 80, targetPort }] } })}`)
      await leadTo(81)
      for (const ip of [echo.address, ROUTED_IP])
        await eventually(`${ip} to fail`, async () => !(await isServed(ip)), PATIENCE_MS)
      await sleep(PROXY_REPORT_MS)
      await leadTo(80)
    }))

  test('nothing moves when all proxies end, and each node reports it', () =>
    assertNothingMoves(async () => {
      await forgetEvents()
      // The owner's proxy returns last, so for a while the others are better.
      const nodes = [echo.owner, echo.next, echo.last].map(({ name }) => cluster.node(name))
      for (const { proxy } of nodes) await proxy.kill()
      await sleep(PROXY_REPORT_MS)
      for (const { host } of nodes) await waitForEvent(host, 'Warning +ProxyUnhealthy')
      for (const node of nodes.toReversed()) await startProxy(node)
      for (const { host } of nodes) await waitForEnd(host, 'ProxyUnhealthy')
    }))

  test('nothing moves when the owner alone loses the API server, and it reports that', () =>
    assertNothingMoves(async () => {
      const mend = faultsOf(cluster.lan).drop(`iifname "${echo.owner.port}" tcp dport 6443`)
      const isReported = async (): Promise<boolean> => {
        await sleep(2_000)
        const logs = await cluster.node(echo.owner.name).machine.run('sh', ['-c', 'cat /var/log/containers/*_speaker-*.log'])
        return /ClusterViewStale.*ReportOnly.*node unhealthy/.test(logs)
      }
      try {
        await eventually('the report', isReported, PATIENCE_MS)
        await cluster.kubectl(`wait node/${echo.owner.name} --for=condition=Ready=Unknown --timeout=60s`)
      } finally {
        mend()
      }
      await waitForEnd(echo.owner, 'ClusterViewStale')
      await cluster.kubectl(`wait node/${echo.owner.name} --for=condition=Ready --timeout=60s`)
    }))

  test('traffic leaves an owner whose forwarding is off, and the Node has an event', async () => {
    const since = epoch()
    setSysctl(echo.owner.ns, 'ipv4/ip_forward', 0)
    await assertTrafficLeaves(since, FORWARDING_GOAL_MS)
    await waitForEvent(echo.owner, 'Warning +ForwardingOff')
  })

  test('after the repair the route returns at once, and the IP with the failback', async () => {
    const since = epoch()
    setSysctl(echo.owner.ns, 'ipv4/ip_forward', 1)
    await becomes(listNextHops, cluster.lan.nodes)
    await waitForEnd(echo.owner, 'ForwardingOff')
    await waitForOwner(echo.owner, since)
    await waitUntilServed()
    assert.deepEqual(listOwners(since), [echo.next.mac, echo.owner.mac])
    assert.equal(listRouteChanges(since).length, 1)
    await assertDoctorPasses(cluster)
  })

  test('traffic leaves an owner whose proxy is dead while the pod is replaced', async () => {
    await forgetEvents()
    const node = cluster.node(echo.owner.name)
    const since = epoch()
    await node.proxy.kill()
    await cluster.kubectl('delete pod --selector=app=echo')
    await assertTrafficLeaves(since, PROXY_GOAL_MS)
    await waitForEvent(echo.owner, 'Warning +ProxyUnhealthy')
    await startProxy(node)
    await becomes(listNextHops, cluster.lan.nodes)
    await waitForEnd(echo.owner, 'ProxyUnhealthy')
    await assertDoctorPasses(cluster)
  })
})
