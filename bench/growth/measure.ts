/** Measures the CPU time of a request, of an edit and of a command. It is that of all threads of one program. */
import assert from 'node:assert/strict'
import { summarize } from '@clarion/lab/judges/measure'
import type { Program } from '@clarion/lab/machine/processes'
import { exactCpuMs, privateMegabytes } from '@clarion/lab/machine/usage'
import { summarizeProfile } from './profile.ts'
import { awaitRest, MAX_BUSY_MS } from './rest.ts'
import type { Site } from './site.ts'

export interface Cost {
  readonly cpuMs: number
  /** The anonymous memory of a running program afterwards, or the peak resident memory of a command. */
  readonly mib: number
  readonly profile?: string | undefined
  /** A row with a goal of its own says here what it has seen, and whether that misses the goal. */
  readonly remark?: string
  readonly isMissed?: boolean
}

type Work = (round: number) => unknown

/** Each series of requests ends at the first of its two limits. */
const REQUESTS = { warmUp: { count: 10, cpuMs: 500 }, measured: { count: 30, cpuMs: 1_000 } }
const EDITS = { warmUp: 1, measured: 5 }
/** The programs gather some of the work of an edit for up to a second. */
const AFTER_EDIT_MS = 1_100

/** Returns the mean cost of a request that the controller answers. */
export async function measureRequests(site: Site, send: Work): Promise<Cost> {
  const program = await site.controller()
  let round = 0
  const sendSeries = async ({ count, cpuMs }: typeof REQUESTS.measured): Promise<number> => {
    const [first, before] = [round, exactCpuMs(program)]
    while (round - first < count && exactCpuMs(program) - before < cpuMs) await send(round++)
    return (exactCpuMs(program) - before) / (round - first)
  }
  await sendSeries(REQUESTS.warmUp)
  return measureProgram(site, program, () => sendSeries(REQUESTS.measured))
}

/** Returns the median cost of an edit with all that follows from it, less the cost of as long a time without an edit. */
export async function measureEdits(site: Site, program: Program, edit: Work): Promise<Cost> {
  const costOf = (work: () => unknown) =>
    cpuMsDuring(program, async () => {
      await work()
      await awaitRest(site.server, program, AFTER_EDIT_MS)
    })
  for (let round = 0; round < EDITS.warmUp; round++) await costOf(() => edit(round))
  const idleMs = Math.min(await costOf(() => {}), await costOf(() => {}))
  return measureProgram(site, program, async () => {
    const costs: number[] = []
    for (let round = 0; round < EDITS.measured; round++) costs.push(await costOf(() => edit(EDITS.warmUp + round)))
    return summarize(costs).p50 - idleMs
  })
}

/** Returns the cost of one run. Most speakers of these clusters do not run, which some commands report with exit code 1. */
export async function measureCommand(site: Site, words: readonly string[]): Promise<Cost> {
  const { isProfiled } = site.subject
  const command = site.start('clarion', words, isProfiled ? { PROFILE_ALL: 'true' } : {})
  const how = await command.ended
  const complaints = command.complaints.lines.map(({ text }) => text)
  assert.match(how, /^ended with code [01]$/, complaints.join('\n'))
  const usage: NodeJS.ResourceUsage = JSON.parse(complaints.at(-1) ?? '')
  const profile = isProfiled ? summarizeProfile(site.profileFile) : undefined
  return { cpuMs: (usage.userCPUTime + usage.systemCPUTime) / 1_000, mib: usage.maxRSS / 1_024, profile }
}

/** Adds the memory and the profile to the CPU time that `measure` returns. */
export async function measureProgram(site: Site, program: Program, measure: () => Promise<number>): Promise<Cost> {
  if (!site.subject.isProfiled) return { cpuMs: await measure(), mib: privateMegabytes(program) }
  await toggleProfile(program, 'profile started')
  const cpuMs = await measure()
  await toggleProfile(program, 'profile written')
  return { cpuMs, mib: privateMegabytes(program), profile: summarizeProfile(site.profileFile) }
}

export async function cpuMsDuring(program: Program, run: () => Promise<unknown>): Promise<number> {
  const before = exactCpuMs(program)
  await run()
  return exactCpuMs(program) - before
}

async function toggleProfile({ complaints, signal }: Program, answer: string): Promise<void> {
  const since = complaints.mark()
  signal('SIGUSR2')
  await complaints.message(answer, { within: MAX_BUSY_MS, since })
}
