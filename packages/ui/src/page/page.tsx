import type { ComponentChildren, VNode } from 'preact'
import { useLayoutEffect } from 'preact/hooks'
import { escapeInvisible, formatTime } from '../format.ts'
import type { Table, Verdict, View } from '../view.ts'
import { Pools } from './address-map.tsx'
import { DetailsOfLocation } from './details.tsx'
import type { Interruption } from './follow-view.ts'
import { useThrottled } from './hooks.ts'
import { ManualLink } from './manual.tsx'
import { linkTo } from './navigation.ts'
import { Nodes } from './nodes.tsx'
import { Needs, Rows, UiCommand } from './parts.tsx'
import { Peers } from './peers.tsx'
import { Search } from './search.tsx'
import { Services } from './services.tsx'

/** Screen readers are told of a changed headline at most this often. */
const SPEAK_EVERY_MS = 5_000
const TITLE_PREFIXES = { well: '', bad: '▲ ', unknown: '? ' }
const ICONS = {
  well: 'M12 2a10 10 0 1 0 0 20 10 10 0 0 0 0-20zm-1.6 14.4-4.2-4.2 1.5-1.5 2.7 2.7 5.9-5.9 1.5 1.5z',
  bad: 'M12 2 1 21h22zM11 9h2v6h-2zm0 7.5h2v2h-2z',
  unknown:
    'M12 2a10 10 0 1 0 0 20 10 10 0 0 0 0-20zm-1 14.5h2v2h-2zM8.5 9.5a3.5 3.5 0 1 1 5.5 2.8c-.8.6-1 .9-1 2.2h-2c0-2 .5-2.8 1.7-3.7a1.5 1.5 0 1 0-2.2-1.3z',
}

export function Page({ view }: { view: View }): VNode {
  const { revision, cluster, pace, verdict, needs, nodes, routed, reservations, quotas, peers } = view
  const isStale = pace === 'not live'
  const banner = isStale && <StaleBanner {...verdict} />
  return (
    <UiCommand.Provider value={view.command ?? 'clarion ui'}>
      <header>
        <b>Clarion</b>
        <span class="soft">{escapeInvisible(cluster)}</span>
        <Search revision={revision} />
        <span class={isStale ? 'pace bad' : 'pace soft'}>{pace}</span>
        <ManualLink text="Manual" />
      </header>
      <main>
        {banner}
        <Headline {...verdict} />
        <div class={isStale ? 'columns old' : 'columns'}>
          <div>
            {needs.length > 0 && (
              <Section title="Needs attention">
                <Needs needs={needs} />
              </Section>
            )}
            <Section title="Moves">
              <Moves {...view} />
              {view.limits.map((limit) => (
                <p key={limit} class="soft">
                  Note: {escapeInvisible(limit)}.
                </p>
              ))}
            </Section>
          </div>
          <div>
            <Section title="Who announces what">
              <Nodes nodes={nodes} />
            </Section>
            <Section title="Address pools">
              <Pools {...view} />
            </Section>
            <Section title="Services">
              <Services revision={revision} />
            </Section>
            <TableSection {...routed} />
            {peers.length > 0 && (
              <Section title="BGP peers">
                <Peers peers={peers} />
              </Section>
            )}
            <TableSection {...reservations} />
            <TableSection {...quotas} />
          </div>
        </div>
      </main>
      <DetailsOfLocation revision={revision} banner={banner} />
    </UiCommand.Provider>
  )
}

/** Stands in for the page until the first view has arrived. */
export const EmptyPage = ({ interruption }: { interruption: Interruption | undefined }): VNode => (
  <main>
    <Headline level="unknown" title={interruption?.title ?? 'Reading the cluster …'} more={interruption?.remedy ?? ''} />
  </main>
)

const Section = ({ title, children }: { title: string; children: ComponentChildren }): VNode => (
  <section aria-label={title}>
    <h2>{title}</h2>
    {children}
  </section>
)

const TableSection = (table: Table): VNode | null =>
  table.rows.length === 0 ? null : (
    <Section title={table.title}>
      <Rows {...table} />
    </Section>
  )

const writeHeadline = ({ lastKnown, title, since }: Verdict): string =>
  escapeInvisible([lastKnown, title, since && formatTime(since)].filter(Boolean).join(' '))

/** Stays in sight while the page scrolls, because old tables look just like live ones. */
const StaleBanner = (verdict: Verdict): VNode => (
  <p class="stale">
    <b>Not live.</b> {writeHeadline({ ...verdict, lastKnown: undefined })}. This is the last known state.
  </p>
)

function Headline(verdict: Verdict): VNode {
  const { level, more } = verdict
  const text = writeHeadline(verdict)
  useLayoutEffect(() => {
    document.title = `${TITLE_PREFIXES[level]}${text} · Clarion`
  }, [level, text])
  return (
    <div class="verdict" data-level={level}>
      <svg viewBox="0 0 24 24" aria-hidden="true">
        <path d={ICONS[level]} fill="currentColor" fill-rule="evenodd" />
      </svg>
      <div>
        <h1>{text}</h1>
        <p class="soft">{escapeInvisible(more)}</p>
        <p class="spoken" role="status">
          {useThrottled(text, SPEAK_EVERY_MS)}
        </p>
      </div>
    </div>
  )
}

function Moves({ moves, movesSince }: View): VNode {
  if (movesSince === null) return <p class="soft">Only the speakers know of moves.</p>
  if (moves.length === 0) return <p class="soft">No address has moved since {formatTime(movesSince)}.</p>
  return (
    <div class="moves">
      <ol>
        {moves.map(({ id, at, what, to, outage, isFresh }) => (
          <li key={id}>
            <a class={isFresh ? 'fresh' : undefined} href={linkTo('move', id)}>
              <time class="soft" dateTime={at}>
                {formatTime(at)}
              </time>
              <b>{escapeInvisible(what)}</b>
              {outage !== null && <b class={isFresh ? undefined : 'soft'}>{outage}</b>}
              <span>{escapeInvisible(to)}</span>
            </a>
          </li>
        ))}
      </ol>
      <p class="soft">Moves before {formatTime(movesSince)} may be missing.</p>
    </div>
  )
}
