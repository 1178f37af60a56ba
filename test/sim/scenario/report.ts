/** The state of a simulation, as lines. */
import { familyOf, type Ip } from '@clarion/inet'
import { textAt } from '@clarion/kinds'
import { conflicts, gaps } from '@clarion/lab/judges/history'
import { keyOf } from '@clarion/lab/sim/api/instant-api'
import type { Simulation } from '@clarion/lab/sim/simulate'
import type { ScenarioStage } from './stage.ts'
import { milliseconds } from './words.ts'

/** Twice the time between two requests of the client: a node that misses two has let go. */
const SILENCE_MS = 250
const MOMENT_MS = 10

/** Lets a moment pass, finds the answering nodes, and reports: a line for each Service, then the requested details. */
export async function report(stage: ScenarioStage): Promise<readonly string[]> {
  const { sim } = stage
  await sim.after(MOMENT_MS)
  const asked = sim.clock.now()
  for (const ip of sim.addresses()) sim.client.ask(ip)
  await sim.after(MOMENT_MS)
  const lines = sim.api.admin
    .all('Service')
    .map(keyOf)
    .sort()
    .map((key) => serviceLine(sim, key, asked))
  for (const [verb = '', ...words] of stage.shown) lines.push(...(verb === 'never' ? never(stage, words) : show(stage, words)))
  stage.shown.length = 0
  stage.since = sim.clock.now()
  stage.eventsBefore = sim.events.length
  return lines
}

/** `shop/web  192.0.2.40 on c`, or why it has none. */
function serviceLine(sim: Simulation, key: string, asked: number): string {
  const ips = sim.facts.services.get(key)?.ips ?? []
  const decision = sim.decisions().get(key)
  const where = ips.map((ip) =>
    familyOf(ip) === 'ipv6' ? `${ip} on ${answeringIpv6(sim, ip)}` : `${ip} on ${answerersOf(sim, ip, asked)}`,
  )
  const why = [
    ...(decision?.decision === 'Refused' ? [decision.refusal.why] : []),
    ...(decision?.decision === 'NotOurs' ? [decision.why] : []),
    ...(decision !== undefined && 'additional' in decision && decision.additional !== undefined ? [decision.additional.why] : []),
    ...notAnnounced(sim, key),
  ]
  return [key, where.length === 0 ? '-' : where.join(', '), ...new Set(why)].join('  ')
}

/** Why no speaker announces it; all of them must agree. */
function notAnnounced(sim: Simulation, key: string): readonly string[] {
  const words = [...sim.nodes.values()].map(({ speaker }) => {
    const decision = speaker?.decisions().get(key)
    return decision !== undefined && 'why' in decision && decision.why !== 'NoIPAllocated' ? decision.why : undefined
  })
  return [...new Set(words)].filter((word) => word !== undefined)
}

/** The client uses ARP only: the speakers' own reports show the node for an IPv6 address. */
function answeringIpv6(sim: Simulation, ip: Ip): string {
  const nodes = [...sim.nodes.values()].flatMap(({ name, speaker }) => (speaker?.answering().has(ip) ? [name] : []))
  return nodes.join(' and ') || 'nobody'
}

function answerersOf(sim: Simulation, ip: Ip, since: number): string {
  const answers = sim.client.heard.filter((heard) => heard.ip === ip && heard.kind === 'answer' && heard.at >= since)
  const lans = new Set([...sim.nodes.values()].flatMap(({ macs }) => [...macs.keys()]))
  const nodes = [...new Set(answers.map(({ mac }) => sim.nodeOf(mac) ?? mac))].sort()
  const named = nodes.map((node) => {
    const on = new Set(answers.flatMap(({ mac, lan }) => (sim.nodeOf(mac) === node ? [lan] : [])))
    return lans.size > 1 ? `${node} (${[...on].sort().join(' ')})` : node
  })
  return named.length === 0 ? 'nobody' : named.join(' and ')
}

/** `never silent 6s [ADDRESS…]`, `never two 1s [ADDRESS…]`: since the step before. */
function never(stage: ScenarioStage, [what = '', limit = '', ...only]: readonly string[]): readonly string[] {
  const { sim, since } = stage
  const heard = sim.client.heard.filter(({ at }) => at >= since)
  const within = { from: since, until: sim.clock.now() }
  const seconds = (ms: number) => `${(ms / 1_000).toFixed(1)} s`
  return sim.addresses().flatMap((ip) => {
    if (familyOf(ip) === 'ipv6' || (only.length > 0 && !only.includes(ip))) return []
    if (what === 'silent') {
      const longest = Math.max(...gaps(heard, ip, within).map((gap) => gap.until - gap.from))
      return [longest > milliseconds(limit) ? `${ip} silent for ${seconds(longest)}` : `${ip} never silent for ${limit}`]
    }
    const longest = Math.max(0, ...conflicts(heard, ip, SILENCE_MS).map((both) => both.until - both.from))
    return [
      longest > milliseconds(limit) ? `${ip} two answerers for ${seconds(longest)}` : `${ip} never two answerers for ${limit}`,
    ]
  })
}

function show(stage: ScenarioStage, [what = '', ...words]: readonly string[]): readonly string[] {
  const lister = LISTERS[what]
  if (lister === undefined)
    throw new Error(`there is nothing to show called ${what}; there are ${Object.keys(LISTERS).join(', ')}`)
  const lines = lister(stage, words)
  return lines.length === 0 ? [`no ${what}`] : lines
}

const LISTERS: Readonly<Record<string, (stage: ScenarioStage, words: readonly string[]) => readonly string[]>> = {
  events: ({ sim, eventsBefore }) =>
    sim.events
      .slice(eventsBefore)
      .map((event) => `${event.by}: ${event.type} ${event.reason} ${event.service}: ${event.message}`),
  faults: ({ sim }) => [...sim.facts.faults.map((f) => `${f.fault} ${f.where} ${f.message}`), ...configurationFaults(sim)],
  claims: ({ sim }) =>
    [...sim.facts.claims.values()]
      .map(({ address, pool, phase, holders, cooldown }) => {
        const whose = cooldown === undefined ? holders.map(({ service }) => service).join(' ') : `for ${cooldown.for}`
        return `${address} ${pool} ${phase} ${whose}`
      })
      .sort(),
  why: ({ sim }, [key = '']) => standings(sim, key),
  history: ({ sim, since }) =>
    sim.addresses().flatMap((ip) => {
      const answers = sim.client.heard.filter((heard) => heard.ip === ip && heard.kind === 'answer' && heard.at >= since)
      const nodes = answers.map(({ mac }) => sim.nodeOf(mac) ?? mac)
      const turns = nodes.filter((node, i) => node !== nodes[i - 1])
      return turns.length === 0 ? [] : [`${ip} ${turns.join(', then ')}`]
    }),
  announcements: ({ sim, since }) =>
    sim.addresses().flatMap((ip) => {
      const unasked = sim.client.heard.filter((heard) => heard.ip === ip && heard.kind === 'gratuitous' && heard.at >= since)
      const nodes = Map.groupBy(unasked, ({ mac }) => sim.nodeOf(mac) ?? mac)
      return Array.from(nodes, ([node, frames]) => `${ip} ${frames.length} unasked frames of ${node}`)
    }),
  members: ({ sim }) =>
    [...sim.nodes.values()].flatMap(({ name, speaker }) =>
      speaker === undefined ? [] : [`${name} knows ${[...speaker.members()].sort().join(' ')}`],
    ),
  pools: ({ sim }) =>
    sim.api.admin
      .all('IPAddressPool')
      .map((pool) => `${JSON.stringify(nameOf(pool))} ${count(pool.status)}`)
      .sort(),
  statuses: ({ sim }) =>
    sim.api.admin
      .all('ServiceL2Status')
      .map(({ status }) => JSON.stringify(status))
      .sort(),
}

/** Verdicts of all programs on the configuration, if they are not valid. */
function configurationFaults(sim: Simulation): readonly string[] {
  const programs = new Map<string, string[]>()
  for (const state of sim.api.admin.all('ConfigurationState')) {
    const result = textAt(state, 'status', 'result')
    if (result === undefined || result === 'Valid') continue
    const text = `${result} ${textAt(state, 'status', 'errorSummary')}`
    programs.set(text, [...(programs.get(text) ?? []), nameOf(state)])
  }
  return Array.from(programs, ([text, writers]) => `${writers.sort().join(' ')}: ${text}`)
}

/** The standing of each node for a Service, from the first running speaker. */
function standings(sim: Simulation, key: string): readonly string[] {
  const [speaker] = [...sim.nodes.values()].flatMap((node) => node.speaker ?? [])
  const decision = speaker?.decisions().get(key)
  if (speaker === undefined || decision === undefined) return []
  if ('why' in decision) return [decision.why]
  return (speaker.state.service(key)?.candidates.items ?? []).map(({ node, standing }) => `${node} ${standing}`).sort()
}

const nameOf = (object: unknown): string => textAt(object, 'metadata', 'name') ?? ''

const count = (status: unknown): string =>
  typeof status === 'object' && status !== null
    ? Object.entries(status)
        .map(([key, value]) => `${key}=${String(value)}`)
        .join(' ')
    : ''
