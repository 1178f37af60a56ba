/** Rules of nftables on the nodes break some of 200 Services, or limit the connections. Bounds on time are three times the goal. */
import assert from 'node:assert/strict'
import { before, describe, test } from 'node:test'
import { run } from '@clarion/lab/machine/run'
import { whyNoLan } from '@clarion/lab/network/lane'
import { advertisement, endpoints, pool, service } from './row.ts'
import { record, testRows } from './table.ts'

const RANGE = '198.18.0.0/24'
const EVERY_FIFTH = `ip daddr { ${Array.from({ length: 40 }, (_, i) => `198.18.0.${5 * i + 1}`)} }`
const NEW = `ip daddr ${RANGE} tcp flags == syn`
const CASES: readonly (readonly [string, string, RegExp])[] = [
  ['all work', '', /No problem was found\. Announced Services: 200 reachable/],
  ['40 refuse', `${EVERY_FIFTH} reject with tcp reset`, /40 problems were found.* 160 reachable, 40 failed/],
  ['40 are silent', `${EVERY_FIFTH} drop; tcp dport 30000-32767 tcp flags == syn drop`, /40 problems were found/],
  ['40 never reply', `${EVERY_FIFTH} tcp flags psh drop`, /160 reachable, 40 inconclusive/],
  ['a firewall bans', `${NEW} limit rate over 1/hour burst 20 packets drop`, /^(?!.*\d\d problems).*rate limit/s],
  ['a firewall throttles', `${NEW} limit rate over 5/second burst 40 packets drop`, /^(?!.*\d\d problems).*rate limit/s],
]

describe('clarion doctor with 200 Services', { skip: whyNoLan() ?? false }, () => {
  const table = testRows([], false)

  before(async () => {
    const { apply, lan, awaitReady } = table.site()
    await awaitReady()
    await apply(pool('many', { addresses: [RANGE], autoAssign: false }))
    await apply(advertisement('many', { ipAddressPools: ['many'] }))
    for (let i = 1; i < 200; i++)
      await Promise.all([endpoints(`app-${i}`), service(`app-${i}`, { loadBalancerIP: `198.18.0.${i}` })].map(apply))
    run('ip', ['-n', lan.watcher.ns, 'route', 'add', RANGE, 'dev', 'eth0'])
    for (const { ns } of lan.nodes) run('ip', ['-n', ns, 'route', 'add', 'local', RANGE, 'dev', 'lo'])
    await table.awaitAnswer('lan', ['doctor', '--no-connect'], ({ code }) => assert.equal(code, 0))
  })

  for (const [name, rules, says] of CASES)
    test(name, async (t) => {
      const site = table.site()
      const load = (script: string) => site.lan.nodes.map(({ ns }) => run('ip', ['netns', 'exec', ns, 'nft', '-f', '-'], script))
      load(`table ip many {\n chain in {\n type filter hook prerouting priority raw\n ${rules}\n }\n}\n`)
      t.after(() => load('delete table ip many\n'))
      const begun = performance.now()
      const { printed } = await site.clarion('lan', 'doctor')
      const seconds = (performance.now() - begun) / 1_000
      record(`# ${name}\n${printed}`)
      assert.match(printed, says)
      assert.ok(printed.split('\n').length <= 24 && seconds < 45)
    })
})
