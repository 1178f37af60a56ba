/**
 * The demo with `--ui`. A process in a user namespace cannot listen where the user's browser is. So the first process starts `clarion ui`,
 * and then a second one that plays. They share a temporary folder, with the cluster and a Unix socket for each speaker.
 */
import { spawn } from 'node:child_process'
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { DIST, makeHome } from '../cluster/programs.ts'
import { canMakeNamespaces, inOwnNamespaces, type Privileges, runAgain } from '../network/privileges.ts'
import type { DemoStage } from './stage.ts'

const HOME = 'CLARION_DEMO_HOME'
const END_WITH_PARENT = ['--pdeathsig', 'TERM', '--']

/** Returns the folder that `clarion ui` reads, if `playBesidePage` has started this process to play the demo. */
export const findSharedHome = (): string | undefined => process.env[HOME]

/** Resolves with the exit code of the demo. */
export async function playBesidePage(uiArgs: readonly string[], privileges: Privileges): Promise<number> {
  const home = makeHome()
  const args = [
    join(DIST, 'clarion.mjs'),
    'ui',
    `--cluster=folder:${join(home, 'cluster')}`,
    `--speaker-sockets=${home}`,
    ...uiArgs,
  ]
  const ui = spawn('setpriv', [...END_WITH_PARENT, process.execPath, ...args], { stdio: ['ignore', 'pipe', 'inherit'] })
  try {
    ui.stdout.pipe(process.stdout)
    const isServing = await new Promise((resolve) =>
      ui.stdout.once('data', () => resolve(true)).once('end', () => resolve(false)),
    )
    if (!isServing) return 1
    const { words, env } = canMakeNamespaces(privileges) ? { words: [], env: {} } : inOwnNamespaces(privileges)
    return await runAgain({ words: [...words, 'setpriv', ...END_WITH_PARENT], env: { ...env, [HOME]: home } })
  } finally {
    ui.kill()
    rmSync(home, { recursive: true, force: true })
  }
}

const COMMANDS = 'Type `pull n1` to pull a cable, `plug n1` to plug it in, `quit` to end.'

/** Reads commands from stdin until `quit`. The end of stdin does not stop the demo, because it may run in the background. */
export function takeCommands(stage: DemoStage): Promise<void> {
  console.log(`\nThe LAN and the page stay up. The client: ${stage.clientShell}\n${COMMANDS}`)
  return new Promise((resolve) => {
    createInterface({ input: process.stdin }).on('line', (line) => {
      if (line.trim() !== 'quit') return console.log(performCommand(stage, line))
      process.stdin.destroy()
      resolve()
    })
  })
}

function performCommand(stage: DemoStage, line: string): string {
  const [, verb, name] = /^\s*(pull|plug)\s+(\S+)\s*$/.exec(line) ?? []
  if (verb === undefined) return COMMANDS
  const node = stage.nodes.find((candidate) => candidate.name === name)
  if (node === undefined) return `The nodes are ${stage.nodes.map((stageNode) => stageNode.name).join(', ')}.`
  if (verb === 'pull') stage.pullCable(node)
  else stage.plugCable(node)
  return `The cable of ${name} is ${verb === 'pull' ? 'out' : 'in'}.`
}
