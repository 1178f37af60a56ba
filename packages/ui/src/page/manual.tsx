import type { VNode } from 'preact'
import { formatSentence } from '../format.ts'

/** scripts/build.ts fills in the URL of the folder docs. It is empty unless the release is published. */
declare const MANUAL_URL: string

/** Matches a reference such as docs/bgp.md#set-up-bgp. It allows no `..`, so text from the cluster cannot link outside the manual. */
const CITED_PAGE = /\bdocs(\/[\w/-]+\.md(?:#[\w-]+)?)/

export const ManualLink = ({ path = '', text }: { path?: string; text: string }): VNode | null =>
  MANUAL_URL === '' ? null : (
    <a class="manual" href={MANUAL_URL + path} target="_blank" rel="noreferrer">
      {text}
    </a>
  )

/** Shows a message, with a link for each page of the manual that it cites. */
export function Message({ text }: { text: string }): VNode {
  // `split` puts the captured paths at the odd indexes.
  const pieces = MANUAL_URL === '' ? [text] : text.split(CITED_PAGE)
  return (
    <>
      {pieces.map((piece, i) =>
        i % 2 === 0 ? formatSentence(piece) : <ManualLink key={i} path={piece} text={`docs${piece}`} />,
      )}
    </>
  )
}
