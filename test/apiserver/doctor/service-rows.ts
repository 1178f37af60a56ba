/** Mistakes in Services, pools and advertisements. */
import assert from 'node:assert/strict'
import { ipBatch } from '@clarion/lab/machine/run'
import { mergePatch, type PlainObject } from '../../../packages/kinds/src/plain.ts'
import { peerWithRouter, routeFarNetwork } from './network.ts'
import {
  addExtraPool,
  addShop,
  advertisement,
  EXCLUDED,
  endpoints,
  IN_EXTRA,
  labelNodes,
  pool,
  type Row,
  service,
  TAINTED,
  workload,
} from './row.ts'
import { NODES, type Site } from './site.ts'

const EXTRA = pool('extra', { addresses: ['192.0.2.160/29'], autoAssign: false })
const FOR_EXTRA = { ipAddressPools: ['extra'] }

/** The Service has an IP of a second pool, whose advertisement has this field wrong. */
const misadvertised = (field: string, wrong: PlainObject[string], right: PlainObject[string]): Row['arrange'] =>
  async function arrange(site) {
    await site.apply(EXTRA)
    await site.apply(advertisement('extra', { ...FOR_EXTRA, [field]: wrong }))
    await addShop(site, {}, IN_EXTRA)
    return () => site.apply(advertisement('extra', { [field]: right }))
  }

const setWebPool = (site: Site, spec: PlainObject) => site.apply(pool('web', spec))

const SHARED = { 'metallb.io/allow-shared-ip': 'shop' }

async function addSharer(site: Site, spec: PlainObject, annotations: PlainObject): Promise<void> {
  await site.apply(endpoints('dns'))
  await site.apply(service('dns', { ...spec, ports: [{ port: 53, protocol: 'UDP' }] }, annotations))
  await site.stage.assigned('dns')
}

const ROWS: readonly (Omit<Row, 'is' | 'service'> & Partial<Row>)[] = [
  {
    name: 'the pool has no advertisement',
    isQuick: true,
    says: /owners +default\/shop: not announced \(NoMatchingAdvertisement\).*create an L2Advertisement/s,
    allSay: /pool extra has no L2Advertisement.*create an L2Advertisement in metallb-system/,
    async arrange(site) {
      await site.apply(EXTRA)
      await addShop(site, {}, IN_EXTRA)
      return () => site.apply(advertisement('extra', FOR_EXTRA))
    },
  },
  {
    name: 'the advertisement misspells the pool',
    says: /configuration +L2Advertisement\/extra: .*spec\.ipAddressPools.*exrta/,
    arrange: misadvertised('ipAddressPools', ['exrta'], ['extra']),
  },
  {
    name: 'the advertisement selects no node',
    says: /L2Advertisement.*spec\.nodeSelectors/s,
    arrange: misadvertised('nodeSelectors', [{ matchLabels: { rack: 'none' } }], null),
  },
  {
    name: 'the advertisement names an interface that no node has',
    says: /owners +default\/shop: not announced \(InterfaceMissing\).*ens18.*correct spec\.interfaces/s,
    arrange: misadvertised('interfaces', ['ens18'], ['eth0']),
  },
  {
    name: 'all nodes have the label that excludes them',
    says: /owners +default\/shop, default\/web: not announced \(NodeLabeledExcludeBalancers\).*remove the label/s,
    async arrange(site) {
      await labelNodes(site, NODES, { [EXCLUDED]: '' })
      await addShop(site)
      return () => labelNodes(site, NODES, { [EXCLUDED]: null })
    },
  },
  {
    name: 'no pod of the Service is ready',
    says: /owners +default\/shop: no ready pod.*readiness of its pods/s,
    async arrange(site) {
      await site.apply(endpoints('shop', NODES, false))
      await site.apply(service('shop'))
      return () => site.apply(endpoints('shop'))
    },
  },
  {
    name: 'the selector has a typing error',
    says: /owners +default\/shop: no ready pod.*its selector app=shpo matches no pod and no workload/,
    onLaptop: 'owners',
    async arrange(site) {
      await site.apply(workload('Deployment', 'shop', { app: 'shop' }, { replicas: 0 }))
      await addShop(site, { selector: { app: 'shpo' } }, {}, [])
      return () => addShop(site, { selector: { app: 'shop' } })
    },
  },
  {
    name: 'the IP is on a second interface of a node without a pod, and the policy is Local',
    says: /owners +default\/shop: not announced \(AddressConflict\): node n2 has 192\.0\.2\.131 on its interface vip/,
    allSay: /node n2 has 192\.0\.2\.131 on its interface vip/,
    async arrange(site) {
      const { ns } = site.lan.node('n2')
      ipBatch(ns, ['link add vip link eth0 type macvlan mode bridge', 'address add 192.0.2.131/24 dev vip', 'link set vip up'])
      site.afterRow(() => Promise.all([ipBatch(ns, ['link del vip']), site.startSpeakers()]))
      const mend = site.faults.drop(`iifname "${site.lan.node('n2').port}" ip saddr 192.0.2.131`) // Its proxy has no local pod.
      await addShop(site, { externalTrafficPolicy: 'Local', loadBalancerIP: '192.0.2.131' }, {}, ['n1'])
      return () => Promise.all([mend(), site.apply(service('shop', { loadBalancerIP: '192.0.2.130' }))])
    },
  },
  {
    name: 'the policy is Local, and the only pod is on a node without a speaker',
    says: /owners +default\/shop: not announced \(NoSpeaker\).*only on n4, where no speaker runs.*speaker\.tolerations/s,
    allSay: /only on n4, where no speaker runs/,
    async arrange(site) {
      await site.apply(site.nodeObject('n4', '192.0.2.14', TAINTED))
      await addShop(site, { externalTrafficPolicy: 'Local' }, {}, ['n4'])
      // The LAN has no fourth node, so the pod moves to a speaker.
      return () => site.apply(endpoints('shop', ['n1']))
    },
  },
  {
    name: 'the pool is full',
    says: /services +default\/shop: no address \(PoolsExhausted\).*add IPv4 addresses to a pool/s,
    async arrange(site) {
      await setWebPool(site, { addresses: [`${site.stage.address('web')}/32`] })
      await addShop(site)
      return () => setWebPool(site, { addresses: ['192.0.2.128/30'] })
    },
  },
  {
    name: 'there is no pool, as with only a ConfigMap of old MetalLB',
    says: /configuration +there is no IPAddressPool.*create an IPAddressPool in the namespace metallb-system/s,
    async arrange(site) {
      const removed = [service('web'), pool('web', { addresses: ['192.0.2.128/30'] })]
      for (const object of removed) await site.remove(object)
      await addShop(site, { loadBalancerIP: '192.0.2.131' })
      return () => Promise.all(removed.map(site.restore))
    },
  },
  {
    name: 'no pool assigns automatically',
    says: /services +default\/shop: no address \(PoolsExhausted\): no pool assigns.*request pool web.*spec\.autoAssign/s,
    async arrange(site) {
      await setWebPool(site, { autoAssign: false })
      await addShop(site)
      return () => setWebPool(site, { autoAssign: true })
    },
  },
  {
    name: 'the Service requests a pool that does not exist',
    says: /services +default\/shop: no address \(UnknownPool\).*change the annotation metallb\.io\/address-pool/s,
    async arrange(site) {
      await addShop(site, {}, { 'metallb.io/address-pool': 'default' })
      return () => site.apply(service('shop', {}, { 'metallb.io/address-pool': 'web' }))
    },
  },
  {
    name: 'the Service requests an IP outside every pool',
    says: /services +default\/shop: no address \(OutsideEveryPool\).*request an address that is in one/s,
    allSay: /no pool offers 192\.0\.2\.200 \(pool web has 192\.0\.2\.128\/30\)/,
    async arrange(site) {
      await addShop(site, { loadBalancerIP: '192.0.2.200' })
      return () => site.apply(service('shop', { loadBalancerIP: '192.0.2.131' }))
    },
  },
  {
    name: 'the Service requests the IP of another one',
    says: /services +default\/shop: no address \(\w+\).*default\/web.*request another address/s,
    async arrange(site) {
      await addShop(site, { loadBalancerIP: site.stage.address('web') ?? '' })
      return () => site.apply(service('shop', { loadBalancerIP: '192.0.2.131' }))
    },
  },
  {
    name: 'the Service requests its IP in two ways at once',
    says: /services +default\/shop: no address .*both/s,
    async arrange(site) {
      await addShop(site, { loadBalancerIP: '192.0.2.131' }, { 'metallb.io/loadBalancerIPs': '192.0.2.131' })
      return () => site.apply(service('shop', { loadBalancerIP: null }))
    },
  },
  {
    name: 'the Service should share an IP, and lacks the sharing key',
    says: /services +default\/shop: no address .*default\/dns.*allow-shared-ip/s,
    async arrange(site) {
      await addSharer(site, { loadBalancerIP: '192.0.2.131' }, SHARED)
      await addShop(site, { loadBalancerIP: '192.0.2.131' })
      return () => site.apply(service('shop', {}, SHARED))
    },
  },
  {
    name: 'the Service should share the only IP, and has the policy Local',
    says: /services +default\/shop: no address .*cannot share 192\.0\.2\.160.*set externalTrafficPolicy: Cluster/s,
    allSay: /cannot share 192\.0\.2\.160/,
    async arrange(site) {
      await site.apply(pool('extra', { addresses: ['192.0.2.160/32'], autoAssign: false }))
      await site.apply(advertisement('extra', FOR_EXTRA))
      await addSharer(site, {}, { ...SHARED, ...IN_EXTRA })
      await addShop(site, { externalTrafficPolicy: 'Local', selector: { app: 'shop' } }, { ...SHARED, ...IN_EXTRA })
      return () => site.apply(service('shop', { externalTrafficPolicy: 'Cluster' }))
    },
  },
  {
    name: 'the Service has a class that no load balancer serves',
    is: 'blocked',
    says: /WARNING +services +default\/shop: no address \(OtherClass\).*recreate the Service without spec\.loadBalancerClass/s,
    async arrange(site) {
      await addShop(site, { loadBalancerClass: 'example.com/metallb' })
      return async () => {
        await site.remove(service('shop'))
        await site.apply(service('shop'))
      }
    },
  },
  {
    name: 'the new pool of the Service overlaps another',
    says: /configuration +IPAddressPool\/\w+: refused .*overlaps/,
    async arrange(site) {
      await site.apply(pool('extra', { addresses: ['192.0.2.128/25'] }))
      await site.apply(advertisement('extra', FOR_EXTRA))
      await addShop(site, {}, IN_EXTRA)
      return () => site.apply(EXTRA)
    },
  },
]

const EXTERNAL_IPS: Row = {
  name: 'the Service lists the wanted IP in externalIPs, and gets another',
  is: 'warned',
  service: 'shop',
  says: /WARNING +services +default\/shop: IP not requested.*metallb\.io\/loadBalancerIPs: 192\.0\.2\.131/s,
  allSay: /no node announces 192\.0\.2\.131, because spec\.externalIPs/,
  async arrange(site) {
    await addShop(site, { externalIPs: ['192.0.2.131'] })
    assert.match((await site.clarion('laptop', 'explain', '192.0.2.131')).printed, /^default\/shop /)
    return () => site.apply(service('shop', {}, { 'metallb.io/loadBalancerIPs': '192.0.2.131' }))
  },
}

const BOTH_FAMILIES = { ipFamilyPolicy: 'RequireDualStack', ipFamilies: ['IPv4', 'IPv6'] }

/** The client uses IPv4, which works. */
const ONE_IP_ROWS: readonly Omit<Row, 'is' | 'service'>[] = [
  {
    name: 'the pods of a dual-stack Service have no IPv6 address',
    says: /owners +default\/shop: one IP is down \(NoEndpoints\): 2001:db8:\S+ serves no client.*SingleStack/s,
    explains: /^default\/shop is announced, but 2001:db8:\S+ serves no client/,
    allSay: /no ready endpoint has an address of that IP family/,
    async arrange(site) {
      const slice = mergePatch(endpoints('shop', []), { metadata: { name: 'shop-6' }, addressType: 'IPv6' })
      await addExtraPool(site, '192.0.2.160/29', '2001:db8:1:0:8000::/124')
      await site.apply(slice)
      await addShop(site, BOTH_FAMILIES, IN_EXTRA)
      const isSaid = () =>
        /NoEndpoints: 2001:db8:.* The Service is announced/.test(JSON.stringify(site.stage.service('shop') ?? {}))
      await site.stage.witness.until('the condition names the IP', isSaid)
      return () =>
        Promise.all([site.remove(slice), site.apply(service('shop', { ipFamilyPolicy: 'SingleStack', ipFamilies: ['IPv4'] }))])
    },
  },
  {
    name: 'the only BGPPeer takes no IPv6 routes',
    says: /owners +default\/shop: one IP is down \(NoPeer\): 2001:db8:a::\S* serves no client.*dualStackAddressFamily/s,
    explains: /^default\/shop is announced, but 2001:db8:a::\S* serves no client/,
    allSay: /no BGPPeer takes the routes/,
    async arrange(site) {
      await site.apply(pool('extra', { addresses: ['198.51.100.8/29', '2001:db8:a::10/124'], autoAssign: false }))
      await peerWithRouter(site, 'extra')
      const unroute = routeFarNetwork(site, 'n1')
      site.afterRow(async () => unroute())
      await addShop(site, BOTH_FAMILIES, IN_EXTRA)
      return () => site.apply(service('shop', { ipFamilyPolicy: 'SingleStack', ipFamilies: ['IPv4'] }))
    },
  },
]

export const SERVICE_ROWS: readonly Row[] = [
  ...ROWS.map((row): Row => ({ is: 'down', service: 'shop', ...row })),
  EXTERNAL_IPS,
  ...ONE_IP_ROWS.map((row): Row => ({ ...row, is: 'at risk', service: 'shop' })),
]
