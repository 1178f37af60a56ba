/** `clarion restore` in a cluster that lives on, beside the controller's real loop: nodes, quotas, sharers, pools and Ctrl-C. */
import { describe, expect, test } from '@jest/globals'
import { isRestored, renderRestore } from '../../packages/cli/src/commands/backup/restore-report.ts'
import { watchWrites } from './failures.ts'
import { addNode, annotated, at, limit, MINUTE, movesIn, rebuild, tableOf } from './rebuilt-site.ts'
import type { Gate, Site } from './site.ts'

describe('the address of a node', () => {
  test('is no destination of a move', async () => {
    const { site, saved, create } = await rebuild('web')
    await addNode(site, at(1))
    await create('web')
    const report = await site.restore(saved, { move: true })
    expect([isRestored(report), tableOf(site), movesIn(site)]).toEqual([false, { web: at(2) }, []])
    expect(report.addresses).toMatchObject([{ result: 'AddressTaken', message: 'node n9 has the address' }])
  })

  test('is not given by a move that was ordered before the node came', async () => {
    const { site, saved, create } = await rebuild('web')
    await create('new web')
    await site.remove('new')
    site.sim.stopController()
    await site.restore(saved, { move: true })
    await addNode(site, at(1))
    site.sim.startController()
    await site.sim.after(1_000)
    expect(tableOf(site)).toEqual({ web: at(2) })
  })

  test.each([
    ['gets another one', {}, at(2)],
    ['gets it if it requests it', annotated('loadBalancerIPs', at(1)), at(1)],
  ])('is not kept for an awaited Service, which %s', async (_, words, gets) => {
    const { site, saved } = await rebuild('web')
    await site.restore(saved)
    await addNode(site, at(1))
    expect(isRestored(await site.restore(saved))).toBe(false)
    await site.create('web', words)
    await site.sim.after(MINUTE)
    expect(tableOf(site)).toEqual({ web: gets })
  })

  test.each([2, 9])('goes back to its Service if another one has it now, in a pool of %i', async (size) => {
    const { site, saved, wanted, create } = await rebuild('web dns', size)
    await create('dns web')
    await addNode(site, at(1))
    expect([isRestored(await site.restore(saved, { move: true })), tableOf(site)]).toEqual([true, wanted])
  })

  test('waits for its Service if the backup fills the pool', async () => {
    const { site, saved, wanted, create } = await rebuild('web dns', 2)
    await addNode(site, at(1))
    expect(isRestored(await site.restore(saved))).toBe(true)
    await create('web dns')
    expect(tableOf(site)).toEqual(wanted)
  })

  test('is restored if the pool has no other', async () => {
    const { site, saved, create } = await rebuild('web', 1)
    await addNode(site, at(1))
    expect(isRestored(await site.restore(saved))).toBe(true)
    await create('web')
    expect(tableOf(site)).toEqual({ web: at(1) })
  })
})

test.each(['web', 'other'])('a restore keeps an address for a day, although it is in cool-down for %s', async (last) => {
  const { site, saved, create } = await rebuild('web', 1)
  await create(last)
  await site.remove(last)
  expect((await site.restore(saved)).addresses).toMatchObject([
    { result: 'Awaited', message: expect.stringContaining('within a day') },
  ])
  await site.sim.after(60 * MINUTE)
  await create('newcomer web')
  expect(tableOf(site)).toEqual({ newcomer: '', web: at(1) })
})

describe('an address that waits for a deleted Service in a full quota', () => {
  test.each(['old', 'dual', 'http https'])(
    'is named, and the Service is served once its claim is deleted: %s',
    async (former) => {
      const { site, saved, create } = await rebuild(former)
      const name = former === 'dual' ? 'dual2' : 'new'
      await limit(site, 1)
      expect(renderRestore(await site.restore(saved))).toContain('Its claim counts in the full quota team')
      await create(name)
      await site.sim.after(60 * MINUTE)
      expect(site.addressesOf(name)).toEqual([])
      for (const _ of former === 'dual' ? ['ipv4', 'ipv6'] : ['ipv4']) {
        const [, claim] = /kubectl delete addressclaim (\S+)$/.exec(site.sim.events.at(-1)?.message ?? '') ?? []
        site.sim.api.admin.delete('AddressClaim', claim ?? '')
        await site.sim.after(1_000)
      }
      expect(site.addressesOf(name)).toHaveLength(former === 'dual' ? 2 : 1)
    },
  )

  test('stays for its Service for the whole day, and then gives way', async () => {
    const { site, saved, create } = await rebuild('mail web')
    await limit(site, 2)
    await site.restore(saved)
    await site.sim.after(23 * 60 * MINUTE)
    await create('new web')
    expect(tableOf(site)).toEqual({ new: '', web: at(2) })
    await site.sim.after(60 * MINUTE)
    expect(tableOf(site)).toEqual({ new: at(3), web: at(2) })
  })

  test('stays if one of its sharers is back', async () => {
    const { site, saved, create } = await rebuild('http https')
    await limit(site, 1)
    await site.restore(saved)
    await create('http')
    await site.sim.after(6 * MINUTE)
    await create('new')
    expect(site.sim.events.at(-1)?.message).not.toContain('a restore keeps')
    await create('https')
    expect(tableOf(site)).toEqual({ http: at(1), new: '', https: at(1) })
  })

  test('stays if the quota would be full without it', async () => {
    const { site, saved, create } = await rebuild('web')
    await site.restore(saved)
    await create('other')
    await limit(site, 1)
    await site.sim.after(6 * MINUTE)
    await create('new web')
    expect(tableOf(site)).toEqual({ other: at(2), new: '', web: at(1) })
  })
})

describe('the table of moves', () => {
  test('has no move to an address that another Service requests', async () => {
    const { site, saved, create } = await rebuild('web')
    await create('new web')
    await site.create('fixed', annotated('loadBalancerIPs', at(1)))
    const report = await site.restore(saved, { move: true })
    expect([isRestored(report), movesIn(site), tableOf(site)]).toEqual([false, [], { new: at(1), web: at(2), fixed: '' }])
  })

  test('has a move to an address that its own Service requests', async () => {
    const { site, saved, create } = await rebuild('web')
    await create('new')
    await site.create('web', annotated('loadBalancerIPs', at(1)))
    expect([isRestored(await site.restore(saved, { move: true })), tableOf(site)]).toEqual([true, { new: at(2), web: at(1) }])
  })

  test('names a Service that stays behind on a shared address', async () => {
    const { site, saved, create } = await rebuild('web http')
    await create('http https')
    const { sideEffects } = await site.restore(saved, { move: true, dryRun: true })
    const report = await site.restore(saved, { move: true })
    expect(renderRestore(report)).toMatch(/shop\/https +- +- +it stops sharing an address with shop\/http\n/)
    expect([report.sideEffects, tableOf(site)]).toEqual([sideEffects, { http: at(2), https: at(1) }])
  })

  test('names a Service that goes back to another pool', async () => {
    const { site, saved, create } = await rebuild('web')
    site.pool('a', ['198.51.100.0/30'], {})
    await create('web')
    expect(renderRestore(await site.restore(saved))).toContain('its address in the backup; it changes from pool a to pool lan')
  })

  test('names a Service that could make way only into another pool, and leaves it', async () => {
    const { site, saved, create } = await rebuild('web', 2)
    await create('new web')
    site.pool('public', ['198.51.100.0/30'], {})
    const report = await site.restore(saved, { move: true })
    expect(tableOf(site)).toEqual({ new: at(1), web: at(2) })
    expect(renderRestore(report)).toMatch(/new has the address, and would have to change its pool\s.*IPv4 range of pool lan/s)
  })

  test('names the reservation of a team as the place that is full', async () => {
    const { site, saved, create } = await rebuild('web')
    site.reserve('team', { mode: 'Static', addresses: [at(1), at(2)], autoBindNamespaces: ['shop'] })
    await create('new web')
    expect(renderRestore(await site.restore(saved))).toContain('add a free address for shop/new to AddressReservation team')
  })
})

test('an awaited Service that requests another pool does not block its former address', async () => {
  const { site, saved, create } = await rebuild('web')
  await create('new web')
  await site.remove('new')
  site.sim.stopController()
  await site.restore(saved, { move: true })
  await site.remove('web')
  site.pool('other', ['198.51.100.0/30'], {})
  await site.create('web', annotated('address-pool', 'other'))
  site.sim.startController()
  expect(await site.create('pinned', annotated('loadBalancerIPs', at(1)))).toEqual([at(1)])
})

describe('--move', () => {
  /** Presses Ctrl-C before the step with this number. Steps are writes and waits. */
  async function interruptAt(site: Site, saved: Parameters<Site['restore']>[0], step: number) {
    const stopping = new AbortController()
    let steps = 0
    const gate: Gate = (what, request) => {
      if (!what.startsWith('GET') && steps++ === step) stopping.abort()
      return request()
    }
    return site.restore(saved, { move: true, gate, stop: stopping.signal })
  }

  test('prints its table before the first write, and writes nothing after Ctrl-C there', async () => {
    const { site, saved, create } = await rebuild('web mail dns')
    await create('mail web')
    const stopping = new AbortController()
    const said: string[] = []
    const gate: Gate = (what, request) => {
      if (/^(POST|PATCH)/.test(what)) said.push(what)
      return request()
    }
    const tell = async (text: string) => {
      said.push(text)
      stopping.abort()
    }
    const report = await site.restore(saved, { move: true, gate, tell, stop: stopping.signal })
    expect(said).toEqual([expect.stringMatching(/shop\/mail +192.0.2.1 +192.0.2.2 .*withdraw them with:\n {2}kubectl annotate/s)])
    expect([report.objects, renderRestore(report)]).toEqual([[], expect.stringContaining('No Service has moved.')])
  })

  test('withdraws the moves that no controller has begun', async () => {
    const { site, saved, create } = await rebuild('web mail')
    await create('mail web')
    site.sim.stopController()
    const report = await interruptAt(site, saved, 3)
    site.sim.startController()
    await site.sim.after(MINUTE)
    expect([report.interruption, isRestored(report)]).toEqual([{ withdrawn: ['shop/mail', 'shop/web'], unfinished: [] }, false])
    expect([tableOf(site), movesIn(site)]).toEqual([{ mail: at(1), web: at(2) }, []])
  })

  test('lets a cycle end in which a Service has stepped aside, and withdraws another', async () => {
    const { site, saved, create, wanted } = await rebuild('a b c d', 4)
    await create('b a d c')
    const found = tableOf(site)
    site.sim.controllerDiesBefore('join-claim')
    const stopping = new AbortController()
    // The orders of the second cycle arrive after the controller has died.
    const gate: Gate = async (what, request) => {
      if (/^PATCH .*[34]$/.test(what)) await site.sim.after(1_000)
      if (what === 'WAIT') stopping.abort()
      return request()
    }
    const report = await site.restore(saved, { move: true, gate, stop: stopping.signal })
    const { doubled } = watchWrites(site)
    site.sim.startController()
    await site.sim.after(MINUTE)
    expect(report.interruption).toEqual({ withdrawn: ['shop/c', 'shop/d'], unfinished: ['shop/a', 'shop/b'] })
    expect([tableOf(site), doubled, movesIn(site)]).toEqual([{ ...found, a: wanted.a, b: wanted.b }, [], []])
  })

  test('leaves every Service of a full pool served, however far the controller has come at Ctrl-C', async () => {
    for (let writes = 0; writes < 21; writes += 3) {
      const { site, saved, create, wanted } = await rebuild('a b c http https', 4)
      await create('http https a b c')
      let left = writes
      site.sim.beforeEachEffect(() => left-- > 0)
      const { interruption } = await interruptAt(site, saved, 5)
      const { doubled } = watchWrites(site)
      site.sim.startController()
      await site.sim.after(MINUTE)
      const table = tableOf(site)
      const unserved = Object.keys(table).filter((name) => table[name] === '')
      const astray = (interruption?.unfinished ?? []).map((key) => key.slice(5)).filter((name) => table[name] !== wanted[name])
      expect([writes, unserved, astray, doubled, movesIn(site)]).toEqual([writes, [], [], [], []])
      expect([isRestored(await site.restore(saved, { move: true })), tableOf(site)]).toEqual([true, wanted])
    }
  })
})
