/** `clarion restore --move` beside the controller's real loop, after the Services have got other addresses. */

import { dice } from '@clarion/lab/sim/dice'
import { expect, test } from '@jest/globals'
import { isRestored, renderRestore } from '../../packages/cli/src/commands/backup/restore-report.ts'
import type { ServiceWords } from '../sim/manifests.ts'
import { killAfterWrites, watchWrites } from './failures.ts'
import { FakeNetBox } from './fake.ts'
import { openSite, type Site } from './site.ts'

const at = (n: number) => `192.0.2.${n}`
const sharing = (key: string, port: number) => ({
  annotations: { 'metallb.io/allow-shared-ip': key },
  spec: { ports: [{ port }] },
})
/** The name of a Service says what it is, without its number. */
const KINDS: Readonly<Record<string, ServiceWords>> = {
  dual: { spec: { ipFamilies: ['IPv4', 'IPv6'], ipFamilyPolicy: 'RequireDualStack' } },
  prefer: { spec: { ipFamilies: ['IPv4', 'IPv6'], ipFamilyPolicy: 'PreferDualStack' } },
  six: { spec: { ipFamilies: ['IPv6'] } },
  http: sharing('web', 80),
  https: sharing('web', 443),
  smtp: sharing('mail', 25),
  pinned: { annotations: { 'metallb.io/loadBalancerIPs': at(1) } },
}

const tableOf = ({ sim }: Site) => Object.fromEntries(sim.facts.services.values().map(({ name, ips }) => [name, ips.join()]))
const movesIn = ({ sim }: Site) => [...sim.facts.claims.values()].flatMap(({ move }) => move ?? [])

/** Creates the Services of two clusters in these orders. The pool has `size` addresses of each family. */
async function rebuild(former: string, present: string, size = 9, annotations = {}) {
  const build = async (id: string, names: string) => {
    const site = openSite(new FakeNetBox({ tags: [] }), { id })
    site.pool('lan', [`${at(1)}-${at(size)}`, `2001:db8::1-2001:db8::${size.toString(16)}`], annotations)
    for (const name of names.split(' ').filter(Boolean)) await site.create(name, KINDS[name.replace(/\d+$/, '')])
    return site
  }
  const [lost, site] = [await build('lost', former), await build('new', present)]
  return { site, saved: await lost.backUp(), wanted: tableOf(lost), found: tableOf(site) }
}

test('only the option moves Services, and the command is printed once, below the table of moves', async () => {
  const { site, saved, wanted, found } = await rebuild('web mail dns', 'mail web new dns other')
  const offer = await site.restore(saved)
  expect(renderRestore(offer)).toBe(`0 objects were created, and 4 exist already.

These moves would give Services their addresses back:
SERVICE     FROM        TO          MEANING
shop/dns    192.0.2.4   192.0.2.3   its address in the backup
shop/mail   192.0.2.1   192.0.2.2   its address in the backup
shop/new    192.0.2.3   192.0.2.7   it makes way, and takes the next free address
shop/web    192.0.2.2   192.0.2.1   its address in the backup

A Service that moves loses its open connections. To make these moves, run:
  clarion restore saved.yaml --move`)
  const preview = await site.restore(saved, { move: true, dryRun: true })
  expect([isRestored(offer), isRestored(preview), tableOf(site), movesIn(site)]).toEqual([false, true, found, []])
  expect(isRestored(await site.restore(saved, { move: true }))).toBe(true)
  expect(tableOf(site)).toEqual({ ...wanted, other: found.other, new: expect.stringMatching(/\.[67]$/) })
  expect([movesIn(site), (await site.restore(saved, { move: true })).moves]).toEqual([[], []])
})

test.each([
  ['requests the address', 'pinned web', 9, /remove that request from shop\/pinned/],
  ['finds no free address', 'new web', 2, /add a free address for shop\/new/],
  ['is in the way of a missing one', 'new', 9, /create shop\/web, and repeat/],
])('a Service stays if it %s', async (_, present, size, remedy) => {
  const { site, saved, found } = await rebuild('web', present, size)
  const report = await site.restore(saved, { move: true })
  expect([isRestored(report), tableOf(site), movesIn(site)]).toEqual([false, found, []])
  expect(renderRestore(report)).toMatch(remedy)
})

test('a dual-stack Service that misses only one of its addresses gets it back', async () => {
  const { site, saved, wanted, found } = await rebuild('dual', 'web dual')
  expect([wanted.dual, found.dual]).toEqual([`${at(1)},2001:db8::1`, `${at(2)},2001:db8::1`])
  await site.restore(saved, { move: true })
  expect(tableOf(site).dual).toBe(wanted.dual)
})

test('an address that a waiting Service requests goes to no other', async () => {
  const { site, saved } = await rebuild('web mail', 'mail web pinned')
  await site.restore(saved, { move: true })
  expect(tableOf(site)).toEqual({ pinned: at(1), mail: at(2), web: at(3) })
})

test('a Service whose address was reserved since makes way for the others', async () => {
  const { site, saved } = await rebuild('web mail', 'mail web')
  site.reserve('printer', { mode: 'Exclude', addresses: [at(1)] })
  const { addresses } = await site.restore(saved, { move: true })
  expect([addresses.map(({ result }) => result), tableOf(site)]).toEqual([
    ['AddressExcluded', 'Has'],
    { mail: at(2), web: at(3) },
  ])
})

test('an address that a move frees is kept for Services that come later', async () => {
  const { site, saved, wanted } = await rebuild('http https web', 'web')
  expect(isRestored(await site.restore(saved, { move: true }))).toBe(true)
  await site.sim.after(3_600_000)
  for (const name of ['new', 'https', 'http']) await site.create(name, KINDS[name])
  expect([tableOf(site), movesIn(site)]).toEqual([{ ...wanted, new: at(3) }, []])
})

test.each([
  ['makes the moves', 0, 'wanted'],
  ['ignores them after a day', 86_400_000, 'found'],
] as const)('without a controller the command gives up, and the next controller %s', async (_, laterMs, result) => {
  const { site, saved, ...tables } = await rebuild('web mail', 'mail web')
  site.sim.stopController()
  const report = await site.restore(saved, { move: true })
  expect([isRestored(report), report.moves, report.addresses[0]?.result]).toEqual([false, [], 'NotMoved'])
  await site.sim.after(laterMs)
  site.sim.startController()
  await site.sim.after(1_000)
  expect(tableOf(site)).toEqual(tables[result])
})

test('the Service that stepped aside in a full pool gets an address if the cycle is pinned meanwhile', async () => {
  const { site, saved } = await rebuild('web mail', 'mail web', 2)
  site.sim.controllerDiesBefore('join-claim')
  await site.restore(saved, { move: true })
  expect(tableOf(site)).toEqual({ mail: '', web: at(2) })
  const { api } = site.sim
  const web = JSON.parse(api.read('service-web.yaml') ?? '')
  api.write('service-web.yaml', JSON.stringify({ ...web, spec: { ...web.spec, loadBalancerIP: at(2) } }))
  site.sim.startController()
  await site.sim.after(1_000)
  expect(tableOf(site)).toEqual({ mail: at(1), web: at(2) })
})

test.each([
  ['a cycle in a full pool with a pending Service', 'a b c pending', 'c a b pending', 3, 1],
  ['a swap of shared and dual-stack addresses', 'http https dual', 'dual https http', 3, 0],
])('%s is finished whichever write the controller dies at', async (_, former, present, size, emptied) => {
  for (let fatal = 0, writes = 1; fatal < writes; fatal++) {
    const { site, saved, wanted } = await rebuild(former, present, size)
    writes = 0
    const watch = watchWrites(site, () => writes++ === fatal)
    await killAfterWrites(Number.POSITIVE_INFINITY, (gate) => site.restore(saved, { move: true, gate }))
    await site.sim.after(10_000)
    expect([fatal, tableOf(site), watch.doubled, watch.emptied.size, movesIn(site)]).toEqual([fatal, wanted, [], emptied, []])
  }
})

const SHUFFLES = Number(process.env.RESTORE_SHUFFLES ?? (process.env.CLARION_LONG ? 500 : 10))

test(
  `${SHUFFLES} shuffled clusters are mended, although the command and the controller die`,
  async () => {
    for (let seed = 1; seed <= SHUFFLES; seed++) {
      const random = dice(seed)
      const below = (n: number) => Math.floor(random() * n)
      const kinds = ['web', ...Object.keys(KINDS).filter((kind) => kind !== 'pinned')]
      const names = Array.from({ length: 3 + below(8) }, (_, i) => `${kinds[below(kinds.length)]}${i}`)
      const shuffled = names.reduce<string[]>((all, name, i) => all.toSpliced(below(i + 1), 0, name), [])
      const count = (pattern: RegExp) => names.filter((name) => pattern.test(name)).length
      const ipv4 = count(/^(web|dual|prefer|smtp)/) + Math.max(count(/^http\d/), count(/^https/))
      const size = Math.max(ipv4, count(/^(six|dual|prefer)/)) + below(2)
      const coolDown = below(3) === 0 ? { 'clarion.dev/rest-released': '1h,strict' } : {}
      const { site, saved, wanted } = await rebuild(names.join(' '), shuffled.join(' '), size, coolDown)
      const { doubled } = watchWrites(site, () => below(10) === 0)
      await killAfterWrites(below(2 * size), (gate) => site.restore(saved, { move: true, gate }))
      await site.sim.after(30_000)
      expect([seed, names.filter((name) => site.addressesOf(name).length === 0)]).toEqual([seed, []])
      const report = await site.restore(saved, { move: true })
      expect([seed, isRestored(report), tableOf(site), doubled]).toEqual([seed, true, wanted, []])
    }
  },
  SHUFFLES * 5_000,
)
