/**
 * Whole speakers on the network of ../chaos, with a client that watches the wire. Unlike there, all speakers share one cluster, and
 * the commands reach it and their health ports whatever happens to the LAN, as through a management network.
 */
import { addAbortSignal, pipeline, Readable, Transform } from 'node:stream'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { followFacts, InstantApi } from '@clarion/lab/sim/api/instant-api'
import { dice } from '@clarion/lab/sim/dice'
import { type Leash, leash } from '@clarion/lab/sim/leash'
import { simLog } from '@clarion/lab/sim/log'
import { ipOf, type SimSpeaker, startSpeaker } from '@clarion/lab/sim/speaker'
import { memoryHost } from '@clarion/link/net'
import { virtualClock } from 'memberlist-ts'
import { reachPorts, type SpeakerPort } from '../../packages/diagnosis/src/cluster/ask-speakers.ts'
import type { LiveConnection } from '../../packages/diagnosis/src/cluster/follow-cluster.ts'
import { AT, SETTINGS } from '../../packages/diagnosis/src/cluster/testing/test-cluster.ts'
import { statePages } from '../../packages/speaker/src/main/state-pages.ts'
import { hasPod, manifestsOf } from '../chaos/cluster.ts'
import type { Facts } from '../chaos/history.ts'
import { gossipAddress, linkLocalOf } from '../chaos/network.ts'
import { type Claim, type Host, openHost } from '../chaos/stages/host.ts'
import { MemoryNetwork } from '../chaos/stages/memory-network.ts'
import { BLACKOUT } from './draw.ts'

const ANSWERS_WITHIN_MS = 400

/** The client's traffic for an address has gone to another node. */
export interface WireMove {
  readonly address: string
  readonly from: string
  readonly to: string
  readonly at: number
}

interface Process {
  readonly speaker: SimSpeaker
  readonly clock: Leash
  readonly streams: Set<Transform>
  isLeaving: boolean
}

export class Stage {
  readonly clock = virtualClock(Date.parse(AT))
  readonly connection: LiveConnection
  readonly moves: WireMove[] = []
  readonly #args: readonly string[]
  readonly #random: () => number
  readonly #network: MemoryNetwork
  readonly #transport: ReturnType<MemoryNetwork['openGossip']>
  readonly #api = new InstantApi(this.clock)
  readonly #processes = new Map<string, Process>()
  readonly #hosts = new Map<string, Host>()
  /** The node in the client's neighbour table, and the nodes that the answers to its last request have named. */
  readonly #neighbours = new Map<string, string>()
  readonly #answers = new Map<string, Set<string>>()
  #facts: Facts

  constructor(setting: Facts, args: readonly string[]) {
    this.#facts = setting
    this.#args = args
    this.#random = dice(Number(setting.all('seed')[0]))
    this.#network = new MemoryNetwork(setting, this.clock, this.#random)
    this.#transport = this.#network.openGossip((node, arrive) => {
      const process = this.#processes.get(node)
      if (process === undefined) arrive()
      else process.clock.run(arrive)
    })
    for (const { card, port } of this.#network.cards) {
      const onClaim = card.machine === 'c1' ? this.#noteClaim : undefined
      this.#hosts.set(
        card.machine,
        openHost(port.openInKernel, port.link, card.ips.length > 0 ? card.ips : [linkLocalOf(card)], onClaim),
      )
    }
    if (setting.has('chatter')) this.#hosts.get('c2')?.chatter(this.clock)
    const facts = followFacts(this.#api.server)
    this.connection = {
      ...reachPorts(() =>
        Array.from(facts.speakers.values(), ({ node, name }) => ({ from: node, pod: name, open: this.#openPort(node) })),
      ),
      name: 'the test',
      place: 'the test',
      namespace: NAMESPACE,
      settings: SETTINGS,
      facts,
      unread: new Map(),
      polled: new Set(),
      unknownNames: [],
      lease: undefined,
      client: undefined,
      whyUnreachable: undefined,
      close() {},
    }
  }

  async become(facts: Facts): Promise<void> {
    this.#facts = facts
    for (const [file, text] of manifestsOf(facts)) this.#api.write(file, text)
    for (const node of facts.nodes) this.#haltIfDue(node)
    this.#network.become(facts)
    for (const node of facts.nodes) if (isRunning(facts, node)) await this.#run(node)
  }

  /** The client asks for each address. Resolves with the nodes that the answers name. */
  async ask(addresses: readonly string[]): Promise<ReadonlyMap<string, readonly string[]>> {
    this.#answers.clear()
    for (const address of addresses) this.#hosts.get('c1')?.ask(address)
    await this.clock.pass(ANSWERS_WITHIN_MS)
    return new Map(addresses.map((address) => [address, [...(this.#answers.get(address) ?? [])].sort()]))
  }

  close(): void {
    for (const node of this.#facts.nodes) this.#kill(node)
  }

  #noteClaim = ({ address, mac, isAnswer }: Claim): void => {
    const to = [...this.#network.cards].find(({ card }) => card.mac === mac)?.card.machine
    if (to === undefined) return
    const from = this.#neighbours.get(address) ?? to
    if (from !== to) this.moves.push({ address, from, to, at: this.clock.now() })
    this.#neighbours.set(address, to)
    if (isAnswer) this.#answers.set(address, (this.#answers.get(address) ?? new Set()).add(to))
  }

  #haltIfDue(node: string): void {
    const process = this.#processes.get(node)
    if (process === undefined) return
    if (this.#facts.has('power-off', node)) this.#kill(node)
    else if (this.#facts.has('pause', node)) {
      process.clock.pause()
      for (const port of this.#network.portsOf(node)) port.freeze()
    } else if (!hasPod(this.#facts, node) && !process.isLeaving) {
      process.isLeaving = true
      // The speaker first sees that its pod is deleted, and then gets SIGTERM.
      this.clock.after(
        50,
        () => void process.speaker.leave().then(() => this.#processes.get(node) === process && this.#kill(node)),
      )
    }
  }

  #kill(node: string): void {
    const process = this.#processes.get(node)
    process?.speaker.kill()
    this.#processes.delete(node)
    // A node without power closes no connection.
    if (!this.#facts.has('power-off', node)) for (const stream of process?.streams ?? []) stream.destroy()
  }

  async #run(node: string): Promise<void> {
    for (let ms = 0; this.#processes.get(node)?.isLeaving; ms += 10) {
      if (ms > 5_000) this.#kill(node)
      await this.clock.pass(10)
    }
    if (!this.#processes.has(node)) {
      await this.clock.pass(40 * this.#random())
      this.#processes.set(node, await this.#start(node))
    }
    this.#processes.get(node)?.clock.resume()
    for (const port of this.#network.portsOf(node)) port.thaw()
  }

  async #start(node: string): Promise<Process> {
    const clock = leash(this.clock)
    const log = simLog(node, clock.now, () => {})
    const commandLine = { node, ip: ipOf(gossipAddress(this.#facts, node)), gossips: true, args: this.#args }
    const cluster = this.#api.openForSpeaker(commandLine, clock, log)
    await cluster.synced
    const speaker = startSpeaker({
      ...commandLine,
      cluster,
      host: memoryHost(this.#network.portsOf(node)),
      transport: this.#transport,
      clock,
      random: this.#random,
      log,
    })
    return { speaker, clock, streams: new Set(), isLeaving: false }
  }

  #openPort(node: string): SpeakerPort['open'] {
    return async (path, signal) => {
      const process = this.#processes.get(node)
      const answers = (): boolean => canBeAsked(this.#facts, node) && this.#processes.get(node) === process
      if (process === undefined || !answers()) throw new Error('no answer')
      const { pathname, searchParams } = new URL(path, 'http://localhost')
      const pages = { ...statePages(process.speaker.state, process.speaker.metrics), '/owners': process.speaker.owners.open }
      const { status, body } = await pages[pathname as '/owners'](searchParams)
      // TCP loses no data, so what is sent during a short fault arrives after it.
      const connection = new Transform({
        transform: (piece, _, done) => this.#when(answers, connection, () => done(null, piece)),
      })
      pipeline(body instanceof Readable ? body : Readable.from([JSON.stringify(body)]), connection, () =>
        process.streams.delete(connection),
      )
      process.streams.add(connection)
      return { ok: true, status, body: addAbortSignal(signal, connection) }
    }
  }

  #when(isDue: () => boolean, stream: Transform, act: () => void): void {
    if (isDue()) act()
    else if (!stream.destroyed) this.clock.after(100, () => this.#when(isDue, stream, act))
  }
}

export const isRunning = (facts: Facts, node: string): boolean =>
  hasPod(facts, node) && !facts.has('power-off', node) && !facts.has('pause', node)

export const canBeAsked = (facts: Facts, node: string): boolean => isRunning(facts, node) && !facts.has(BLACKOUT)
