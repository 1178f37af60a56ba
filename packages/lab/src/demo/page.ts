/**
 * The demo with `--ui`. `clarion ui` dials the IP of a lost node, which on the machine's own network would be a stranger's. So it runs in
 * a network namespace without a way out, and only the first process listens where the user's browser is:
 *
 *     browser ─▶ first process ─▶ page.sock ─▶ relay ─▶ clarion ui ─▶ NODE.sock ─▶ relay ─▶ speaker
 *     the machine's network                    a namespace of its own              a node's namespace
 *
 * A second process plays the demo. All share a temporary folder, with the cluster and the Unix sockets.
 */
import { once } from 'node:events'
import { rmSync } from 'node:fs'
import { type AddressInfo, connect, createServer } from 'node:net'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { openBrowser } from '@clarion/program'
import { messageOf } from '@clarion/program/error-of'
import { DIST, makeHome } from '../cluster/programs.ts'
import { relayPort } from '../instruments/instruments.ts'
import { joinBoth } from '../instruments/join-both.ts'
import { createLifetime, type Lifetime } from '../machine/lifetime.ts'
import { nodeProgram, start } from '../machine/processes.ts'
import { besideProcess, canMakeNamespaces, inOwnNamespaces, type Privileges, runAgain } from '../network/privileges.ts'
import type { PageArguments } from './arguments.ts'
import type { DemoStage } from './stage.ts'

const HOME = 'CLARION_DEMO_HOME'
/** A change of the user namespace cancels this setting, so it comes after `unshare`. */
const END_WITH_PARENT = ['setpriv', '--pdeathsig', 'TERM', '--']
const PAGE_WITHIN_MS = 120_000

/** Returns the folder that `clarion ui` reads, if `playBesidePage` has started this process to play the demo. */
export const findSharedHome = (): string | undefined => process.env[HOME]

/** Resolves with the exit code of the demo. */
export async function playBesidePage({ port, opensBrowser }: PageArguments, privileges: Privileges): Promise<number> {
  const lifetime = createLifetime() // After a signal, this process waits until the second one has cleaned up.
  const home = makeHome()
  lifetime.onEnd(() => rmSync(home, { recursive: true, force: true }))
  try {
    const address = await servePage(port, home, privileges, lifetime)
    console.log(`The page is at ${address}\nIf no page opens, paste this address into your browser.`)
    if (opensBrowser) openBrowser(address, () => console.log('No browser could be started: open the address yourself.'))
    const { words, env } = canMakeNamespaces(privileges) ? { words: [], env: {} } : inOwnNamespaces(privileges)
    return await runAgain({ words: [...words, ...END_WITH_PARENT], env: { ...env, [HOME]: home } })
  } catch (error) {
    console.error(`The page cannot be served: ${messageOf(error)}`)
    return 1
  } finally {
    lifetime.end()
  }
}

/** Starts `clarion ui` in a namespace of its own, and returns its address. That is valid on this machine too, because both ports are equal. */
async function servePage(wantedPort: number, home: string, privileges: Privileges, lifetime: Lifetime): Promise<string> {
  const socket = join(home, 'page.sock')
  const port = await forwardPort(wantedPort, socket, lifetime)
  const { words, env } = inOwnNamespaces(privileges)
  const args = ['ui', `--cluster=folder:${join(home, 'cluster')}`, `--speaker-sockets=${home}`, `--port=${port}`, '--no-open']
  const inside = [...words, ...END_WITH_PARENT]
  const ui = start({ name: 'clarion ui', inside, env, ...nodeProgram(join(DIST, 'clarion.mjs'), args) }, lifetime)
  const { text } = await ui.log.waitFor((line) => line.text.includes('http://'), { what: 'its address', within: PAGE_WITHIN_MS })
  void ui.ended.then(() => process.stderr.write(ui.complaints.lines.map((line) => `${line.text}\n`).join('')))
  await relayPort(
    { name: 'relay of the page', inside: [...besideProcess(ui.pid, privileges), ...END_WITH_PARENT] },
    socket,
    port,
    lifetime,
  )
  return text.slice(text.indexOf('http://'))
}

/** Forwards connections from a port of 127.0.0.1 to a Unix socket. Returns the port, which is a free one if `port` is 0. */
async function forwardPort(port: number, socket: string, lifetime: Lifetime): Promise<number> {
  const server = createServer({ allowHalfOpen: true }, (browser) =>
    joinBoth(browser, connect({ path: socket, allowHalfOpen: true })),
  )
  await once(server.listen(port, '127.0.0.1'), 'listening')
  lifetime.onEnd(() => server.close())
  return (server.address() as AddressInfo).port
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
