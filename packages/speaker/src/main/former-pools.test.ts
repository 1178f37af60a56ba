import { expect, test } from '@jest/globals'
import { endpoints } from '../../../core/src/announce/testing/sample-facts.ts'
import { peerObject } from '../../../core/src/config/testing/objects.ts'
import { bgpStage, configWith } from './testing/bgp-stage.ts'
import { WHOLE } from './testing/sample-facts.ts'

const OTHERS = WHOLE.pools.map((pool) => ({ ...pool, name: 'other', spec: { ...pool.spec, addresses: ['203.0.113.0/24'] } }))

/** A Service of policy Local has its pod on n2, and its pool is gone. */
async function losePool(when: 'before' | 'after') {
  const stage = bgpStage()
  const { facts, main, web, change } = stage
  const whole = { ...facts.config, l2Advertisements: WHOLE.l2Advertisements }
  const movePod = (...nodes: string[]) => {
    facts.endpoints.set(web.key, [endpoints(web.key, nodes)])
    change({ kind: 'endpoints', key: web.key })
  }
  const configure = (part: Partial<typeof whole>) => {
    facts.config = { ...whole, ...part }
    change({ kind: 'config' })
  }
  facts.services.set(web.key, { ...web, onlyLocalEndpoints: true })
  stage.setNode('n2')
  movePod('n2')
  configure(when === 'before' ? { pools: OTHERS } : {})
  main.serve(undefined, { objects: whole })
  configure({ pools: OTHERS })
  await stage.sent()
  return { ...stage, movePod, configure, decision: () => main.decisions().get(web.key) }
}

test.each(['before', 'after'] as const)('both protocols follow the pod of a pool that went %s the start', async (when) => {
  const { movePod, decision, sent } = await losePool(when)
  for (const _ of [1, 2]) {
    movePod('n1')
    expect([decision(), await sent()]).toMatchObject([{ candidates: ['n1'] }, ['192.0.2.40/32 to tor']])
    movePod()
    expect([decision(), await sent()]).toMatchObject([{ why: 'NoEndpoints' }, ['withdraw 192.0.2.40/32']])
  }
})

test('a new peer gets the routes of a former pool', async () => {
  const { movePod, configure, sent } = await losePool('after')
  movePod('n1')
  configure({ pools: OTHERS, bgp: configWith({ peers: [peerObject('new')] }).bgp })
  expect(await sent()).toContain('192.0.2.40/32 to new')
})

test('the present advertisements apply again when the pool is back', async () => {
  const { configure, decision, sent } = await losePool('after')
  configure({ l2Advertisements: WHOLE.l2Advertisements.map((one) => ({ ...one, name: 'new' })) })
  await sent(1_000) // The deleted one stays for so long.
  expect(decision()).toMatchObject({ advertisements: [{ name: 'new' }] })
})

test('a released IP is not announced again if another allocator gives it', async () => {
  const { facts, web, change, decision } = await losePool('after')
  for (const ips of [[], web.ips]) {
    facts.services.set(web.key, { ...web, ips })
    change({ kind: 'service', key: web.key })
  }
  expect(decision()).toMatchObject({ why: 'IPNotAllowed' })
})
