/** A cluster without a fault, seen from the machines and networks on which people run `doctor`. */
import { HTTP_PORT, UDP_PORT } from '@clarion/lab/cluster/manifests'
import { serve } from '@clarion/lab/instruments/instruments'
import { ipBatch, run } from '@clarion/lab/machine/run'
import { numberedNames } from '../support/stage.ts'
import { byHand, nextTest } from './fix.ts'
import { behindRouter, configure, forwardOnAllNodes, leaveLan, peerWithRouter, together } from './network.ts'
import { addExtraPool, addShop, endpoints, type Heal, IN_EXTRA, pool, type Row, service } from './row.ts'
import type { Site } from './site.ts'

const WORKS = /No problem was found\. Announced Services: \d+ reachable/
const FROM_INSIDE = /^default\/web accepted a connection, but a test from inside the cluster proves nothing about clients/m
const FROM_AFAR = /WARNING +connect .*does not reach the node either/

const CONNECT_TO_PODS = nextTest(/^from n\d, connect to port 80 of each pod \((kubectl .*?)\)/)

const changeNothing = async () => undefined

/** Moves the machine of `doctor` to another LAN with the same subnet, where a device has these IPs. */
function moveHome({ lan, stranger, podNetwork, faults }: Site, ips: readonly string[]): Heal {
  const rejoin = faults.partition([lan.watcher, stranger], [...lan.nodes, lan.client, podNetwork])
  return together(...ips.map((ip) => configure(stranger, `address add ${ip}/32 dev eth0`)), rejoin)
}

const ROWS: readonly (Omit<Row, 'is'> & Partial<Row>)[] = [
  {
    name: 'doctor runs on a node',
    from: 'node',
    says: FROM_INSIDE,
    // A real node forwards to its pods, and `doctor` doubts one that does not.
    arrange: async (site) => void forwardOnAllNodes(site),
  },
  { name: 'doctor runs in the controller’s pod', from: 'pod', says: FROM_INSIDE, arrange: changeNothing },
  { name: 'doctor runs as a user who may only read', from: 'viewer', says: WORKS, arrange: changeNothing },
  { name: 'doctor runs behind a router', says: WORKS, arrange: behindRouter() },
  { name: 'doctor runs on a jump host that may use only SSH', says: FROM_AFAR, arrange: behindRouter('tcp dport != 22') },
  {
    name: 'doctor runs in a VPN that reaches only the API server',
    says: FROM_AFAR,
    arrange: async ({ lan }) => leaveLan(lan.watcher),
  },
  { name: 'doctor runs at home, in the subnet of the nodes', says: FROM_AFAR, arrange: async (site) => moveHome(site, []) },
  {
    name: 'doctor runs at home, where devices have the IPs of the nodes',
    says: FROM_AFAR,
    arrange: async (site) =>
      moveHome(
        site,
        site.lan.nodes.map(({ ip }) => ip),
      ),
  },
  {
    name: 'doctor runs at home, where a device has the IP of the Service',
    says: /^default\/web accepted a connection, but .*another device may have answered/m,
    async arrange(site) {
      await serve(site.stranger, { http: HTTP_PORT, udp: UDP_PORT }, site.stage.lifetime)
      return moveHome(site, [await site.stage.assigned('web')])
    },
  },
  {
    name: 'doctor’s machine also has Wi-Fi, where a device has the IP of the Service',
    says: WORKS,
    async arrange({ lan: { watcher }, stranger, stage }) {
      const ip = await stage.assigned('web')
      const device = `${stranger.ns}-wifi`
      run('ip', ['netns', 'add', device])
      ipBatch(watcher.ns, [
        `link add wlan0 type veth peer name eth0 netns ${device}`,
        'link set wlan0 up',
        'address add 203.0.113.9/24 dev wlan0',
      ])
      ipBatch(device, ['link set lo up', 'link set eth0 up', `address add ${ip}/24 dev eth0`])
      return () => [ipBatch(watcher.ns, ['link del wlan0']), run('ip', ['netns', 'del', device])]
    },
  },
  {
    name: 'doctor runs in a VPN that reaches only the nodes',
    is: 'false alarm',
    says: /connect +default\/web: .*times out/,
    onLaptop: 'connect',
    fix: CONNECT_TO_PODS,
    arrange: behindRouter('ip daddr 192.0.2.128/25'),
  },
  {
    name: 'doctor runs outside a closed DMZ',
    is: 'false alarm',
    says: /connect +default\/web: .*times out/,
    onLaptop: 'connect',
    fix: CONNECT_TO_PODS,
    arrange: behindRouter('tcp dport != { 7946, 10250 }'),
  },
  {
    name: 'a filter against spoofing keeps the IP from the router',
    is: 'unreachable',
    service: 'shop',
    says: /router +192\.0\.2\.131: .*IP spoofing.*ARP inspection/s,
    onLaptop: 'connect',
    allSay: /router 192\.0\.2\.\d+ answers node n\d on eth0, but not its requests from this IP/,
    fix: byHand(/^look for a filter against IP spoofing/, 'a hypervisor or a switch'),
    async arrange(site) {
      const heals = site.lan.nodes.map((node) => configure(node, `route add default via ${site.stranger.ip}`))
      heals.push(site.faults.drop('arp saddr ip 192.0.2.131'))
      await addShop(site, { loadBalancerIP: '192.0.2.131' })
      return together(...heals)
    },
  },
  {
    name: 'doctor runs beside Docker Desktop, and no client has a route to the nodes',
    is: 'blocked',
    says: /does not reach the node either.*it needs a route to the nodes\. Docker Desktop/s,
    fix: byHand(/it needs a route to the nodes/, 'a route'),
    arrange: async ({ lan }) => together(leaveLan(lan.watcher), leaveLan(lan.client)),
  },
  {
    name: 'doctor runs without IPv6, and a Service has both families',
    says: /No problem was found\. Announced Services: 2 reachable.*IPv6 was not tested/,
    async arrange(site) {
      await addExtraPool(site, '192.0.2.160/29', '2001:db8:1:0:8000::/124')
      await addShop(site, { ipFamilyPolicy: 'RequireDualStack', ipFamilies: ['IPv6', 'IPv4'] }, IN_EXTRA)
      return configure(site.lan.watcher, `address del ${site.lan.watcher.ip6}/64 dev eth0`)
    },
  },
  {
    name: 'a router answers ARP for the whole LAN',
    says: /note +arp .*counts as proxy ARP/,
    async arrange({ stranger }) {
      const set = (value: number) =>
        run('ip', [
          'netns',
          'exec',
          stranger.ns,
          'sysctl',
          ...['forwarding', 'proxy_arp_pvlan'].map((name) => `net.ipv4.conf.eth0.${name}=${value}`),
        ])
      set(1)
      return () => set(0)
    },
  },
  {
    name: 'only BGP announces a Service',
    service: 'shop',
    says: /all reported sessions are up.*No problem was found\. Announced Services: 2 reachable/s,
    explains: /^default\/shop is announced at \S+ by BGP/,
    async arrange(site) {
      const { lan } = site
      await site.apply(pool('extra', { addresses: ['192.0.2.160/29'], autoAssign: false }))
      await peerWithRouter(site, 'extra')
      await addShop(site, {}, IN_EXTRA)
      return together(
        ...[lan.client, lan.watcher].map((host) => configure(host, `route add 192.0.2.160/29 via ${lan.node('n1').ip}`)),
      )
    },
  },
  {
    name: 'there are 300 Services',
    says: /No problem was found\. Announced Services: 300 reachable/,
    async arrange(site) {
      const range = '198.18.0.0/23'
      await addExtraPool(site, range)
      for (const name of numberedNames('team', 299))
        await Promise.all([endpoints(name), service(name, {}, IN_EXTRA)].map(site.apply))
      return together(
        configure(site.lan.watcher, `route add ${range} dev eth0`),
        ...site.lan.nodes.map((node) => configure(node, `route add local ${range} dev lo`)),
      )
    },
  },
]

export const VANTAGE_ROWS: readonly Row[] = ROWS.map((row) => ({ is: 'healthy', onLaptop: FROM_AFAR, ...row }))
