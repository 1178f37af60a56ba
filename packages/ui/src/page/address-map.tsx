/** The pools with their address maps. Each state has a shape of its own, so the map needs no colour. */
import { Fragment, type VNode } from 'preact'
import { countOf, escapeInvisible, formatCount, formatSentence } from '../format.ts'
import {
  type AddressState,
  type ListedPool,
  type MapRange,
  type MapStretch,
  type PoolRow,
  STATE_WORDS,
  type View,
} from '../view.ts'
import { linkTo } from './navigation.ts'
import { Folded, Rows, Text } from './parts.tsx'

/** A pool with more addresses gets no usage bar, because it would always look empty. */
const MAX_BAR_ADDRESSES = 2 ** 20
const STATES = Object.keys(STATE_WORDS) as readonly AddressState[]

export function Pools({ pools, arePoolsOld }: View): VNode {
  if (pools.length === 0) return <p class="soft">{arePoolsOld ? 'They cannot be counted now.' : 'There are none.'}</p>
  const [shown, folded] = [pools.filter(({ isFolded }) => !isFolded), pools.filter(({ isFolded }) => isFolded)]
  const used = folded.flatMap(({ rows }) => rows).reduce((sum, { counts }) => sum + counts.used, 0)
  const urgent = folded.filter(({ needsAttention }) => needsAttention).length
  const drawPool = ({ name, rows }: ListedPool): VNode => (
    <Fragment key={name}>
      {rows.map((row) => (
        <Pool key={row.family} {...row} />
      ))}
    </Fragment>
  )
  return (
    <div class={arePoolsOld ? 'old' : undefined}>
      <p class="soft">
        {countOf(pools.length, 'pool')}
        {arePoolsOld && '. Their addresses cannot be counted now, so these are the last counts.'}
      </p>
      <Folded
        things={[...shown, ...folded].map(drawPool)}
        shown={shown.length}
        summarySuffix={`with ${countOf(used, 'used address', 'used addresses')}${urgent > 0 ? `; ${countOf(urgent, 'needs', 'need')} attention` : ''}`}
      />
    </div>
  )
}

export function Pool({ name, family, about, counts, available, grid, stretches, warning = '' }: PoolRow): VNode {
  const presentStates = STATES.filter((state) => counts[state] > 0)
  const size = presentStates.reduce((sum, state) => sum + counts[state], 0)
  // Only one figure is called free: that of `clarion pools`.
  const isFreeApart = formatCount(available) !== formatCount(counts.free)
  const nameState = (state: AddressState): string => (state === 'free' && isFreeApart ? 'unused' : STATE_WORDS[state])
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
              {formatCount(counts[state])} {nameState(state)}
            </span>
          ))}
          {isFreeApart && available > 0 && <Text text={`${formatCount(available)} free for new Services`} />}
          {available === 0 && <Text look="bad" text="none free" />}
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
 * Draws a cell for each address, labelled with its last octet or group. Those labels can repeat, so each of several ranges gets a
 * heading. Keyboards and screen readers skip the grid, because the pool's details have the same data as a table.
 */
const Grid = ({ grid }: { grid: readonly MapRange[] }): VNode => (
  <div class="map" aria-hidden="true">
    {grid.map(({ written, stretches }) => (
      <Fragment key={written}>
        {grid.length > 1 && <span class="range code soft">{escapeInvisible(written)}</span>}
        {stretches.flatMap(drawCells)}
      </Fragment>
    ))}
  </div>
)

const drawCells = ({ state, addresses, note }: MapStretch): readonly VNode[] =>
  addresses.map((address) => (
    <a
      key={address}
      class={state}
      href={linkTo('address', address)}
      tabIndex={-1}
      title={formatSentence(`${address} is ${STATE_WORDS[state]}${note && `: ${note}`}`)}
    >
      {/\w*$/.exec(address)?.[0] || '0'}
    </a>
  ))
