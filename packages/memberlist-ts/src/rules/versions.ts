/** The six version bytes of a node: protocol min, max, current, and the same for the application on top. */
export interface Versioned {
  readonly vsn: Uint8Array
  readonly alive: boolean
}

/**
 * Checks version bytes. Unlike the Go library it demands exactly six: one to five bytes crash some peers, and a member without
 * any makes their later merges fail.
 */
export function areLegalVersions(vsn: Uint8Array): boolean {
  const [pmin = 0, pmax = 0] = vsn
  return vsn.length === 6 && pmin >= 1 && pmax >= 1 && pmin <= pmax
}

/** Builds our version bytes. We understand protocols 1 to 5, and `delegate` has the application's versions. */
export function ownVersions(protocol: number, delegate: { min: number; max: number; current: number }): Uint8Array {
  return Uint8Array.of(1, 5, protocol, delegate.min, delegate.max, delegate.current)
}

export function maxProtocol(vsn: Uint8Array): number {
  return vsn[1] ?? 0
}

// A peer has each of these features if its highest protocol version is at least this number.
export const ANSWERS_TCP_PINGS = 3
export const SENDS_NACKS = 4
export const KNOWS_CRC = 5

/** Whether the current version of every node, even a dead one, lies in the range that all alive nodes understand. */
export function areCompatible(nodes: readonly Versioned[]): boolean {
  return speaksCommon(nodes, 0) && speaksCommon(nodes, 3)
}

/** `at` is the offset of a triple of min, max and current: 0 for the protocol, and 3 for the application. */
function speaksCommon(nodes: readonly Versioned[], at: 0 | 3): boolean {
  let min = 0
  let max = 255
  for (const { alive, vsn } of nodes) {
    if (!alive) continue
    min = Math.max(min, vsn[at] ?? 0)
    max = Math.min(max, vsn[at + 1] ?? 0)
  }
  return nodes.every(({ vsn }) => {
    const current = vsn.length === 6 ? (vsn[at + 2] ?? 0) : 0
    return min <= current && current <= max
  })
}
