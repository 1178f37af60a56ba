/** Random histories: possible events of speakers, cables, switches and facts. */
import type { Port, SimulatedLan } from './lan.ts'
import { pair } from './lan.ts'
import type { FailoverWorld, SpeakerKind, WorldOptions } from './world.ts'
import { FailoverWorld as NewWorld } from './world.ts'

type Change = (world: FailoverWorld) => void

const anyPort = (world: FailoverWorld): Port => world.pick(world.pick(world.lans).ports)

/** The switch listens and learns before it forwards anything. */
function learn(world: FailoverWorld, port: Port): void {
  port.openAt = world.now + 2_000 + world.below(28_000)
  world.after(port.openAt - world.now, () => world.changed())
}

const nothing: Change = () => {}
const cable: Change = (world) => {
  const port = anyPort(world)
  port.cable = !port.cable
  if (port.cable && world.random() < 0.3) learn(world, port)
}
const splitLan = (world: FailoverWorld): SimulatedLan => {
  const lan = world.pick(world.lans)
  lan.isSplit = !lan.isSplit
  lan.leaks = false
  for (const port of lan.ports) port.side = world.below(2) === 0 ? 0 : 1
  return lan
}
const split: Change = (world) => void splitLan(world)
const leak: Change = (world) => {
  const lan = splitLan(world)
  lan.leaks = lan.isSplit
}
const oneWay: Change = (world) => {
  const port = anyPort(world)
  const isDeaf = world.random() < 0.5
  const isWhole = !port.deaf && !port.mute
  port.deaf = isWhole && isDeaf
  port.mute = isWhole && !isDeaf
}
const crash: Change = (world) => {
  const machine = world.pick(world.machines)
  if (!machine.isUp) return machine.start()
  machine.kill()
  if (world.random() < 0.5) world.after(2_000, () => machine.isUp || machine.start())
}
/** It is back after two seconds. */
const restart: Change = (world) => {
  const machine = world.pick(world.machines)
  machine.kill()
  world.after(2_000, () => machine.isUp || machine.start())
}
const stop: Change = (world) => {
  const machine = world.pick(world.machines)
  if (!machine.isUp) machine.start()
  else if (!machine.isLeaving) machine.stop()
}
const pause: Change = (world) => world.pick(world.machines).pause(100 * 300 ** world.random())
/** Their host is suspended: nodes of a test cluster are often VMs on one machine. */
const pauseAll: Change = (world) => {
  const ms = 200 + world.below(1_700) // over before the next change
  for (const machine of world.machines) machine.pause(ms + world.below(60))
}
const facts: Change = (world) => world.changeFacts(0.6)
const blind: Change = (world) => {
  const machine = world.pick(world.machines)
  machine.isBlind = !machine.isBlind
  if (!machine.isBlind) machine.hearsFactsAt = world.now
}
const relist: Change = (world) => {
  for (const machine of world.machines)
    if (machine.isUp && !machine.isBlind && machine.hearsFactsAt === Number.POSITIVE_INFINITY && world.random() < 0.3)
      machine.list()
}
const reboot: Change = (world) => {
  for (const port of world.pick(world.lans).ports) {
    port.cable = false
    world.after(5_000 + world.below(10_000), () => {
      port.cable = true
      if (world.random() < 0.7) learn(world, port)
      world.changed()
    })
  }
  world.changed()
  world.run(15_000)
}
/** The whole switch is away for ten seconds, and its ports come back one by one. */
const switchAway: Change = (world) => {
  const { ports } = world.pick(world.lans)
  for (const port of ports) port.cable = false
  world.changed()
  world.run(10_000)
  for (const port of ports.toSorted(() => world.random() - 0.5)) {
    port.cable = true
    world.changed()
    world.run(200)
  }
}
const flap: Change = (world) => {
  const port = anyPort(world)
  const halfMs = 100 + world.below(1_500)
  for (let i = 0; i < 20; i++) {
    port.cable = !port.cable
    world.changed()
    world.run(halfMs)
  }
}
const power: Change = (world) => {
  for (const machine of world.machines) machine.kill()
  world.run(1_000)
  for (const { ports } of world.lans) for (const port of ports) if (world.random() < 0.3) learn(world, port)
  for (const machine of world.machines) machine.start(300 + world.below(2_000))
}
/** Two nodes do not hear each other; all others hear both. */
const deafPair: Change = (world) => {
  const lan = world.pick(world.lans)
  const had = lan.apart.size > 0
  lan.apart.clear()
  const [a, b] = [world.below(world.machines.length), world.below(world.machines.length)]
  if (!had && a !== b) lan.apart.add(pair(a, b))
}
const update: Change = (world) => {
  const kind = world.machines[0]?.kind === 'heartbeats' ? 'gossip-only' : 'heartbeats'
  const isDead = world.machines.length > 2 && world.random() < 0.3 ? world.pick(world.machines) : undefined
  if (isDead?.isUp) isDead.stop()
  if (isDead !== undefined) world.run(3_000)
  for (const machine of world.machines) {
    if (machine.isUp) machine.stop()
    world.run(2_500)
    machine.kind = kind
    if (machine !== isDead) machine.start()
    world.run(3_000)
  }
  isDead?.start()
}

const CHANGES = {
  nothing,
  cable,
  split,
  leak,
  oneWay,
  crash,
  restart,
  stop,
  pause,
  pauseAll,
  facts,
  blind,
  relist,
  reboot,
  switchAway,
  flap,
  power,
  deafPair,
  update,
}

export interface Trial {
  readonly changes: readonly (keyof typeof CHANGES)[]
  readonly restMs?: number
  /** How long a client may send to a node that does not answer, although another does. */
  readonly misledMs?: number
  /** One history counts as so many. A long kind is played less often, and a kind whose faults show rarely more often. */
  readonly weight?: number
  readonly mostMoves?: number
  readonly options?: Partial<WorldOptions>
}

const mixed = (node: number): SpeakerKind =>
  (['heartbeats', 'metallb', 'heartbeats', 'heartbeats', 'gossip-only'] as const)[node % 5] ?? 'metallb'
/** Gossip needs 5 to 7 s to notice a death, and there is no other sign beside speakers without heartbeats. */
const beside = { restMs: 12_000, options: { kindOf: mixed, missing: 0, graceMs: 8_500, isCompared: false } }
const intervals = (node: number): number => [100, 200, 50, 100][node % 4] ?? 100

export const TRIALS: Readonly<Record<string, Trial>> = {
  'no change, 5 % loss': { changes: ['nothing'], options: { loss: 0.05 } },
  cables: { changes: ['cable'] },
  'cables, 5 % loss': { changes: ['cable'], options: { loss: 0.05 } },
  'a flapping cable': { changes: ['flap'], options: { returnAfterMs: 90_000 } },
  'a switch reboots': { changes: ['reboot'] },
  'a switch is away': { changes: ['switchAway'], mostMoves: 0, options: { lans: 1, returnAfterMs: 1_000_000 } },
  partitions: { changes: ['split'] },
  'one-way partitions': { changes: ['leak', 'split'] },
  'one-way ports': { changes: ['oneWay'] },
  'crashes and stops': { changes: ['crash', 'stop'] },
  pauses: { changes: ['pause'] },
  'all nodes pause together': { changes: ['pauseAll'], mostMoves: 0, options: { lans: 1, returnAfterMs: 1_000_000 } },
  'power cuts': { changes: ['power'] },
  'facts, stale views': { changes: ['facts', 'facts', 'blind', 'relist'] },
  'two links on one LAN': { changes: ['cable', 'crash', 'stop'], options: { doubled: 0.5 } },
  'two members deaf to each other': {
    changes: ['deafPair', 'restart', 'facts'],
    options: { nodes: 4, missing: 0, isCompared: false },
    weight: 0.25,
  },
  'different intervals': { changes: ['cable', 'crash', 'split'], options: { intervalOf: intervals, graceMs: 1_700 } },
  '10,000 addresses': {
    changes: ['cable', 'crash', 'split'],
    weight: 50,
    options: { nodes: 3, lans: 1, addresses: 10_000, isCompared: false, graceMs: 1_500 },
  },
  'forty nodes': {
    changes: ['cable', 'crash', 'split'],
    weight: 20,
    options: { nodes: 40, lans: 1, isCompared: false },
  },
  'all of these, 2 % loss': {
    changes: ['cable', 'split', 'oneWay', 'crash', 'stop', 'pause', 'facts', 'blind', 'relist'],
    options: { loss: 0.02, doubled: 0.1 },
  },
  'a rolling update': { changes: ['update'], options: { kindOf: () => 'gossip-only', missing: 0, isCompared: false } },
  'beside MetalLB': { changes: ['crash', 'stop', 'facts'], ...beside },
  'MetalLB alone': { changes: ['crash', 'stop', 'facts'], ...beside, options: { ...beside.options, kindOf: () => 'metallb' } },
}

/** Ten changes, 2 to 5 s apart. */
export function playHistory({ changes, restMs, options }: Trial, seed: number): FailoverWorld {
  const world = new NewWorld(seed, {
    nodes: 2 + (seed % 5 === 0 ? seed % 9 : seed % 4),
    lans: 1 + (Math.floor(seed / 4) % 2),
    addresses: 2,
    loss: 0,
    returnAfterMs: 8_000,
    missing: 0.25,
    doubled: 0,
    isCompared: true,
    graceMs: 1_000,
    kindOf: () => 'heartbeats',
    intervalOf: () => 100,
    ...options,
  })
  world.run(restMs ?? 3_000)
  world.moves = 0 // New addresses are corrected at once.
  for (let i = 0; i < 10; i++) {
    const change = world.pick(changes)
    world.log(`-- ${change}`)
    CHANGES[change](world)
    world.changed()
    world.run((restMs ?? 2_000) + world.below(3_000))
  }
  return world
}
