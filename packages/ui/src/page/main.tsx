import { render } from 'preact'
import { markAsOld } from '../stale.ts'
import type { View } from '../view.ts'
import { followView, type Interruption } from './follow-view.ts'
import { EmptyPage, Page } from './page.tsx'

/** Addresses that move between nodes are animated, unless more than this many move at once. */
const MAX_ANIMATED_MOVES = 50

let latestView: View | undefined

followView((lastView, interruption) => {
  if (lastView === undefined) return render(<EmptyPage interruption={interruption} />, document.body)
  const view = interruption === undefined ? lastView : markInterrupted(lastView, interruption)
  const movedCount = latestView === undefined ? 0 : countMoved(latestView, view)
  latestView = view
  const mayAnimate = 'startViewTransition' in document && !matchMedia('(prefers-reduced-motion: reduce)').matches
  // There is no animation while a dialog is open, because the moving addresses would be drawn above it.
  if (!mayAnimate || movedCount === 0 || movedCount > MAX_ANIMATED_MOVES || document.querySelector('dialog[open]') !== null)
    return draw()
  document.startViewTransition(draw).ready.catch(() => {}) // A transition that the browser skips still draws.
})

addEventListener('hashchange', draw)
render(<EmptyPage interruption={undefined} />, document.body)

const markInterrupted = (view: View, { title, remedy }: Interruption): View =>
  markAsOld(view, { title, more: `The page shows the last known state. ${remedy}` })

function draw(): void {
  if (latestView !== undefined) render(<Page view={latestView} />, document.body)
}

function countMoved(before: View, after: View): number {
  const addressNodePairs = ({ nodes }: View) =>
    nodes.flatMap(({ name, rows }) => rows.map(({ address }) => [address, name] as const))
  const formerNodes = new Map(addressNodePairs(before))
  return [...new Map(addressNodePairs(after))].filter(([address, node]) => (formerNodes.get(address) ?? node) !== node).length
}
