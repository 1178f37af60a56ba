/** Chooses where and which demo runs, and turns its outcome into an exit code. arguments.ts has the options. */
import { randomBytes } from 'node:crypto'
import { cpus, loadavg, release } from 'node:os'
import { BgpCluster } from '../bgp/bgp-cluster.ts'
import { whyNoRouter } from '../bgp/routers.ts'
import { openLifetime } from '../machine/lifetime.ts'
import { metersAreUrgent } from '../machine/processes.ts'
import { ensure, LAB_NEEDS } from '../machine/requirements.ts'
import { canMakeNamespaces, findPrivileges, inOwnNamespaces, runAgain } from '../network/privileges.ts'
import { type DemoArguments, demoArguments, type PageArguments } from './arguments.ts'
import { openLanStage, shellCommandFor } from './lan-stage.ts'
import { findSharedHome, playBesidePage, takeCommands } from './page.ts'
import { play } from './play.ts'
import { playBgp } from './play-bgp.ts'
import { openSimulatedStage } from './simulated.ts'
import { openStory } from './story.ts'

const complain = (line: string) => void process.stderr.write(`${line}\n`)

/** Returns the exit code. `command` names the program in the help, and `build` makes sure that the bundles exist. */
export async function runDemo(command: string, build: () => Promise<void>): Promise<number> {
  const args = demoArguments(process.argv.slice(2), command)
  if ('print' in args) {
    ;(args.code === 0 ? console.log : console.error)(args.print)
    return args.code
  }
  // With --ui this function runs in two processes (page.ts). The first builds and starts the web UI, and the second plays.
  if (args.ui !== undefined)
    return findSharedHome() === undefined ? await startWithPage(args.ui, build) : await perform(args, async () => {})
  const why = args.simulated ? 'You asked for it with --simulated.' : whyNoNamespaces()
  const whyNoBgp = args.bgp ? (why ?? whyNoRouter('bird')) : undefined
  if (whyNoBgp !== undefined) {
    complain(`--bgp needs network namespaces and BIRD. ${whyNoBgp}`)
    return 1
  }
  if (why !== undefined) return await perform(args, build, why)
  const privileges = findPrivileges()
  return canMakeNamespaces(privileges) ? await perform(args, build) : await runAgain(inOwnNamespaces(privileges))
}

async function startWithPage(page: PageArguments, build: () => Promise<void>): Promise<number> {
  const why = whyNoNamespaces()
  if (why !== undefined) {
    complain(`--ui needs network namespaces. ${why}`)
    return 1
  }
  await build()
  return await playBesidePage(page, findPrivileges())
}

function whyNoNamespaces(): string | undefined {
  if (process.platform !== 'linux') return 'Only Linux has network namespaces.'
  const missing = ensure(LAB_NEEDS, complain)
  if (missing !== undefined) return missing
  const privileges = findPrivileges()
  return privileges.kind === 'none' ? `Use sudo, or --privileged for a container, because ${privileges.why}.` : undefined
}

/** Plays the demo, and returns its exit code. It runs in memory if `whySimulated` gives a reason, and otherwise in namespaces. */
async function perform(
  { nodes, keep, json, bgp, ui }: DemoArguments,
  build: () => Promise<void>,
  whySimulated?: string,
): Promise<number> {
  const begun = performance.now()
  const story = openStory({
    json,
    colours: process.stdout.isTTY === true && process.env.NO_COLOR === undefined,
    write: (line) => console.log(line),
    elapsed: () => performance.now() - begun,
  })
  const lifetime = openLifetime((signal) => story.aside(`\n${signal}: removing everything that the demo has made.`))
  try {
    if (whySimulated !== undefined) story.aside(`Simulated: the same rules in one process, no network. ${whySimulated}`)
    else await build()
    if (bgp) {
      const cluster = new BgpCluster(nodes, lifetime)
      await playBgp(cluster, story, conditions())
      if (keep) await stayUp(shellCommandFor(cluster.lan.far, findPrivileges()))
      return 0
    }
    const stage =
      whySimulated === undefined
        ? openLanStage(nodes, findPrivileges(), lifetime, ui && findSharedHome())
        : openSimulatedStage(nodes, lifetime)
    const figures = whySimulated === undefined ? conditions() : 'simulated, so no figure was measured on a network'
    await play(stage, story, randomBytes(16).toString('base64').replace(/=+$/, ''), figures)
    if (ui !== undefined) await takeCommands(stage)
    else if (keep && !stage.simulated) await stayUp(stage.clientShell)
    return 0
  } catch (error) {
    story.broke(error)
    return 1
  } finally {
    lifetime.end()
  }
}

function stayUp(clientShell: string): Promise<never> {
  complain(`\nThe LAN stays up until Ctrl-C. The client: ${clientShell}`)
  return new Promise(() => setInterval(() => {}, 60_000)) // the timer keeps the process alive
}

/** Describes this machine and its load, so that a reader can judge the measured figures. */
function conditions(): string {
  const load = loadavg()[0]?.toFixed(1)
  const meters = metersAreUrgent() ? 'meters at real-time priority' : 'meters at normal priority'
  return `Linux ${release().split('-')[0]}, ${cpus().length} cores, load ${load}, ${meters}`
}
