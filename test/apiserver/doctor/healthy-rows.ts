/** Installations that look odd, and work. */
import assert from 'node:assert/strict'
import { HTTP_PORT, NAMESPACE } from '@clarion/lab/cluster/manifests'
import { ipBatch, succeeds } from '@clarion/lab/machine/run'
import { setSysctl } from '@clarion/lab/network/topology'
import { type PlainObject, textAt } from '../../../packages/kinds/src/plain.ts'
import { MERGE, METALLB_AT, SERVICES_AT } from '../support/lane.ts'
import { listOf } from '../support/stage.ts'
import { byHand, command, edit, type Fix } from './fix.ts'
import { BEFORE_FIRST_POOL, installBeforeFirstPool, takeOverIps } from './hold-rows.ts'
import { configure, peerWithRouter, routeFarNetwork, together } from './network.ts'
import {
  addShop,
  advertisement,
  EXCLUDED,
  endpoints,
  type Heal,
  IN_EXTRA,
  labelNodes,
  metallb,
  pool,
  type Row,
  service,
  TAINTED,
  workload,
} from './row.ts'
import { NODES, type Site } from './site.ts'

export const ADVERTISEMENT = advertisement('web', { ipAddressPools: ['web'] })

/** Runs the printed command, and then plays the controllers that start the pod. */
function scaleUp(name: string): Fix {
  const scale = command(/^if it should run: (kubectl .*)/)
  return {
    ...scale,
    follow: (site, named, advice) => scale.follow(site, named, advice).then(() => site.apply(endpoints(name, ['n1']))),
  }
}

const LEAVE_OTHER = byHand(/\bif Clarion should serve it, recreate the Service\b/, 'the wish to leave the other load balancer')

const ROWS: readonly Omit<Row, 'is'>[] = [
  {
    name: 'a taint keeps the speaker off one node',
    isQuick: true,
    says: /ok +speakers .* None runs on n4/,
    arrange: async (site) => void (await site.apply(site.nodeObject('n4', '192.0.2.14', TAINTED))),
  },
  {
    name: 'the DaemonSet does not select a Windows node',
    says: /ok +speakers .* None runs on n4/,
    async arrange(site) {
      await site.apply(site.nodeObject('n4', '192.0.2.14'))
      await labelNodes(site, ['n4'], { 'kubernetes.io/os': 'windows' })
      return undefined
    },
  },
  {
    name: 'one node is excluded, one is cordoned, and the only pod of a Local Service is on that one',
    service: 'shop',
    says: /ok +owners +2 addresses/,
    async arrange(site) {
      const cordon = (unschedulable: boolean) =>
        site.apply({ apiVersion: 'v1', kind: 'Node', metadata: { name: 'n2' }, spec: { unschedulable } })
      await Promise.all([labelNodes(site, ['n1'], { [EXCLUDED]: '' }), cordon(true)])
      await addShop(site, { externalTrafficPolicy: 'Local' }, {}, ['n2'])
      return () => Promise.all([labelNodes(site, ['n1'], { [EXCLUDED]: null }), cordon(false)])
    },
  },
  {
    name: 'a Deployment is scaled to zero',
    says: /note +services +default\/shop is not announced, because Deployment shop is scaled to zero/,
    fix: scaleUp('shop'),
    async arrange(site) {
      const rbac = { apiVersion: 'rbac.authorization.k8s.io/v1', metadata: { name: 'workloads', namespace: 'default' } }
      const roleRef = { kind: 'ClusterRole', name: 'system:aggregate-to-view' }
      await site.apply({ ...rbac, kind: 'RoleBinding', roleRef, subjects: [{ kind: 'User', name: 'viewer' }] })
      await site.apply(workload('Deployment', 'shop', { app: 'shop' }, { replicas: 0 }))
      await addShop(site, { selector: { app: 'shop' } }, {}, [])
      return undefined
    },
  },
  {
    name: 'two Services share an IP',
    service: 'shop',
    says: /ok +owners +2 addresses/,
    async arrange(site) {
      const shared = { 'metallb.io/allow-shared-ip': 'shop', 'metallb.io/loadBalancerIPs': '192.0.2.130' }
      await addShop(site, {}, shared)
      await site.apply(endpoints('dns'))
      await site.apply(service('dns', { ports: [{ port: 514, protocol: 'UDP' }] }, shared))
      await site.stage.assigned('dns')
      return undefined
    },
  },
  {
    name: 'another load balancer serves a Service of its class, on another network',
    says: /ok +services +no Service waits/,
    fix: LEAVE_OTHER,
    async arrange(site) {
      await site.apply(service('other', { loadBalancerClass: 'example.com/cloud' }))
      await site.stage.setStatus('other', ['198.51.100.7'])
      return undefined
    },
  },
  {
    name: 'the speakers send no heartbeats',
    says: /skipped +heartbeats +fewer than two/,
    async arrange(site) {
      await site.startSpeakers(NODES, ['--fast-failure-detection=false'])
      await site.awaitReady()
      return () => site.startSpeakers()
    },
  },
  {
    name: 'only the controller is installed, and another program routes the pool',
    service: 'shop',
    says: /ok +speakers +there is no speaker and no advertisement/,
    explains: /another program must announce it/,
    async arrange(site) {
      const { stage, lan } = site
      await Promise.all(['controller', ...NODES].map(site.deletePod))
      await site.remove(ADVERTISEMENT)
      await stage.lane.ask('DELETE', `/api/v1/namespaces/${NAMESPACE}/configmaps/clarion-kept-configuration`)
      await stage.lane.admin('DELETE', '/api/v1/namespaces/default/events')
      const setRoute = (how: string) =>
        [lan.client, lan.watcher].map(({ ns }) =>
          succeeds('ip', ['-n', ns, 'route', how, '192.0.2.128/30', 'via', lan.node('n1').ip]),
        )
      setRoute('add')
      await site.startController([])
      await addShop(site)
      await stage.witness.until('the condition', () => JSON.stringify(stage.service('shop') ?? {}).includes('LeftToOthers'))
      const events = listOf(await stage.lane.admin('GET', '/api/v1/namespaces/default/events?fieldSelector=type=Warning'))
      assert.deepEqual(
        events.map((event) => textAt(event, 'reason')),
        [],
      )
      return async () => {
        setRoute('del')
        await site.restore(ADVERTISEMENT)
        await Promise.all([site.startController(), site.startSpeakers()])
      }
    },
  },
]

export const HEALTHY_ROWS: readonly Row[] = ROWS.map((row) => ({ ...row, is: 'healthy' }))

/** Gives the node the NIC eth1, whose cable ends at its own second end. */
function addNic(site: Site, node: string, ...then: readonly string[]): Heal {
  const { ns } = site.lan.node(node)
  ipBatch(ns, ['link add eth1 type veth peer name cali0', 'link set eth1 up', ...then])
  return () => ipBatch(ns, ['link del eth1'])
}

/** Takes n3 off the LAN of the others: its packets still arrive, as through a router, but its heartbeats and ARP replies do not. */
async function moveToOtherSubnet(site: Site): Promise<Heal> {
  const n3 = site.lan.node('n3')
  await site.deletePod('n3')
  const comeBack = configure(
    n3,
    `address del ${n3.ip}/24 dev eth0`,
    `address add ${n3.ip}/32 dev eth0`,
    'route add 192.0.2.0/24 dev eth0',
  )
  const heartbeats = ['iifname', 'oifname'].map((way) => `${way} "${n3.port}" ether type 0x88b5`)
  site.faults.drop(...heartbeats, `iifname "${n3.port}" arp saddr ip 192.0.2.128/25`)
  await site.startSpeakers(['n3'])
  return together(comeBack, site.faults.mendAll, () => site.startSpeakers(['n3']))
}

async function setLocalPref(site: Site, localPref: number | null): Promise<void> {
  const [sent] = listOf(await site.stage.lane.admin('GET', `${METALLB_AT}/bgpadvertisements`))
  await site.apply(metallb('BGPAdvertisement', textAt(sent, 'metadata', 'name') ?? '', { localPref }))
}

/** A migration stops the former load balancer before Clarion gets its pools. */
const withPool =
  (spec: PlainObject): Row['arrange'] =>
  async (site) =>
    void (await site.apply(pool('extra', { autoAssign: false, ...spec })))

/** Clusters in which a check finds something, although no client suffers. */
export const ODD_ROWS: readonly Omit<Row, 'is'>[] = [
  {
    name: 'a server has a spare NIC without a cable',
    isQuick: true,
    says: /WARNING +carrier +n1: link down: there is no carrier on eth1/,
    fix: byHand(/^check the cable and the switch port/, 'a cable'),
    arrange: async (site) => addNic(site, 'n1'),
  },
  {
    name: 'a second NIC leads to storage, and rp_filter is strict',
    from: 'node',
    says: /WARNING +rp-filter +eth\d drops packets/,
    fix: command(/^(sysctl \S+\.rp_filter=2)$/),
    async arrange(site) {
      const setFilter = (link: string, value: number) => setSysctl(site.lan.node('n1').ns, `ipv4/conf/${link}/rp_filter`, value)
      await site.apply(pool('extra', { addresses: ['198.51.100.8/29'], autoAssign: false }))
      await peerWithRouter(site, 'extra')
      await addShop(site, {}, IN_EXTRA)
      setFilter('all', 1)
      const nic = addNic(site, 'n1', 'link set cali0 up', 'address add 198.18.0.11/24 dev eth1')
      return together(nic, routeFarNetwork(site, 'n2'), () => ['all', 'eth0'].map((link) => setFilter(link, 0)))
    },
  },
  {
    name: 'a manual pool has no advertisement',
    isQuick: true,
    says: /WARNING +configuration +IPAddressPool\/extra: .*PoolNotAdvertised/,
    arrange: withPool({ addresses: ['192.0.2.160/29'] }),
  },
  {
    name: 'a CIDR has host bits',
    says: /WARNING +configuration +IPAddressPool\/extra: .*HostBitsSet/,
    fix: edit(/^Write the first address of the network/, (site) => site.apply(pool('extra', { addresses: ['192.0.2.160/29'] }))),
    arrange: withPool({ addresses: ['192.0.2.161/29'] }),
  },
  {
    name: 'a pool has the IP of a node',
    says: /WARNING +configuration +IPAddressPool\/extra: .*AddressOfNode/,
    fix: edit(/^Remove the address from the pool/, (site) => site.apply(pool('extra', { addresses: ['192.0.2.160/29'] }))),
    arrange: withPool({ addresses: ['192.0.2.11/32'] }),
  },
  {
    name: 'an advertisement waits for a later pool',
    says: /WARNING +configuration +L2Advertisement\/later: unknown name/,
    fix: edit(/^correct the name/, (site) => site.apply(advertisement('later', { ipAddressPools: ['web'] }))),
    arrange: async (site) => void (await site.apply(advertisement('later', { ipAddressPools: ['later'] }))),
  },
  {
    name: 'a BGPAdvertisement has a field without effect',
    service: 'shop',
    says: /WARNING +configuration +BGPAdvertisement\/\S+ .*localPref.*all reported sessions are up/s,
    fix: edit(/^Remove the field/, (site) => setLocalPref(site, null)),
    async arrange(site) {
      await site.apply(pool('extra', { addresses: ['198.51.100.8/29'], autoAssign: false }))
      await peerWithRouter(site, 'extra')
      await setLocalPref(site, 100)
      await addShop(site, {}, IN_EXTRA)
      return routeFarNetwork(site, 'n1')
    },
  },
  {
    name: 'only one node has the network of a pool',
    service: 'shop',
    from: 'node',
    says: /WARNING +arp +no machine answers ARP for 198\.51\.100\.8/,
    fix: edit(/^let spec\.nodeSelectors of an L2Advertisement select the node$/, (site, _, { node = '' }) =>
      labelNodes(site, [node], { dmz: 'yes' }),
    ),
    async arrange(site) {
      const nic = addNic(site, 'n2', 'link set cali0 up', 'address add 198.51.100.2/25 dev eth1')
      const nodeSelectors = [{ matchLabels: { dmz: 'yes' } }]
      await labelNodes(site, ['n2'], { dmz: 'yes' })
      await site.apply(pool('extra', { addresses: ['198.51.100.8/29'], autoAssign: false }))
      await site.apply(advertisement('extra', { ipAddressPools: ['extra'], interfaces: ['eth1'], nodeSelectors }))
      await addShop(site, {}, IN_EXTRA)
      const local = configure(site.lan.node('n2'), 'route add local 198.51.100.8/29 dev lo')
      const mute = site.faults.drop('arp saddr ip 198.51.100.8') // Only the lab's nodes have the IPs of Services as local addresses.
      return together(routeFarNetwork(site, 'n2'), local, nic, mute, () => labelNodes(site, NODES, { dmz: null }))
    },
  },
  { name: 'a node is alone in another subnet', says: /WARNING +heartbeats +n3: .*alone on its LAN/s, arrange: moveToOtherSubnet },
  {
    name: 'a node in another subnet takes no part in layer 2',
    says: /ok +heartbeats +all that were asked hear heartbeats/,
    async arrange(site) {
      const select = (nodeSelectors: PlainObject[string]) => site.apply(advertisement('web', { nodeSelectors }))
      await labelNodes(site, ['n1', 'n2'], { rack: 'a' })
      await select([{ matchLabels: { rack: 'a' } }])
      return together(await moveToOtherSubnet(site), () => select(null))
    },
  },
  {
    name: 'a stopped Service shares the IP of one that serves',
    service: 'shop',
    says: /note +services +default\/stopped is not announced, because Deployment stopped is scaled to zero/,
    fix: scaleUp('stopped'),
    async arrange(site) {
      const shared = { 'metallb.io/allow-shared-ip': 'shop', 'metallb.io/loadBalancerIPs': '192.0.2.130' }
      await addShop(site, {}, shared)
      await site.apply(workload('Deployment', 'stopped', { app: 'stopped' }, { replicas: 0 }))
      await site.apply(service('stopped', { selector: { app: 'stopped' }, ports: [{ port: HTTP_PORT + 1 }] }, shared))
      return undefined
    },
  },
  {
    name: 'one worker runs beside tainted servers',
    says: /WARNING +speakers +only one node has a speaker/,
    fix: edit(/^if n2, n3 should take over, run a speaker there/, (site) => site.startSpeakers(['n2', 'n3'])),
    async arrange(site) {
      const servers = ['n2', 'n3']
      const setSpec = (spec: PlainObject) =>
        Promise.all(servers.map((name) => site.apply({ apiVersion: 'v1', kind: 'Node', metadata: { name }, spec })))
      await setSpec(TAINTED)
      await Promise.all(servers.map(site.deletePod))
      return () => Promise.all([setSpec({ taints: null }), site.startSpeakers(servers)])
    },
  },
  {
    name: 'a rollout is starting the speaker of one node',
    from: 'node',
    says: /WARNING +gossip-port +\S+ of n3 cannot be reached/,
    fix: byHand(/^open port 7946/, 'a firewall'),
    async arrange(site) {
      // The pod stays young, however long the row takes.
      const conditions = [{ type: 'Ready', status: 'False', lastTransitionTime: new Date(Date.now() + 600_000).toISOString() }]
      await site.deletePod('n3')
      await site.restore({
        apiVersion: 'v1',
        kind: 'Pod',
        metadata: { name: 'speaker-n3', namespace: NAMESPACE, labels: { app: 'metallb', component: 'speaker' } },
        spec: { nodeName: 'n3', containers: [{ name: 'main', image: 'clarion' }] },
      })
      const { ip } = site.lan.node('n3')
      const path = `/api/v1/namespaces/${NAMESPACE}/pods/speaker-n3/status`
      await site.stage.lane.admin('PATCH', path, { status: { conditions, phase: 'Running', podIP: ip, podIPs: [{ ip }] } }, MERGE)
      return () => site.startSpeakers(['n3'])
    },
  },
  {
    name: 'another load balancer has given its Service a hostname',
    says: /^(?!.*default\/other).*ok +services +no Service waits/s,
    fix: LEAVE_OTHER,
    async arrange(site) {
      await site.apply(service('other', { loadBalancerClass: 'example.com/cloud' }))
      const status = { loadBalancer: { ingress: [{ hostname: 'other.example.com' }] } }
      await site.stage.lane.admin('PATCH', `${SERVICES_AT}/other/status`, { status }, MERGE)
      return undefined
    },
  },
  {
    name: 'a migration has installed Clarion without a pool, and the former load balancer still serves',
    service: 'shop',
    says: /^(?!.*confirm-release).*WARNING +configuration +there is no IPAddressPool/s,
    fix: edit(
      /^if Services must keep the IPs of another load balancer, follow |^put its addresses into one IPAddressPool\b/,
      takeOverIps,
    ),
    arrange: installBeforeFirstPool,
  },
  BEFORE_FIRST_POOL,
]
