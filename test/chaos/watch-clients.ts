/** Feeds the meter of score.ts from a stage. The facts say which cards could serve, and the stage says which of them would answer. */
import { mayAnswer, servicesOf } from './cluster.ts'
import { type Card, CLIENTS, cardsOf, hostCard, passes } from './network.ts'
import type { Meter, Sample } from './score.ts'
import type { Stage, World } from './stages/stage.ts'

const SAMPLE_EVERY_MS = 50

interface Watched extends Pick<Sample, 'serving' | 'isServable'> {
  readonly client: string
  readonly address: string
  /** The cards of running speakers that exchange frames with the client. */
  readonly cards: readonly Card[]
}

/** It samples until the stage ends. */
export class ClientWatch {
  readonly #stage: Stage
  readonly #meter: Meter
  readonly #begunAt: number
  #watched: readonly Watched[] = []
  #sampledAt = 0

  constructor(stage: Stage, meter: Meter) {
    this.#stage = stage
    this.#meter = meter
    this.#begunAt = stage.clock.now()
    this.#repeat()
  }

  /** The stage has become this world. */
  show(world: World): void {
    this.#watched = CLIENTS.flatMap((client) => watchClient(world, client))
  }

  /** A sample before each change lets every announcement count in its own world. */
  sample(): void {
    const at = this.#stage.clock.now() - this.#begunAt
    const answersOf = new Map<string, ReadonlyMap<string, readonly string[]>>()
    for (const { client, address, cards, serving, isServable } of this.#watched) {
      const answering = cards.flatMap(({ machine, name, mac }) => {
        const answers = answersOf.get(machine) ?? this.#stage.readAnswering(machine)
        answersOf.set(machine, answers)
        return answers.get(address)?.includes(name) ? mac : []
      })
      this.#meter.sample(client, address, { at, ms: at - this.#sampledAt, serving, isServable, answering })
    }
    this.#sampledAt = at
  }

  #repeat(): void {
    this.sample()
    this.#stage.clock.after(SAMPLE_EVERY_MS, () => this.#repeat())
  }
}

function watchClient({ facts, speakers }: World, client: string): readonly Watched[] {
  const host = hostCard(client)
  const reached = facts.nodes
    .flatMap((node) => cardsOf(facts, node))
    .filter((card) => passes(facts, host, card) && passes(facts, card, host))
  const isRunning = (node: string) => speakers.get(node)?.state === 'running'
  return servicesOf(facts).flatMap(({ ips, endpoints }) =>
    ips.map((address) => {
      const hasIp = (node: string) =>
        !facts.has('without-ip', node) && !(address.includes(':') && facts.has('without-ipv6', node))
      const serving = reached.filter(({ machine }) => endpoints.includes(machine) && hasIp(machine))
      return {
        client,
        address,
        cards: reached.filter(({ machine }) => isRunning(machine)),
        serving: new Map(serving.map(({ mac, machine }) => [mac, machine])),
        isServable: serving.some(({ machine }) => isRunning(machine) && mayAnswer(facts, machine, address)),
      }
    }),
  )
}
