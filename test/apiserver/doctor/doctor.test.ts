/**
 * The verdict of `clarion doctor` agrees with a client on the LAN. Each row breaks one installation, or makes it look odd, and heals it
 * again. `-- --slow` runs all rows, and `CLARION_ROW=PATTERN` those whose name matches.
 */
import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { eventually } from '../../lab/machine/eventually.ts'
import { whyNoLan } from '../../lab/network/lane.ts'
import { ADVERTISEMENT, HEALTHY_ROWS } from './healthy-rows.ts'
import { INSTALLATION_ROWS } from './installation-rows.ts'
import { endpoints, type Row, service } from './row.ts'
import { SERVICE_ROWS } from './service-rows.ts'
import { openSite, type Place, type Said, type Site } from './site.ts'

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
  // The cluster cannot know that the LAN keeps clients from an announced Service.
  if (is === 'down' && typeof onLaptop !== 'string') assert.match(lastLine, new RegExp(` down: [^.]*default/${service}`))
  else assert.doesNotMatch(lastLine, / down: /)
}

describe('clarion doctor', { skip: whyNoLan() ?? false }, () => {
  let site: Site

  /** Runs the command until the judge accepts it. */
  async function awaitAnswer(place: Place, words: readonly string[], judge: (said: Said) => void): Promise<void> {
    const deadline = performance.now() + SETTLES_WITHIN_MS
    while (true) {
      await site.probePods()
      const said = await site.clarion(place, ...words)
      try {
        judge(said)
        return
      } catch (failure) {
        assert.ok(performance.now() < deadline, `${place}: ${failure}\n${said.printed}`)
      }
    }
  }

  async function awaitVerdicts(judge: (place: Place, said: Said) => void): Promise<void> {
    for (const place of PLACES) await awaitAnswer(place, ['doctor'], (said) => judge(place, said))
  }

  const awaitClient = (name: string) => eventually(`the client reaches ${name}`, () => site.isReached(name), SETTLES_WITHIN_MS)

  before(async () => {
    site = await openSite()
    for (const object of [ADVERTISEMENT, endpoints('web'), service('web')]) await site.apply(object)
    site.keepObjects()
    await Promise.all([site.startController(), site.startSpeakers()])
  })
  after(() => site?.stage.end())

  for (const row of [...SERVICE_ROWS, ...INSTALLATION_ROWS, ...HEALTHY_ROWS].filter(isChosen)) {
    test(`${row.is}: ${row.name}`, { timeout: 6 * SETTLES_WITHIN_MS }, async (t) => {
      const { service: name = 'web', explains } = row
      t.after(site.endRow)
      await site.awaitReady()
      await awaitClient('web')
      const heal = await row.arrange(site)
      try {
        if (row.is !== 'down') await awaitClient(name)
        await awaitVerdicts((place, said) => judgeVerdict(row, place, said))
        if (explains) await awaitAnswer('laptop', ['explain', name], ({ printed }) => assert.match(printed, explains))
        // A passing state may have satisfied the judge, so the verdict must hold once more.
        await site.probePods()
        const [isReached, again] = await Promise.all([site.isReached(name), site.clarion('laptop', 'doctor')])
        assert.equal(isReached, row.is !== 'down', 'the client agrees')
        judgeVerdict(row, 'laptop', again)
      } finally {
        await heal?.()
      }
      if (row.is === 'healthy') return
      await site.awaitReady()
      await awaitClient(name)
      await awaitVerdicts((_, { code }) => assert.equal(code, 0))
    })
  }
})
