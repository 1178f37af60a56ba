import type { Ip } from '@clarion/inet'

/** Computes the rank of a node for an address. The node with the smallest string comes first in the election. */
export type Rank = (node: string, address: Ip) => string

/** Ranks nodes as MetalLB does, by the SHA-256 of `node#address`. `sha256` must return lower-case hex, which sorts like the bytes. */
export function rankBy(sha256: (text: string) => string): Rank {
  return (node, address) => sha256(`${node}#${address}`)
}
