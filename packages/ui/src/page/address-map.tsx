/** The pools with their address maps. Each state has a shape of its own, so the map needs no colour. */
import type { VNode } from 'preact'
import { countOf, escapeInvisible, formatCount } from '../format.ts'
import { type AddressState, type ListedPool, type MapStretch, type PoolRow, STATE_WORDS, type View } from '../view.ts'
import { linkTo } from './navigation.ts'
import { Folded, Rows, Text } from './parts.tsx'

/** A pool with more addresses gets no usage bar, because it would always look empty. */
const MAX_BAR_ADDRESSES = 2 ** 20
const STATES = Object.keys(STATE_WORDS) as readonly AddressState[]

export function Pools({ pools, arePoolsOld }: View): VNode {
  if (pools.length === 0) return <p class="soft">{arePoolsOld ? 'They cannot be counted now.' : 'There are none.'}</p>
  const [shown, folded] = [pools.filter(({ isFolded }) => !isFolded), pools.filter(({ isFolded }) => isFolded)]
  const used = folded.reduce((sum, { counts }) => sum + counts.used, 0)
  const urgent = folded.filter(({ warning, counts }) => warning !== '' || counts.free === 0).length
  return (
    <div class={arePoolsOld ? 'old' : undefined}>
      {arePoolsOld && <p class="soft">They cannot be counted now. These are their last counts.</p>}
      <Folded
        rows={[...shown, ...folded].map((pool) => <Pool key={`${pool.name} ${pool.family}`} {...pool} />)}
        shown={shown.length}
        summarySuffix={`with ${countOf(used, 'used address', 'used addresses')}${urgent > 0 ? `; ${countOf(urgent, 'needs', 'need')} attention` : ''}`}
      />
    </div>
  )
}

export function Pool({ name, family, about, counts, grid, stretches, warning = '' }: PoolRow & Partial<ListedPool>): VNode {
  const presentStates = STATES.filter((state) => counts[state] > 0)
  const size = presentStates.reduce((sum, state) => sum + counts[state], 0)
  return (
    <li class="pool">
      <div>
        <span>
          <b>
            <Text kind="pool" text={name} />
          </b>{' '}
          <Text look="soft" text={family === null ? about : `${family} · ${about}`} />
        </span>
        <p class="soft">
          {presentStates.map((state) => (
            <span key={state}>
              <i class={`key ${state}`} />
              {formatCount(counts[state])} {STATE_WORDS[state]}
            </span>
          ))}
          {counts.free === 0 && <Text look="bad" text="none free" />}
          {warning !== '' && <Text look="bad" text={warning} />}
        </p>
      </div>
      {grid.length > 0 && <Grid grid={grid} />}
      {grid.length === 0 && size <= MAX_BAR_ADDRESSES && (
        <div class="bar" aria-hidden="true">
          {presentStates.map((state) => (
            <i key={state} class={state} style={{ width: `${(100 * counts[state]) / size}%` }} />
          ))}
        </div>
      )}
      {stretches.rows.length > 1 && <Rows {...stretches} moreAt={linkTo('pool', name)} />}
    </li>
  )
}

/**
 * Draws a cell for each address, labelled with its last octet or group. Keyboards and screen readers skip the grid, because the
 * pool's details have the same data as a table.
 */
const Grid = ({ grid }: { grid: readonly MapStretch[] }): VNode => (
  <div class="map" aria-hidden="true">
    {grid.flatMap(({ state, addresses, note }) =>
      addresses.map((address) => (
        <a
          key={address}
          class={state}
          href={linkTo('address', address)}
          tabIndex={-1}
          title={escapeInvisible(`${address} is ${STATE_WORDS[state]}${note && `: ${note}`}`)}
        >
          {/\w*$/.exec(address)?.[0] || '0'}
        </a>
      )),
    )}
  </div>
)
