/**
 * Only a speaker knows that it waits, because that depends on its node's boot and on its own clock. It reports the wait in its
 * ConfigurationState, and every program applies it to the node before it asks the rules.
 */
import type { NodeView, SpeakerPodView, SpeakerWait } from '../facts.ts'
import { stoppedSpeakers } from './reach.ts'

/** Returns the node as its speaker sees it. A pod network that only restarts still forwards. */
export function applyWait(node: NodeView, wait: SpeakerWait | undefined): NodeView {
  if (wait === undefined) return node
  return wait === 'WaitsForPodNetwork' ? { ...node, networkUnavailable: false } : { ...node, mayNotForward: true }
}

interface WaitFacts {
  readonly nodes: ReadonlyMap<string, NodeView>
  readonly speakers: ReadonlyMap<string, SpeakerPodView>
  readonly waits?: ReadonlyMap<string, SpeakerWait> | undefined
}

/** The reported waits by node, without those of speakers that have stopped and cannot take them back. */
export function believedWaits({ waits = new Map(), speakers }: WaitFacts): ReadonlyMap<string, SpeakerWait> {
  if (waits.size === 0) return waits
  const stopped = stoppedSpeakers(speakers)
  return new Map([...waits].filter(([node]) => !stopped.has(node)))
}

export function nodesWithWaits(facts: WaitFacts): ReadonlyMap<string, NodeView> {
  const waits = believedWaits(facts)
  if (waits.size === 0) return facts.nodes
  return new Map(Array.from(facts.nodes, ([name, node]) => [name, applyWait(node, waits.get(name))]))
}
