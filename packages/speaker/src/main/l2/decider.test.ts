import { expect, test } from '@jest/globals'
import fc from 'fast-check'
import { EXCLUDE_LABEL } from '../../../../core/src/announce/candidates.ts'
import { advertisement, node, rank, sampleFacts, selector, service } from '../../../../core/src/announce/testing/sample-facts.ts'
import type { AdvertisementView, NodeView } from '../../../../core/src/facts.ts'
import { ip } from '../../../../inet/src/testing/addresses.ts'
import { clusterFacts } from '../testing/sample-facts.ts'
import { createDecider } from './decider.ts'

const NAMES = [...'abcdefgh']
const SELECTING = advertisement({ name: 'edge', nodeSelectors: [selector({ edge: '' })], interfaces: ['eth1'] })
const PREFERRING = advertisement({ preferences: [{ weight: 5, selector: selector({ fast: '' }) }], interfaces: ['eth0'] })

function stage(names: readonly string[], advertisements: readonly AdvertisementView[], isPoolGone = false) {
  const local = service({ name: 'local', ips: [ip('192.0.2.99')], onlyLocalEndpoints: true })
  const sample = sampleFacts({ services: [service(), local], advertisements })
  const [nodes, services] = [new Map(names.map((name) => [name, node(name)])), new Map(sample.services)]
  const facts = clusterFacts({ nodes, services, endpoints: sample.endpoints })
  const counts = { ranked: 0 }
  const startDecider = () => {
    const decider = createDecider({
      ...{ node: 'a', lbClass: undefined, ignoreExcludeLB: false, withoutGossip: true },
      config: () => (isPoolGone ? { pools: [], l2Advertisements: [], bgp: undefined } : sample.config),
      configWithFormerPool: () => (isPoolGone ? sample.config : undefined),
      rank(name, address) {
        counts.ranked++
        return rank(name, address)
      },
    })
    decider.pass(facts, undefined, true)
    return decider
  }
  const decider = startDecider()
  counts.ranked = 0
  /** Without a change, the node is deleted. */
  const changeNode = (name: string, change: Partial<NodeView> | null) => {
    if (change === null) nodes.delete(name)
    else nodes.set(name, node(name, { ...nodes.get(name), ...change }))
    return decider.pass(facts, [{ kind: 'node', name }], false)
  }
  const moveService = (host: number) => {
    services.set('web/shop', service({ ips: [ip(`192.0.2.${host}`)] }))
    decider.pass(facts, [{ kind: 'service', key: 'web/shop' }], false)
  }
  return { decider, startDecider, changeNode, moveService, counts }
}

test.each([false, true])('after any changes, decisions and table are those of a fresh election; pool gone: %s', (isPoolGone) => {
  const change = fc.oneof(
    fc.constant(null),
    fc.record({ unschedulable: fc.boolean() }),
    fc.record({ networkUnavailable: fc.boolean() }),
    fc.record({ outOfService: fc.boolean() }),
    fc.subarray(['edge', 'fast', 'unused', EXCLUDE_LABEL]).map((keys) => ({ labels: new Map(keys.map((key) => [key, ''])) })),
  )
  const ofNode = fc.tuple(fc.constantFrom(...NAMES), change)
  const steps = fc.array(fc.oneof({ weight: 8, arbitrary: ofNode }, fc.nat(9)), { minLength: 20 })
  fc.assert(
    fc.property(fc.subarray([SELECTING, PREFERRING, advertisement({ name: 'all' })]), steps, (advertisements, all) => {
      const { decider, startDecider, changeNode, moveService } = stage(NAMES, advertisements, isPoolGone)
      for (const step of all) {
        if (typeof step === 'number') moveService(step)
        else changeNode(...step)
        const fresh = startDecider()
        expect([decider.decisions(), decider.table()]).toEqual([fresh.decisions(), fresh.table()])
      }
    }),
  )
})

test('among 500 nodes an unused label causes no election, a cordon ranks no node, and a new node ranks ten', () => {
  const { decider, changeNode, counts } = stage(
    Array.from({ length: 500 }, (_, i) => `n${i}`),
    [SELECTING, PREFERRING],
  )
  const before = decider.decisions().get('web/shop')
  changeNode('n7', { labels: new Map([['unused', '']]) })
  expect(decider.decisions().get('web/shop')).toBe(before)
  expect(changeNode('n7', { unschedulable: true }).deltas).toHaveLength(1)
  expect(counts.ranked).toBe(0)
  expect(changeNode('new', {}).deltas).toHaveLength(1)
  expect(counts.ranked).toBeLessThanOrEqual(10)
})
