import type { ComponentChildren, VNode } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import { escapeInvisible } from '../format.ts'
import { type Route, writeRoute } from '../route.ts'
import type { Details } from '../view.ts'
import { Pool } from './address-map.tsx'
import { useFetched } from './hooks.ts'
import { Message } from './manual.tsx'
import { changeRoute, currentRoute } from './navigation.ts'
import { Pager } from './pager.tsx'
import { Command, Needs, Rows, ShareButton } from './parts.tsx'

/** A modal dialog that is open while the URL names a subject, such as a Service or a node. It covers the page's `banner`, so it repeats it. */
export function DetailsOfLocation({ revision, banner }: { revision: number; banner: ComponentChildren }): VNode {
  const route = currentRoute()
  const subject = route.subject && `${route.subject.kind} ${route.subject.name}`
  const dialog = useRef<HTMLDialogElement>(null)
  useLayoutEffect(() => (subject === undefined ? dialog.current?.close() : dialog.current?.showModal()), [subject])
  // The `close` event is asynchronous. If the dialog has reopened for another subject by then, the URL must stay.
  const clearSubject = () => dialog.current?.open || changeRoute({ subject: undefined }, 'replaceState')
  return (
    <dialog ref={dialog} aria-label="Details" closedby="any" onClose={clearSubject}>
      {banner}
      <button type="button" onClick={() => dialog.current?.close()}>
        Close
      </button>
      <ShareButton />
      {subject !== undefined && <Contents key={subject} route={route} revision={revision} />}
    </dialog>
  )
}

function Contents({ route, revision }: { route: Route; revision: number }): VNode {
  const details = useFetched<Details>(`details?${writeRoute(route)}`, revision)
  const loadingText = `Asking about ${route.subject?.kind} ${escapeInvisible(route.subject?.name ?? '')} …`
  if (typeof details !== 'object') return <p class="soft">{details === 'failed' ? 'clarion ui does not answer.' : loadingText}</p>
  const { title, notes, needs, pools, tables, command } = details
  return (
    <>
      <h2>{escapeInvisible(title)}</h2>
      {needs.length > 0 && <Needs needs={needs} />}
      {notes.map((note) => (
        <p key={note}>
          <Message text={note} />
        </p>
      ))}
      {pools.length > 0 && (
        <ul class="rows">
          {pools.map((pool) => (
            <Pool key={pool.family} {...pool} />
          ))}
        </ul>
      )}
      {tables
        .filter(({ rows }) => rows.length > 0)
        .map((table) => (
          <section key={table.title}>
            <div class="titled">
              <h3>{table.title}</h3>
              <Pager table={table} turnTo={(detailsPage) => changeRoute({ detailsPage })} />
            </div>
            <Rows {...table} />
          </section>
        ))}
      {command !== null && (
        <section>
          <h3>In a terminal</h3>
          <Command command={command} />
        </section>
      )}
    </>
  )
}
