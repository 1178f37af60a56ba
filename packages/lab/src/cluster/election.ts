import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { inElectionOrder, rankBy } from '@clarion/core'
import { parseIp } from '@clarion/inet'

const rank = rankBy((text) => createHash('sha256').update(text).digest('hex'))

/** Sorts the nodes as the speakers' election does for this address, with the preferred owner first. */
export function electionOrder<T extends { readonly name: string }>(
  { nodes }: { readonly nodes: readonly T[] },
  address: string,
): readonly T[] {
  const ip = parseIp(address)
  assert.ok(ip !== undefined, `${address} is no address`)
  const byName = new Map(nodes.map((node) => [node.name, node]))
  return inElectionOrder(ip, [...byName.keys()], rank).flatMap((name) => byName.get(name) ?? [])
}
