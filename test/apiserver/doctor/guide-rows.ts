/** The clusters that readers of the manual's guides end with. Each name begins with the page. */
import { HTTP_PORT } from '@clarion/lab/cluster/manifests'
import { mergePatch, type PlainObject } from '../../../packages/kinds/src/plain.ts'
import { peerWithRouter, routeFarNetwork } from './network.ts'
import { addExtraPool, addShop, advertisement, endpoints, IN_EXTRA, pool, type Row, service } from './row.ts'
import { NODES } from './site.ts'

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

const ROWS: readonly (Omit<Row, 'is' | 'says'> & Partial<Row>)[] = [
  { name: 'pools: a Service requests an IP', arrange: withObjects([], { 'metallb.io/loadBalancerIPs': '192.0.2.162' }) },
  {
    name: 'pools: a pool has both families, and so has a Service',
    async arrange(site) {
      const ofIpv6 = NODES.map((nodeName, i) => ({ addresses: [`fd44::${i + 2}`], nodeName }))
      await addExtraPool(site, RANGE, '2001:db8:1:0:8000::/124')
      await site.apply(mergePatch(endpoints('shop'), { metadata: { name: 'shop-6' }, addressType: 'IPv6', endpoints: ofIpv6 }))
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
