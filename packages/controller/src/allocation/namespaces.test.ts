/** Labels of namespaces, which pools and quotas select. */
import assert from 'node:assert/strict'
import { expect, test } from '@jest/globals'
import { quota } from '../../../core/src/reserve/testing/objects.ts'
import { ip } from '../../../inet/src/testing/addresses.ts'
import { held, refuse, stage } from '../testing/allocator-stage.ts'
import { claim, poolsOf, service } from '../testing/fake-cluster.ts'

test('a namespace that loses the label of its pool keeps its addresses until that is confirmed, or the label is back', async () => {
  const names = Array.from({ length: 6 }, (_, i) => `s${i}`)
  const labelled = new Map([['team', 'shop']])
  const {
    cluster,
    allocator,
    rest: cooldown,
  } = stage([], (c) => {
    const [pool] = poolsOf(['192.0.2.0/24']).pools
    assert(pool)
    const serviceAllocation = { namespaceSelectors: [{ matchLabels: { team: 'shop' } }] }
    c.facts.config = { ...c.facts.config, pools: [{ ...pool, spec: { ...pool.spec, serviceAllocation } }] }
    c.facts.namespaces.set('shop', labelled)
    for (const [i, name] of names.entries()) {
      const view = service(name, { ips: [ip(`192.0.2.${i}`)], allocatedFromPool: 'p0', created: -86_400_000 })
      c.facts.services.set(view.key, view)
      c.facts.claims.set(ip(`192.0.2.${i}`), claim(`192.0.2.${i}`, view))
    }
  })
  cluster.answer = refuse('write-status', 'Conflict')
  const label = async (labels: ReadonlyMap<string, string>) => {
    cluster.facts.namespaces.set('shop', labels)
    cluster.tell({ kind: 'namespace', name: 'shop' })
    await cooldown()
    return allocator.decisions().get('shop/s0')
  }
  expect(await label(new Map())).toMatchObject({ refusal: { why: 'MassReleaseHeld' } })
  expect(await label(labelled)).not.toHaveProperty('refusal')
  expect(cluster.asked).toEqual([])
})

test('a namespace that leaves a common quota leaves its share to the others', async () => {
  const blog = { ...service('web'), key: 'blog/web', namespace: 'blog', uid: 'uid-blog' }
  const { cluster, rest: cooldown } = stage(['192.0.2.0/30'], (c) => {
    held(c)
    c.facts.services.set(blog.key, blog)
    for (const name of ['shop', 'blog']) c.facts.namespaces.set(name, new Map([['team', 'x']]))
    c.facts.quotas.set('q', quota('q', { scope: 'Together', namespaceSelectors: [{ matchLabels: { team: 'x' } }], ipv4: 1 }))
  })
  cluster.facts.namespaces.set('shop', new Map())
  await cooldown()
  expect(cluster.asked).toEqual([])
  cluster.tell({ kind: 'namespace', name: 'shop' })
  await cooldown()
  expect(cluster.asked).toEqual(['claim-address 192.0.2.0', 'write-status blog/web 192.0.2.0'])
})

test('labels of many namespaces that change together are judged once, however many Services there are', async () => {
  const names = Array.from({ length: 50 }, (_, i) => `team-${i}`)
  let judged = 0
  const { cluster, rest: cooldown } = stage(['192.0.2.0/24'], (c) => {
    for (const namespace of names) {
      const view = { ...service('web'), key: `${namespace}/web`, namespace, uid: namespace }
      c.facts.services.set(view.key, view)
    }
    Object.defineProperty(c.facts, 'confirmedRelease', { get: () => void judged++ })
  })
  await cooldown()
  judged = 0
  for (const name of names) cluster.facts.namespaces.set(name, new Map([['team', name]]))
  cluster.tell(...names.map((name) => ({ kind: 'namespace', name }) as const))
  expect(judged).toBe(1)
})
