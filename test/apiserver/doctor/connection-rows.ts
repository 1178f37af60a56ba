/** Services that are announced, and that a machine cannot reach. Rules of nftables on the nodes play kube-proxy and the firewalls. */

import { inElectionOrder } from '@clarion/core'
import type { Ip } from '@clarion/inet'
import { HTTP_PORT } from '@clarion/lab/cluster/manifests'
import { run } from '@clarion/lab/machine/run'
import { rank } from '../../../packages/diagnosis/src/cluster/decide.ts'
import type { PlainObject } from '../../../packages/kinds/src/plain.ts'
import { addShop, advertisement, endpoints, type Heal, pool, type Row, service } from './row.ts'
import { NODES, type Site } from './site.ts'

const IP = '192.0.2.131'
const NODE_PORT = 30_080
/** Its replies get lost. A packet that the node itself drops would leave no conntrack entry, and its repetition would draw another pod. */
const MUTE_PORT = 8081
const BOTH_WAYS = [`ip daddr ${IP} tcp dport ${HTTP_PORT}`, `tcp dport ${NODE_PORT}`]

function setRules({ lan }: Site, rules: readonly string[], type = 'nat', nodes = lan.nodes): Heal {
  const load = (script: string) => nodes.map(({ ns }) => run('ip', ['netns', 'exec', ns, 'nft', '-f', '-'], script))
  const mute = `chain out {\n type filter hook output priority raw\n tcp sport ${MUTE_PORT} drop\n }`
  load(`table ip proxy {\n ${mute}\n chain in {\n type ${type} hook prerouting priority dstnat\n ${rules.join('\n')}\n }\n}\n`)
  return () => load('delete table ip proxy\n')
}

const shopTo = (targetPort: number | string): PlainObject => ({
  loadBalancerIP: IP,
  ports: [{ port: HTTP_PORT, nodePort: NODE_PORT, targetPort }],
})

/** The nodes treat the external IP and the node port alike. A NAT chain runs only if something tracks connections. */
async function addShopBehind(site: Site, verdict: string, spec: PlainObject = {}): Promise<Heal> {
  await addShop(site, { ...shopTo(HTTP_PORT), ...spec })
  return setRules(
    site,
    BOTH_WAYS.map((way) => `ct state new ${way} ${verdict}`),
  )
}

const policy = (name: string, spec: PlainObject): PlainObject => ({
  apiVersion: 'networking.k8s.io/v1',
  kind: 'NetworkPolicy',
  metadata: { name, namespace: 'default' },
  spec,
})

/** The nodes listen only on HTTP_PORT. */
async function addGateway(site: Site, ...numbers: readonly number[]): Promise<undefined> {
  const ports = numbers.map((port) => ({ name: `tcp-${port}`, port }))
  await site.apply({ ...endpoints('shop'), ports })
  await site.apply(service('shop', { loadBalancerIP: IP, ports }))
}

async function loseOneOfThree(site: Site): Promise<Heal> {
  await addShop(site, shopTo(HTTP_PORT))
  const lose = [`ip saddr ${site.lan.client.ip}`, 'numgen inc mod 3 0'] // The client is always unlucky, so that its result is certain.
  const losing = BOTH_WAYS.flatMap((way) => lose.map((which) => `${way} ${which} redirect to ${MUTE_PORT}`))
  return setRules(site, [...losing, `tcp dport ${NODE_PORT} redirect to ${HTTP_PORT}`])
}

const UNREACHABLE: readonly Omit<Row, 'is'>[] = [
  {
    name: 'the pool is outside the subnet of the nodes',
    says: /connect +default\/shop: .*the network path to the node: the IP is in no subnet of the nodes.*ip route get 198\.51\.100\.8/s,
    async arrange(site) {
      await site.apply(pool('example', { addresses: ['198.51.100.8/29'], autoAssign: false }))
      await site.apply(advertisement('example', { ipAddressPools: ['example'] }))
      await addShop(site, { loadBalancerIP: '198.51.100.8' })
      return () => site.apply(service('shop', { loadBalancerIP: IP }))
    },
  },
  {
    name: 'the pods do not listen on the targetPort',
    isQuick: true,
    says: /connect +default\/shop: .*is refused\. Look at the pod’s port.*listen on port 8080/s,
    arrange: (site) => addShopBehind(site, 'redirect to 8080', shopTo(8080)),
  },
  {
    name: 'the targetPort is a name that the pods do not have',
    says: /connect +default\/shop: .*the pod’s port: no endpoint has its port \(targetPort htpp\)/,
    onLaptop: /connect +default\/shop: .*no endpoint has its port/,
    async arrange(site) {
      const heal = await addShopBehind(site, 'reject', shopTo('htpp'))
      await site.apply({ ...endpoints('shop'), ports: null })
      return () => Promise.all([heal(), site.apply(endpoints('shop'))])
    },
  },
  {
    name: 'the firewall of the nodes drops what they should forward',
    says: /connect +default\/shop: .*times out\. Look at the node or the pod network.*from n\d, connect to port 80 of each pod/s,
    arrange: (site) => addShopBehind(site, 'drop'),
  },
  {
    name: 'only the owner drops what it should forward, and the first aid helps',
    says: /node port 30080 fails on (n\d), and works on n\d and n\d.*first aid, run: kubectl --kubeconfig=\S+ cordon \1\..*connections break/s,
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
      const cordon = (unschedulable: boolean) => site.apply(site.nodeObject(owner.name, owner.ip, { unschedulable }))
      site.afterRow(() => Promise.all([cordon(false), ...heals.map((heal) => heal())]))
      return () => cordon(true)
    },
  },
  {
    name: 'the IP is the broadcast address of the LAN',
    says: /the IP is the broadcast address of 192\.0\.2\.0\/24.*avoidBuggyIPs/s,
    async arrange(site) {
      await site.apply(pool('last', { addresses: ['192.0.2.255/32'], autoAssign: false }))
      await site.apply(advertisement('last', { ipAddressPools: ['last'] }))
      await addShop(site, { loadBalancerIP: '192.0.2.255' })
      return () => site.apply(service('shop', { loadBalancerIP: IP }))
    },
  },
  {
    name: 'the firewall of the nodes lets clients reach only the kubelet',
    says: /connect +default\/shop: .*the node or the pod network.*Likewise: default\/web/,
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
    arrange: (site) => addShopBehind(site, 'drop', { externalTrafficPolicy: 'Local' }),
  },
  {
    name: 'the hypervisor drops packets from the IP, and passes ARP',
    says: /connect +default\/shop: .*the network path to the node: .*node port 30080 of n\d works.*tcpdump -eni any host/s,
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
    arrange: (site) => addShopBehind(site, 'dnat to 10.244.9.2'),
  },
  {
    name: 'the pod network loses the packets to one node of three',
    says: /connect +default\/shop: .*sometimes times out \([56] of 8 connections work\)\. Look at the node or the pod network.* of 16 connections/,
    arrange: loseOneOfThree,
  },
  {
    name: 'a NetworkPolicy admits the clients, and drops the connections that come through another node',
    says: /connect +default\/shop: .*sometimes times out.*Look at NetworkPolicy clients.*Cluster hides the client’s address/s,
    async arrange(site) {
      await site.apply(policy('clients', { podSelector: {}, ingress: [{ from: [{ ipBlock: { cidr: '192.0.2.0/28' } }] }] }))
      return loseOneOfThree(site)
    },
  },
  {
    name: 'the nodes drop packets to the IP and serve the node port, as with asymmetric routes',
    says: /connect +default\/shop: .*the network path to the node.*while n\d runs: tcpdump/s,
    async arrange(site) {
      await addShop(site, shopTo(HTTP_PORT))
      return setRules(site, [`ip daddr ${IP} drop`, `tcp dport ${NODE_PORT} redirect to ${HTTP_PORT}`])
    },
  },
  {
    name: 'the pods refuse, and another application has a NetworkPolicy',
    says: /connect +default\/shop: .*is refused\. Look at the pod’s port/,
    async arrange(site) {
      const metadata = { name: 'shop', namespace: 'default', labels: { app: 'shop' } }
      await site.apply({ apiVersion: 'v1', kind: 'Pod', metadata, spec: { containers: [{ name: 'shop', image: 'shop' }] } })
      await site.apply(policy('redis', { podSelector: { matchLabels: { 'app.kubernetes.io/name': 'redis' } } }))
      return addShopBehind(site, 'redirect to 8080', { selector: metadata.labels })
    },
  },
]

const BLOCKED: readonly Omit<Row, 'is'>[] = [
  {
    name: 'a stateful router passes only the SYN',
    says: /WARNING +connect +default\/shop: .*ports 80, 5432 opens, but nothing comes back.*stateful router/,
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
    async arrange(site) {
      await addShop(site, shopTo(HTTP_PORT))
      return setRules(site, [`${BOTH_WAYS[0]} tcp flags psh reject with tcp reset`], 'filter')
    },
  },
  {
    name: 'a NetworkPolicy admits nobody',
    says: /looks healthy\. default\/shop accepts no connection to port 80; NetworkPolicy deny may block this machine/,
    async arrange(site) {
      await site.apply(policy('deny', { podSelector: {} }))
      return addShopBehind(site, 'drop')
    },
  },
  {
    name: 'a gateway serves only its status port',
    says: /port 80 is refused, and to port 15021 works.*the pod’s port.*default\/shop accepts no connection to port 80/s,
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
    arrange: (site) =>
      addShopBehind(site, `ip saddr != ${site.lan.client.ip} drop`, { loadBalancerSourceRanges: [`${site.lan.client.ip}/32`] }),
  },
  {
    name: 'a NetworkPolicy admits only the client',
    says: /WARNING +connect +default\/shop: .*NetworkPolicy only-client may block this machine/,
    async arrange(site) {
      const { ip } = site.lan.client
      const spec = { podSelector: {}, ingress: [{ from: [{ ipBlock: { cidr: `${ip}/32` } }] }] }
      await site.apply(policy('only-client', spec))
      return addShopBehind(site, `ip saddr != ${ip} reject`)
    },
  },
  ...[
    [HTTP_PORT, 443],
    [25, HTTP_PORT],
  ].map((ports) => ({
    name: `a gateway lists the ports ${ports.join(' and ')}, and uses one`,
    says: /WARNING +connect +default\/shop: .*If clients need port (25|443), look at the pod’s port/,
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
