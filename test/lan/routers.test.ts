/** Failover behind a real kernel that routes, and that drops or limits announcements as some hardware does. Bounds are four times the goals. */
import assert from 'node:assert/strict'
import { describe, type TestContext, test } from 'node:test'
import { announceServices, DUAL_STACK, listIpv4Services } from '@clarion/lab/cluster/announce-services'
import { getHttp } from '@clarion/lab/instruments/instruments'
import { measureFlows, measureTable } from '@clarion/lab/judges/routed-takeover'
import { eventually } from '@clarion/lab/machine/eventually'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { openLifetime } from '@clarion/lab/machine/lifetime'
import { faultsOf } from '@clarion/lab/network/faults'
import { whyNoLan } from '@clarion/lab/network/lane'
import { addRouter } from '@clarion/lab/network/router'
import { buildLan } from '@clarion/lab/network/topology'

function openRouted(t: TestContext, nodes: number) {
  const lifetime = openLifetime()
  t.after(() => lifetime.end())
  const lan = buildLan({ prefix: 'clarion-router', nodes, lifetime })
  return { lifetime, lan, router: addRouter(lan, lifetime) }
}

describe('behind a router', { skip: whyNoLan() ?? false, timeout: HUNG_AFTER_MS }, () => {
  test('that drops announcements, clients of both families follow a failover', async (t) => {
    const { lifetime, lan, router } = openRouted(t, 2)
    router.dropAnnouncements()
    await announceServices(lan.nodes, [DUAL_STACK], lifetime)
    const flows = DUAL_STACK.map((address) => ({ client: router.client, address }))
    const outages = await measureFlows(lan, flows, { lifetime, settleMs: 0, patienceMs: 10_000 })
    assert.ok(Math.max(...outages) < 2_000, `outages of ${outages} ms`)
  })

  test('that takes 30 ARP frames a second, all of 60 IPs move', async (t) => {
    const { lifetime, lan, router } = openRouted(t, 2)
    const services = listIpv4Services(120)
    await announceServices(lan.nodes, services, lifetime)
    const terms = { lifetime, settleMs: 0, patienceMs: 20_000, harden: () => router.limitArp(30) }
    const { moved, stale } = await measureTable(lan, router, services.flat(), terms)
    assert.ok(moved >= 60)
    assert.equal(stale, 0)
  })

  test('and a filter against spoofing, the speaker names the router until the filter is gone', async (t) => {
    const { lifetime, lan } = openRouted(t, 1)
    const mend = faultsOf(lan).drop(`arp saddr ip ${DUAL_STACK[0]}`, `ip6 saddr ${DUAL_STACK[1]}`)
    const [speaker] = await announceServices(lan.nodes, [DUAL_STACK], lifetime)
    const read = async (page: string) => (await getHttp(lan.node('n1'), `http://127.0.0.1:${page}`, lifetime)).body
    for (const router of ['192.0.2.1', 'fe80::1'])
      await speaker?.log.message(
        'router does not answer requests from external IPs',
        { within: 40_000 },
        (f) => f.router === router,
      )
    const state = JSON.parse(await read('17472/state'))
    assert.deepEqual(
      new Set(state.routerNotAnswering.items),
      new Set([
        { address: DUAL_STACK[0], interface: 'eth0', router: '192.0.2.1' },
        { address: DUAL_STACK[1], interface: 'eth0', router: 'fe80::1' },
      ]),
    )
    assert.equal(state.addresses.items.length, 2)
    assert.match(await read('9120/metrics'), /^clarion_layer2_router_not_answering 2$/m)
    mend()
    await speaker?.log.message('no request to a router is unanswered', { within: 40_000 })
    await eventually('the metric to fall', async () =>
      /^clarion_layer2_router_not_answering 0$/m.test(await read('9120/metrics')),
    )
  })
})
