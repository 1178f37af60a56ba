/**
 * Runs a controller's marker on every node, with the reports of the stage's speakers, and judges its marks. Probes, pods and kubelets follow
 * from the facts. Each Service has a pod on each node with an endpoint, and the first pod is also the only endpoint of a ClusterIP Service.
 */

import { DONE } from '@clarion/cluster'
import type { BackendSlice, MarkingFacts, PodRef, ProbeAnswer } from '@clarion/core'
import { simLog } from '@clarion/lab/sim/log'
import { ipOf } from '@clarion/lab/sim/speaker'
import { Marker } from '../../packages/controller/src/marking/marker.ts'
import { controllerMetrics } from '../../packages/controller/src/metrics.ts'
import { hasPod, hasProcess, reachesApi, servicesOf } from './cluster.ts'
import { Facts } from './history.ts'
import { type Breach, runningNodes } from './judge-answers.ts'
import { gossipAddress, gossipCard, passes } from './network.ts'
import type { Stage, World } from './stages/stage.ts'

const READ_REPORTS_EVERY_MS = 50
const KUBELET_ROUND_MS = 10_000
/** A mark may follow a fault that has just ended. */
const PROBES_LAST_MS = 1_500
/** Speakers have started and know each other by then. */
const CALM_FOR_MS = 5_000
const OBSTACLES = [
  'without-ip',
  'cable-out',
  'uplink-cut',
  'deaf',
  'split',
  'island',
  'filter',
  'tunnel-down',
  'api-away',
  'off-lan',
]

const metrics = controllerMetrics('test')

export class MarkJudge {
  readonly #stage: Stage
  readonly #worlds: (World & { readonly since: number })[] = []
  readonly #reports = new Map<string, readonly string[]>()
  /** The node of each pod that is marked now. */
  readonly #marked = new Map<string, string>()
  /** The kubelets of these nodes have undone a mark while a report stood. */
  readonly #refuted = new Set<string>()
  readonly #listeners: (() => void)[] = []
  readonly #breaches: Breach[] = []
  /** Every pod that was ever marked, in order. */
  readonly marks: string[] = []

  constructor(stage: Stage, { nodes }: Facts) {
    this.#stage = stage
    for (const node of nodes) this.#startMarker(node)
    this.#repeat(READ_REPORTS_EVERY_MS, () => this.#readReports())
    this.#repeat(KUBELET_ROUND_MS, () => this.#restorePods())
  }

  note(world: World): void {
    this.#worlds.push({ ...world, since: this.#stage.clock.now() })
    this.#notify()
  }

  /** Call it when the world has settled. */
  judge(): readonly Breach[] {
    return [...this.#breaches, ...this.#judgeDeath()]
  }

  /** If one node of a sound cluster loses power, no Service with policy Cluster keeps a ready pod there, except for the primary. */
  #judgeDeath(): readonly Breach[] {
    const [before, now] = [this.#worlds.at(-2), this.#worlds.at(-1)]
    if (before === undefined || now === undefined || now.since - before.since < CALM_FOR_MS) return []
    const [dead] = now.facts.all('power-off').flat()
    if (dead === undefined || this.#refuted.has(dead) || !isSound(before, 0) || !isSound(now, 1)) return []
    const { slices, services } = this.#readFacts()
    const primary = slices.get('primary')?.backends[0]
    return [...slices.values()]
      .filter(({ service }) => services.get(service)?.onlyLocalEndpoints === false)
      .filter(({ backends }) => backends.some((one) => one.node === dead && one.isReady && one !== primary))
      .map(({ service }) => ({ kind: 'NotMarked', text: `${dead} is dead, and its pod of ${service} is ready` }))
  }

  #judgeMark(controller: string, { name }: PodRef): void {
    const node = name.split('@')[1] ?? ''
    if (this.#marked.has(name)) return
    this.#marked.set(name, node)
    this.marks.push(name)
    const from = this.#stage.clock.now() - PROBES_LAST_MS
    const recent = this.#worlds.filter((_, i) => (this.#worlds[i + 1]?.since ?? Infinity) > from)
    const isCutOff = ({ facts }: World) =>
      !connects(facts, controller, node) && facts.nodes.filter((other) => connects(facts, controller, other)).length >= 2
    const text = `the controller on ${controller} has marked ${name}`
    if (!recent.some(isCutOff)) this.#breaches.push({ kind: 'WrongMark', text })
    for (const { service, backends } of this.#readFacts().slices.values()) {
      const wasLast = backends.some(({ pod }) => pod?.name === name) && !backends.some(({ isReady }) => isReady)
      if (wasLast) this.#breaches.push({ kind: 'LastEndpointMarked', text: `${text}, the last endpoint of ${service}` })
    }
    this.#notify()
  }

  get #world(): World {
    return this.#worlds.at(-1) ?? { facts: new Facts(), speakers: new Map() }
  }

  #startMarker(node: string): Marker {
    const { clock, trace } = this.#stage
    return new Marker({
      lbClass: undefined,
      namespaces: [],
      clusterIpNamespaces: [],
      clock,
      metrics,
      log: simLog(node, clock.now, ({ msg, fields }) => trace?.(node, `controller: ${msg} ${JSON.stringify(fields)}`)),
      probe: (ip, _, withinMs) => this.#probe(node, ip, withinMs),
      port: {
        facts: () => ({ ...this.#readFacts(), isStale: !usesApi(this.#world.facts, node) }),
        open: (onChange) => this.#listeners.push(onChange),
        listWorkloads: async () => ({ workloads: [] }),
        mark: async (pod) => {
          this.#judgeMark(node, pod)
          return DONE
        },
        close() {},
      },
    })
  }

  async #probe(from: string, ip: string, withinMs: number): Promise<ProbeAnswer> {
    const { facts, speakers } = this.#world
    const to = facts.nodes.find((node) => gossipAddress(facts, node) === ip) ?? ''
    if (connects(facts, from, to)) return hasProcess(speakers.get(to)) ? 'accepted' : 'refused'
    return new Promise((resolve) => this.#stage.clock.after(withinMs, () => resolve('silent')))
  }

  #readFacts(): Omit<MarkingFacts, 'isStale'> {
    const { facts } = this.#world
    const services = servicesOf(facts)
    const slices = services.map(({ name, key, endpoints }): BackendSlice => {
      const backends = endpoints.map((node) => {
        const uid = `${name}@${node}`
        return { node, pod: { namespace: 'shop', name: uid, uid }, isReady: !this.#marked.has(uid) }
      })
      return { service: key, ports: ['IPv4/'], backends }
    })
    const primary = { service: 'primary', ports: ['IPv4/'], backends: slices[0]?.backends.slice(0, 1) ?? [] }
    const withPod = facts.nodes.filter((node) => hasPod(facts, node))
    return {
      reports: this.#reports,
      nodes: new Map(),
      applicationServices: new Map(),
      speakers: new Map(withPod.map((node) => [node, { node, ip: ipOf(gossipAddress(facts, node)) }])),
      services: new Map(
        services.map(({ key, isLocal }) => [
          key,
          { isLoadBalancer: true, loadBalancerClass: undefined, onlyLocalEndpoints: isLocal },
        ]),
      ),
      slices: new Map([...slices, primary].map((slice) => [slice.service, slice])),
    }
  }

  /** The report of a node stays as it is while the node is dead, or its API server is away. */
  #readReports(): void {
    const { facts } = this.#world
    for (const node of facts.nodes.filter((one) => usesApi(facts, one))) {
      const lost = this.#stage.readLostNodes(node)
      if (lost.join() !== this.#reports.get(node)?.join()) this.#notify()
      this.#reports.set(node, lost)
    }
  }

  #restorePods(): void {
    for (const [pod, node] of this.#marked) {
      if (!usesApi(this.#world.facts, node)) continue
      this.#marked.delete(pod)
      if (this.#reports.values().some((lost) => lost.includes(node))) this.#refuted.add(node)
      this.#notify()
    }
  }

  #notify(): void {
    for (const listener of this.#listeners) listener()
  }

  #repeat(ms: number, run: () => void): void {
    this.#stage.clock.after(ms, () => {
      run()
      this.#repeat(ms, run)
    })
  }
}

const usesApi = (facts: Facts, node: string): boolean => !facts.has('power-off', node) && reachesApi(facts, node)

function connects(facts: Facts, from: string, to: string): boolean {
  const [a, b] = [gossipCard(facts, from), gossipCard(facts, to)]
  return from === to ? !facts.has('power-off', to) : passes(facts, a, b, 'gossip') && passes(facts, b, a, 'gossip')
}

/** The cluster has three nodes or more, a working network, and a running speaker on all nodes but `missing`. */
function isSound(world: World, missing: number): boolean {
  const { facts } = world
  const isClear = !facts.has('isolated-ports') && OBSTACLES.every((kind) => facts.all(kind).length === 0)
  const hasPods = facts.nodes.length >= 3 && facts.nodes.every((node) => hasPod(facts, node))
  return isClear && hasPods && runningNodes(world).length === facts.nodes.length - missing
}
