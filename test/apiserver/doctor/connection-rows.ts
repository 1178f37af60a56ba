/** Services that are announced, and that a machine cannot reach. */

import { inElectionOrder } from '@clarion/core'
import type { Ip } from '@clarion/inet'
import { HTTP_PORT } from '@clarion/lab/cluster/manifests'
import { rank } from '../../../packages/diagnosis/src/cluster/decide.ts'
import { byHand, command, edit, nextTest } from './fix.ts'
import { peerWithRouter } from './network.ts'
import {
  addShopBehind,
  addShopTo,
  admit,
  BOTH_WAYS,
  IP,
  loseOneOfThree,
  NODE_PORT,
  policy,
  policyFor,
  setRules,
  shopTo,
  toCidr,
} from './proxy.ts'
import { addShop, advertisement, EXCLUDED, endpoints, IN_EXTRA, labelNodes, pool, type Row, service } from './row.ts'
import { NODES, type Site } from './site.ts'

/** Without a selector or a Pod, the endpoints would be no pods, and no NetworkPolicy would apply to them. */
const OF_PODS = { selector: { app: 'shop' } }

/** The nodes listen only on HTTP_PORT. */
async function addGateway(site: Site, ...numbers: readonly number[]): Promise<undefined> {
  const ports = numbers.map((port) => ({ name: `tcp-${port}`, port }))
  await site.apply({ ...endpoints('shop'), ports })
  await site.apply(service('shop', { loadBalancerIP: IP, ports }))
}

const CHECK_PORT = nextTest(/^check that all pods listen on port \d+, and not only on 127\.0\.0\.1: (kubectl .*)/)
const CONNECT_TO_PODS = nextTest(/^from n\d, connect to port 80 of each pod \((kubectl .*?)\)/)
const CAPTURE = byHand(/^connect again while n\d runs: tcpdump/, 'a capture on the node')

/** The client is served already, so the test takes the second alternative. */
const ALLOW_MACHINE = /^test from a client that it allows, or allow this machine/

const UNREACHABLE: readonly Omit<Row, 'is'>[] = [
  {
    name: 'the pool is outside the subnet of the nodes',
    says: /connect +default\/shop: .*the network path to the node: the IP is in no subnet of the nodes.*ip route get 198\.51\.100\.8/s,
    fix: edit(/^give the pool free IPs of the subnet of 192\.0\.2\./, (site) =>
      site.apply(pool('example', { addresses: ['192.0.2.160/29'] })),
    ),
    async arrange(site) {
      await site.apply(pool('example', { addresses: ['198.51.100.8/29'], autoAssign: false }))
      await site.apply(advertisement('example', { ipAddressPools: ['example'] }))
      await addShop(site, {}, { 'metallb.io/address-pool': 'example' })
      return undefined
    },
  },
  {
    name: 'the pods do not listen on the targetPort',
    isQuick: true,
    says: /connect +default\/shop: .*is refused\. Look at the pod’s port.*listen on port 8080/s,
    fix: CHECK_PORT,
    arrange: (site) => addShopBehind(site, 'redirect to 8080', shopTo(8080)),
  },
  {
    name: 'the targetPort is a name that the pods do not have',
    says: /connect +default\/shop: .*the pod’s port: no endpoint has its port \(targetPort htpp\)/,
    onLaptop: /connect +default\/shop: .*no endpoint has its port/,
    fix: edit(/^set targetPort to the name or number of a container port/, (site) => addShopTo(site, HTTP_PORT)),
    arrange: (site) => addShopTo(site, 'htpp'),
  },
  {
    name: 'the firewall of the nodes drops what they should forward',
    says: /connect +default\/shop: .*times out\. Look at the node or the pod network.*from n\d, connect to port 80 of each pod/s,
    fix: CONNECT_TO_PODS,
    arrange: (site) => addShopBehind(site, 'drop'),
  },
  {
    name: 'the nodes drop what they should forward, and doctor has only the role clarion-view',
    from: 'viewer',
    says: /^(?!.*could not be listed).*connect +default\/shop: .*times out\. Look at the node or the pod network/s,
    fix: byHand(/^from n\d, connect to port 80 of each pod/, 'a shell on the node'),
    arrange: (site) => addShopBehind(site, 'drop'),
  },
  {
    name: 'only the owner drops what it should forward, and the first aid helps',
    says: /node port 30080 fails on (n\d), and works on n\d and n\d.*first aid, run: kubectl --kubeconfig=\S+ label node \1 \S+=true\..*connections break/s,
    fix: command(/^as first aid, run: (kubectl .*? label node n\d \S+=true)\. /),
    async arrange(site) {
      await addShop(site, shopTo(HTTP_PORT))
      const owner = site.lan.node(inElectionOrder(IP as Ip, NODES, rank)[0] ?? '')
      const others = site.lan.nodes.filter((node) => node !== owner)
      const heals = [
        setRules(
          site,
          BOTH_WAYS.map((way) => `ct state new ${way} drop`),
          'nat',
          [owner],
        ),
        setRules(site, [`tcp dport ${NODE_PORT} redirect to ${HTTP_PORT}`], 'nat', others),
      ]
      site.afterRow(() => Promise.all([labelNodes(site, [owner.name], { [EXCLUDED]: null }), ...heals.map((heal) => heal())]))
      return undefined
    },
  },
  {
    name: 'the IP is the broadcast address of the LAN',
    says: /the IP is the broadcast address of 192\.0\.2\.0\/24.*avoidBuggyIPs/s,
    fix: edit(/^take the IP out of its pool, and out of the Service if that requests it/, async (site) => {
      await site.apply(pool('last', { addresses: ['192.0.2.254/32'] }))
      await site.apply(service('shop', { loadBalancerIP: null }))
    }),
    async arrange(site) {
      await site.apply(pool('last', { addresses: ['192.0.2.255/32'], autoAssign: false }))
      await site.apply(advertisement('last', { ipAddressPools: ['last'] }))
      await addShop(site, { loadBalancerIP: '192.0.2.255' })
      return undefined
    },
  },
  {
    name: 'the firewall of the nodes lets clients reach only the kubelet',
    says: /connect +default\/shop: .*the node or the pod network.*Likewise: default\/web/,
    fix: CONNECT_TO_PODS,
    async arrange(site) {
      const { client, watcher } = site.lan
      await addShop(site)
      const kubelet = `tcp dport 10250 redirect to ${HTTP_PORT}`
      return setRules(site, [kubelet, `ct state new ip saddr { ${client.ip}, ${watcher.ip} } tcp dport != 10250 drop`])
    },
  },
  {
    name: 'kube-proxy knows its node by another name, so it finds no local pod',
    says: /connect +default\/shop: .*the node or the pod network.*curl --max-time 5 localhost:\d+\/healthz/s,
    fix: byHand(/^on n\d, ask the service proxy whether it knows a local pod/, 'a service proxy'),
    arrange: (site) => addShopBehind(site, 'drop', { externalTrafficPolicy: 'Local' }),
  },
  {
    name: 'the hypervisor drops packets from the IP, and passes ARP',
    says: /connect +default\/shop: .*the network path to the node: .*node port 30080 of n\d works.*tcpdump -eni any host/s,
    fix: CAPTURE,
    async arrange(site) {
      await addShop(site, shopTo(HTTP_PORT))
      site.faults.drop(`ip saddr ${IP}`)
      const heal = setRules(site, [`tcp dport ${NODE_PORT} redirect to ${HTTP_PORT}`])
      return () => [heal(), site.faults.mendAll()]
    },
  },
  {
    name: 'the pod network loses the packets between the nodes',
    says: /connect +default\/shop: .*the node or the pod network.*from n\d, connect to port 80 of each pod/s,
    fix: CONNECT_TO_PODS,
    arrange: (site) => addShopBehind(site, 'dnat to 10.244.9.2'),
  },
  {
    name: 'the pod network loses the packets to one node of three',
    says: /connect +default\/shop: .*sometimes times out \([56] of 8 connections work\)\. Look at the node or the pod network.* of 16 connections/,
    fix: CONNECT_TO_PODS,
    async arrange(site) {
      await addShop(site, shopTo(HTTP_PORT))
      return loseOneOfThree(site)
    },
  },
  {
    name: 'a NetworkPolicy admits the clients, and drops the connections that come through another node',
    says: /connect +default\/shop: .*sometimes times out.*Look at NetworkPolicy clients.*Cluster hides the client’s address/s,
    fix: edit(
      /^let NetworkPolicy clients admit the nodes’ addresses.* first list yours in spec\.loadBalancerSourceRanges/,
      async (site) => {
        const clients = [site.lan.client, site.lan.watcher]
        await site.apply(service('shop', { ...shopTo(HTTP_PORT), ...OF_PODS, loadBalancerSourceRanges: clients.map(toCidr) }))
        await admit(site, 'clients', [...clients, ...site.lan.nodes])
      },
    ),
    async arrange(site) {
      await addShop(site, { ...shopTo(HTTP_PORT), ...OF_PODS })
      return admit(site, 'clients', [site.lan.client, site.lan.watcher])
    },
  },
  {
    name: 'the nodes drop packets to the IP and serve the node port, as with asymmetric routes',
    says: /connect +default\/shop: .*the network path to the node.*while n\d runs: tcpdump/s,
    fix: CAPTURE,
    async arrange(site) {
      await addShop(site, shopTo(HTTP_PORT))
      return setRules(site, [`ip daddr ${IP} drop`, `tcp dport ${NODE_PORT} redirect to ${HTTP_PORT}`])
    },
  },
  {
    name: 'the pods refuse, and another application has a NetworkPolicy',
    says: /connect +default\/shop: .*is refused\. Look at the pod’s port/,
    fix: CHECK_PORT,
    async arrange(site) {
      const metadata = { name: 'shop', namespace: 'default', labels: { app: 'shop' } }
      await site.apply({ apiVersion: 'v1', kind: 'Pod', metadata, spec: { containers: [{ name: 'shop', image: 'shop' }] } })
      await site.apply(policy('redis', { podSelector: { matchLabels: { 'app.kubernetes.io/name': 'redis' } } }))
      return addShopBehind(site, 'redirect to 8080', { selector: metadata.labels })
    },
  },
  {
    name: 'the pods do not listen on the targetPort, and a NetworkPolicy admits everybody',
    says: /^(?!.*NetworkPolicy).*connect +default\/shop: .*is refused\. Look at the pod’s port.*listen on port 8080/s,
    fix: CHECK_PORT,
    async arrange(site) {
      await site.apply(policy('open', { podSelector: {}, ingress: [{}] }))
      return addShopTo(site, 8080, OF_PODS)
    },
  },
  {
    name: 'a NetworkPolicy admits nobody',
    says: /connect +default\/shop: .*times out.*NetworkPolicy deny admits no client to port 80/,
    fix: edit(
      /^if targetPort 80 is right, add a NetworkPolicy that selects only these pods, and admits your clients to that port, .* the nodes too/,
      (site) => admit(site, 'clients', [site.lan.client, site.lan.watcher, ...site.lan.nodes]),
    ),
    async arrange(site) {
      await addShop(site, { ...shopTo(HTTP_PORT), ...OF_PODS })
      return admit(site, 'deny', [])
    },
  },
  {
    name: 'only BGP announces an IP of the clients’ subnet',
    says: /connect +default\/shop: .*only BGP announces the IP, but it is in this machine’s subnet/,
    fix: edit(/^create an L2Advertisement that lists its pool/, (site) =>
      site.apply(advertisement('extra', { ipAddressPools: ['extra'] })),
    ),
    async arrange(site) {
      await site.apply(pool('extra', { addresses: ['192.0.2.160/29'], autoAssign: false }))
      await peerWithRouter(site, 'extra')
      await addShop(site, {}, IN_EXTRA)
      return undefined
    },
  },
]

const BLOCKED: readonly Omit<Row, 'is'>[] = [
  {
    name: 'a stateful router passes only the SYN',
    says: /WARNING +connect +default\/shop: .*ports 80, 5432 opens, but nothing comes back.*stateful router/,
    fix: byHand(/^if real clients hang too, see docs\/troubleshooting\.md/, 'a router'),
    async arrange(site) {
      await site.apply(endpoints('shop'))
      const ports = [HTTP_PORT, 5432].map((port) => ({ name: `tcp-${port}`, port }))
      await site.apply(service('shop', { loadBalancerIP: IP, ports, sessionAffinity: 'ClientIP' }))
      const mend = site.faults.drop(`ip daddr ${IP} tcp flags & syn == 0`)
      const heal = setRules(site, [`ip daddr ${IP} tcp dport 5432 redirect to ${HTTP_PORT}`])
      site.afterRow(async () => heal())
      return mend
    },
  },
  {
    name: 'the server hangs up on each request',
    says: /note +connect +default\/shop: .*the server hangs up.*PROXY protocol/,
    fix: byHand(/^if real clients fail too, read the pod’s log/, 'a setting of the server'),
    async arrange(site) {
      await addShop(site, shopTo(HTTP_PORT))
      return setRules(site, [`${BOTH_WAYS[0]} tcp flags psh reject with tcp reset`], 'filter')
    },
  },
  {
    name: 'a gateway serves only its status port',
    says: /port 80 is refused, and to port 15021 works.*the pod’s port.*default\/shop accepts no connection to port 80/s,
    fix: CHECK_PORT,
    async arrange(site) {
      await addGateway(site, 15_021, HTTP_PORT)
      return setRules(site, [`tcp dport 15021 redirect to ${HTTP_PORT}`, `${BOTH_WAYS[0]} redirect to 8080`])
    },
  },
]

/** The client gets what it needs, although something else is closed. */
const RESTRICTED: readonly Omit<Row, 'is'>[] = [
  {
    name: 'the source ranges have only the client',
    says: /WARNING +connect +default\/shop: .*loadBalancerSourceRanges.*1 reachable, 1 failed/s,
    fix: edit(ALLOW_MACHINE, (site) =>
      site.apply(service('shop', { loadBalancerSourceRanges: [site.lan.client, site.lan.watcher].map(toCidr) })),
    ),
    arrange: (site) =>
      addShopBehind(site, `ip saddr != ${site.lan.client.ip} drop`, { loadBalancerSourceRanges: [`${site.lan.client.ip}/32`] }),
  },
  {
    name: 'a NetworkPolicy admits only the client',
    says: /WARNING +connect +default\/shop: .*NetworkPolicy only-client may block this machine/,
    fix: edit(ALLOW_MACHINE, (site) => site.apply(policyFor('only-client', [site.lan.client, site.lan.watcher]))),
    async arrange(site) {
      const { ip } = site.lan.client
      await site.apply(policyFor('only-client', [site.lan.client]))
      return addShopBehind(site, `ip saddr != ${ip} reject`, OF_PODS)
    },
  },
  ...[
    [HTTP_PORT, 443],
    [25, HTTP_PORT],
  ].map((ports) => ({
    name: `a gateway lists the ports ${ports.join(' and ')}, and uses one`,
    says: /WARNING +connect +default\/shop: .*If clients need port (25|443), look at the pod’s port/,
    fix: CHECK_PORT,
    arrange: (site: Site) => addGateway(site, ...ports),
  })),
  {
    name: 'a Service has no node ports',
    says: /No problem was found\. Announced Services: 2 reachable/,
    arrange: async (site) => void (await addShop(site, { allocateLoadBalancerNodePorts: false })),
  },
  {
    name: 'a Service has only UDP',
    service: 'web',
    says: /1 reachable, 1 not tested\. Not tested: default\/shop/,
    arrange: async (site) => void (await addShop(site, { ports: [{ port: 51_820, protocol: 'UDP' }] })),
  },
  {
    name: 'the server hangs up on strangers',
    says: /note +connect +default\/shop: .*the server hangs up.*on purpose/,
    fix: byHand(/^if real clients fail too, read the pod’s log/, 'a setting of the server'),
    async arrange(site) {
      await addShop(site, shopTo(HTTP_PORT))
      return setRules(site, [`${BOTH_WAYS[0]} ip saddr != ${site.lan.client.ip} tcp flags psh reject with tcp reset`], 'filter')
    },
  },
]

export const CONNECTION_ROWS: readonly Row[] = [
  ...UNREACHABLE.map((row): Row => ({ is: 'unreachable', service: 'shop', onLaptop: 'connect', ...row })),
  ...BLOCKED.map((row): Row => ({ is: 'blocked', service: 'shop', onLaptop: 'connect', ...row })),
  ...RESTRICTED.map((row): Row => ({ is: 'healthy', service: 'shop', onLaptop: /does not reach the node either/, ...row })),
]
