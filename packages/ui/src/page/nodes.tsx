/** Shows which node announces which addresses: a card for each node, or a small tile if there are many nodes. */
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { countOf, escapeInvisible, formatCount } from '../format.ts'
import { type AddressRow, MAX_CARDS, type NodeCard } from '../view.ts'
import { linkTo } from './navigation.ts'
import { More, Names, Sessions, Text } from './parts.tsx'

const TILES_IN_ROW = 10
/** The shade of the tile with the most addresses. Other shades fall with the cube of the count, so small differences show. */
const DARKEST_PERCENT = 38
const ARROW_STEPS: Readonly<Record<string, number>> = { ArrowLeft: -1, ArrowUp: -1, ArrowRight: 1, ArrowDown: 1 }

export function Nodes({ nodes }: { nodes: readonly NodeCard[] }): VNode {
  if (nodes.length === 0) return <p class="soft">No node with a speaker is known.</p>
  if (nodes.length > MAX_CARDS) return <Tiles nodes={nodes} />
  return (
    <div class="cards">
      {nodes.map((node) => (
        <Card key={node.name} {...node} />
      ))}
    </div>
  )
}

function Card({ name, links, isLost, trouble, isCordoned, sessions, count, rows }: NodeCard): VNode {
  return (
    <section class={isLost ? 'card lost' : 'card'} aria-label={`Node ${name}`}>
      <h3>
        <b>
          <Text kind="node" text={name} />
        </b>
        {isLost ? <Text look="bad" text="lost" /> : <Text look="soft" text={isCordoned ? `cordoned · ${links}` : links} />}
      </h3>
      {trouble !== null && !isLost && <p class="bad">{escapeInvisible(trouble)}</p>}
      {sessions !== null && <Sessions {...sessions} />}
      {sessions === null && count === 0 && <p class="soft">answers for no address</p>}
      {Array.from(
        Map.groupBy(rows, ({ from }) => from),
        ([from, group]) => (
          <div key={from ?? ''} class={from === null ? undefined : 'came'}>
            {from !== null && <p>Came from {escapeInvisible(from)}</p>}
            <ul>
              {group.map((row) => (
                <Address key={row.address} {...row} />
              ))}
            </ul>
          </div>
        ),
      )}
      {count > rows.length && <More count={count - rows.length} href={linkTo('node', name)} />}
    </section>
  )
}

const Address = ({ address, services }: AddressRow): VNode => (
  <li style={{ viewTransitionName: `ip-${address.replace(/\W/g, '-')}` }}>
    <Text look="code" text={address} />
    <span>
      <Names names={services.map((text) => ({ text, kind: 'service' }))} />
    </span>
  </li>
)

/** Draws a tile for each node. The tiles form a single tab stop, and the arrow keys move between them. */
function Tiles({ nodes }: { nodes: readonly NodeCard[] }): VNode {
  const [focused, setFocused] = useState('')
  const tabStop = nodes.find(({ name }) => name === focused) ?? nodes[0]
  const maxCount = Math.max(1, ...nodes.map(({ count }) => count))
  const tile = ({ name, isLost, trouble, isCordoned, count }: NodeCard) => {
    const states = [...(isLost ? ['lost'] : [countOf(count, 'address', 'addresses'), trouble]), isCordoned && 'cordoned']
    const label = escapeInvisible(`${name}: ${states.filter(Boolean).join(', ')}`)
    return (
      <a
        key={name}
        href={linkTo('node', name)}
        class={isLost || trouble ? 'lost' : isCordoned ? 'cordoned' : undefined}
        style={{ '--shade': `${Math.round(DARKEST_PERCENT * (count / maxCount) ** 3)}%` }}
        title={label}
        aria-label={label}
        tabIndex={name === tabStop?.name ? 0 : -1}
        onFocus={() => setFocused(name)}
      >
        {isLost ? '✕' : trouble ? '!' : count}
      </a>
    )
  }
  return (
    <>
      <p class="soft">Addresses on each of {formatCount(nodes.length)} nodes, shaded by their number</p>
      <div class="tiles" role="toolbar" aria-label="Nodes" onKeyDown={(event) => moveFocus(event, event.currentTarget)}>
        {splitIntoRows(nodes).map((row) => (
          <div key={row[0]?.name}>
            <Text look="soft" text={row[0]?.zone ?? row[0]?.name ?? ''} />
            {row.map(tile)}
          </div>
        ))}
      </div>
    </>
  )
}

const splitIntoRows = (nodes: readonly NodeCard[]): readonly (readonly NodeCard[])[] =>
  [...Map.groupBy(nodes, ({ zone }) => zone).values()].flatMap((ofZone) => [
    ...Map.groupBy(ofZone, (_, i) => Math.floor(i / TILES_IN_ROW)).values(),
  ])

/**
 * Handles the arrow keys, Home and End. Up and down go by screen position, because several rows of tiles may stand side by side.
 */
function moveFocus(event: KeyboardEvent, tiles: HTMLElement): void {
  const all = [...tiles.querySelectorAll('a')]
  const current = all.find((tile) => tile === event.target)
  if (current === undefined || event.altKey || event.metaKey) return
  const line = /Up|Down/.test(event.key) ? all.filter(({ offsetLeft }) => offsetLeft === current.offsetLeft) : all
  const step = ARROW_STEPS[event.key]
  const next = step === undefined ? { Home: all[0], End: all.at(-1) }[event.key] : line[line.indexOf(current) + step]
  if (next === undefined) return
  event.preventDefault()
  next.focus()
}
