/** Draws the histories that the command line asks for. */
import { addNetwork, addRollouts, drawHistory, drawUnwellHistory, mixReleases, removeAddresses } from '../draw.ts'
import { addNodes } from '../draw-nodes.ts'
import type { History } from '../history.ts'

/** A kind of histories. Each field is the flag of the same name. */
export interface Kind {
  readonly unwell?: boolean
  readonly mixed?: boolean
  readonly rollouts?: boolean
  readonly networks?: boolean
  readonly withoutAddress?: boolean
  readonly nodes?: number | undefined
  readonly gossip?: boolean
}

export function drawKind(kind: Kind, seed: number): History {
  let history = kind.unwell ? drawUnwellHistory(seed) : drawHistory(seed)
  if (kind.mixed) history = mixReleases(history, seed)
  if (kind.rollouts) history = addRollouts(history, seed)
  if (kind.networks) history = addNetwork(history, seed)
  if (kind.withoutAddress) history = removeAddresses(history)
  if (kind.nodes !== undefined) history = addNodes(history, seed, kind.nodes)
  return kind.gossip ? ['without-heartbeats', ...history] : history
}
