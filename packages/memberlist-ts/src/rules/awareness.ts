/**
 * Lifeguard's health score of this node, from 0 (healthy) to `most` (PROTOCOL.md#health-score). It rises on signs that this node
 * is the slow one, and then lengthens its probes, so that it accuses no healthy member.
 */
export interface Awareness {
  score: number
  readonly most: number
}

export function newAwareness(multiplier: number): Awareness {
  return { score: 0, most: Math.max(0, multiplier - 1) }
}

export function changeScore(awareness: Awareness, by: number): void {
  awareness.score = Math.min(awareness.most, Math.max(0, awareness.score + by))
}
