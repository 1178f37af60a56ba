import type { VNode } from 'preact'
import type { PeerRow } from '../view.ts'
import { Folded, Sessions, Text } from './parts.tsx'

const UNFOLDED_ROWS = 4

export function Peers({ peers }: { peers: readonly PeerRow[] }): VNode {
  const rows = peers.map(({ name, router, ...sessions }) => (
    <li key={name}>
      <b>
        <Text kind="peer" text={name} />
      </b>
      <Text look="soft" text={router} />
      <Sessions {...sessions} />
    </li>
  ))
  // A peer with a session that is down is never collapsed.
  const shown = Math.max(UNFOLDED_ROWS, peers.findLastIndex(({ up, all }) => up < all) + 1)
  return <Folded things={rows} shown={shown} summarySuffix="with all sessions up" />
}
