/**
 * Plays histories on the built speakers, with real sockets and the real clock. Each speaker has a folder of manifests of its own, which
 * stays as it is while the API server is away.
 */
import { execFile } from 'node:child_process'
import { globSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'
import { openPrograms, type Programs } from '@clarion/lab/cluster/programs'
import { epoch } from '@clarion/lab/instruments/epoch'
import { type Lifetime, openLifetime } from '@clarion/lab/machine/lifetime'
import type { Program } from '@clarion/lab/machine/processes'
import { SYSTEM_ENV } from '@clarion/lab/machine/run'
import { leash } from '@clarion/lab/sim/leash'
import { type OpenPacketSocket, openPacketSocket } from '@clarion/link/net'
import { systemClock } from '@clarion/program'
import { parse } from 'yaml'
import { readLostNodes } from '../../../packages/kinds/src/metallb/configuration-state.ts'
import { foreignAddresses, manifestsOf, type Speaker } from '../cluster.ts'
import type { Facts } from '../history.ts'
import { CLIENTS, cardsOf, gossipAddress, hostCard } from '../network.ts'
import { type HeardClaim, type Host, openHost } from './host.ts'
import { buildNetwork, changeNetwork, namespaceOf } from './namespace-network.ts'
import { startRouters } from './namespace-routers.ts'
import { releaseOf } from './released.ts'
import { GRACE_MS, LOGGED_ANSWERING, printTrace, type Reports, type Stage, speakerArgs } from './stage.ts'

const ANSWERS_WITHIN_MS = 500
const STARTS_WITHIN_MS = 30_000

export async function openNamespaceStage(setting: Facts, dist: string, isTraced: boolean): Promise<Stage> {
  const lifetime = openLifetime()
  const clock = leash(systemClock)
  const open: OpenPacketSocket = (link, options) => {
    const socket = openPacketSocket(link, options)
    lifetime.onEnd(() => socket.close())
    return socket
  }
  const claims = new Map(CLIENTS.map((client): [string, HeardClaim[]] => [client, []]))
  const hosts = new Map<string, Host>()
  for (const [name, link] of buildNetwork(setting, lifetime))
    hosts.set(
      name,
      openHost(open, link, hostCard(name).ips, (claim) => claims.get(name)?.push({ ...claim, at: clock.now() })),
    )
  if (setting.has('chatter')) for (const client of CLIENTS) hosts.get(client)?.chatter(clock)
  const nodes = new Map(setting.nodes.map((name) => [name, new NamespaceNode(name, dist, lifetime)]))
  const readPaths = await startRouters(setting, lifetime)
  const begun = epoch()
  const story: StoryLine[] = []

  return {
    trace: (source, text) => story.push({ at: epoch(), source, text }),
    clock,
    async become({ facts, speakers }) {
      for (const [name, { state, view }] of speakers) {
        if (state === 'stopped') nodes.get(name)?.show(view)
        nodes.get(name)?.halt(state)
      }
      changeNetwork(facts)
      hosts.get('laptop')?.occupy(foreignAddresses(facts))
      await Promise.all(Array.from(speakers, ([name, { state, view }]) => state === 'running' && nodes.get(name)?.run(view)))
    },
    pass: (ms) => sleep(ms),
    ask(addresses) {
      for (const client of CLIENTS) for (const address of addresses) hosts.get(client)?.ask(address)
      return sleep(ANSWERS_WITHIN_MS)
    },
    takeClaims: (client) => claims.get(client)?.splice(0) ?? [],
    readAnswering(node) {
      const interfaces = cardsOf(setting, node).map(({ name }) => name)
      return new Map(
        nodes
          .get(node)
          ?.readAnswered()
          .map((address) => [address, interfaces]),
      )
    },
    readPaths,
    readLostNodes: (node) => readLostNodes(nodes.get(node)?.readState()) ?? [],
    readReports: async (node, services) => nodes.get(node)?.readReports(services),
    async close(hasFailed) {
      clock.cut()
      const logs = await Promise.all(Array.from(nodes.values(), (node) => node.close()))
      lifetime.end()
      if (!isTraced && !hasFailed) return // A failure may not come again, so its story is always printed.
      for (const { at, source, text } of story.concat(...logs).sort((a, b) => a.at - b.at)) printTrace(at - begun, source, text)
    },
  }
}

interface StoryLine {
  readonly at: number
  readonly source: string
  readonly text: string
}

const FETCH_ALL = `Promise.all(process.argv.slice(1).map(async (url) => (await fetch(url)).text()))
  .then((texts) => console.log(JSON.stringify(texts)))`

class NamespaceNode {
  readonly #name: string
  readonly #dist: string
  readonly #programs: Programs
  readonly #started: Program[] = []
  #files: ReadonlyMap<string, string> = new Map()
  #speaker: Program | undefined

  constructor(name: string, dist: string, lifetime: Lifetime) {
    this.#name = name
    this.#dist = dist
    this.#programs = openPrograms(lifetime)
  }

  halt(state: Speaker['state']): void {
    if (state === 'paused') this.#speaker?.signal('SIGSTOP')
    if (state === 'stopped') void this.#speaker?.stop(GRACE_MS)
    if (state === 'killed') void this.#started.at(-1)?.kill()
    if (state === 'stopped' || state === 'killed') this.#speaker = undefined
  }

  show(view: Facts): void {
    const files = manifestsOf(view)
    for (const [file, text] of files) if (text !== this.#files.get(file)) this.#programs.write(file, text)
    for (const file of this.#files.keys()) if (!files.has(file)) rmSync(join(this.#programs.folder, file))
    this.#files = files
  }

  /** Resolves when the speaker's code is loaded, which takes seconds on a busy machine. */
  async run(view: Facts): Promise<void> {
    this.show(view)
    if (this.#speaker !== undefined) return this.#speaker.signal('SIGCONT')
    await this.#started.at(-1)?.ended
    const host = { name: this.#name, ns: namespaceOf(this.#name), ip: gossipAddress(view, this.#name) }
    const dist = view.has('released', this.#name) ? releaseOf(view).dist : this.#dist
    this.#speaker = this.#programs.speaker(host, speakerArgs(view, this.#name), [], dist)
    this.#started.push(this.#speaker)
    await this.#speaker.log.message('links', { within: STARTS_WITHIN_MS })
  }

  /** A request would change the history, so the log must do. It names no interfaces. */
  readAnswered(): readonly string[] {
    const lines = this.#speaker?.log.lines.map(({ fields }) => fields).filter(({ msg }) => String(msg) in LOGGED_ANSWERING) ?? []
    const last = new Map(lines.map(({ ip, msg }) => [String(ip), LOGGED_ANSWERING[String(msg)]]))
    return [...last].flatMap(([address, isAnswered]) => (isAnswered ? address : []))
  }

  readState(): unknown {
    const name = `speaker-${this.#name}`
    try {
      return parse(readFileSync(join(this.#programs.folder, '.clarion', name, 'configurationstates', `${name}.yaml`), 'utf8'))
    } catch {
      return undefined // The speaker has not written it yet.
    }
  }

  async readReports(services: readonly string[]): Promise<Reports | undefined> {
    const urls = ['http://127.0.0.1:9120/metrics', ...services.map((key) => `http://127.0.0.1:17472/explain?service=${key}`)]
    const words = ['netns', 'exec', namespaceOf(this.#name), process.execPath, '-e', FETCH_ALL, ...urls]
    const fetched = await promisify(execFile)('ip', words, { env: SYSTEM_ENV, timeout: STARTS_WITHIN_MS }).catch(() => undefined)
    if (fetched === undefined || this.#speaker === undefined) return undefined
    const [metrics = '', ...pages]: readonly string[] = JSON.parse(fetched.stdout)
    const files = globSync(join(this.#programs.folder, '.clarion', '*', 'servicel2statuses', '*.yaml'))
    return {
      log: this.#speaker.log.lines.map(({ fields }) => fields),
      metrics,
      statuses: files.map((file) => parse(readFileSync(file, 'utf8'))),
      explained: pages.map((page) => JSON.parse(page)).filter((page) => !('error' in page)),
    }
  }

  /** Returns all that the speakers of this node have written. */
  async close(): Promise<readonly StoryLine[]> {
    await this.#started.at(-1)?.kill()
    const lines = this.#started.flatMap(({ log, complaints }) => [...log.lines, ...complaints.lines])
    return lines.map(({ at, text }) => ({ at, source: this.#name, text }))
  }
}
