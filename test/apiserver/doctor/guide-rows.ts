/** The clusters that readers of the manual's guides end with. Each name begins with the page. */
import { HTTP_PORT } from '@clarion/lab/cluster/manifests'
import { run } from '@clarion/lab/machine/run'
import { setSysctl } from '@clarion/lab/network/topology'
import { mergePatch, type PlainObject } from '../../../packages/kinds/src/plain.ts'
import { readCommands } from '../../kubernetes/shell.ts'
import { peerWithRouter, routeFarNetwork } from './network.ts'
import {
  addExtraPool,
  addShop,
  advertisement,
  endpoints,
  endpointsOfIpv6,
  type Heal,
  IN_EXTRA,
  pool,
  type Row,
  service,
} from './row.ts'
import { API_PORT, NODES, type Site } from './site.ts'

const RANGE = '192.0.2.160/29'
/** Both Services work, and nothing is worth a warning. */
const CLEAN = /^(?!.*WARNING).*No problem was found\. Announced Services: 2 reachable/s

const ours = (kind: string, spec: PlainObject): PlainObject => ({
  apiVersion: 'clarion.dev/v1alpha1',
  kind,
  metadata: { name: 'shop' },
  spec,
})

/** The Service `shop` gets an IP of a second pool, after these objects are applied. */
const withObjects =
  (objects: readonly PlainObject[], annotations: PlainObject = IN_EXTRA): Row['arrange'] =>
  async (site) => {
    await addExtraPool(site, RANGE)
    for (const object of objects) await site.apply(object)
    return void (await addShop(site, {}, annotations))
  }

const annotatePool = (annotations: PlainObject): PlainObject => mergePatch(pool('extra', {}), { metadata: { annotations } })

/** Makes the Service `kubernetes` a LoadBalancer, by the command of the manual. Each node passes its connections on to the API server. */
async function exposeApiServer(site: Site): Promise<Heal> {
  const { lan, stage } = site
  const metadata = { name: 'kubernetes', namespace: 'default' }
  // API servers write such a slice: it names neither nodes nor a manager.
  await site.apply({
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: { ...metadata, labels: { 'kubernetes.io/service-name': 'kubernetes' } },
    addressType: 'IPv4',
    ports: [{ name: 'https', port: 6443 }],
    endpoints: lan.nodes.map(({ ip }) => ({ addresses: [ip], conditions: { ready: true } })),
  })
  await site.runCommand('lan', readCommands('docs/reference/api-server-ip.md', 'Use a Service').join(''))
  const forward = `tcp dport ${API_PORT} dnat to 127.0.0.1:${stage.lane.server.port}`
  const chains = ['prerouting', 'output'].map((hook) => `chain ${hook} { type nat hook ${hook} priority -100; ${forward}; };`)
  for (const { ns } of lan.nodes) {
    setSysctl(ns, 'ipv4/conf/eth0/route_localnet', 1)
    run('ip', ['netns', 'exec', ns, 'nft', `table ip api { ${chains.join(' ')} }`])
  }
  return async () => {
    for (const { ns } of lan.nodes) run('ip', ['netns', 'exec', ns, 'nft', 'delete table ip api'])
    const annotations = { 'metallb.io/loadBalancerIPs': null }
    await site.apply({ apiVersion: 'v1', kind: 'Service', metadata: { ...metadata, annotations }, spec: { type: 'ClusterIP' } })
  }
}

const ROWS: readonly (Omit<Row, 'is' | 'says'> & Partial<Row>)[] = [
  {
    name: 'api-server-ip: the Service kubernetes is a LoadBalancer',
    isQuick: true,
    service: 'kubernetes',
    arrange: exposeApiServer,
  },
  { name: 'pools: a Service requests an IP', arrange: withObjects([], { 'metallb.io/loadBalancerIPs': '192.0.2.162' }) },
  {
    name: 'pools: a pool has both families, and so has a Service',
    async arrange(site) {
      await addExtraPool(site, RANGE, '2001:db8:1:0:8000::/124')
      await site.apply(endpointsOfIpv6('shop', NODES))
      return void (await addShop(site, { ipFamilyPolicy: 'RequireDualStack' }, IN_EXTRA))
    },
  },
  {
    name: 'pools: a team has a range and a quota',
    arrange: withObjects(
      [
        ours('AddressReservation', { mode: 'Static', addresses: ['192.0.2.162-192.0.2.163'], autoBindNamespaces: ['default'] }),
        ours('AddressQuota', { scope: 'EachNamespace', namespaces: ['default'], ipv4: 2 }),
      ],
      {},
    ),
  },
  {
    name: 'pools: an IP is excluded',
    arrange: withObjects([ours('AddressReservation', { mode: 'Exclude', addresses: ['192.0.2.160-192.0.2.161'] })]),
  },
  { name: 'pools: released IPs have a cool-down', arrange: withObjects([annotatePool({ 'clarion.dev/rest-released': '1s' })]) },
  {
    name: 'recipes: an ingress controller has a fixed IP, and the policy Local',
    async arrange(site) {
      const autoBind = [{ namespace: 'default', name: 'shop' }]
      await addExtraPool(site, RANGE)
      await site.apply(ours('AddressReservation', { mode: 'Static', addresses: ['192.0.2.164'], autoBind }))
      return void (await addShop(site, { externalTrafficPolicy: 'Local' }, {}, ['n2', 'n3']))
    },
  },
  {
    name: 'recipes: each of two nodes has one ingress IP',
    says: /^(?!.*WARNING).*No problem was found\. Announced Services: 3 reachable/s,
    async arrange(site) {
      await addShop(site, { externalTrafficPolicy: 'Local' }, {}, ['n2'])
      await site.apply(endpoints('blog', ['n3']))
      return void (await site.apply(service('blog', { externalTrafficPolicy: 'Local' })))
    },
  },
  {
    name: 'layer2: a pool is announced on one interface',
    arrange: withObjects([advertisement('extra', { interfaces: ['eth0'] })]),
  },
  { name: 'layer2: a pool yields in a conflict', arrange: withObjects([annotatePool({ 'clarion.dev/conflict': 'yield' })]) },
  {
    name: 'maintenance: a node is drained',
    async arrange(site) {
      const cordon = (unschedulable: boolean) => site.apply(site.nodeObject('n3', site.lan.node('n3').ip, { unschedulable }))
      await cordon(true)
      await addShop(site, {}, {}, ['n1', 'n2'])
      return () => cordon(false)
    },
  },
  {
    name: 'security: source ranges admit the LAN, and a Service has TCP and UDP',
    async arrange(site) {
      const ports = ['TCP', 'UDP'].map((protocol) => ({ name: protocol === 'TCP' ? 'web' : 'quic', port: HTTP_PORT, protocol }))
      return void (await addShop(site, { ports, loadBalancerSourceRanges: ['192.0.2.0/24', '203.0.113.0/24'] }))
    },
  },
  {
    name: 'bgp: a routed pool with BFD runs beside layer 2, and its Service has the policy Local',
    async arrange(site) {
      await site.apply(pool('extra', { addresses: ['198.51.100.8/29'], autoAssign: false }))
      await peerWithRouter(site, 'extra')
      await addShop(site, { externalTrafficPolicy: 'Local' }, IN_EXTRA, ['n2'])
      return routeFarNetwork(site, 'n2')
    },
  },
]

export const GUIDE_ROWS: readonly Omit<Row, 'is'>[] = ROWS.map((row) => ({ service: 'shop', says: CLEAN, ...row }))
