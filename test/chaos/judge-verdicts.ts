/**
 * A speaker does not stay undecided about a dead node. This judge reads the verdicts in the speakers' debug logs, because clients cannot
 * see this fault while another candidate takes the addresses.
 */
import { type Breach, runningNodes } from './judge-answers.ts'
import { cardsOf, hasCarrier, lanCard } from './network.ts'
import type { Stage, World } from './stages/stage.ts'

export const DECIDED_WITHIN_MS = 5_000

/** The world must not have changed for DECIDED_WITHIN_MS. */
export function* judgeVerdicts(world: World, { readVerdicts }: Pick<Stage, 'readVerdicts'>): Iterable<Breach> {
  const { facts, speakers } = world
  for (const node of runningNodes(world)) {
    const card = lanCard(facts, node)
    // A link without a carrier gives no verdicts.
    const isOnLan = cardsOf(facts, node).some(({ network }) => network === 'lan') && hasCarrier(facts, card)
    if (!isOnLan) continue
    for (const [member, verdict] of readVerdicts?.(node, card.name) ?? []) {
      if (speakers.get(member)?.state === 'killed' && verdict !== 'Lost')
        yield { kind: 'Undecided', text: `${member} is dead, but the verdict of ${node} is still ${verdict}` }
    }
  }
}
