/** Another machine of the LAN has an address that a Service gets, in both families: the frames of the speakers, and the answers that clients get. */
import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { setTimeout as pause } from 'node:timers/promises'
import { type LanCluster, openLanCluster } from '@clarion/lab/cluster/lan-cluster'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { type StallWatch, watchStalls } from '@clarion/lab/instruments/stalls'
import { measureWithoutStalls } from '@clarion/lab/judges/discount-stalls'
import { eventually } from '@clarion/lab/machine/eventually'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { openLifetime } from '@clarion/lab/machine/lifetime'
import { judge, start } from '@clarion/lab/machine/processes'
import { run } from '@clarion/lab/machine/run'
import { whyNoLan } from '@clarion/lab/network/lane'
import type { Host } from '@clarion/lab/network/topology'

const READY_MS = 20_000
/** Between two checks of a conflict, with some reserve. */
const OVER_MS = 40_000
/** All announcements of a takeover, and a second in which Linux ignores further ones. */
const ROUNDS_MS = 6_000
const WRONG = '02:00:00:00:00:99'
const FAMILIES = [
  { family: 'IPv4', prefix: '192.0.2.', length: 32, flags: [] },
  { family: 'IPv6', prefix: '2001:db8:1::', length: 128, flags: ['nodad'] },
] as const

/** A pool with one address, and a Service that gets it. */
const manifests = (name: string, family: string, address: string, length: number, policy: string) => `
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: {name: ${name}, namespace: ${NAMESPACE}, annotations: {clarion.dev/conflict: ${policy}}}
spec: {addresses: ['${address}/${length}'], serviceAllocation: {serviceSelectors: [{matchLabels: {pool: ${name}}}]}}
---
apiVersion: metallb.io/v1beta1
kind: L2Advertisement
metadata: {name: ${name}, namespace: ${NAMESPACE}}
spec: {ipAddressPools: [${name}]}
---
apiVersion: v1
kind: Service
metadata: {name: ${name}, namespace: shop, labels: {pool: ${name}}}
spec: {type: LoadBalancer, ipFamilies: [${family}], ports: [{port: 80}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: ${name}-1, namespace: shop, labels: {kubernetes.io/service-name: ${name}}}
addressType: ${family}
endpoints: [{addresses: ['${family === 'IPv4' ? '192.0.2.11' : '2001:db8:1::11'}'], nodeName: n1, conditions: {ready: true}}]
`

describe('a Service gets an address', { skip: whyNoLan() ?? false, timeout: HUNG_AFTER_MS }, () => {
  const lifetime = openLifetime()
  let cluster: LanCluster
  let stalls: StallWatch

  before(async () => {
    cluster = await openLanCluster({ prefix: 'clarion-conflict', nodes: 2, lifetime })
    stalls = await watchStalls(lifetime)
    for (const node of cluster.lan.nodes) stalls.follow(cluster.speaker(node))
  })
  after(() => lifetime.end())

  /** Resolves with the speaker's log line about it. */
  const logged = (message: string, ip: string, within = READY_MS) =>
    Promise.any(cluster.lan.nodes.map((node) => cluster.speaker(node).log.message(message, { within }, (f) => f.ip === ip)))
  const nodeMacs = () => cluster.lan.nodes.map(({ mac }) => mac)
  const neighbour = (address: string) => run('ip', ['-n', cluster.lan.client.ns, 'neigh', 'show', address])
  /** The MAC that the client gets as an answer. */
  const found = (address: string): string => {
    cluster.faults.forgetNeighbours(cluster.lan.client)
    judge(cluster.lan.client, 'ping', ['-c', '3', '-i', '0.2', '-W', '1', address])
    return /lladdr (\S+)/.exec(neighbour(address))?.[1] ?? 'nobody'
  }

  /** The client sends no request, so it believes in this wrong MAC until it hears an announcement. */
  const poisonCache = (address: string) =>
    run('ip', ['-n', cluster.lan.client.ns, 'neigh', 'replace', address, 'lladdr', WRONG, 'dev', 'eth0', 'nud', 'reachable'])
  const awaitAnnouncement = (address: string, within: number) =>
    eventually(`an announcement of ${address}`, () => nodeMacs().some((mac) => neighbour(address).includes(mac)), within)

  for (const [i, { family, prefix, length, flags }] of FAMILIES.entries()) {
    const give = (policy: string, digit: number) => {
      const address = `${prefix}${100 + digit}`
      const name = `${policy}-${digit}-${family.toLowerCase()}`
      cluster.programs.write(`${name}.yaml`, manifests(name, family, address, length, policy))
      return address
    }
    const change = ({ ns }: Host, what: 'add' | 'del', address: string) =>
      run('ip', [...['-n', ns, 'address', what, `${address}/${length}`, 'dev', 'eth0'], ...(what === 'add' ? flags : [])])
    const printer = (what: 'add' | 'del', address: string) => change(cluster.lan.watcher, what, address)

    test(`that is free: it is checked, and announced 200 ms later: ${family}`, async () => {
      const filter = i === 0 ? 'arp' : 'icmp6 and (ip6[40] == 135 or ip6[40] == 136)'
      const dump = start(
        { name: 'tcpdump', host: cluster.lan.client, command: 'tcpdump', args: ['-l', '-tt', '-n', '-i', 'eth0', filter] },
        lifetime,
      )
      await dump.complaints.waitFor(({ text }) => text.includes('listening on'), { what: 'its start', within: READY_MS })
      const address = give('warn', 0)
      const asks = i === 0 ? `who-has ${address} tell 192.0.2.1` : 'neighbor solicitation'
      const says = i === 0 ? `tell ${address},` : 'neighbor advertisement'
      await cluster.announced(address)
      const announcement = await dump.log.waitFor(({ text }) => text.includes(address) && text.includes(says), {
        what: 'the announcement',
        within: READY_MS,
      })
      await dump.stop()
      const frames = dump.log.lines.map(({ text }) => text).filter((text) => text.includes(address))
      const at = (line: string | undefined) => Number.parseFloat(line ?? '') * 1_000
      assert.ok(frames[0]?.includes(asks), frames.join('\n'))
      const wait = { from: at(frames[0]), until: at(announcement.text) }
      const waited = wait.until - wait.from
      console.log(`  figures: ${family} announced ${Math.round(waited)} ms after the question`)
      assert.ok(waited >= 190 && measureWithoutStalls(wait, await stalls.read()) < 400, frames.join('\n'))
    })

    test(`that a printer has, warn: it is announced nevertheless, and the conflict is reported: ${family}`, async () => {
      const address = `${prefix}101`
      printer('add', address)
      poisonCache(address)
      give('warn', 1)
      const { fields } = await logged('address conflict', address)
      assert.deepEqual([fields.mac, fields.policy], [cluster.lan.watcher.mac, 'warn'])
      await awaitAnnouncement(address, 5_000)
      printer('del', address)
      await logged('address conflict over', address, OVER_MS)
    })

    test(`that a printer has, defend: it is announced every 10 s: ${family}`, async () => {
      const address = `${prefix}103`
      printer('add', address)
      give('defend', 3)
      await logged('address conflict', address)
      await pause(ROUNDS_MS)
      for (let i = 0; i < 2; i++) {
        poisonCache(address)
        await awaitAnnouncement(address, 12_000)
      }
      printer('del', address)
    })

    test(`that the nodes have on an interface, yield: the other node is named, and the address is announced: ${family}`, async () => {
      const address = `${prefix}104`
      const { nodes } = cluster.lan
      for (const node of nodes) change(node, 'add', address)
      poisonCache(address)
      give('yield', 4)
      const { fields } = await logged('address conflict', address)
      const other = nodes.find(({ mac }) => mac === fields.mac)
      assert.deepEqual([fields.node, fields.policy], [other?.name, 'warn'])
      await awaitAnnouncement(address, 5_000)
      for (const node of nodes) change(node, 'del', address)
      await logged('address conflict over', address, OVER_MS)
    })

    test(`that a printer has, yield: no node answers before the printer is gone: ${family}`, async () => {
      const address = `${prefix}102`
      printer('add', address)
      give('yield', 2)
      const { fields } = await logged('address conflict', address)
      assert.deepEqual([fields.mac, fields.policy], [cluster.lan.watcher.mac, 'yield'])
      assert.equal(found(address), cluster.lan.watcher.mac)
      // The speakers still hear the printer. If it were gone, they could rightly begin to answer while the client asks.
      const mend = cluster.faults.oneWay(cluster.lan.watcher, cluster.lan.client)
      const besidePrinter = found(address)
      mend()
      assert.equal(besidePrinter, 'nobody')
      printer('del', address)
      await logged('address conflict over', address, OVER_MS)
      assert.ok(nodeMacs().includes(found(address)))
    })
  }
})
