import assert from 'node:assert/strict'
import { DONE } from '@clarion/cluster'
import { describe, expect, test } from '@jest/globals'
import { cidrs } from '../../../core/src/allocate/testing/views.ts'
import { ip } from '../../../inet/src/testing/addresses.ts'
import { held, holding, refuse, type Stage, stage } from '../testing/allocator-stage.ts'
import { claim, type FakeCluster, poolsOf, service } from '../testing/fake-cluster.ts'

const web = service('web')
const NODE = {
  name: 'n1',
  labels: new Map(),
  networkUnavailable: false,
  notReady: false,
  outOfService: false,
  unschedulable: false,
}
const unreadable = [{ fault: 'YamlInvalid', where: 'web.yaml:3', message: 'broken' }] as const

test('an unseen claim of another Service leads to the next address, and the first refused effect ends the others', async () => {
  const { cluster, writeFailed, rest: cooldown, waited } = stage(['192.0.2.0/30'], (c) => c.facts.services.set(web.key, web))
  cluster.answer = refuse('claim-address', 'AlreadyExists')
  await cooldown()
  expect(writeFailed).toEqual(['claim-address AlreadyExists'])
  expect(cluster.asked).toEqual(['claim-address 192.0.2.0'])
  cluster.answer = () => DONE
  await waited()
  expect(cluster.asked.slice(1)).toEqual(['claim-address 192.0.2.1', 'write-status shop/web 192.0.2.1'])
})

test('after a conflict the Service is planned again, with the same address', async () => {
  const { cluster, rest: cooldown, waited } = stage(['192.0.2.0/30'], (c) => c.facts.services.set(web.key, web))
  cluster.answer = refuse('write-status', 'Conflict')
  await cooldown()
  cluster.asked.length = 0
  cluster.answer = () => DONE
  await waited()
  expect(cluster.asked).toEqual(['claim-address 192.0.2.0', 'write-status shop/web 192.0.2.0'])
})

test('no address is taken away while an object is unreadable; it is when the object is readable again', async () => {
  const { cluster, rest: cooldown } = stage(['192.0.2.0/30'], held)
  await cooldown()
  expect(cluster.asked).toEqual([])
  cluster.setFaults(unreadable)
  cluster.facts.services.delete(holding.key)
  cluster.tell({ kind: 'service', key: holding.key })
  await cooldown()
  expect(cluster.asked).toEqual([])
  cluster.setFaults([])
  await cooldown()
  expect(cluster.asked).toEqual(['mark-releasing 192.0.2.1', 'rest-claim 192.0.2.1'])
})

test('addresses are given even while an object is unreadable', async () => {
  const { cluster, rest: cooldown } = stage(['192.0.2.0/30'], held)
  cluster.setFaults(unreadable)
  const blog = service('blog')
  cluster.facts.services.set(blog.key, blog)
  cluster.tell({ kind: 'service', key: blog.key })
  await cooldown()
  expect(cluster.asked).toEqual(['claim-address 192.0.2.0', 'write-status shop/blog 192.0.2.0'])
})

test('a pool that is renamed by a tool that deletes last keeps its Services', async () => {
  const { cluster, configs, rest: cooldown } = stage(['192.0.2.0/30'], held)
  await cooldown()
  const [old] = cluster.facts.config.pools
  assert(old !== undefined)
  const renamed = { ...old, name: 'renamed' }
  for (const pools of [[old, renamed], [renamed]]) {
    cluster.facts.config = { ...cluster.facts.config, pools }
    cluster.tell({ kind: 'config' })
    await cooldown()
  }
  expect(configs.map(({ faults }) => faults.length)).toEqual([0, 1, 0])
  expect(cluster.asked).toEqual(['join-claim 192.0.2.1', 'write-status shop/web 192.0.2.1'])
})

test('a pool that is split keeps its Services: it must shrink before the other one is created', async () => {
  const { cluster, rest: cooldown } = stage(['192.0.2.0/30'], held)
  for (const entries of [['192.0.2.2/31'], ['192.0.2.2/31', '192.0.2.0/31']]) {
    cluster.facts.config = poolsOf(entries)
    cluster.tell({ kind: 'config' })
    await cooldown()
  }
  expect(cluster.asked).toEqual(['join-claim 192.0.2.1', 'write-status shop/web 192.0.2.1'])
})

test('a Service waits no longer than the address is planned for another one, even if writes fail', async () => {
  const from = (pool: string) => ({ ips: [], fault: undefined, pool, reservation: undefined })
  const [first, second] = [service('first', { request: from('p0') }), service('second', { created: 1, request: from('p0') })]
  const {
    cluster,
    rest: cooldown,
    waited,
  } = stage(['192.0.2.0/32', '192.0.2.1/32'], (c) => {
    for (const one of [first, second]) c.facts.services.set(one.key, one)
  })
  cluster.answer = refuse('claim-address', 'Conflict')
  await cooldown()
  cluster.facts.services.set(first.key, { ...first, request: from('p1') })
  cluster.tell({ kind: 'service', key: first.key })
  await cooldown()
  cluster.answer = () => DONE
  await waited()
  expect(cluster.asked).toContain('write-status shop/second 192.0.2.0')
})

test('a write that fails each time has pauses between its tries, also if it would free an address', async () => {
  const services = [['full', '192.0.2.0'] as const, ['moving', '192.0.2.9'] as const].map(([name, address]) => ({
    address,
    view: service(name, { ips: [ip(address)], allocatedFromPool: 'p0' }),
  }))
  const prepare = (c: FakeCluster) => {
    for (const { address, view } of services) {
      c.facts.services.set(view.key, view)
      c.facts.claims.set(ip(address), claim(address, view))
    }
  }
  const { cluster, writeFailed, rest: cooldown, waited } = stage(['192.0.2.0/32'], prepare, 11_000)
  const refused = refuse('write-status', 'Conflict')
  cluster.answer = (effect) => {
    assert(writeFailed.length < 10, 'it is tried again at once')
    return refused(effect)
  }
  await cooldown()
  await waited()
  await waited()
  expect(writeFailed).toEqual(['write-status Conflict', 'write-status Conflict'])
})

test('a faulty configuration leaves the last valid one in force', async () => {
  const { cluster, configs, rest: cooldown } = stage(['192.0.2.0/30'], held)
  await cooldown()
  cluster.facts.config = poolsOf(['192.0.2.0/33'])
  cluster.tell({ kind: 'config' })
  cluster.facts.services.set(web.key, { ...holding, resourceVersion: '2' })
  const blog = service('blog')
  cluster.facts.services.set(blog.key, blog)
  cluster.tell({ kind: 'service', key: holding.key }, { kind: 'service', key: blog.key })
  await cooldown()
  expect(configs.map(({ faults, taken }) => [faults.length, taken?.pools.length])).toEqual([
    [0, 1],
    [1, undefined],
  ])
  expect(cluster.asked).toEqual(['claim-address 192.0.2.0', 'write-status shop/blog 192.0.2.0'])
})

test('an address that is being given when the last pool is deleted is held like all others', async () => {
  const { cluster, allocator, rest: cooldown } = stage(['192.0.2.0/30'], (c) => c.facts.services.set(web.key, web))
  const given = { ...web, resourceVersion: '2', ips: [ip('192.0.2.0')], allocatedFromPool: 'p0' }
  cluster.answer = (effect) => {
    if (effect.do === 'claim-address') {
      cluster.facts.config = poolsOf([])
      cluster.tell({ kind: 'config' }) // before the answer is known
      cluster.facts.claims.set(effect.address, claim('192.0.2.0', web))
    }
    if (effect.do === 'write-status') cluster.facts.services.set(web.key, given)
    return DONE
  }
  await cooldown()
  cluster.tell({ kind: 'service', key: web.key }, { kind: 'claim', address: ip('192.0.2.0') })
  await cooldown()
  expect(cluster.asked).toEqual(['claim-address 192.0.2.0', 'write-status shop/web 192.0.2.0'])
  expect(allocator.decisions().get(web.key)).toMatchObject({ refusal: { why: 'MassReleaseHeld' } })
})

test('a long pass lets other work run between its portions, and continues with the oldest', async () => {
  const {
    cluster,
    allocator,
    rest: cooldown,
    waited,
  } = stage(
    ['10.0.0.0/16'],
    (cluster) => {
      for (let i = 0; i < 200; i++) {
        const view = service(`s${i}`, { created: 200 - i })
        cluster.facts.services.set(view.key, view)
      }
    },
    20,
  )
  const planned = () => [...allocator.index.holdings()].length
  await cooldown()
  const first = planned()
  expect([first > 0, first < 200, allocator.isIdle()]).toEqual([true, true, false])
  cluster.facts.services.set(
    'shop/old',
    service('old', { created: -1, request: { ips: [], fault: undefined, pool: 'p0', reservation: undefined } }),
  )
  cluster.tell({ kind: 'service', key: 'shop/old' })
  await waited()
  expect([planned() > first, cluster.asked.includes(`claim-address 10.0.0.${first}`)]).toEqual([true, true])
  for (let i = 0; i < 10; i++) await waited()
  expect([planned(), allocator.isIdle()]).toEqual([201, true])
  expect(allocator.decisions().get('shop/old')).toMatchObject({ ips: [`10.0.0.${first}`] })
})

test('the loop plans only a little ahead: a flood waits as keys, not as plans', async () => {
  const held: (() => void)[] = []
  const { allocator, rest: cooldown } = stage(['10.0.0.0/16'], (cluster) => {
    for (let i = 0; i < 1_000; i++) {
      const view = service(`s${i}`)
      cluster.facts.services.set(view.key, view)
    }
    const { perform } = cluster
    cluster.perform = (effect) => new Promise((resolve) => held.push(() => resolve(perform(effect))))
  })
  const planned = () => [...allocator.index.holdings()].length
  await cooldown()
  expect(planned()).toBeGreaterThanOrEqual(64)
  expect(planned()).toBeLessThanOrEqual(128)
  while (held.length > 0) {
    for (const answer of held.splice(0)) answer()
    await cooldown()
  }
  expect([planned(), allocator.isIdle()]).toEqual([1_000, true])
})

test('a status that another controller always replaces is written a few times at once, and then at intervals', async () => {
  const { cluster, writeFailed, rest: cooldown, waited } = stage(['192.0.2.0/30'], held)
  await cooldown()
  const replace = async () => {
    const replaced = service('web', { ips: [ip('198.51.100.9')], allocatedFromPool: 'p0', statusWriter: 'k3s' })
    cluster.facts.services.set(replaced.key, replaced)
    cluster.tell({ kind: 'service', key: replaced.key })
    await cooldown()
  }
  for (let i = 0; i < 50; i++) await replace()
  expect(cluster.asked).toEqual(Array.from({ length: 4 }, () => 'write-status shop/web 192.0.2.1'))
  expect(writeFailed).toEqual(['write-status StatusOverwritten'])
  await waited()
  await replace()
  expect(writeFailed).toHaveLength(1)
})

describe('an address that the cluster itself uses is assigned last', () => {
  const others = ['a', 'b', 'c'].map((name, created) => service(name, { created }))
  const put = async ({ cluster, rest: cooldown }: Stage, ...services: readonly (typeof web)[]) => {
    for (const one of services) cluster.facts.services.set(one.key, one)
    cluster.tell(...services.map(({ key }) => ({ kind: 'service', key }) as const))
    await cooldown()
  }
  const claimed = ({ cluster }: Stage) => cluster.asked.filter((line) => line.startsWith('claim'))

  test('of a node that joins, and its own only on request', async () => {
    const on = stage(['192.0.2.1/32', '192.0.2.8/31'], () => {})
    on.cluster.facts.nodes.set('n1', { ...NODE, networks: cidrs('192.0.2.8/32') })
    on.cluster.tell({ kind: 'node', name: 'n1' })
    await put(on, ...others)
    expect(claimed(on)).toEqual(['claim-address 192.0.2.9', 'claim-address 192.0.2.1'])
    expect(on.configs.at(-1)?.warnings.map(({ fault }) => fault)).toContain('AddressOfNode')
  })

  test('of a Service, as long as there is one', async () => {
    const on = stage(['192.0.2.0/31'], () => {})
    const internal = service('internal', { loadBalancerClass: 'other', clusterIps: [ip('192.0.2.0')] })
    await put(on, internal)
    await put(on, ...others.slice(0, 1))
    expect(claimed(on)).toEqual(['claim-address 192.0.2.1'])
    on.cluster.facts.services.delete(internal.key)
    on.cluster.tell({ kind: 'service', key: internal.key })
    expect(on.configs.map(({ warnings }) => warnings.some(({ fault }) => fault === 'AddressOfService'))).toEqual([
      false,
      true,
      false,
    ])
  })
})

test('a new Service gets its address before the claims of an earlier release are completed', async () => {
  const {
    cluster,
    rest: cooldown,
    waited,
  } = stage(['192.0.2.0/30'], (c) => {
    held(c)
    c.facts.claims.set(ip('192.0.2.1'), { ...claim('192.0.2.1', holding), isIncomplete: true })
    c.facts.services.set('shop/new', service('new'))
  })
  await cooldown()
  expect(cluster.asked).toEqual(['claim-address 192.0.2.0', 'write-status shop/new 192.0.2.0'])
  await waited()
  expect(cluster.asked.slice(2)).toEqual(['complete-claim 192.0.2.1'])
})

test('a status that could not be written was not replaced by another controller', async () => {
  const { cluster, writeFailed, waited } = stage(['192.0.2.0/30'], (c) => {
    c.facts.services.set(web.key, web)
    c.facts.claims.set(ip('192.0.2.1'), claim('192.0.2.1', web))
  })
  cluster.answer = refuse('write-status', 'Conflict')
  for (let i = 0; i < 10; i++) await waited()
  expect(writeFailed).toEqual(Array.from({ length: 10 }, () => 'write-status Conflict'))
})

test('without pools a Service keeps the address that another controller gives it', async () => {
  const { cluster, allocator, rest: cooldown } = stage([], () => {})
  await cooldown()
  const given = service('web', { ips: [ip('198.51.100.9')] })
  cluster.facts.services.set(given.key, given)
  cluster.tell({ kind: 'service', key: given.key })
  await cooldown()
  expect(cluster.asked).toEqual([])
  expect(allocator.decisions().get(given.key)).toMatchObject({ refusal: { why: 'MassReleaseHeld' } })
})

test('an address whose claim could not be read is tried again when that claim is gone', async () => {
  const { cluster, rest: cooldown } = stage(['192.0.2.0/32'], (c) => c.facts.services.set(web.key, web))
  cluster.answer = refuse('claim-address', 'AlreadyExists')
  await cooldown()
  cluster.setFaults(unreadable)
  await cooldown()
  cluster.answer = () => DONE
  cluster.setFaults([])
  await cooldown()
  expect(cluster.asked.slice(-2)).toEqual(['claim-address 192.0.2.0', 'write-status shop/web 192.0.2.0'])
})
