/** A Service with an address of each family on real nodes, and its IPv6 address while Clarion takes the place of MetalLB and gives it back. */
import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { startConnections, startMeter } from '@clarion/lab/instruments/instruments'
import { eventually } from '@clarion/lab/machine/eventually'
import { run } from '@clarion/lab/machine/run'
import { manifestFile } from '../apiserver/metallb/manifest.ts'
import { type MetalLBModule, metallbModule, whyNoMetalLB } from '../apiserver/metallb/module.ts'
import { applyClarion, curl, ownerSeenBy, rolledOut, runLeave, waitForAddress } from './clarion.ts'
import { type KubeCluster, openCluster } from './cluster.ts'
import { installMetalLB } from './metallb.ts'
import { assertDoctorPasses } from './shell.ts'
import { whyNoKubelets } from './why-no-kubelets.ts'

const [V4, V6] = ['192.0.2.128', '2001:db8:1:0:8000::5']
const RATES = { udp: 1_000, tcp: 50 }
const SETTLED = 1_500 // ms

const MANIFEST = `apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: {name: six, namespace: ${NAMESPACE}}
spec: {addresses: ['${V4}/32', '${V6}/128'], autoAssign: false}
---
apiVersion: metallb.io/v1beta1
kind: L2Advertisement
metadata: {name: six, namespace: ${NAMESPACE}}
spec: {ipAddressPools: [six]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: echo}
spec:
  selector: {matchLabels: {app: echo}}
  template:
    metadata: {labels: {app: echo}}
    spec:
      containers: [{name: echo, image: 'localhost/web:1', resources: {requests: {cpu: 500m}}}]
---
apiVersion: v1
kind: Service
metadata: {name: echo, annotations: {metallb.io/address-pool: six}}
spec:
  type: LoadBalancer
  ipFamilyPolicy: RequireDualStack
  ipFamilies: [IPv4, IPv6]
  selector: {app: echo}
  ports: [{name: udp, port: 7, protocol: UDP}, {name: tcp, port: 7}, {name: http, port: 80}]
`

describe('a dual-stack Service', { skip: whyNoKubelets() ?? whyNoMetalLB() ?? false, timeout: 600_000 }, () => {
  let cluster: KubeCluster
  let module: MetalLBModule
  const page = (address: string) => curl(cluster.lan.client, `http://${address}/`).catch(() => '')
  const unread = async () => Number(await curl(cluster.lan.client, `http://[${V6}]/unread`))
  /** A client of the LAN gets a page from both addresses. */
  const servedToNewcomers = async () => {
    run('ip', ['-n', cluster.lan.client.ns, 'neigh', 'flush', 'all'])
    for (const address of [V4, `[${V6}]`])
      await eventually(`a page from ${address}`, async () => (await page(address)).startsWith('echo'))
  }

  before(async () => {
    module = await metallbModule((line) => console.log(`  ${line}`))
    cluster = await openCluster('iptables', { isDualStack: true })
    await installMetalLB(cluster, module)
    await cluster.kubectl.run(['-n', NAMESPACE, 'delete', 'ipaddresspool', 'lan'])
    await cluster.kubectl.apply(MANIFEST)
    await cluster.kubectl('rollout status deployment/echo --timeout=60s')
    await waitForAddress(cluster.kubectl, 'echo')
  })
  after(() => cluster?.end())

  /** Nothing that clients send to the IPv6 address is lost meanwhile. */
  async function losesNothing(what: string, act: () => Promise<unknown>): Promise<void> {
    const { lan, lifetime } = cluster
    const meter = await startMeter(lan.client, { address: V6, port: 7, rate: RATES.udp }, lifetime)
    const connections = await startConnections(lan.client, { address: V6, port: 7, rate: RATES.tcp }, lifetime)
    await sleep(SETTLED)
    const before = await unread()
    await act()
    await sleep(SETTLED)
    const [udp, tcp] = await Promise.all([meter.stop(), connections.stop()])
    const lost = udp.lost - udp.unread - (await unread()) + before
    const owner = await ownerSeenBy(cluster, lan.client, V6)
    console.log(`  figures: ${what}: ${lost} of ${udp.sent} datagrams lost, longest gap ${Math.round(udp.longestGap.ms)} ms;`)
    console.log(`  ${JSON.stringify(tcp.failed)} of ${tcp.opened} connections failed; ${owner} answers`)
    const { ECONNRESET: _reset, ...failed } = tcp.failed
    assert.deepEqual([lost, failed], [0, {}])
  }

  test('is served by MetalLB in both families', async () => {
    await servedToNewcomers()
  })
  test('goes to Clarion under IPv6 traffic', async () => {
    await losesNothing('MetalLB to Clarion', async () => {
      await applyClarion(cluster.kubectl)
      await rolledOut(cluster.kubectl)
    })
    await servedToNewcomers()
    await assertDoctorPasses(cluster)
  })
  test('and back', async () => {
    await losesNothing('Clarion to MetalLB', async () => {
      await cluster.kubectl(`-n ${NAMESPACE} scale deployment controller --replicas=0`)
      await runLeave(cluster)
      await cluster.kubectl(`apply -f ${manifestFile(module)}`)
      await rolledOut(cluster.kubectl)
    })
    await servedToNewcomers()
  })
})
