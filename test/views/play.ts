/**
 * Plays a history, and compares every view with the wire after each step that has settled: a page and a watch that were open all the
 * time, a page and a watch that are opened only then, and `owners`, `explain` and `doctor`.
 */
import { servicesOf } from '../chaos/cluster.ts'
import { Facts } from '../chaos/history.ts'
import { SETTLED_MS, type ViewHistory } from './draw.ts'
import { areAllSilent, type Epoch, judgeSilence, judgeStory } from './judge.ts'
import { follow, runCommands, type Story } from './read-views.ts'
import { Stage } from './stage.ts'

const PAGE_OPENS_WITHIN_MS = 300

/** Returns the breaches after the first step that has any. Each names its step and its view. */
export async function findBreaches({ setting, args, steps }: ViewHistory): Promise<readonly string[]> {
  let facts = new Facts(setting)
  const stage = new Stage(facts, args)
  const epochs: Epoch[] = []
  const open = follow(stage, 'open')
  let lastPage: Story | undefined
  try {
    for (const [index, { changes, ms }] of [{ changes: [], ms: SETTLED_MS }, ...steps].entries()) {
      facts = changes.reduce((all, line) => all.with(line), facts)
      epochs.push({ facts, from: stage.clock.now() })
      await stage.become(facts)
      await stage.clock.pass(ms)
      if (ms < SETTLED_MS) continue

      const answers = await stage.ask(servicesOf(facts).flatMap(({ ips }) => ips))
      const late = follow(stage, 'late')
      await stage.clock.pass(PAGE_OPENS_WITHIN_MS)
      const stories = [...(await open.read()), ...(await late.read()), ...(await runCommands(stage))]
      late.close()

      const wire = { answers, moves: stage.moves, epochs }
      const breaches = stories.flatMap((story) => [...judgeStory(story, wire, facts)].map((text) => `${story.view}: ${text}`))
      const page = stories.find(({ view }) => view === 'open page')
      const mayHaveHealed = changes.some((line) => line.startsWith('end '))
      if (page && lastPage && areAllSilent(facts) && !mayHaveHealed) breaches.push(...judgeSilence(lastPage, page))
      lastPage = page
      if (breaches.length > 0) return breaches.map((text) => `step ${index}: ${text}`)
    }
    return []
  } finally {
    open.close()
    stage.close()
  }
}
