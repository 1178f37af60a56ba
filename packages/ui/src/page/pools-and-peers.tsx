import type { VNode } from 'preact'
import { formatCount } from '../format.ts'
import type { PeerRow, PoolRow, View } from '../view.ts'
import { Sessions, Text } from './parts.tsx'

const UNFOLDED_ROWS = 4
/** The bar of a larger pool would always look empty. */
const LARGEST_BAR = 2 ** 20
const SHARES = ['used', 'reserved', 'resting'] as const

export function Pools({ pools, arePoolsOld }: View): VNode {
  if (pools.length === 0) return <p class="soft">{arePoolsOld ? 'They cannot be counted now.' : 'There are none.'}</p>
  return (
    <div class={arePoolsOld ? 'old' : undefined}>
      {arePoolsOld && <p class="soft">They cannot be counted now. These are their last counts.</p>}
      <Folded
        rows={pools.map((pool) => <Pool key={`${pool.name} ${pool.family}`} {...pool} />)}
        shown={UNFOLDED_ROWS}
        ofRest={`with ${formatCount(pools[UNFOLDED_ROWS]?.free ?? 0)} or more free addresses`}
      />
    </div>
  )
}

function Pool(pool: PoolRow): VNode {
  const { name, family, size, free } = pool
  const shares = SHARES.filter((share) => pool[share] > 0)
  return (
    <li>
      <span>
        <b>
          <Text kind="pool" text={name} />
        </b>{' '}
        {family !== null && <Text look="soft" text={family} />}
      </span>
      {size <= LARGEST_BAR && (
        <div class="bar" aria-hidden="true">
          {shares.map((share) => (
            <i key={share} class={share} style={{ width: `${(100 * pool[share]) / size}%` }} />
          ))}
        </div>
      )}
      <p class="soft">
        {shares.map((share) => (
          <span key={share}>
            <i class={`key ${share}`} />
            {formatCount(pool[share])} {share}
          </span>
        ))}
        {free > 0 ? (
          <span>
            <i class="key" />
            {formatCount(free)} free
          </span>
        ) : (
          <Text look="bad" text="none free" />
        )}
      </p>
    </li>
  )
}

export function Peers({ peers }: { peers: readonly PeerRow[] }): VNode {
  const rows = peers.map(({ name, ...sessions }) => (
    <li key={name}>
      <b>
        <Text kind="peer" text={name} />
      </b>
      <Sessions {...sessions} />
    </li>
  ))
  const shown = Math.max(UNFOLDED_ROWS, peers.findLastIndex(({ up, all }) => up < all) + 1)
  return <Folded rows={rows} shown={shown} ofRest="with all sessions up" />
}

const Folded = ({ rows, shown, ofRest }: { rows: readonly VNode[]; shown: number; ofRest: string }): VNode => (
  <>
    <ul class="rows">{rows.slice(0, shown)}</ul>
    {rows.length > shown && (
      <details>
        <summary>
          {formatCount(rows.length - shown)} more, {ofRest}
        </summary>
        <ul class="rows">{rows.slice(shown)}</ul>
      </details>
    )}
  </>
)
