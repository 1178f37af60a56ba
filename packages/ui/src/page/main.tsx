import { render } from 'preact'
import type { View } from '../view.ts'
import { followView } from './follow-view.ts'
import { Page } from './page.tsx'

const MAX_FLYING = 50

let newest: View | undefined

followView((view) => {
  const moved = newest === undefined ? 0 : countMoved(newest, view)
  newest = view
  const mayAnimate = 'startViewTransition' in document && !matchMedia('(prefers-reduced-motion: reduce)').matches
  // Flying addresses would be drawn above an open dialog.
  if (!mayAnimate || moved === 0 || moved > MAX_FLYING || document.querySelector('dialog[open]') !== null) return draw()
  document.startViewTransition(draw).ready.catch(() => {}) // A transition that the browser skips still draws.
})

addEventListener('hashchange', draw)

function draw(): void {
  if (newest !== undefined) render(<Page view={newest} />, document.body)
}

function countMoved(before: View, now: View): number {
  const places = ({ nodes }: View) => nodes.flatMap(({ name, rows }) => rows.map(({ address }) => [address, name] as const))
  const former = new Map(places(before))
  return [...new Map(places(now))].filter(([address, node]) => (former.get(address) ?? node) !== node).length
}
