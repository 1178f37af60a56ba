/**
 * Random histories of clusters that draw.ts never draws: forty nodes, 10,000 addresses, and speakers with MetalLB's rule among ours. Soon after
 * each change, exactly one node answers for each address on each side of the LAN.
 */
import { MANY_ADDRESSES, manyAddress } from '@clarion/lab/cluster/many-services'
import { dice } from '@clarion/lab/sim/dice'
import { type Simulation, simulate } from '@clarion/lab/sim/simulate'
import { describe, expect, test } from '@jest/globals'
import { parse } from 'yaml'
import { advertisementYaml, endpointsYaml, gossipSecret, nodeYaml, poolYaml, serviceYaml } from '../sim/manifests.ts'

const SEEDS = process.env.CLARION_LONG ? [1, 2] : [1]
/** A suspicion that nobody confirms lasts for 24 s. */
const LONGEST_GOSSIP_MS = 30_000
const EXCLUDED = { 'node.kubernetes.io/exclude-from-external-load-balancers': '' }

type Fault = 'cable' | 'crash' | 'stop' | 'exclude' | 'split'

interface Trial {
  readonly nodes: number
  readonly addresses: number
  /** They begin in a random order, and then end in a random order. */
  readonly faults: readonly Fault[]
  readonly withinMs: number
  /** These speakers send no heartbeats, and elect by gossip as MetalLB does. Beside them, `withinMs` begins with the verdict of gossip. */
  readonly byGossip?: readonly string[]
}

const FAULTS_AT_SCALE: readonly Fault[] = ['cable', 'crash', 'split']

/** A simulated second of these clusters takes two real ones, so only the long form plays them. */
const AT_SCALE: Readonly<Record<string, Trial>> = {
  'forty nodes': { nodes: 40, addresses: 2, faults: FAULTS_AT_SCALE, withinMs: 1_000 },
  '10,000 addresses': { nodes: 4, addresses: 10_000, faults: FAULTS_AT_SCALE, withinMs: 1_500 },
}

const TRIALS: Readonly<Record<string, Trial>> = {
  ...(process.env.CLARION_LONG ? AT_SCALE : {}),
  'beside MetalLB’s rule': {
    nodes: 5,
    addresses: 20,
    faults: ['crash', 'stop', 'exclude'],
    withinMs: 1_500,
    byGossip: ['n2', 'n5'],
  },
}

function describeServices(count: number): string {
  const objects = [serviceYaml('shop/NAME', { status: ['ADDRESS'] }), endpointsYaml('shop/NAME', ['n1'])]
  const template = objects.map((text) => JSON.stringify(parse(text))).join()
  const items = Array.from({ length: count }, (_, i) => template.replaceAll('NAME', `s${i}`).replace('ADDRESS', manyAddress(i)))
  return `{"apiVersion":"v1","kind":"List","items":[${items.join()}]}`
}

class Cluster {
  readonly sim: Simulation
  readonly #trial: Trial
  readonly #names: readonly string[]
  readonly #faulty = new Set<string>()
  #sides: readonly (readonly string[])[]

  constructor(trial: Trial, seed: number) {
    this.#trial = trial
    this.#names = Array.from({ length: trial.nodes }, (_, i) => `n${i + 1}`)
    this.#sides = [this.#names]
    this.sim = simulate({ nodes: this.#names, seed, askEveryMs: 2 ** 30 })
    const config = [poolYaml('lan', { addresses: [MANY_ADDRESSES] }), advertisementYaml('lan', {}), gossipSecret('A'.repeat(22))]
    this.sim.api.write('config.yaml', config.join('---\n'))
    for (const name of this.#names) this.#label(name, {})
    this.sim.api.write('services.json', describeServices(trial.addresses))
    for (const name of this.#names) this.#start(name)
  }

  listOwners = (): readonly string[] => this.#names.filter((name) => this.#listAnswered(name).length > 0)

  /** Returns the function that ends the fault. */
  begin(fault: Fault, node: string): () => void {
    if (fault === 'split') {
      this.#split([0, 1].map((side) => this.#names.filter((_, i) => i % 2 === side)))
      return () => this.#split([this.#names])
    }
    const [begin, end] = {
      cable: [() => this.sim.pullCable(node), () => this.sim.plugCable(node)] as const,
      crash: [() => this.sim.killSpeaker(node), () => this.#start(node)] as const,
      stop: [() => void this.sim.stopSpeaker(node), () => this.#start(node)] as const,
      exclude: [() => this.#label(node, EXCLUDED), () => this.#label(node, {})] as const,
    }[fault]
    begin()
    this.#faulty.add(node)
    return () => {
      end()
      this.#faulty.delete(node)
    }
  }

  async awaitGossip(): Promise<void> {
    for (let ms = 0; ms < LONGEST_GOSSIP_MS; ms += 100) {
      const running = [...this.sim.nodes.values()].flatMap(({ speaker }) => speaker ?? [])
      if (running.every((speaker) => speaker.members().length === running.length)) return
      await this.sim.after(100)
    }
    throw new Error('gossip has come to no verdict')
  }

  listBreaches(): readonly string[] {
    return this.#sides.flatMap((side) => {
      const wanted = side.every((name) => this.#faulty.has(name)) ? 0 : this.#trial.addresses
      const answers = side.flatMap((name) => this.#listAnswered(name))
      const { size } = new Set(answers)
      return size === wanted && answers.length === wanted
        ? []
        : `${side.join()} give ${answers.length} answers for ${size} addresses`
    })
  }

  #listAnswered(name: string): readonly string[] {
    const node = this.sim.nodes.get(name)
    return node?.isPlugged('eth0') ? [...(node.speaker?.answering().keys() ?? [])] : []
  }

  #split(sides: readonly (readonly string[])[]): void {
    this.#sides = sides
    this.sim.split(...sides)
  }

  #label(name: string, labels: Readonly<Record<string, string>>): void {
    this.sim.api.write(`${name}.yaml`, nodeYaml(name, this.sim.nodes.get(name)?.ip ?? '', labels))
  }

  #start(name: string): void {
    this.sim.startSpeaker(name, true, this.#trial.byGossip?.includes(name) ? ['--fast-failure-detection=false'] : [])
  }
}

describe.each(Object.entries(TRIALS))('%s', (_, trial) => {
  test.each(SEEDS)(
    'seed %i',
    async (seed) => {
      const random = dice(seed)
      const shuffle = <T>(some: readonly T[]): readonly T[] => some.toSorted(() => random() - 0.5)
      const cluster = new Cluster(trial, seed)
      const story: string[] = []
      const breaches: string[] = []
      const judge = async (change: string): Promise<void> => {
        story.push(change)
        if (trial.byGossip !== undefined) await cluster.awaitGossip()
        for (const ms of [trial.withinMs, 500 * random()]) {
          await cluster.sim.after(ms)
          breaches.push(...cluster.listBreaches().map((breach) => `${story.join(', ')}: ${breach}`))
        }
      }
      await cluster.sim.after(1_500)
      await judge('start')
      const ends = new Map<Fault, () => void>()
      for (const fault of shuffle(trial.faults)) {
        const [owner = 'n1'] = shuffle(cluster.listOwners())
        ends.set(fault, cluster.begin(fault, owner))
        await judge(fault === 'split' ? fault : `${fault} ${owner}`)
      }
      for (const [fault, end] of shuffle([...ends])) {
        end()
        await judge(`end ${fault}`)
      }
      expect(breaches).toEqual([])
    },
    600_000,
  )
})
