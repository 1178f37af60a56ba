/** Draws a history of cuts and deaths, in the language of ../chaos/history.ts. Each step makes one change. */
import { dice } from '@clarion/lab/sim/dice'

/** In this step no speaker can be asked, as when the API server does not reach the kubelets. */
export const BLACKOUT = 'blackout'

export interface Step {
  readonly changes: readonly string[]
  readonly ms: number
}

export interface ViewHistory {
  readonly setting: readonly string[]
  /** Further flags of the speakers. */
  readonly args: readonly string[]
  readonly steps: readonly Step[]
}

/** A silent stream needs 10 s to time out, and a speaker 10 s to meet the others. */
export const SETTLED_MS = 13_000
/** If a node returns on one of two networks only, the others report its silence on the second one after 15 s. */
const SETTLED_ON_TWO_NETWORKS_MS = 19_000
/** After 30 s a speaker forgets who had a vacant address. */
const LONG_MS = 33_000
const STEPS = 7

export function drawHistory(seed: number): ViewHistory {
  const random = dice(seed)
  const pick = <T>(choices: readonly T[]): T => choices[Math.floor(random() * choices.length)] as T
  const sometimes = (share: number, line: string): readonly string[] => (random() < share ? [line] : [])
  const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'].slice(0, pick([2, 3, 3, 3, 4, 5]))
  const network = [
    ...sometimes(0.7, 'gateway ipv4'),
    ...sometimes(0.3, 'two-networks'),
    ...sometimes(0.5, 'chatter'),
    ...sometimes(0.2, 'overlay'),
  ]
  const services = ['service s1 ipv4', 'service s2 ipv4', 'service s3 dual', 'service s4 ipv4', `local s4 ${pick(nodes)}`]

  function drawFault(node: string): readonly string[] {
    const cut = [`uplink-cut ${node} lan`]
    const neighbour = nodes[(nodes.indexOf(node) + 1) % nodes.length]
    return pick([
      cut,
      cut,
      [`power-off ${node}`],
      [`cable-out ${node} lan`],
      [`replace ${node}`],
      // The stream of a frozen speaker stays open and silent.
      [`pause ${node}`, `cable-out ${node} lan`, `cable-out ${node} cluster`],
      network.includes('two-networks') ? [`uplink-cut ${node} cluster`] : cut,
      // Without a gateway, the speakers cannot know that the clients are with the smaller side.
      network.includes('gateway ipv4') ? [`island ${node},${neighbour}`] : cut,
    ])
  }

  const returnMs = network.includes('two-networks') ? SETTLED_ON_TWO_NETWORKS_MS : SETTLED_MS
  const steps: Step[] = []
  const faults = new Map<string, readonly string[]>()
  const end = (lines: readonly string[]): readonly string[] => lines.map((line) => `end ${line}`)
  while (steps.length < STEPS) {
    const [node, chance] = [pick(nodes), random()]
    const present = faults.get(node)
    if (chance < 0.12) steps.push({ changes: [BLACKOUT], ms: SETTLED_MS }, { changes: end([BLACKOUT]), ms: SETTLED_MS })
    else if (present !== undefined) {
      faults.delete(node)
      steps.push({ changes: end(present), ms: returnMs })
    } else if (chance < 0.3) {
      const fault = drawFault(node)
      steps.push({ changes: fault, ms: Math.round(500 + 4_000 * random()) }, { changes: end(fault), ms: returnMs })
    } else {
      const fault = drawFault(node)
      faults.set(node, fault)
      steps.push({ changes: fault, ms: random() < 0.2 ? LONG_MS : SETTLED_MS })
    }
  }
  return {
    setting: [`seed ${seed}`, ...nodes.map((node) => `node ${node}`), ...network, ...services],
    args: [`--failover-return-after=${pick(['3', 'never'])}`],
    steps,
  }
}
