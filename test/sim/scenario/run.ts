/** Plays a scenario file on a simulated cluster. Each step has commands, and the report that is expected after them. */
import { setImmediate } from 'node:timers/promises'
import { runScenarioCommand } from './commands.ts'
import { joinResults, type ScenarioStep } from './parse.ts'
import { report } from './report.ts'
import type { ScenarioStage, StageOptions } from './stage.ts'

/** Plays a scenario with the default flags, and without heartbeats if it asks for that, and returns the results of each step. */
export async function playScenario(steps: readonly ScenarioStep[]): Promise<readonly (readonly string[])[]> {
  const usual = await playOnce(steps, true)
  const playsTwice = steps.some(({ commands }) => commands.some(({ words }) => words[0] === 'also-without-heartbeats'))
  const withoutHeartbeats = playsTwice ? await playOnce(steps, false) : []
  return usual.map((lines, n) => joinResults(lines, withoutHeartbeats[n]))
}

async function playOnce(steps: readonly ScenarioStep[], heartbeats: boolean): Promise<readonly (readonly string[])[]> {
  const options: StageOptions = { lans: ['eth0'], overlays: [], seed: 1, lbClass: undefined, heartbeats }
  let stage: ScenarioStage | undefined
  const seen: (readonly string[])[] = []
  for (const { commands } of steps) {
    for (const command of commands) {
      try {
        stage = await runScenarioCommand(command, stage, options)
        await setImmediate() // The programs start and see the command's writes, while no virtual timer runs.
      } catch (error) {
        throw new Error(`line ${command.line}: ${error instanceof Error ? error.message : String(error)}`, { cause: error })
      }
    }
    if (stage === undefined) throw new Error('a scenario begins with nodes')
    seen.push(await report(stage))
  }
  return seen
}

/** Both lists below each other, with marked differences; undefined if they are the same. */
export function difference(wanted: readonly string[], got: readonly string[]): string | undefined {
  if (wanted.join('\n') === got.join('\n')) return undefined
  const missing = wanted.filter((line) => !got.includes(line)).map((line) => `- ${line}`)
  const surplus = got.map((line) => (wanted.includes(line) ? `  ${line}` : `+ ${line}`))
  return [...missing, ...surplus].join('\n')
}
