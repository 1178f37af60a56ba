/**
 * Lifeguard's health score of this node, from 0 (healthy) to `most` (PROTOCOL.md#health-score). The score rises on signs that
 * this node is the slow one. Probes then wait longer for an ack, so that fewer healthy members are accused.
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
