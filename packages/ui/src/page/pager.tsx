import type { VNode } from 'preact'
import { formatCount } from '../format.ts'
import { PAGE_ROWS, type PagedTable } from '../view.ts'

/** The buttons stay where they are, and keep the focus at the last page. */
export function Pager({ table, turnTo }: { table: PagedTable; turnTo: (page: number) => void }): VNode | null {
  const { title, page, count, rows } = table
  const last = Math.ceil(count / PAGE_ROWS)
  if (last <= 1) return null
  const skipped = (page - 1) * PAGE_ROWS
  const button = (label: string, sign: string, to: number) => {
    const leadsAway = to !== page && to >= 1 && to <= last
    return (
      <button type="button" aria-label={label} aria-disabled={!leadsAway} onClick={() => leadsAway && turnTo(to)}>
        {sign}
      </button>
    )
  }
  return (
    <nav class="pager" aria-label={`Pages of ${title}`}>
      <span class="soft" role="status">
        {formatCount(skipped + 1)}–{formatCount(skipped + rows.length)} of {formatCount(count)}
      </span>
      {button('First page', '«', 1)}
      {button('Previous page', '‹', page - 1)}
      {button('Next page', '›', page + 1)}
      {button('Last page', '»', last)}
    </nav>
  )
}
