/** GoBGP and OpenBGPD as routers: both families, a password, attributes, and a drain. Their own choice of the best path judges. */
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { BgpCluster } from '@clarion/lab/bgp/bgp-cluster'
import { bgpAdvertisement, bgpPeer, nodeObjects, WEB_ROUTE, WEB_ROUTE6 } from '@clarion/lab/bgp/objects'
import { becomes, ROUTER } from '@clarion/lab/bgp/routed-lan'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { openLifetime } from '@clarion/lab/machine/lifetime'
import { start } from '@clarion/lab/machine/processes'
import { ensure, GOBGP, OPENBGPD, type Requirement } from '@clarion/lab/machine/requirements'
import { run } from '@clarion/lab/machine/run'
import { whyNoLan } from '@clarion/lab/network/lane'
import { findPrivileges } from '@clarion/lab/network/privileges'
import type { Host } from '@clarion/lab/network/topology'

const PASSWORD = 's3cret'
/** Each node has an AS of four octets. */
const asOf = (node: Host) => 4_200_000_000 + Number(node.name.slice(1))

interface OtherRouter {
  readonly needs: Requirement
  config(nodes: readonly Host[], folder: string): string
  /** The daemon and its client run with these words. */
  daemon(file: string): readonly string[]
  show(prefix: string, folder: string): readonly string[]
  /** Finds the next hop of the best path in what `show` prints. */
  readonly best: RegExp
}

const ROUTERS: Readonly<Record<string, OtherRouter>> = {
  GoBGP: {
    needs: GOBGP,
    config: (nodes) =>
      JSON.stringify({
        global: { config: { as: 64_500, 'router-id': ROUTER.ip } },
        neighbors: nodes.map((node) => ({
          config: { 'neighbor-address': node.ip, 'peer-as': asOf(node), 'auth-password': PASSWORD },
          transport: { config: { 'passive-mode': true } },
          'afi-safis': ['ipv4-unicast', 'ipv6-unicast'].map((name) => ({ config: { 'afi-safi-name': name } })),
        })),
      }),
    daemon: (file) => ['gobgpd', '-t', 'json', '-f', file, '--api-hosts', '127.0.0.1:50051', '--pprof-disable'],
    show: (prefix) => ['gobgp', 'global', 'rib', '-a', prefix.includes(':') ? 'ipv6' : 'ipv4', prefix],
    best: /^\*> *\S+ +(\S+)/m,
  },
  OpenBGPD: {
    needs: OPENBGPD,
    config: (nodes, folder) =>
      [
        `AS 64500\nrouter-id ${ROUTER.ip}\nfib-update no\nsocket "${folder}/socket"`,
        ...nodes.map(
          (node) =>
            `neighbor ${node.ip} {\nremote-as ${asOf(node)}\npassive\ntcp md5sig password ${PASSWORD}\nannounce IPv4 unicast\nannounce IPv6 unicast\n}`,
        ),
        'allow from any\n',
      ].join('\n'),
    // It changes its root to /run/openbgpd, and its children have another user.
    daemon: (file) => [
      ...['unshare', '--mount', '--pid', '--fork', '--kill-child', 'sh', '-ec'],
      'mount -t tmpfs lab /run; mkdir /run/openbgpd; /usr/sbin/bgpd -d -f "$0"',
      file,
    ],
    show: (prefix, folder) => ['bgpctl', '-s', `${folder}/socket`, 'show', 'rib', 'detail', prefix],
    best: /Nexthop (\S+).*\n.*best/,
  },
}

for (const [name, router] of Object.entries(ROUTERS)) {
  const skip = whyNoLan() ?? (findPrivileges().kind === 'root' ? ensure([router.needs], console.error) : 'It needs root.')
  test(`${name} takes both families, and follows a drain`, { skip: skip ?? false, timeout: HUNG_AFTER_MS }, async (t) => {
    const lifetime = openLifetime()
    t.after(() => lifetime.end())
    const cluster = new BgpCluster(2, lifetime, 'clarion-other')
    const { lan } = cluster
    const [n1, n2] = [lan.node('n1'), lan.node('n2')]
    const folder = mkdtempSync(join(tmpdir(), 'clarion-router-'))
    lifetime.onEnd(() => rmSync(folder, { recursive: true, force: true }))
    writeFileSync(join(folder, 'config'), router.config(lan.nodes, folder), { mode: 0o600 })
    const [command = '', ...args] = router.daemon(join(folder, 'config'))
    start({ name, host: lan.router, command, args }, lifetime)

    const spec = { password: PASSWORD, dualStackAddressFamily: true, connectTime: '1s' }
    const peerOf = (node: Host) =>
      bgpPeer(
        { ...spec, myASN: asOf(node), nodeSelectors: [{ matchLabels: { 'kubernetes.io/hostname': node.name } }] },
        node.name,
      )
    cluster.write('peers', lan.nodes.map(peerOf))
    cluster.write('advertisement', [bgpAdvertisement({ communities: ['65000:1', 'large:1:2:3'] })])
    const show = (prefix: string) => run('ip', ['netns', 'exec', lan.router.ns, ...router.show(prefix, folder)])
    const bestBecomes = (node: Host) =>
      becomes(() => [WEB_ROUTE, WEB_ROUTE6].map((prefix) => router.best.exec(show(prefix))?.[1]), [node.ip, node.ip6])

    // The older path and the lower router ID both favour n1.
    for (const node of lan.nodes) await cluster.startSpeaker(node).log.message('BGP session established', { within: 60_000 })
    await bestBecomes(n1)
    assert.match(show(WEB_ROUTE), /4200000001.*65000:1.*1:2:3/s)
    cluster.write('n1', nodeObjects(n1, { isCordoned: true }))
    await bestBecomes(n2)
    await cluster.speaker(n2).stop()
    await bestBecomes(n1)
  })
}
