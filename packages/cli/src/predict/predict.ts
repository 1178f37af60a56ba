/**
 * Predicts where the controller ends after some edits. The prediction is for edits that arrive together. In a cluster they arrive one by
 * one, and the writes for different Services overtake each other. So other orders are tried too, and their results are noted.
 */
import { isDeepStrictEqual } from 'node:util'
import { type Decision, findUnmatched, isSameSet, type ServiceKey, type Unmatched } from '@clarion/core'
import { sha256 } from '@clarion/diagnosis'
import type { Ip } from '@clarion/inet'
import { copyObjects, type Edit, type Ending, type Scene, Simulation } from './simulation.ts'

export interface Prediction extends Ending {
  /** If a release is held, this is the ending after its confirmation. */
  readonly confirmed: Ending | undefined
  /** For each Service whose result depends on the order: its addresses in other orders. */
  readonly alternatives: ReadonlyMap<ServiceKey, readonly (readonly Ip[])[]>
  /** No release is held, but another order holds a Service that has an address today. */
  readonly mayBeHeld: boolean
  /** The reservations and quotas that the edits leave without their pool. */
  readonly unmatched: readonly Unmatched[]
}

const ORDERS_OF_ONE_EDIT = 12
const MAX_ORDERS = 200
const FEWEST_ORDERS = 2
/** Large clusters get fewer orders: this bounds the product of orders and Services. */
const MAX_SIMULATED_SERVICES = 10_000
/** Many edits arrive in at most so many groups, because a group may make the controller look at every Service. */
const MAX_GROUPS = 8

export function predict(scene: Scene, maxOrders = MAX_ORDERS): Prediction {
  const edits = findEdits(scene)
  const { simulation, standing, ending } = simulateReportedOrder(scene, edits)
  if (ending.releaseHold !== undefined) simulation.confirmRelease()
  const confirmed = ending.releaseHold && simulateGroups(simulation, [])
  const alternatives = new Map<ServiceKey, (readonly Ip[])[]>()
  const hasAddress = (key: ServiceKey): boolean => Boolean(scene.before.services.get(key)?.ips.length)
  let mayBeHeld = false
  for (const other of edits.length === 0 ? [] : simulateOtherOrders(scene, edits).take(maxOrders)) {
    mayBeHeld ||= ending.releaseHold === undefined && other.releaseHold?.lost.keys().some(hasAddress) === true
    for (const [key, decision] of other.decisions) {
      const ips = addressesOf(decision)
      const known = alternatives.get(key) ?? []
      const isKnown = [addressesOf(ending.decisions.get(key)), ...known].some((alternative) => isSameSet(alternative, ips))
      if (!isKnown) alternatives.set(key, [...known, ips])
    }
  }
  const unmatched = findUnmatched(ending.index).filter((entry) => !standing.some((old) => isDeepStrictEqual(old, entry)))
  return { ...ending, confirmed, alternatives, mayBeHeld, unmatched }
}

interface Simulated {
  readonly simulation: Simulation
  /** The reservations and quotas that had no pool before the edits. */
  readonly standing: readonly Unmatched[]
  readonly ending: Ending
}

/**
 * An operator relies on a predicted hold. But edited Services can give up their addresses and leave too few for it, if they arrive first or
 * right after a new pool that they request. Then the prediction is for that order, in which the others lose their addresses.
 */
function simulateReportedOrder(scene: Scene, edits: readonly Edit[]): Simulated {
  const simulate = (...groups: readonly (readonly Edit[])[]): Simulated => {
    const simulation = new Simulation(scene)
    return { simulation, standing: findUnmatched(simulation.index), ending: simulateGroups(simulation, groups) }
  }
  const together = simulate(edits)
  const isOfHeldService = ({ name }: Edit) => together.ending.releaseHold?.lost.has(name)
  const { held, others = [] } = Object.groupBy(edits, (edit) => (isOfHeldService(edit) ? 'held' : 'others'))
  if (held === undefined) return together
  const ownersFirst = simulate(held, others)
  if (ownersFirst.ending.releaseHold === undefined) return ownersFirst
  const existing = copyObjects(scene.before)
  const { added = [], rest = [] } = Object.groupBy(others, ({ kind, name }) => (existing[kind].has(name) ? 'rest' : 'added'))
  const afterAdditions = added.length === 0 ? together : simulate(added, held, rest)
  return afterAdditions.ending.releaseHold === undefined ? afterAdditions : together
}

export const addressesOf = (decision: Decision | undefined): readonly Ip[] => (decision && 'ips' in decision ? decision.ips : [])

export function findEdits({ before, after }: Scene): readonly Edit[] {
  const [old, edited] = [copyObjects(before), copyObjects(after)]
  return (['namespaces', 'pools', 'quotas', 'reservations', 'services'] as const).flatMap((kind) =>
    [...new Set([...edited[kind].keys(), ...old[kind].keys()])]
      .filter((name) => !isDeepStrictEqual(withoutHistory(old[kind].get(name)), withoutHistory(edited[kind].get(name))))
      .map((name) => ({ kind, name })),
  )
}

/** A manifest that is applied already differs from its object only in these fields. */
function withoutHistory(object: object | undefined): object | undefined {
  return object === undefined || object instanceof Map
    ? object
    : { ...object, created: 0, generation: 0, statusWriter: '', otherWriter: '' }
}

function* simulateOtherOrders(scene: Scene, edits: readonly Edit[]): Generator<Ending> {
  yield simulateGroups(new Simulation(scene), splitEdits(edits))
  yield simulateGroups(new Simulation(scene), splitEdits(edits.toReversed()))
  const orders = Math.min(ORDERS_OF_ONE_EDIT * edits.length ** 2, MAX_SIMULATED_SERVICES / scene.after.services.size)
  for (let seed = FEWEST_ORDERS; seed < orders; seed++) yield simulateAtRandom(scene, edits, seededRandom(seed))
}

function splitEdits(edits: readonly Edit[]): readonly (readonly Edit[])[] {
  return [...Map.groupBy(edits, (_, i) => Math.floor((i * MAX_GROUPS) / edits.length)).values()]
}

/** The controller finishes each group of edits before the next one arrives, and its writes are done in turns. */
export function simulateGroups(simulation: Simulation, groups: readonly (readonly Edit[])[]): Ending {
  const write = () => {
    for (const key of simulation.writers) simulation.writeNext(key)
  }
  for (const group of groups) {
    simulation.applyEdits(group)
    simulation.chooseReserved()
    simulation.settle(write)
  }
  return simulation.finish(write)
}

/** Edits arrive in any order and at any moment, and the writes of each Service have their own pace. */
function simulateAtRandom(scene: Scene, edits: readonly Edit[], random: () => number): Ending {
  const simulation = new Simulation(scene)
  const write = () => {
    const writesInARow = 1 + Math.floor(random() * 4)
    for (const key of shuffle(simulation.writers, random).filter((_, i) => i === 0 || random() < 0.5))
      for (let i = 0; i < writesInARow; i++) simulation.writeNext(key)
  }
  const haste = random()
  let created = scene.now
  for (const group of splitEdits(shuffle(edits, random))) {
    created += Math.round(random()) // objects that are created within a second have the same age
    simulation.applyEdits(group, created)
    if (group.some(({ kind }) => kind === 'reservations')) simulation.chooseReserved()
    if (random() > haste) simulation.settle(write)
    else
      while (random() < 0.4) {
        simulation.planMarked()
        write()
      }
  }
  return simulation.finish(write)
}

function shuffle<T>(items: readonly T[], random: () => number): readonly T[] {
  return items
    .map((item) => ({ item, place: random() }))
    .sort((a, b) => a.place - b.place)
    .map(({ item }) => item)
}

/** A Lehmer generator: the same input always gives the same plan. */
function seededRandom(seed: number): () => number {
  const modulus = 2 ** 31 - 1
  let state = Number.parseInt(sha256(String(seed)).slice(0, 7), 16) + 1
  return () => {
    state = (state * 48_271) % modulus
    return state / modulus
  }
}
