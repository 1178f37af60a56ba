/**
 * The verdict of `clarion doctor` agrees with a client on the LAN. Each row breaks one installation, or makes it look odd, and follows
 * the printed advice. `-- --slow` runs all rows, and `CLARION_ROW=PATTERN` those whose name matches.
 * `CLARION_TRANSCRIPT=FILE` saves the outputs for reading.
 */

import assert from 'node:assert/strict'
import { appendFileSync } from 'node:fs'
import { after, before, test } from 'node:test'
import { eventually } from '@clarion/lab/machine/eventually'
import { collectAdvice, USUAL_ADVICE } from './advice.ts'
import { assertAgreement } from './agreement.ts'
import { assertUnharmed, noteBystanders } from './bystanders.ts'
import { type Advice, changesCluster, type Fix, follow, readFixes, readFixOfEvent } from './fix.ts'
import { ADVERTISEMENT } from './healthy-rows.ts'
import { behindRouter } from './network.ts'
import { endpoints, type Row, service } from './row.ts'
import { openSite, type Place, type Said, type Site } from './site.ts'

const MAX_HEALTHY_LINES = 15
const MAX_PROBLEMS = 3
/** The programs need some seconds to notice a fault and to report it. */
const SETTLES_WITHIN_MS = 60_000

function judgeVerdict({ is, says, onLaptop = says, service = 'web' }: Row, place: Place, { code, printed }: Said): void {
  const problems = printed.match(/^PROBLEM .*\n.*/gm) ?? []
  const lastLine = printed.split('\n').at(-1) ?? ''
  const expected = place === 'laptop' ? onLaptop : says
  const hasProblem = !['healthy', 'warned', 'blocked'].includes(is)
  if (typeof expected === 'string') {
    assert.match(printed, new RegExp(`(Not checked.*|^WARNING +)\\b${expected}\\b`, 'm'))
    return
  }
  assert.equal(code, hasProblem ? 1 : 0)
  if (is !== 'healthy' && is !== 'warned') assert.doesNotMatch(lastLine, /No problem was found/)
  assert.match(hasProblem ? (problems[0] ?? '') : printed, expected)
  assert.ok(problems.length <= MAX_PROBLEMS, `${problems.length} problems`)
  if (is === 'down') assert.match(lastLine, new RegExp(` down: [^.]*default/${service}`))
  else assert.doesNotMatch(lastLine, / down: /)
}

export function record(text: string): void {
  if (process.env.CLARION_TRANSCRIPT) appendFileSync(process.env.CLARION_TRANSCRIPT, `${text}\n\n`)
}

function judgeOnNode({ code, printed }: Said): void {
  assert.ok(code <= 1)
  assert.doesNotMatch(printed, /No problem was found/)
}

function judgeHealthy(_: Place, { code, printed }: Said): void {
  assert.equal(code, 0)
  assert.ok(printed.split('\n').length <= MAX_HEALTHY_LINES)
}

export interface Table {
  site(): Site
  awaitAnswer(place: Place, words: readonly string[], judge: (said: Said) => void): Promise<Said>
  awaitClient(name: string): Promise<unknown>
  /** Adds a test for each cluster that serves its clients: `doctor` must pass on the LAN, on a node and behind a router. */
  testFromEverywhere(served: readonly Omit<Row, 'is'>[]): void
}

export async function installWithOneService(site: Site): Promise<void> {
  for (const object of [ADVERTISEMENT, endpoints('web'), service('web')]) await site.apply(object)
  site.keepObjects()
  await Promise.all([site.startController(), site.startSpeakers()])
}

/** Opens a site for the surrounding suite, and adds a test for each row. `isThorough` also runs the rows that are not quick, and asks on a node. */
export function testRows(rows: readonly Row[], isThorough: boolean): Table {
  let site: Site

  async function repeatUntilAccepted<T>(check: () => Promise<T>): Promise<T> {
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
      record(`${place}$ clarion ${words.join(' ')}\n${said.printed}`)
      return said
    })

  /** Returns what was printed at `from`. */
  async function awaitVerdicts(
    words: readonly string[],
    judge: (place: Place, said: Said) => void,
    from: Place = 'lan',
  ): Promise<string> {
    const awaitAt = (place: Place) => awaitAnswer(place, words, (said) => judge(place, said))
    const [, { printed }] = await Promise.all([awaitAt('laptop'), awaitAt(from)])
    return printed
  }

  const awaitClient = (name: string) => eventually(`the client reaches ${name}`, () => site.isReached(name), SETTLES_WITHIN_MS)

  async function followAndRecord(fix: Fix, advice: Advice): Promise<void> {
    record(`followed (${fix.kind}) for ${advice.service ?? 'the cluster'}: ${advice.remedy}`)
    await follow(site, fix, advice)
  }

  /** Waits until the client is served, and `doctor` passes and no longer prints the fix. */
  async function awaitRecovery(name: string, fix: Fix): Promise<void> {
    await site.awaitReady()
    await awaitClient(name)
    await awaitVerdicts(['doctor'], (place, said) => {
      judgeHealthy(place, said)
      if (changesCluster(fix)) assert.doesNotMatch(readFixes(said.printed).join('\n'), new RegExp(fix.words, 'm'))
    })
  }

  /** A command or an edit must mend the fault by itself, and harm no other Service. */
  async function followFirstFix(row: Row, fix: Fix, printed: string): Promise<void> {
    const { service: name = 'web', from: place = 'lan', followsEvent } = row
    const [ofDoctor = 'none'] = readFixes(printed)
    assert.match(ofDoctor, fix.words)
    const remedy = followsEvent === undefined ? ofDoctor : await readFixOfEvent(site, name, followsEvent)
    const advice = { remedy, place, service: name }
    if (!changesCluster(fix)) return followAndRecord(fix, advice)
    const bystanders = await noteBystanders(site, name)
    await followAndRecord(fix, advice)
    await awaitRecovery(name, fix)
    await assertUnharmed(site, bystanders)
  }

  /** Follows all advice for a cluster that serves its clients. They must stay served. */
  async function followAllAdvice({ fix: own, from = 'lan', service = 'web', followsEvent }: Omit<Row, 'is'>): Promise<void> {
    const collect = async (): Promise<readonly Advice[]> =>
      followsEvent === undefined
        ? collectAdvice(site, from)
        : [{ remedy: await readFixOfEvent(site, service, followsEvent), place: from }]
    const [advised, bystanders] = await Promise.all([collect(), noteBystanders(site)])
    const known = own ? [own, ...USUAL_ADVICE] : USUAL_ADVICE
    const steps = advised.map((advice) => ({ advice, fix: known.find(({ words }) => words.test(advice.remedy)) }))
    const unknown = steps.filter(({ fix }) => fix === undefined).map(({ advice }) => JSON.stringify(advice))
    assert.ok(unknown.length === 0, `the test cannot follow this advice:\n${unknown.join('\n')}`)
    if (own)
      assert.ok(
        steps.some(({ fix }) => fix === own),
        `no command advises ${own.words}`,
      )
    for (const { fix, advice } of steps) if (fix) await followAndRecord(fix, advice)
    // The client could be faster than the speakers, so `doctor` must first find that they agree with the changed objects.
    await site.awaitReady()
    await awaitAnswer('lan', ['doctor', '--no-connect'], ({ code }) => assert.equal(code, 0))
    await assertUnharmed(site, bystanders)
  }

  before(async () => {
    site = await openSite()
    await installWithOneService(site)
  })
  after(() => site?.stage.end())

  const pattern = new RegExp(process.env.CLARION_ROW ?? '')
  const isChosen = ({ name, isQuick }: Omit<Row, 'is'>) => (isThorough || isQuick) && pattern.test(name)
  for (const row of rows.filter(isChosen)) {
    test(`${row.is}: ${row.name}`, { timeout: 6 * SETTLES_WITHIN_MS }, async (t) => {
      const { service: name = 'web', explains } = row
      const fix = row.is === 'healthy' ? undefined : (row.fix ?? assert.fail('a broken row must say how its fix is followed'))
      const works = ['healthy', 'warned', 'at risk', 'false alarm'].includes(row.is)
      const doctor = row.is === 'healthy' || typeof row.onLaptop === 'string' ? ['doctor', '-o', 'wide'] : ['doctor']
      t.after(site.endRow)
      record(`# ${t.name}`)
      await site.awaitReady()
      await awaitClient('web')
      const heal = await row.arrange(site)
      try {
        if (works) await awaitClient(name)
        const printed = await awaitVerdicts(doctor, (place, said) => judgeVerdict(row, place, said), row.from)
        if (row.is !== 'healthy' && isThorough) await awaitAnswer('node', doctor, judgeOnNode)
        if (explains) await awaitAnswer('laptop', ['explain', name], ({ printed }) => assert.match(printed, explains))
        if (row.is === 'healthy') await awaitVerdicts(['doctor'], judgeHealthy)
        await repeatUntilAccepted(() => assertAgreement(site, row))
        // A passing state may have satisfied the judge, so the verdict must hold once more.
        await site.probePods()
        const [isReached, again] = await Promise.all([site.isReached(name), site.clarion('laptop', ...doctor)])
        assert.equal(isReached, works, 'the client agrees')
        judgeVerdict(row, 'laptop', again)
        await (fix ? followFirstFix(row, fix, printed) : followAllAdvice(row))
      } finally {
        await heal?.()
      }
      if (fix && !changesCluster(fix)) await awaitRecovery(name, fix)
    })
  }

  /** It asks only once, because a second try could hide a false alarm. */
  async function assertPasses(place: Place, label: string = place): Promise<void> {
    await site.probePods()
    const { code, printed } = await site.clarion(place, 'doctor')
    record(`${label}$ clarion doctor\n${printed}`)
    assert.equal(code, 0, `${label}:\n${printed}`)
  }

  function testFromEverywhere(served: readonly Omit<Row, 'is'>[]): void {
    for (const row of served.filter(isChosen))
      test(`served: ${row.name}`, { timeout: 6 * SETTLES_WITHIN_MS }, async (t) => {
        t.after(site.endRow)
        record(`# ${t.name}`)
        await site.awaitReady()
        await awaitClient('web')
        const heal = await row.arrange(site)
        try {
          await awaitClient(row.service ?? 'web')
          await awaitAnswer(row.from ?? 'lan', ['doctor', '-o', 'wide'], ({ code, printed }) =>
            assert.deepEqual([code, row.says.test(printed)], [0, true]),
          )
          await assertPasses(row.from === 'node' ? 'lan' : 'node')
          const comeBack = await behindRouter()(site)
          await assertPasses('lan', 'behind a router').finally(comeBack)
          await followAllAdvice(row)
        } finally {
          await heal?.()
        }
      })
  }

  return { site: () => site, awaitAnswer, awaitClient, testFromEverywhere }
}
