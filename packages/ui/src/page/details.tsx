import type { ComponentChildren, VNode } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import { escapeInvisible, formatTime, NO_ANSWER } from '../format.ts'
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
  const closeButton = useRef<HTMLButtonElement>(null)
  useLayoutEffect(() => {
    if (subject === undefined) return dialog.current?.close()
    dialog.current?.showModal()
    // A link inside the dialog has just been replaced, and the keyboard's focus would be lost with it.
    closeButton.current?.focus()
  }, [subject])
  // Closing is a step of its own, so Back opens the dialog again. The `close` event is asynchronous: by then the dialog may have
  // reopened for another subject, or Back itself may have closed it.
  const clearSubject = (): void => {
    if (!dialog.current?.open && currentRoute().subject !== undefined) changeRoute({ subject: undefined })
  }
  return (
    <dialog ref={dialog} aria-label="Details" closedby="any" onClose={clearSubject}>
      {banner}
      <button ref={closeButton} type="button" onClick={() => dialog.current?.close()}>
        Close
      </button>
      <ShareButton />
      {subject !== undefined && <Contents key={subject} route={route} revision={revision} />}
    </dialog>
  )
}

function Contents({ route, revision }: { route: Route; revision: number }): VNode {
  const { answer: details, isForOtherPath, hasFailed } = useFetched<Details>(`details?${writeRoute(route)}`, revision)
  const loadingText = `Asking about ${route.subject?.kind} ${escapeInvisible(route.subject?.name ?? '')} …`
  const waiting = <p class="soft">{hasFailed ? NO_ANSWER : loadingText}</p>
  if (details === undefined) return waiting
  const { title, at, notes, needs, pools, tables, command } = details
  return (
    <>
      <h2>
        {escapeInvisible(title)}
        {at !== undefined && <time dateTime={at}>{` at ${formatTime(at)}`}</time>}
      </h2>
      {(hasFailed || isForOtherPath) && waiting}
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
      {tables.map((table) => (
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
