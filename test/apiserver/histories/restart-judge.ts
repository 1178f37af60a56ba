/**
 * A restart changes nothing. When a cluster is calm after its faults, its reports must agree with the wire. Then the judge stops all
 * programs, deletes their reports, and starts new programs, which must give the same reports and routes.
 */
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import { conditionsOf, type PlainObject, textAt } from '@clarion/kinds'
import { type Router, readBirdRoutes, type ShownPath } from '@clarion/lab/bgp/routers'
import { epoch } from '@clarion/lab/instruments/epoch'
import type { Host } from '@clarion/lab/network/topology'
import { isInLanPool, type Judge } from './judge.ts'
import { ANNOUNCED, deleteReports, labelOf, listComparable, type Reports, readReports } from './reports.ts'
import { type Rig, startAll, unitsOn } from './rig.ts'
import type { RoutedSite } from './routed-site.ts'

/** A small cluster should be right so long after its last fault. The judge never restarts it earlier. */
export const GOAL_MS = 30_000
/** A busy machine may miss the goal, which the history reports. Only this is a breach. */
const WITHIN_MS = 3 * GOAL_MS
/** The cluster is calm when it looks as it did so long ago. */
const CALM_MS = 5_000
const LOOK_EVERY_MS = 1_000
const STOP_WITHIN_MS = 10_000

interface Parts {
  readonly rig: Rig
  readonly site: RoutedSite
  readonly judge: Judge
  readonly router: Router
}

interface Look {
  readonly at: number
  /** Where the pods, the wire and the reports disagree. */
  readonly breaches: readonly string[]
  /** The reports and routes that a restart must not change. */
  readonly lines: ReadonlySet<string>
}

/** One Service, as the LAN and the router show it. */
interface OnWire {
  readonly service: string
  readonly ip: string
  readonly answering: readonly string[]
  readonly routing: readonly string[]
}

export class RestartJudge {
  readonly #deps: Parts

  constructor(parts: Parts) {
    this.#deps = parts
  }

  /** Returns the milliseconds from the end of the last fault until the cluster was first right. */
  async assertRestartChangesNothing(living: readonly Host[], faultEndedAt: number): Promise<number> {
    const { rig } = this.#deps
    const before = await this.#awaitCalm(living, ({ at }) => at - faultEndedAt >= GOAL_MS)
    await Promise.all(unitsOn(rig, living).map(({ program }) => program.stop(STOP_WITHIN_MS)))
    await deleteReports(rig.stage)
    await startAll(unitsOn(rig, living))
    const after = await this.#awaitCalm(living, ({ lines }) => isDeepStrictEqual(lines, before.lines))
    const breaches = [
      ...before.breaches,
      ...after.breaches.map((breach) => `${breach}, after the restart`),
      ...linesOnlyIn(before, after).map((line) => `RestartRemoves: ${line}`),
      ...linesOnlyIn(after, before).map((line) => `RestartAdds: ${line}`),
    ]
    assert.ok(breaches.length === 0, breaches.join('\n'))
    return before.at - faultEndedAt
  }

  /** Returns the first look that showed the calm state, or the last look if the time is up. */
  async #awaitCalm(living: readonly Host[], suits: (look: Look) => boolean): Promise<Look> {
    const end = performance.now() + WITHIN_MS
    const agreeing: Look[] = []
    for (;;) {
      const look = await this.#look(living)
      if (look.breaches.length === 0) {
        const first = agreeing.find(({ lines }) => isDeepStrictEqual(lines, look.lines))
        if (first !== undefined && look.at - first.at >= CALM_MS && suits(look)) return first
        agreeing.push(look)
      }
      if (look.at > end) return look
      await sleep(LOOK_EVERY_MS)
    }
  }

  async #look(living: readonly Host[]): Promise<Look> {
    const { rig, site, judge, router } = this.#deps
    const began = epoch() // On a busy machine this process reads the LAN's records late.
    const all = await readReports(rig, living)
    const [answers, addresses] = [judge.answers(began), judge.addresses()]
    // Only a new owner deletes the status of a dead node, and a deleted Service has none.
    const counts = (one: PlainObject) =>
      addresses.has(labelOf(one, 'service-name')) || living.some(({ name }) => name === labelOf(one, 'node'))
    const reports = { ...all, l2Statuses: all.l2Statuses.filter(counts) }
    const routes = await readBirdRoutes(router)
    const nodesWith = (isIt: (node: Host) => boolean | undefined) => rig.lan.nodes.filter(isIt).map(({ name }) => name)
    const breaches = [...addresses].flatMap(([service, ip]) => {
      if (ip === undefined) return `NotServed: ${service} has no address`
      const answering = nodesWith(({ mac }) => answers.get(ip)?.has(mac))
      const routing = nodesWith((node) => routes.get(`${ip}/32`)?.some(({ nextHop }) => nextHop === node.ip))
      const serving = nodesWith((node) => living.includes(node) && site.nodesWithPods(service).includes(node))
      const wire = { service, ip, answering, routing }
      return [...compareWithPods(wire, serving), ...compareWithReports(wire, reports, rig.stage.service(service))]
    })
    const isOld = ({ communities }: ShownPath) => !communities.split(' ').includes(site.community)
    for (const [prefix, paths] of routes) if (paths.some(isOld)) breaches.push(`WrongRoutes: ${prefix} lacks ${site.community}`)
    if (!reports.kept.includes(site.community)) breaches.push(`WrongKeptConfiguration: it lacks ${site.community}`)
    breaches.push(...reports.gauges.filter((line) => line.includes('NoMetrics')))
    const onWire = [
      ...[...routes].flatMap(([prefix, paths]) => paths.map((path) => `route ${prefix} ${JSON.stringify(path)}`)),
      ...[...answers.keys()].filter(isInLanPool).map((ip) => `answer for ${ip}`),
    ]
    return { at: performance.now(), breaches, lines: new Set([...listComparable(reports), ...onWire]) }
  }
}

const linesOnlyIn = (one: Look, other: Look): readonly string[] => [...one.lines].filter((line) => !other.lines.has(line))

function* compareWithPods({ service, ip, answering, routing }: OnWire, serving: readonly string[]): Iterable<string> {
  const isAnsweredWell = answering.length === Number(isInLanPool(ip)) && answering.every((node) => serving.includes(node))
  if (!isAnsweredWell) yield `WrongAnswers: ${service} has pods on [${serving}], and is answered by [${answering}]`
  if (!isDeepStrictEqual(routing, serving)) yield `WrongRoutes: ${service} has pods on [${serving}], and routes to [${routing}]`
}

function* compareWithReports(wire: OnWire, reports: Reports, object: PlainObject | undefined): Iterable<string> {
  const { service, ip, answering, routing } = wire
  const byStatus = (statuses: readonly PlainObject[]) =>
    statuses.filter((one) => labelOf(one, 'service-name') === service).map((one) => textAt(one, 'status', 'node') ?? 'no node')
  const byGauge = (protocol: string) =>
    reports.gauges
      .filter((line) => [`"default/${service}"`, `"${protocol}"`, `"${ip}"`].every((label) => line.includes(label)))
      .map((line) => line.replace(/ .*/, ''))
  const { status, message = '' } = conditionsOf(object).find(({ type }) => type === ANNOUNCED) ?? {}
  const pairs = [
    ['WrongL2Status', byStatus(reports.l2Statuses), answering],
    ['WrongL2Gauge', byGauge('layer2'), answering],
    ['WrongBgpStatus', byStatus(reports.bgpStatuses), routing],
    ['WrongBgpGauge', byGauge('bgp'), routing],
    ['WrongCondition', String(message).match(/(?<=node )n\d(?= on )/g) ?? [], answering],
  ] as const
  for (const [breach, reported, seen] of pairs) {
    if (!isDeepStrictEqual(reported.toSorted(), seen)) yield `${breach}: ${service} names [${reported}], and the wire [${seen}]`
  }
  const isAnnounced = answering.length + routing.length > 0
  if (isAnnounced !== (status === 'True')) yield `WrongCondition: ${service} says ${status}: ${message}`
}
