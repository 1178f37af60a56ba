/**
 * The whole of Clarion in one process, without real time: the controller's real loop, the real announcers, reporter, fast paths, gossip and
 * responders, on a virtual clock, a switch in memory, a gossip network in memory and a folder of manifests in memory, with faults, and a
 * client that receives every ARP frame.
 *
 * It imitates no kernel and no scheduler: packets take a millisecond, computing takes no time, main thread and worker are one, and every
 * program sees a change of the cluster at once. Its times are those of the protocols alone. A partition here divides the gossip and leaves
 * the LAN whole, which is the worse case: clients hear both sides.
 */
import type { ControllerMetrics } from '@clarion/controller'
import type { Decision, Effect, ServiceKey } from '@clarion/core'
import { type Ip, type Mac, parseMac } from '@clarion/inet'
import type { Link, MemoryPort } from '@clarion/link'
import { memoryHost, memoryLan } from '@clarion/link/net'
import type { SpeakerMetrics } from '@clarion/speaker'
import { memoryNetwork, memoryTransport, type VirtualClock, virtualClock } from 'memberlist-ts'
import { linkOf, type SimClient, simClient } from './client.ts'
import { type SimController, startController } from './controller.ts'
import { dice } from './dice.ts'
import { type SimFolder, simFolder } from './folder.ts'
import { leash } from './leash.ts'
import { type SimLine, simLog } from './log.ts'
import { ipOf, type SimSpeaker, startSpeaker } from './speaker.ts'

export interface SimulationOptions {
  /** Names of the nodes; their speakers do not run yet. */
  readonly nodes: readonly string[]
  /** Names of the LANs, each the name of a link of every node as well. Default: eth0. Gossip runs over the first. */
  readonly lans?: readonly string[]
  /** Names of further links of every node, without a LAN: an overlay's device, which always has a carrier. */
  readonly overlays?: readonly string[]
  readonly seed?: number
  readonly lbClass?: string | undefined
  /** False switches the heartbeats off, and MetalLB's rule decides. */
  readonly heartbeats?: boolean
  /** Further flags of the speakers. */
  readonly args?: readonly string[]
  /** How often the client sends requests for each address. Default: 100 ms. */
  readonly askEveryMs?: number
  /** Of real time, in milliseconds: the client's records then have the computing time of each answer. */
  readonly stopwatch?: () => number
  readonly onLine?: (line: SimLine) => void
  /** Each timer of a speaker is so late. */
  readonly lateMs?: number
  /** The programs report here. A test that reads all of their metrics needs its own. */
  readonly metrics?: { readonly controller: ControllerMetrics; readonly speakers: ReadonlyMap<string, SpeakerMetrics> }
}

export interface SimNode {
  readonly name: string
  readonly ip: Ip
  /** On each LAN. */
  readonly macs: ReadonlyMap<string, Mac>
  /** undefined: none runs. */
  readonly speaker: SimSpeaker | undefined
  /** Whether a cable is in. */
  isPlugged(lan: string): boolean
}

export interface Simulation {
  readonly clock: VirtualClock
  readonly folder: SimFolder
  readonly nodes: ReadonlyMap<string, SimNode>
  readonly client: SimClient
  /** The programs' log lines so far. */
  readonly lines: readonly SimLine[]
  /** The node that has this MAC. */
  nodeOf(mac: string): string | undefined
  /** The present addresses of Services. */
  addresses(): readonly Ip[]
  decisions(): ReadonlyMap<ServiceKey, Decision>
  /** Brings the controller's gauges up to date, as a scrape does. */
  setGauges(): void
  startController(): void
  /** Like a crash: at once. */
  stopController(): void
  /** The controller dies when it is about to do an effect of this kind, without doing it. */
  controllerDiesBefore(effect: Effect['do']): void
  /** `survives` sees each effect of every controller before it is done. If it returns false, the controller dies instead. */
  beforeEachEffect(survives: (effect: Effect) => boolean): void
  /** Default: with gossip. `ownArgs` replace the flags of the simulation. */
  startSpeaker(node: string, gossips?: boolean, ownArgs?: readonly string[]): void
  /** SIGTERM. Resolves when it has ended, which needs an advancing clock. */
  stopSpeaker(node: string): Promise<void>
  /** SIGKILL. */
  killSpeaker(node: string): void
  /** All cables of a node, or the one on this LAN. */
  pullCable(node: string, lan?: string): void
  plugCable(node: string, lan?: string): void
  /** Frames of speakers, gossip among them, pass only within the groups; the client receives all of them. */
  split(...groups: readonly (readonly string[])[]): void
  /** Gossip passes only within the groups. */
  partition(...groups: readonly (readonly string[])[]): void
  heal(): void
  after(ms: number): Promise<void>
}

const CLIENT = { ip: '192.0.2.250', mac: '02:00:00:00:00:fe' }

export function simulate({
  nodes: names,
  lans: lanNames = ['eth0'],
  overlays = [],
  seed = 1,
  lbClass,
  heartbeats = true,
  args = [],
  askEveryMs = 100,
  stopwatch,
  onLine = () => {},
  lateMs = 0,
  metrics,
}: SimulationOptions): Simulation {
  const clock = virtualClock()
  const random = dice(seed)
  const folder = simFolder(clock)
  const classArgs = lbClass ? ['--lb-class', lbClass] : []
  const network = memoryNetwork({ clock, random })
  const isCut = (from: Link, to: Link) => {
    const [a, b] = [nodeOf(from.mac), nodeOf(to.mac)]
    return a !== undefined && b !== undefined && isSplit && !isTogether(a, b)
  }
  const lans = new Map(lanNames.map((name) => [name, memoryLan(clock, (from, to) => !isCut(from, to))]))
  const lines: SimLine[] = []
  const log = (program: string) =>
    simLog(program, clock.now, (line) => {
      lines.push(line)
      onLine(line)
    })
  const addresses = () => [...new Set(Array.from(folder.facts.services.values(), (service) => service.ips).flat())].sort()
  const client = simClient({ lans, mac: macOf(CLIENT.mac), ip: CLIENT.ip, clock, everyMs: askEveryMs, addresses, stopwatch })

  const nodes = new Map(names.map((name, i) => [name, makeNode(name, i)]))
  let groups: readonly ReadonlySet<string>[] = []
  let isSplit = false
  const isTogether = (a: string, b: string) => groups.length === 0 || groups.some((group) => group.has(a) && group.has(b))
  const nodeOf = (mac: string) => [...nodes.values()].find(({ macs }) => [...macs.values()].some((own) => own === mac))?.name
  let controller: SimController | undefined
  let survives: (effect: Effect) => boolean = () => true
  let deathBefore: Effect['do'] | undefined

  function makeNode(name: string, i: number) {
    const ip = ipOf(`10.0.0.${i + 1}`)
    const ports = new Map<string, MemoryPort>()
    for (const [j, [lan, { attach }]] of [...lans].entries()) {
      const mac = macOf(`02:00:00:00:0${j}:${(i + 1).toString(16).padStart(2, '0')}`)
      ports.set(lan, attach({ ...linkOf(2 + j, lan, mac), addresses: j === 0 ? [{ ip, prefixLength: 24 }] : [] }))
    }
    const alwaysUp = overlays.map((overlay, j) => {
      const mac = macOf(`02:00:00:00:f${j}:${(i + 1).toString(16).padStart(2, '0')}`)
      return memoryLan(clock).attach(linkOf(2 + lanNames.length + j, overlay, mac))
    })
    const speaker: SimSpeaker | undefined = undefined
    return {
      name,
      ip,
      macs: new Map(Array.from(ports, ([lan, port]) => [lan, port.link.mac])),
      ports,
      alwaysUp,
      speaker: speaker as SimSpeaker | undefined,
      isPlugged: (lan: string) => ports.get(lan)?.link.carrier === true,
    }
  }

  const nodeNamed = (name: string) => {
    const node = nodes.get(name)
    if (node === undefined) throw new Error(`there is no node ${name}; there are ${[...nodes.keys()].join(', ')}`)
    return node
  }

  const portsOf = (name: string, lan: string | undefined): readonly MemoryPort[] => {
    const { ports } = nodeNamed(name)
    const some = [...ports].filter(([of]) => lan === undefined || of === lan).map(([, port]) => port)
    if (some.length === 0) throw new Error(`${name} has no link ${lan}; it has ${[...ports.keys()].join(', ')}`)
    return some
  }

  /** Gossip passes between two nodes if their first cables are in and they are in the same group. */
  const wireGossip = () => {
    const [first = ''] = lanNames
    const all = [...nodes.values()]
    for (const [i, a] of all.entries()) {
      for (const b of all.slice(i + 1)) {
        if (a.isPlugged(first) && b.isPlugged(first) && isTogether(a.name, b.name)) network.heal(a.ip, b.ip)
        else network.cut(a.ip, b.ip)
      }
    }
  }

  const runningSpeaker = (name: string): SimSpeaker => {
    const { speaker } = nodeNamed(name)
    if (speaker === undefined) throw new Error(`no speaker runs on ${name}`)
    return speaker
  }

  const stopController = () => {
    controller?.stop()
    controller = undefined
  }

  return {
    clock,
    folder,
    nodes,
    client,
    lines,
    nodeOf,
    addresses,
    decisions: () => controller?.decisions() ?? new Map(),
    setGauges: () => controller?.setGauges(),
    startController() {
      stopController()
      const own = leash(clock)
      const cluster = folder.open('controller', own, (effect) => {
        if (survives(effect) && effect.do !== deathBefore) return true
        deathBefore = undefined
        stopController()
        return false
      })
      controller = startController({
        cluster,
        args: classArgs,
        clock: own,
        random,
        log: log('controller'),
        metrics: metrics?.controller,
      })
    },
    stopController,
    beforeEachEffect(judge) {
      survives = judge
    },
    controllerDiesBefore(effect) {
      deathBefore = effect
    },
    startSpeaker(name, gossips = true, ownArgs = args) {
      const node = nodeNamed(name)
      if (node.speaker !== undefined) throw new Error(`a speaker runs on ${name} already`)
      const own = leash(clock, () => lateMs)
      const cluster = folder.open(`speaker-${name}`, own)
      const host = memoryHost([...node.ports.values(), ...node.alwaysUp])
      const transport = memoryTransport(network)
      node.speaker = startSpeaker({
        node: name,
        ip: node.ip,
        gossips,
        args: [...ownArgs, ...(heartbeats ? [] : ['--fast-failure-detection=false']), ...classArgs],
        cluster,
        host,
        transport,
        clock: own,
        random,
        log: log(`speaker ${name}`),
        metrics: metrics?.speakers.get(name),
      })
    },
    async stopSpeaker(name) {
      const speaker = runningSpeaker(name)
      await speaker.leave()
      speaker.kill() // the process is gone, and its timers with it
      nodeNamed(name).speaker = undefined
    },
    killSpeaker(name) {
      runningSpeaker(name).kill()
      nodeNamed(name).speaker = undefined
    },
    pullCable(name, lan) {
      for (const port of portsOf(name, lan)) port.cut()
      wireGossip()
    },
    plugCable(name, lan) {
      for (const port of portsOf(name, lan)) port.heal()
      wireGossip()
    },
    split(...sides) {
      isSplit = true
      groups = sides.map((side) => new Set(side))
      wireGossip()
    },
    partition(...sides) {
      groups = sides.map((side) => new Set(side))
      wireGossip()
    },
    heal() {
      isSplit = false
      groups = []
      wireGossip()
    },
    after: (ms) => clock.pass(ms),
  }
}

function macOf(text: string): Mac {
  const mac = parseMac(text)
  if (mac === undefined) throw new RangeError(`no MAC: ${text}`)
  return mac
}
