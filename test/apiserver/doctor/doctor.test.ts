/** The rows about Services and healthy clusters, and all quick ones. table.ts says how to choose rows. */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { run } from '@clarion/lab/machine/run'
import { whyNoLan } from '@clarion/lab/network/lane'
import { whyNoKubectl } from '../kubernetes/kubectl.ts'
import { CONNECTION_ROWS } from './connection-rows.ts'
import { GUIDE_ROWS } from './guide-rows.ts'
import { HEALTHY_ROWS, ODD_ROWS } from './healthy-rows.ts'
import { POOLS_DELETED } from './hold-rows.ts'
import { INSTALLATION_ROWS } from './installation-rows.ts'
import { addShop } from './row.ts'
import { SERVICE_ROWS } from './service-rows.ts'
import { testRows } from './table.ts'

describe('clarion doctor', { skip: whyNoLan() ?? whyNoKubectl() ?? false }, () => {
  const quick = [...INSTALLATION_ROWS, ...CONNECTION_ROWS].filter(({ isQuick }) => isQuick)
  const rows = [...SERVICE_ROWS, POOLS_DELETED, ...quick, ...HEALTHY_ROWS]
  const table = testRows(rows, (process.env.CLARION_ROW ?? process.env.CLARION_LONG) !== undefined)
  table.testFromEverywhere([...ODD_ROWS, ...GUIDE_ROWS].filter(({ isQuick }) => isQuick))

  test('doctor sends eight requests to a Service on three nodes, connects once to its node, and does neither with --no-connect', async () => {
    const site = table.site()
    await table.awaitClient('web')
    const nft = (...words: readonly string[]) => run('ip', ['netns', 'exec', site.lan.watcher.ns, 'nft', ...words])
    const rules = ['syn', 'psh'].map((flag) => `ip daddr 192.0.2.0/24 tcp flags ${flag} counter;`).join(' ')
    nft(`table ip count { chain out { type filter hook output priority 0; ${rules} }; }`)
    const countAfter = (...words: readonly string[]) =>
      site.clarion('lan', ...words).then(() => nft('list table ip count').match(/(?<=packets )\d+/g))
    assert.deepEqual(await countAfter('doctor', '--no-connect'), ['0', '0'])
    assert.deepEqual(await countAfter('doctor'), ['9', '8'])
  })

  test('explain IP:PORT tells a port from a node port', async (t) => {
    const site = table.site()
    t.after(site.endRow)
    await addShop(site, { loadBalancerIP: '192.0.2.131', ports: [{ port: 80, nodePort: 30_080 }] })
    for (const [target, code, words] of [
      ['192.0.2.131:80', 0, /^default\/shop is reachable/],
      ['192.0.2.131:30080', 1, /^30080 is a node port of default\/shop.*use port 80\./],
      [`${site.lan.node('n2').ip}:30080`, 0, /^30080 is a node port of default\/shop/],
      ['192.0.2.131:81', 1, /^default\/shop has no port 81\. Its ports are 80\/TCP/],
      ['[2001:db8::1]:65536', 2, /65536 is not a port/],
    ] as const)
      await table.awaitAnswer('lan', ['explain', target, '--connect'], (said) =>
        assert.deepEqual([said.code, words.test(said.printed)], [code, true]),
      )
  })
})
