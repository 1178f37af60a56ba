/**
 * Plays a history, and checks three promises whenever ten seconds have passed without a change:
 *
 * 1. Each client gets exactly one answer, if any node that it reaches may give one (judge-answers.ts).
 * 2. Where the same history has one answer without heartbeats, it has one with them.
 * 3. Log, condition, metrics and `explain` say what the wire shows (judge-reports.ts).
 *
 * All the time it checks that no address moves without need (judge-calm.ts), and that no outage is much longer than with gossip alone (judge-outages.ts).
 * No speaker may harm another machine (judge-harm.ts), and no sick node may keep an address (judge-health.ts).
 * No speaker may stay undecided about a dead node (judge-verdicts.ts).
 * With BGP it also checks the paths of the routers (judge-routes.ts), and with early marking the marks (judge-marks.ts).
 */

import { RELEASED } from '@clarion/lab/cluster/release'
import { mayAnswer, nextSpeaker, reachesApi, servicesOf } from './cluster.ts'
import { Facts, type History, waitOf } from './history.ts'
import {
  areHiddenFromEachOther,
  type Breach,
  judgeAnswers,
  judgeMemory,
  nameCards,
  reaches,
  runningNodes,
  type Sight,
} from './judge-answers.ts'
import { CalmJudge } from './judge-calm.ts'
import { judgeHarm } from './judge-harm.ts'
import { judgeHealth } from './judge-health.ts'
import { MarkJudge } from './judge-marks.ts'
import { type Epoch, judgeOutage } from './judge-outages.ts'
import { judgeReports } from './judge-reports.ts'
import { judgeRoutes } from './judge-routes.ts'
import { DECIDED_WITHIN_MS, judgeVerdicts } from './judge-verdicts.ts'
import { allCards, type Card, CLIENTS, isNode } from './network.ts'
import { bgpRoutersOf } from './routers.ts'
import { BEYOND_GOSSIP_MS, Meter, type Score } from './score.ts'
import type { HeardClaim } from './stages/host.ts'
import { openMemoryStage } from './stages/memory.ts'
import type { OpenStage, Reports, Stage, World } from './stages/stage.ts'
import { ClientWatch } from './watch-clients.ts'

export const SETTLED_AFTER_MS = 10_000
/** An address may return to its node just before a check, and the reports follow it within this time. */
const REPORTS_LAG_MS = 1_500

export interface Check {
  readonly world: World
  readonly sights: readonly Sight[]
  readonly breaches: readonly Breach[]
}

export async function findBreach(history: History, open: OpenStage = openMemoryStage): Promise<Breach | undefined> {
  for await (const breach of listBreaches(history, open)) return breach
  return undefined
}

/** A play leaves these notes beside its breaches. */
export class Notes {
  readonly meter = new Meter()
  readonly epochs: Epoch[] = []
  /** One name for each breach that a limit of the promises has excused. */
  readonly excuses: string[] = []
  /** The same history with gossip alone, if a promise has needed it. */
  byGossip: Play | undefined
}

export interface Play {
  readonly checks: readonly Check[]
  readonly score: Score
}

/** Plays on for as long as the caller reads. The play with gossip alone is always simulated. */
export async function* listBreaches(
  history: History,
  open: OpenStage = openMemoryStage,
  notes = new Notes(),
): AsyncGenerator<Breach> {
  let count = 0
  for await (const { world, sights, breaches } of playHistory(history, open, notes)) {
    yield* breaches
    for (const [i, sight] of sights.entries()) {
      if (!couldBeBetter(world, sight)) continue
      notes.byGossip ??= await playByGossip(history)
      const answers = notes.byGossip.checks[count]?.sights[i]?.answers ?? []
      const text = `${sight.client} asks for ${sight.address}: ${nameCards(sight.answers)} answers; without heartbeats ${nameCards(answers)}`
      if (answers.length === 1) yield { kind: 'WorseThanGossip', address: sight.address, text }
    }
    count++
  }
  const { longest } = notes.meter.score
  if (longest.ms <= BEYOND_GOSSIP_MS) return
  notes.byGossip ??= await playByGossip(history)
  const breach = judgeOutage(longest, notes.byGossip.score.longest, notes.epochs, notes.excuses)
  if (breach !== undefined) yield breach
}

export const playByGossip = (history: History): Promise<Play> => playLayer2(['without-heartbeats', ...history])

export const playByRelease = (history: History, commit: string): Promise<Play> => playLayer2(withRelease(history, commit))

/** Returns the history with the speakers of an earlier release on all nodes. */
export function withRelease(history: History, commit: string): History {
  const released = new Facts(history).nodes.map((node) => `released ${node}`)
  const others = history.filter((line) => !line.includes('released'))
  return [...(commit === RELEASED ? [] : [`release ${commit}`]), ...released, ...others]
}

/** Routers and marks change nothing for the clients of the LAN, and take time. */
async function playLayer2(history: History): Promise<Play> {
  const layer2 = history.filter((line) => !/^(bgp|second-router|marking)/.test(line))
  const notes = new Notes()
  const checks: Check[] = []
  for await (const check of playHistory(layer2, openMemoryStage, notes)) checks.push(check)
  return { checks, score: notes.meter.score }
}

/** The first promise covers most of the second. What is left are nodes that may answer in their own view only. */
function couldBeBetter(world: World, { client, address, answers }: Sight): boolean {
  if (answers.length === 1 || areHiddenFromEachOther(world, answers)) return false
  return [...world.speakers].some(
    ([node, { state, view }]) => state === 'running' && reaches(world, client, node) && mayAnswer(view, node, address),
  )
}

export async function* playHistory(history: History, open: OpenStage, notes = new Notes()): AsyncGenerator<Check> {
  const setting = new Facts(history)
  const stage = await open(setting)
  const marks = setting.has('marking') && !setting.has('without-heartbeats') ? new MarkJudge(stage, setting) : undefined
  const calm = setting.has('without-heartbeats') ? undefined : new CalmJudge(notes.excuses)
  const observer = new Observer(stage, setting, { marks, calm, notes })
  let world: World = { facts: new Facts(), speakers: new Map() }
  let isComplete = false
  try {
    for (const line of history) {
      stage.trace?.('>>', line)
      const ms = waitOf(line)
      if (ms === undefined) {
        world = { ...world, facts: world.facts.with(line) }
        continue
      }
      world = nextWorld(world, ms)
      marks?.note(world)
      const from = stage.clock.now()
      observer.watch.sample()
      await stage.become(world)
      calm?.note(world, from, stage.clock.now())
      observer.note(world)
      for (let left = ms; left > 0; left -= SETTLED_AFTER_MS) {
        await stage.pass(Math.min(left, SETTLED_AFTER_MS))
        observer.judgeHarm()
        observer.judgeVerdicts()
        if (stage.takeArpPeak !== undefined) notes.meter.arpPeaks.push(stage.takeArpPeak())
        if (left >= SETTLED_AFTER_MS) yield await observer.check(world)
      }
    }
    observer.finish()
    isComplete = true
  } finally {
    await stage.close(!isComplete)
  }
}

/** Returns the world in which the speakers have followed the facts, for the next `ms`. */
export function nextWorld({ facts, speakers }: World, ms: number): World {
  return { facts, speakers: new Map(facts.nodes.map((node) => [node, nextSpeaker(facts, node, speakers.get(node), ms)])) }
}

interface Judges {
  readonly marks: MarkJudge | undefined
  readonly calm: CalmJudge | undefined
  readonly notes: Notes
}

/** Makes the clients ask, reads the reports, and passes both to the judges. */
class Observer {
  readonly #stage: Stage
  readonly #marks: MarkJudge | undefined
  readonly #calm: CalmJudge | undefined
  readonly #notes: Notes
  readonly watch: ClientWatch
  readonly #begunAt: number
  readonly #setting: Facts
  readonly #cards: ReadonlyMap<string, Card>
  /** Former addresses stay here, because no node may go on answering for them. */
  readonly #addresses = new Set<string>()
  /** The neighbour tables of the clients, by client and address. */
  readonly #neighbours = new Map<string, Card | undefined>()
  /** The breaches that were found between two checks. */
  readonly #sinceCheck: Breach[] = []
  #worldsSinceCheck: World[] = []

  constructor(stage: Stage, setting: Facts, { marks, calm, notes }: Judges) {
    this.#notes = notes
    this.#begunAt = stage.clock.now()
    this.watch = new ClientWatch(stage, notes.meter)
    this.#calm = calm
    this.#marks = marks
    this.#stage = stage
    this.#setting = setting
    this.#cards = new Map(
      allCards(setting)
        .filter(({ machine }) => isNode(machine))
        .map((card) => [card.mac, card]),
    )
  }

  note(world: World): void {
    this.watch.show(world)
    this.#notes.epochs.push({ from: this.#stage.clock.now() - this.#begunAt, world })
    this.#worldsSinceCheck.push(world)
    for (const { ips } of servicesOf(world.facts)) for (const ip of ips) this.#addresses.add(ip)
  }

  /** The harm may be as old as one pass, and its cause older. */
  judgeHarm(): void {
    for (const harm of this.#stage.takeHarm?.() ?? []) {
      const breach = judgeHarm(harm, this.#worldsOf(SETTLED_AFTER_MS + REPORTS_LAG_MS), this.#notes.excuses)
      if (breach !== undefined) this.#sinceCheck.push(breach)
    }
  }

  judgeVerdicts(): void {
    const [world, ...later] = this.#worldsOf(DECIDED_WITHIN_MS)
    if (world !== undefined && later.length === 0) this.#sinceCheck.push(...judgeVerdicts(world, this.#stage))
  }

  #worldsOf = (ms: number): readonly World[] => {
    const [{ epochs }, since] = [this.#notes, this.#stage.clock.now() - this.#begunAt - ms]
    return epochs.flatMap(({ world }, i) => ((epochs[i + 1]?.from ?? Infinity) > since ? world : []))
  }

  finish(): void {
    for (const client of CLIENTS) this.#learn(client)
  }

  async check(world: World): Promise<Check> {
    const sights = await this.#ask()
    const breaches = [
      ...sights.flatMap((sight) => judgeAnswers(world, sight, this.#notes.excuses) ?? []),
      ...sights.flatMap((sight) => judgeMemory(this.#worldsSinceCheck, sight, this.#notes.excuses) ?? []),
      ...bgpRoutersOf(world.facts).flatMap(({ name }) => this.#judgeRoutes(world, name)),
      ...sights.flatMap((sight) => judgeHealth(sight, this.#worldsOf) ?? []),
      ...this.#sinceCheck.splice(0),
      ...(this.#marks?.judge() ?? []),
      ...(this.#calm?.judge(this.#stage.clock.now()) ?? []),
    ]
    this.#worldsSinceCheck = [world]
    if (breaches.length > 0 || (await this.#judgeReports(world, sights)).length === 0) return { world, sights, breaches }
    await this.#stage.pass(REPORTS_LAG_MS)
    return { world, sights, breaches: await this.#judgeReports(world, await this.#ask()) }
  }

  async #ask(): Promise<readonly Sight[]> {
    for (const client of CLIENTS) this.#learn(client)
    const before = new Map(this.#neighbours)
    await this.#stage.ask([...this.#addresses])
    return CLIENTS.flatMap((client) => {
      const claims = this.#learn(client)
      return Array.from(this.#addresses, (address) => {
        const replies = claims.filter((claim) => claim.isAnswer && claim.address === address && this.#cards.has(claim.from))
        const answers = replies.flatMap(({ from }) => this.#cards.get(from) ?? [])
        const named = this.#cards.get(replies.at(-1)?.mac ?? '')
        this.#stage.trace?.(client, `${address}: ${nameCards(answers)}`)
        return { client, address, answers, named, remembered: before.get(`${client} ${address}`) }
      })
    })
  }

  #learn(client: string): readonly HeardClaim[] {
    const claims = this.#stage.takeClaims(client)
    for (const { address, mac, at } of claims) {
      const card = this.#cards.get(mac)
      this.#neighbours.set(`${client} ${address}`, card)
      if (card === undefined) continue
      this.#calm?.hear({ client, address, node: card.machine, at })
      this.#notes.meter.learn(client, address, { mac, at: at - this.#begunAt })
    }
    return claims
  }

  #judgeRoutes(world: World, router: string): readonly Breach[] {
    return [...this.#addresses].flatMap((address) => {
      const paths = this.#stage.readPaths(router, `${address}/${address.includes(':') ? 128 : 32}`)
      return judgeRoutes(world, router, address, paths) ?? []
    })
  }

  async #judgeReports(world: World, sights: readonly Sight[]): Promise<readonly Breach[]> {
    if (this.#setting.all('release').length > 0) return [] // Older commits play only for the score, and may report in other formats.
    const services = servicesOf(world.facts).map(({ key }) => key)
    const reports = new Map<string, Reports>()
    for (const node of runningNodes(world).filter((one) => reachesApi(world.facts, one))) {
      const own = await this.#stage.readReports(node, services)
      if (own === undefined) return [{ kind: 'SpeakerGone', text: `the speaker of ${node} has ended` }]
      reports.set(node, own)
    }
    return judgeReports(world, sights, reports)
  }
}
