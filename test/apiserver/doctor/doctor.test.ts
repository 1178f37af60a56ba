/**
 * The verdict of `clarion doctor` agrees with a client on the LAN. Each row breaks one installation, or makes it look odd, and heals it
 * again. `-- --slow` runs all rows, and `CLARION_ROW=PATTERN` those whose name matches.
 */

import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { eventually } from '../../lab/machine/eventually.ts'
import { run } from '../../lab/machine/run.ts'
import { whyNoLan } from '../../lab/network/lane.ts'
import { assertAgreement } from './agreement.ts'
import { CONNECTION_ROWS } from './connection-rows.ts'
import { ADVERTISEMENT, HEALTHY_ROWS } from './healthy-rows.ts'
import { INSTALLATION_ROWS } from './installation-rows.ts'
import { endpoints, type Row, service } from './row.ts'
import { SERVICE_ROWS } from './service-rows.ts'
import { openSite, type Place, type Said, type Site } from './site.ts'

const MOST_HEALTHY_LINES = 15
const MOST_PROBLEMS = 3
/** The programs need some seconds to notice a fault and to report it. */
const SETTLES_WITHIN_MS = 60_000
const PLACES: readonly Place[] = ['laptop', 'lan']

const isChosen = ({ name, isQuick }: Row): boolean =>
  process.env.CLARION_ROW ? new RegExp(process.env.CLARION_ROW).test(name) : (isQuick ?? process.env.CLARION_LONG !== undefined)

function judgeVerdict({ is, says, onLaptop = says, service = 'web' }: Row, place: Place, { code, printed }: Said): void {
  const problems = printed.match(/^PROBLEM .*\n.*/gm) ?? []
  const lastLine = printed.split('\n').at(-1) ?? ''
  const expected = place === 'lan' ? says : onLaptop
  if (typeof expected === 'string') {
    assert.match(lastLine, new RegExp(`Not checked.*\\b${expected}\\b`))
    return
  }
  assert.equal(code, is === 'healthy' ? 0 : 1)
  assert.match(is === 'healthy' ? printed : (problems[0] ?? ''), expected)
  assert.ok(problems.length <= MOST_PROBLEMS, `${problems.length} problems`)
  if (is === 'down') assert.match(lastLine, new RegExp(` down: [^.]*default/${service}`))
  else assert.doesNotMatch(lastLine, / down: /)
}

function judgeHealthy(_: Place, { code, printed }: Said): void {
  assert.equal(code, 0)
  assert.ok(printed.split('\n').length <= MOST_HEALTHY_LINES)
}

describe('clarion doctor', { skip: whyNoLan() ?? false }, () => {
  let site: Site

  async function repeatUntilAccepted(check: () => Promise<void>): Promise<void> {
    const deadline = performance.now() + SETTLES_WITHIN_MS
    while (true) {
      await site.probePods()
      try {
        return await check()
      } catch (failure) {
        if (performance.now() > deadline) throw failure
      }
    }
  }

  const awaitAnswer = (place: Place, words: readonly string[], judge: (said: Said) => void) =>
    repeatUntilAccepted(async () => {
      const said = await site.clarion(place, ...words)
      assert.doesNotThrow(() => judge(said), `${place}:\n${said.printed}`)
    })

  async function awaitVerdicts(words: readonly string[], judge: (place: Place, said: Said) => void): Promise<void> {
    await Promise.all(PLACES.map((place) => awaitAnswer(place, words, (said) => judge(place, said))))
  }

  const awaitClient = (name: string) => eventually(`the client reaches ${name}`, () => site.isReached(name), SETTLES_WITHIN_MS)

  before(async () => {
    site = await openSite()
    for (const object of [ADVERTISEMENT, endpoints('web'), service('web')]) await site.apply(object)
    site.keepObjects()
    await Promise.all([site.startController(), site.startSpeakers()])
  })
  after(() => site?.stage.end())

  for (const row of [...SERVICE_ROWS, ...INSTALLATION_ROWS, ...CONNECTION_ROWS, ...HEALTHY_ROWS].filter(isChosen)) {
    test(`${row.is}: ${row.name}`, { timeout: 6 * SETTLES_WITHIN_MS }, async (t) => {
      const { service: name = 'web', explains } = row
      const works = row.is === 'healthy' || row.is === 'at risk'
      const doctor = row.is === 'healthy' ? ['doctor', '-o', 'wide'] : ['doctor']
      t.after(site.endRow)
      await site.awaitReady()
      await awaitClient('web')
      const heal = await row.arrange(site)
      try {
        if (works) await awaitClient(name)
        await awaitVerdicts(doctor, (place, said) => judgeVerdict(row, place, said))
        if (explains) await awaitAnswer('laptop', ['explain', name], ({ printed }) => assert.match(printed, explains))
        if (row.is === 'healthy') await awaitVerdicts(['doctor'], judgeHealthy)
        await repeatUntilAccepted(() => assertAgreement(site, row))
        // A passing state may have satisfied the judge, so the verdict must hold once more.
        await site.probePods()
        const [isReached, again] = await Promise.all([site.isReached(name), site.clarion('laptop', ...doctor)])
        assert.equal(isReached, works, 'the client agrees')
        judgeVerdict(row, 'laptop', again)
      } finally {
        await heal?.()
      }
      if (row.is === 'healthy') return
      await site.awaitReady()
      await awaitClient(name)
      await awaitVerdicts(['doctor'], judgeHealthy)
    })
  }

  test('doctor opens one connection without data, and none with --no-connect', async () => {
    await awaitClient('web')
    const nft = (...words: readonly string[]) => run('ip', ['netns', 'exec', site.lan.watcher.ns, 'nft', ...words])
    const rules = ['syn', 'psh'].map((flag) => `ip daddr 192.0.2.0/24 tcp flags ${flag} counter;`).join(' ')
    nft(`table ip count { chain out { type filter hook output priority 0; ${rules} }; }`)
    const countAfter = (...words: readonly string[]) =>
      site.clarion('lan', ...words).then(() => nft('list table ip count').match(/(?<=packets )\d+/g))
    assert.deepEqual(await countAfter('doctor', '--no-connect'), ['0', '0'])
    assert.deepEqual(await countAfter('doctor'), ['1', '0'])
  })
})
