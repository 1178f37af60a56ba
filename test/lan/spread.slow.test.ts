/** Follows the manual's recipe "Spread the IPs" with real speakers. The test plays the DaemonSet, which replaces them one by one. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { describe, test } from 'node:test'
import { electionOrder } from '@clarion/lab/cluster/election'
import { openLanCluster } from '@clarion/lab/cluster/lan-cluster'
import { eventually } from '@clarion/lab/machine/eventually'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { openLifetime } from '@clarion/lab/machine/lifetime'
import { judge, type Program } from '@clarion/lab/machine/processes'
import { run } from '@clarion/lab/machine/run'
import { whyNoLan } from '@clarion/lab/network/lane'
import { ROOT } from '../../scripts/tools.ts'

const PATIENCE = { within: 120_000 }
const STEADY = '--failover-profile=steady'
const ADDRESSES = Array.from({ length: 8 }, (_, i) => `192.0.2.${140 + i}`)

const renderService = (address: string, i: number) => `---
{apiVersion: v1, kind: Service, metadata: {name: s${i}, namespace: shop}, spec: {type: LoadBalancer, loadBalancerIP: ${address}, ports: [{port: 80}]}}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: s${i}, namespace: shop, labels: {kubernetes.io/service-name: s${i}}}
addressType: IPv4
endpoints: [{addresses: [10.0.0.1], nodeName: n1}]
`

/** Returns the flag that has the meaning of the recipe's variable. */
function readRecipe(): string {
  const [, value] = /CLARION_FAILOVER_RETURN_AFTER=(\w+)/.exec(readFileSync(`${ROOT}/docs/maintenance.md`, 'utf8')) ?? []
  return `--failover-return-after=${value ?? assert.fail('the recipe sets no variable')}`
}

describe('the recipe spreads the IPs, and they stay spread', { skip: whyNoLan() ?? false, timeout: HUNG_AFTER_MS }, () => {
  for (const nodes of [2, 3]) {
    test(`on ${nodes} nodes`, async (t) => {
      const lifetime = openLifetime()
      t.after(() => lifetime.end())
      const cluster = await openLanCluster({ prefix: 'clarion-spread', nodes, lifetime, flags: [STEADY] })
      const { lan, faults, programs } = cluster
      const speakers = new Map<string, Program>(lan.nodes.map((node) => [node.name, cluster.speaker(node)]))
      const listOwners = () => {
        faults.forgetNeighbours(lan.client)
        return ADDRESSES.map((address) => {
          judge(lan.client, 'ping', ['-c', '1', '-W', '0.2', address])
          const entry = run('ip', ['-n', lan.client.ns, 'neigh', 'show', address])
          return lan.nodes.find(({ mac }) => entry.includes(mac))?.name
        }).join()
      }
      const replaceSpeakers = async (...flags: readonly string[]) => {
        for (const node of lan.nodes) {
          const old = speakers.get(node.name) ?? assert.fail(node.name)
          const terminating = `name: speaker-${node.name}`
          const hasAddresses = listOwners().includes(node.name)
          const since = old.log.mark()
          cluster.edit('speakers.yaml', (text) => text.replace(terminating, "$&\n  deletionTimestamp: '2026-01-01T00:00:00Z'"))
          if (hasAddresses) await old.log.message('withdrawn', { ...PATIENCE, since })
          await old.stop()
          cluster.edit('speakers.yaml')
          const speaker = programs.speaker(node, [STEADY, ...flags])
          speakers.set(node.name, speaker)
          await speaker.log.message(hasAddresses ? 'took over' : 'joined', PATIENCE)
        }
      }

      const others = lan.nodes.slice(1)
      for (const node of others) faults.pullCable(node)
      programs.write('more.yaml', ADDRESSES.map(renderService).join(''))
      const gathered = ADDRESSES.map(() => 'n1').join()
      await eventually('n1 to have all IPs', () => listOwners() === gathered, PATIENCE.within)
      for (const node of others) faults.plugCable(node)
      await replaceSpeakers()
      assert.equal(listOwners(), gathered, 'an update alone moves nothing')

      await replaceSpeakers(readRecipe())
      const spread = ADDRESSES.map((address) => electionOrder(lan, address)[0]?.name)
      assert.equal(new Set(spread).size, nodes)
      await eventually('the IPs to spread', () => listOwners() === spread.join(), PATIENCE.within)
      await replaceSpeakers()
      assert.equal(listOwners(), spread.join())
    })
  }
})
