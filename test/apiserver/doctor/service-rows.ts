/** Mistakes in Services, pools and advertisements. */
import assert from 'node:assert/strict'
import { ipBatch } from '@clarion/lab/machine/run'
import type { PlainObject } from '../../../packages/kinds/src/plain.ts'
import { byHand, edit, type Fix } from './fix.ts'
import { peerWithRouter, routeFarNetwork } from './network.ts'
import {
  addExtraPool,
  addShop,
  advertisement,
  EXCLUDED,
  endpoints,
  endpointsOfIpv6,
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
const misadvertised = (field: string, wrong: PlainObject[string]): Row['arrange'] =>
  async function arrange(site) {
    await site.apply(EXTRA)
    await site.apply(advertisement('extra', { ...FOR_EXTRA, [field]: wrong }))
    await addShop(site, {}, IN_EXTRA)
    return undefined
  }

const editAdvertisement = (words: RegExp, spec: PlainObject): Fix =>
  edit(words, (site) => site.apply(advertisement('extra', spec)))
const editShop = (words: RegExp, spec: PlainObject, annotations?: PlainObject): Fix =>
  edit(words, (site) => site.apply(service('shop', spec, annotations)))

const WEB_RANGE = '192.0.2.128/30'
const WEB_POOL = pool('web', { addresses: [WEB_RANGE] })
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
    fix: edit(/^create an L2Advertisement in metallb-system that lists (\S+) in spec\.ipAddressPools/, (site, ipAddressPools) =>
      site.apply(advertisement('extra', { ipAddressPools })),
    ),
    async arrange(site) {
      await site.apply(EXTRA)
      await addShop(site, {}, IN_EXTRA)
      return undefined
    },
  },
  {
    name: 'the advertisement misspells the pool',
    says: /configuration +L2Advertisement\/extra: .*spec\.ipAddressPools.*exrta/,
    fix: editAdvertisement(/^correct the name/, FOR_EXTRA),
    arrange: misadvertised('ipAddressPools', ['exrta']),
  },
  {
    name: 'the advertisement selects no node',
    says: /L2Advertisement.*spec\.nodeSelectors/s,
    fix: editAdvertisement(/^let spec\.nodeSelectors of an L2Advertisement select the node/, {
      nodeSelectors: [{ matchLabels: { 'kubernetes.io/os': 'linux' } }],
    }),
    arrange: misadvertised('nodeSelectors', [{ matchLabels: { rack: 'none' } }]),
  },
  {
    name: 'the advertisement names an interface that no node has',
    says: /owners +default\/shop: not announced \(InterfaceMissing\).*ens18.*correct spec\.interfaces/s,
    fix: editAdvertisement(/^correct spec\.interfaces of the L2Advertisement/, { interfaces: ['eth0'] }),
    arrange: misadvertised('interfaces', ['ens18']),
  },
  {
    name: 'all nodes have the label that excludes them',
    says: /owners +default\/shop, default\/web: not announced \(NodeLabeledExcludeBalancers\).*remove the label/s,
    fix: edit(/^remove the label (\S+) from the node/, (site, [label = '']) => labelNodes(site, NODES, { [label]: null })),
    async arrange(site) {
      await labelNodes(site, NODES, { [EXCLUDED]: '' })
      await addShop(site)
      return () => labelNodes(site, NODES, { [EXCLUDED]: null })
    },
  },
  {
    name: 'no pod of the Service is ready',
    says: /owners +default\/shop: no ready pod.*no pod with the labels app=shop is ready/,
    fix: byHand(/^find out why: kubectl .*describe pods -l app=shop/, 'a repair of the application'),
    async arrange(site) {
      await site.apply(workload('Deployment', 'shop', { app: 'shop' }))
      await site.apply(endpoints('shop', NODES, false))
      await site.apply(service('shop', { selector: { app: 'shop' } }))
      return () => site.apply(endpoints('shop'))
    },
  },
  {
    name: 'the Service has no selector, and no ready endpoint',
    says: /owners +default\/shop: no ready pod.*it has no selector/,
    fix: byHand(/^check the program that should write its EndpointSlice/, 'a repair of that program'),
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
    fix: edit(/^correct spec\.selector of the Service/, (site) => addShop(site, { selector: { app: 'shop' } })),
    async arrange(site) {
      await site.apply(workload('Deployment', 'shop', { app: 'shop' }, { replicas: 0 }))
      await addShop(site, { selector: { app: 'shpo' } }, {}, [])
      return undefined
    },
  },
  {
    name: 'the IP is on a second interface of a node without a pod, and the policy is Local',
    says: /owners +default\/shop: not announced \(AddressConflict\): node n2 has 192\.0\.2\.131 on its interface vip/,
    allSay: /node n2 has 192\.0\.2\.131 on its interface vip/,
    fix: byHand(/^remove the address from that interface/, 'a shell on the node'),
    async arrange(site) {
      const { ns } = site.lan.node('n2')
      ipBatch(ns, ['link add vip link eth0 type macvlan mode bridge', 'address add 192.0.2.131/24 dev vip', 'link set vip up'])
      site.afterRow(() => Promise.all([ipBatch(ns, ['link del vip']), site.startSpeakers()]))
      const mend = site.faults.drop(`iifname "${site.lan.node('n2').port}" ip saddr 192.0.2.131`) // Its proxy has no local pod.
      await addShop(site, { externalTrafficPolicy: 'Local', loadBalancerIP: '192.0.2.131' }, {}, ['n1'])
      return () => [mend(), ipBatch(ns, ['address del 192.0.2.131/24 dev vip'])]
    },
  },
  {
    name: 'the policy is Local, and the only pod is on a node without a speaker',
    says: /owners +default\/shop: not announced \(NoSpeaker\).*only on n4, where no speaker runs.*speaker\.tolerations/s,
    allSay: /only on n4, where no speaker runs/,
    fix: byHand(/^run a speaker there/, 'a fourth node'),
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
    fix: edit(/^add IPv4 addresses to a pool that assigns automatically/, (site) => site.apply(WEB_POOL)),
    async arrange(site) {
      await setWebPool(site, { addresses: [`${site.stage.address('web')}/32`] })
      await addShop(site)
      return () => site.apply(WEB_POOL)
    },
  },
  {
    name: 'there is no pool, as with only a ConfigMap of old MetalLB',
    says: /configuration +there is no IPAddressPool.*create an IPAddressPool and an advertisement in the namespace metallb-system/s,
    fix: edit(/Otherwise create an IPAddressPool and an advertisement in the namespace metallb-system/, (site) =>
      site.restore(WEB_POOL),
    ),
    async arrange(site) {
      for (const object of [service('web'), WEB_POOL]) await site.remove(object)
      await addShop(site, { loadBalancerIP: '192.0.2.131' })
      await site.restore(service('web'))
      return () => site.restore(WEB_POOL)
    },
  },
  {
    name: 'no pool assigns automatically',
    says: /services +default\/shop: no address \(PoolsExhausted\): no pool assigns.*request pool web.*spec\.autoAssign/s,
    fix: editShop(/^request pool web/, {}, { 'metallb.io/address-pool': 'web' }),
    async arrange(site) {
      await setWebPool(site, { autoAssign: false })
      await addShop(site)
      return () => setWebPool(site, { autoAssign: true })
    },
  },
  {
    name: 'the Service requests a pool that does not exist',
    says: /services +default\/shop: no address \(UnknownPool\).*change the annotation metallb\.io\/address-pool/s,
    fix: editShop(/^change the annotation metallb\.io\/address-pool/, {}, { 'metallb.io/address-pool': 'web' }),
    async arrange(site) {
      await addShop(site, {}, { 'metallb.io/address-pool': 'default' })
      return undefined
    },
  },
  {
    name: 'the Service requests an IP outside every pool',
    says: /services +default\/shop: no address \(OutsideEveryPool\).*request an address that is in one/s,
    allSay: /no pool offers 192\.0\.2\.200 \(pool web has 192\.0\.2\.128\/30\)/,
    fix: edit(/^add (\S+) to an IPAddressPool if nothing else uses it/, (site, added) =>
      setWebPool(site, { addresses: [WEB_RANGE, ...added] }),
    ),
    async arrange(site) {
      await addShop(site, { loadBalancerIP: '192.0.2.200' })
      return async () => {
        await site.remove(service('shop'))
        await site.apply(WEB_POOL)
      }
    },
  },
  {
    name: 'the Service requests the IP of another one',
    says: /services +default\/shop: no address \(\w+\).*default\/web.*request another address/s,
    fix: editShop(/^request another address/, { loadBalancerIP: '192.0.2.131' }),
    async arrange(site) {
      await addShop(site, { loadBalancerIP: site.stage.address('web') ?? '' })
      return undefined
    },
  },
  {
    name: 'the Service requests its IP in two ways at once',
    says: /services +default\/shop: no address .*both/s,
    fix: editShop(/^remove one of the two/, { loadBalancerIP: null }),
    async arrange(site) {
      await addShop(site, { loadBalancerIP: '192.0.2.131' }, { 'metallb.io/loadBalancerIPs': '192.0.2.131' })
      return undefined
    },
  },
  {
    name: 'the Service should share an IP, and lacks the sharing key',
    says: /services +default\/shop: no address .*default\/dns.*allow-shared-ip/s,
    fix: editShop(/^request another address/, { loadBalancerIP: '192.0.2.130' }),
    async arrange(site) {
      await addSharer(site, { loadBalancerIP: '192.0.2.131' }, SHARED)
      await addShop(site, { loadBalancerIP: '192.0.2.131' })
      return undefined
    },
  },
  {
    name: 'the Service should share the only IP, and has the policy Local',
    says: /services +default\/shop: no address .*cannot share 192\.0\.2\.160.*give it the externalTrafficPolicy of default\/dns/s,
    allSay: /cannot share 192\.0\.2\.160/,
    fix: editShop(/^request another address/, { loadBalancerIP: '192.0.2.130' }, { 'metallb.io/address-pool': null }),
    async arrange(site) {
      await site.apply(pool('extra', { addresses: ['192.0.2.160/32'], autoAssign: false }))
      await site.apply(advertisement('extra', FOR_EXTRA))
      await addSharer(site, {}, { ...SHARED, ...IN_EXTRA })
      await addShop(site, { externalTrafficPolicy: 'Local', selector: { app: 'shop' } }, { ...SHARED, ...IN_EXTRA })
      return undefined
    },
  },
  {
    name: 'the Service has a class that no load balancer serves',
    is: 'blocked',
    says: /WARNING +services +default\/shop: no address \(OtherClass\).*recreate the Service without spec\.loadBalancerClass/s,
    fix: edit(/^recreate the Service without spec\.loadBalancerClass/, async (site) => {
      await site.remove(service('shop'))
      await site.apply(service('shop'))
    }),
    async arrange(site) {
      await addShop(site, { loadBalancerClass: 'example.com/metallb' })
      return undefined
    },
  },
  {
    name: 'the new pool of the Service overlaps another',
    says: /configuration +IPAddressPool\/\w+: refused .*overlaps/,
    fix: edit(/^Remove the addresses from one of the two places/, (site) => site.apply(EXTRA)),
    async arrange(site) {
      await site.apply(pool('extra', { addresses: ['192.0.2.128/25'] }))
      await site.apply(advertisement('extra', FOR_EXTRA))
      await addShop(site, {}, IN_EXTRA)
      return undefined
    },
  },
]

const EXTERNAL_IPS: Row = {
  name: 'the Service lists the wanted IP in externalIPs, and gets another',
  is: 'warned',
  service: 'shop',
  says: /WARNING +services +default\/shop: IP not requested.*metallb\.io\/loadBalancerIPs: 192\.0\.2\.131/s,
  allSay: /no node announces 192\.0\.2\.131, because spec\.externalIPs/,
  fix: edit(/^request it with the annotation (\S+): (\S+)\. /, (site, [name = '', ip = '']) =>
    site.apply(service('shop', {}, { [name]: ip })),
  ),
  async arrange(site) {
    await addShop(site, { externalIPs: ['192.0.2.131'] })
    assert.match((await site.clarion('laptop', 'explain', '192.0.2.131')).printed, /^default\/shop /)
    return undefined
  },
}

const MISSPELT_REQUEST: Row = {
  name: 'the Service misspells the annotation that requests its IP, and gets another',
  is: 'warned',
  service: 'shop',
  says: /WARNING +services +default\/shop: annotation metallb\.io\/loadBalancerIP is unknown.*^Clarion ignores a request of default\/shop/ms,
  allSay: /did you mean metallb\.io\/loadBalancerIPs/,
  fix: edit(/^if clients expect what it requests, correct it/, async (site) => {
    await site.apply(service('shop', {}, { 'metallb.io/loadBalancerIP': null, 'metallb.io/loadBalancerIPs': '192.0.2.131' }))
    await site.stage.assigned('shop', (ip) => ip === '192.0.2.131')
  }),
  arrange: async (site) => void (await addShop(site, {}, { 'metallb.io/loadBalancerIP': '192.0.2.131' })),
}

const BOTH_FAMILIES = { ipFamilyPolicy: 'RequireDualStack', ipFamilies: ['IPv4', 'IPv6'] }

/** The client uses IPv4, which works. */
const ONE_IP_ROWS: readonly Omit<Row, 'is' | 'service'>[] = [
  {
    name: 'the pods of a dual-stack Service have no IPv6 address',
    says: /owners +default\/shop: one IP is down \(NoEndpoints\): 2001:db8:\S+ serves no client.*SingleStack/s,
    explains: /^default\/shop is announced, but 2001:db8:\S+ serves no client/,
    allSay: /no ready endpoint has an address of that IP family/,
    fix: edit(/^give the pods addresses of both families/, (site) => site.apply(endpointsOfIpv6('shop', NODES))),
    async arrange(site) {
      await addExtraPool(site, '192.0.2.160/29', '2001:db8:1:0:8000::/124')
      await site.apply(endpointsOfIpv6('shop', []))
      await addShop(site, BOTH_FAMILIES, IN_EXTRA)
      const isSaid = () =>
        /NoEndpoints: 2001:db8:.* The Service is announced/.test(JSON.stringify(site.stage.service('shop') ?? {}))
      await site.stage.witness.until('the condition names the IP', isSaid)
      return undefined
    },
  },
  {
    name: 'the only BGPPeer takes no IPv6 routes',
    says: /owners +default\/shop: one IP is down \(NoPeer\): 2001:db8:a::\S* serves no client.*dualStackAddressFamily/s,
    explains: /^default\/shop is announced, but 2001:db8:a::\S* serves no client/,
    allSay: /no BGPPeer takes the routes/,
    fix: byHand(/for addresses of the other family, set dualStackAddressFamily/, 'IPv6 at the router too'),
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
  MISSPELT_REQUEST,
  ...ONE_IP_ROWS.map((row): Row => ({ ...row, is: 'at risk', service: 'shop' })),
]
