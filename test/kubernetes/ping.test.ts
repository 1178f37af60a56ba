/** The table of `clarion pools -o nftables` beside the real kube-proxy, for both families, by layer 2 and by BGP; and an IP for each node. */
import assert from 'node:assert/strict'
import { after, afterEach, before, describe, test } from 'node:test'
import { startRouter, whyNoRouter } from '@clarion/lab/bgp/routers'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { answersPing, countCrossings, loadRules, reachesKernel, runNft } from '@clarion/lab/judges/strays'
import { eventually } from '@clarion/lab/machine/eventually'
import { ipBatch } from '@clarion/lab/machine/run'
import { setSysctl } from '@clarion/lab/network/topology'
import { answerers, applyClarion, curl, echo, rolledOut } from './clarion.ts'
import { type KubeCluster, openCluster } from './cluster.ts'
import { WEB_IMAGE } from './images.ts'
import { assertDoctorPasses, openShell, readCommands } from './shell.ts'
import { whyNoKubelets } from './why-no-kubelets.ts'

const POOLS = { lan: ['192.0.2.128/28', '2001:db8:1:0:8000::/120'], routed: ['203.0.113.16/28', '2001:db8:5::/120'] }
const SERVICES = {
  lan: ['192.0.2.129', '2001:db8:1:0:8000::1'],
  'lan-local': ['192.0.2.130', '2001:db8:1:0:8000::2'],
  routed: ['203.0.113.17', '2001:db8:5::1'],
  'routed-local': ['203.0.113.18', '2001:db8:5::2'],
}
const ADDRESSES = Object.values(SERVICES).flat()
/** Kubernetes does not know these addresses of n2, so the table's sets have them. */
const OF_NODE = ['192.0.2.142', '2001:db8:1:0:8000::fe']

const urlOf = (address: string): string => `http://${address.includes(':') ? `[${address}]` : address}/`
const toManifest = (objects: readonly object[]): string => objects.map((one) => JSON.stringify(one)).join('\n---\n')

function describeNetwork({ lan: { watcher } }: KubeCluster): string {
  const object = (kind: string, name: string, spec: object) => {
    const apiVersion = `metallb.io/${kind === 'BGPPeer' ? 'v1beta2' : 'v1beta1'}`
    return { apiVersion, kind, metadata: { name, namespace: NAMESPACE }, spec }
  }
  return toManifest([
    object('IPAddressPool', 'lan', { addresses: POOLS.lan }),
    object('IPAddressPool', 'routed', { addresses: POOLS.routed, autoAssign: false }),
    object('L2Advertisement', 'lan', { ipAddressPools: ['lan'] }),
    object('BGPAdvertisement', 'routed', { ipAddressPools: ['routed'] }),
    object('BGPPeer', 'four', { myASN: 64512, peerASN: 64500, peerAddress: watcher.ip }),
    object('BGPPeer', 'six', { myASN: 64512, peerASN: 64500, peerAddress: watcher.ip6 }),
  ])
}

/** The pods have the names of the recipe's ingress controller. They run on two nodes, so the third one only forwards. */
function describeWorkload(): string {
  const [labels, namespace] = [{ app: 'traefik' }, 'traefik']
  const containers = [{ name: 'web', image: WEB_IMAGE, ports: [{ name: 'web', containerPort: 80 }] }]
  const apart = { topologyKey: 'kubernetes.io/hostname', labelSelector: { matchLabels: labels } }
  const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [apart] } }
  const template = { metadata: { labels }, spec: { containers, affinity } }
  const services = Object.entries(SERVICES).map(([name, ips]) => ({
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name, namespace, annotations: { 'metallb.io/loadBalancerIPs': ips.join(',') } },
    spec: {
      type: 'LoadBalancer',
      ipFamilyPolicy: 'RequireDualStack',
      externalTrafficPolicy: name.endsWith('local') ? 'Local' : 'Cluster',
      selector: labels,
      ports: [
        { name: 'http', port: 80 },
        { name: 'udp', port: 7, protocol: 'UDP' },
        { name: 'idle', port: 99, targetPort: 'absent' },
      ],
    },
  }))
  const spec = { replicas: 2, selector: { matchLabels: labels }, template }
  return toManifest([
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } },
    { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'traefik', namespace }, spec },
    ...services,
  ])
}

/** The watcher becomes everybody's router. It sends no redirects, so that nobody can go around it. */
async function routeByWatcher(cluster: KubeCluster): Promise<void> {
  const { watcher, client, nodes } = cluster.lan
  for (const name of ['ipv4/ip_forward', 'ipv6/conf/all/forwarding']) setSysctl(watcher.ns, name, 1)
  for (const link of ['all', 'eth0']) setSysctl(watcher.ns, `ipv4/conf/${link}/send_redirects`, 0)
  loadRules(watcher, 'table ip6 calm { chain out { type filter hook output priority 0; icmpv6 type nd-redirect drop; }; }')
  // A node's redirects and circling packets would use up the ICMP errors that it may send to the client.
  for (const { ns } of nodes) setSysctl(ns, 'ipv4/icmp_ratelimit', 0)
  for (const { ns } of [client, ...nodes])
    ipBatch(ns, [`route replace default via ${watcher.ip}`, `route add ::/0 via ${watcher.ip6}`])
  await startRouter('bird', watcher, await openShell(cluster)('clarion peers --router-config bird'), cluster.lifetime)
}

const skip = whyNoKubelets() ?? whyNoRouter('bird') ?? false

for (const mode of ['iptables', 'nftables'] as const)
  describe(`the rules for the pools, with kube-proxy in mode ${mode}`, { skip, timeout: 600_000 }, () => {
    let cluster: KubeCluster

    /** Resolves with the URLs that give no page to the pods. */
    async function listFailuresOfPods(): Promise<readonly string[]> {
      const urls = JSON.stringify(ADDRESSES.map(urlOf))
      const script = `for (const url of ${urls}) await fetch(url, { signal: AbortSignal.timeout(5000) }).catch(() => console.log(url))
        for (const url of ${JSON.stringify(OF_NODE.map((address) => urlOf(address).replace(/\/$/, ':99/')))})
          await fetch(url).catch(({ cause }) => cause.code === 'ECONNREFUSED' || console.log(url))`
      const pods = (await cluster.kubectl('-n traefik get pods -o name')).trim().split('\n')
      const ask = (pod: string) => cluster.kubectl.run(['-n', 'traefik', 'exec', pod, '--', '/usr/bin/node', '-e', script])
      return (await Promise.all(pods.map(ask))).join('').split('\n').filter(Boolean)
    }

    /** Lists the paths that do not work: from the client, the nodes and the pods to each Service, and to the addresses of n2. */
    async function listFailures(): Promise<readonly string[]> {
      const failures = [...(await listFailuresOfPods())]
      for (const host of [cluster.lan.client, ...cluster.lan.nodes]) {
        for (const address of ADDRESSES) {
          const answers = [await curl(host, urlOf(address)).catch(() => ''), await echo(host, 'udp', address, 7)]
          if (!answers.every((answer) => answer.includes('traefik-'))) failures.push(`${host.name} to ${address}: ${answers}`)
        }
        for (const address of OF_NODE)
          if (!reachesKernel(host, address) || !answersPing(host, address)) failures.push(`${host.name} to ${address}`)
      }
      return failures
    }

    /** No pod serves this port, so curl fails with a message. */
    const askIdlePort = () => curl(cluster.lan.client, `http://${SERVICES.routed[0]}:99/`).catch(String)

    before(async () => {
      cluster = await openCluster(mode, { isDualStack: true })
      const { kubectl, lan } = cluster
      ipBatch(lan.node('n2').ns, [
        `address add ${OF_NODE[0]}/24 dev eth0`,
        `address add ${OF_NODE[1]}/64 dev eth0 nodad preferred_lft 0`,
      ])
      await applyClarion(kubectl)
      await rolledOut(kubectl)
      await kubectl.apply(describeNetwork(cluster))
      await kubectl.apply(describeWorkload())
      await routeByWatcher(cluster)
      await kubectl('-n traefik rollout status deployment/traefik --timeout=90s')
      for (const address of ADDRESSES)
        await eventually(`a page from ${address}`, () => curl(lan.client, urlOf(address)).then(Boolean, () => false), 90_000)
    })
    afterEach(() => assertDoctorPasses(cluster))
    after(() => cluster?.end())

    test('without them Services work, no ping is answered, and a packet for a closed port circles', async () => {
      const { client, watcher } = cluster.lan
      assert.match(await askIdlePort(), /curl: \(7\)/)
      assert.deepEqual(await listFailures(), [])
      assert.deepEqual(
        ADDRESSES.filter((address) => answersPing(client, address)),
        [],
      )
      for (const address of SERVICES.routed) assert.ok(countCrossings(client, watcher, address) > 30)
    })

    test('loaded twice, they answer every ping and end the loop', async () => {
      const { client, watcher, nodes } = cluster.lan
      const rules = await openShell(cluster)('clarion pools -o nftables')
      for (const node of nodes) {
        const [first, second] = [1, 2].map(() => loadRules(node, rules) + runNft(node, 'list table inet clarion_pools'))
        assert.equal(second, first)
      }
      // Without the table the nodes have redirected the client to the address itself.
      ipBatch(client.ns, ['route flush cache', 'neigh flush all'])
      assert.deepEqual(
        ADDRESSES.filter((address) => !answersPing(client, address)),
        [],
      )
      for (const address of SERVICES.routed) assert.equal(countCrossings(client, watcher, address), 1)
      assert.match(await askIdlePort(), /curl: \(7\)/, 'kube-proxy still refuses a port without pods')
    })

    test('Services, pods, nodes and a node’s own address work as before, and no port of a node opens on an external IP', async () => {
      const { client } = cluster.lan
      assert.deepEqual(await listFailures(), [])
      for (const address of [...SERVICES.lan, ...SERVICES.routed]) assert.equal(reachesKernel(client, address), false)
    })

    test('the recipe gives each node one ingress IP', async () => {
      const { kubectl, lan } = cluster
      await kubectl('-n traefik scale deployment traefik --replicas=3')
      await kubectl('-n traefik expose deployment traefik --port=80')
      await kubectl('-n traefik rollout status deployment/traefik --timeout=90s')
      for (const script of readCommands('docs/reference/pinning.md', 'Give each node one ingress IP'))
        await openShell(cluster)(script)
      for (const { name } of lan.nodes) {
        const service = `-n traefik get service traefik-${name} -o jsonpath={.status.loadBalancer.ingress[0].ip}`
        const address = await kubectl.until('its address', service.split(' '), (text) => text.startsWith('192.'))
        await eventually(`${name} to own ${address}`, async () => String(await answerers(cluster, address)) === name)
        await eventually(`a page from ${address}`, () => curl(lan.client, urlOf(address)).then(Boolean, () => false))
      }
    })
  })
