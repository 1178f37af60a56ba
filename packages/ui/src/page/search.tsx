import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { NO_ANSWER } from '../format.ts'
import type { Table } from '../view.ts'
import { fetchJson, useFetched } from './hooks.ts'
import { linkTo, linkToServices } from './navigation.ts'
import { Rows } from './parts.tsx'

const searchPath = (text: string): string => `find?q=${encodeURIComponent(text)}`

export function Search({ revision }: { revision: number }): VNode {
  const [text, setText] = useState('')
  return (
    <>
      <input
        type="search"
        placeholder="Service, IP, port, pool or node"
        aria-label="Find a Service, an IP, a port, a pool, a reservation or a node"
        value={text}
        onInput={({ currentTarget }) => setText(currentTarget.value)}
        onKeyDown={({ key, currentTarget }) => {
          if (key === 'Enter') void openFirstHit(currentTarget.value)
          if (key === 'Escape') setText('')
        }}
      />
      {text.trim() !== '' && <Hits text={text} revision={revision} />}
    </>
  )
}

/** Searches again and opens the first hit, because the hits on the screen may still be those of an earlier keystroke. */
async function openFirstHit(text: string): Promise<void> {
  const hits = await fetchJson<Table>(searchPath(text))
  const first = hits === 'failed' ? undefined : hits.rows[0]?.[0]
  if (first?.kind !== undefined) location.hash = linkTo(first.kind, first.text)
}

function Hits({ text, revision }: { text: string; revision: number }): VNode {
  const { answer, isForOtherPath, hasFailed } = useFetched<Table>(searchPath(text), revision)
  const hits = isForOtherPath ? undefined : answer
  return (
    <div class="hits">
      <div>
        <p class="soft" role="status">
          {hasFailed ? NO_ANSWER : (hits?.title ?? 'Searching …')}
        </p>
        {hits?.rest !== undefined && (
          <p class="more">
            <a href={linkToServices(hits.rest)}>Show these Services in the table</a>
          </p>
        )}
        {hits !== undefined && <Rows {...hits} />}
      </div>
    </div>
  )
}
