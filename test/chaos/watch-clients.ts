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

/** Samples until the stage ends. The returned function takes each world that the stage has become. */
export function watchClients(stage: Stage, meter: Meter): (world: World) => void {
  let watched: readonly Watched[] = []
  const begunAt = stage.clock.now()
  let sampledAt = 0
  const sample = (): void => {
    const at = stage.clock.now() - begunAt
    const answersOf = new Map<string, ReadonlyMap<string, readonly string[]>>()
    for (const { client, address, cards, serving, isServable } of watched) {
      const answering = cards.flatMap(({ machine, name, mac }) => {
        const answers = answersOf.get(machine) ?? stage.readAnswering(machine)
        answersOf.set(machine, answers)
        return answers.get(address)?.includes(name) ? mac : []
      })
      meter.sample(client, address, { at, ms: at - sampledAt, serving, isServable, answering })
    }
    sampledAt = at
    stage.clock.after(SAMPLE_EVERY_MS, sample)
  }
  stage.clock.after(SAMPLE_EVERY_MS / 2, sample)
  return (world) => {
    watched = CLIENTS.flatMap((client) => watchClient(world, client))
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
      const hasIp = (node: string) => !facts.has('without-ip', node) && !(address.includes(':') && facts.has('without-ipv6', node))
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
