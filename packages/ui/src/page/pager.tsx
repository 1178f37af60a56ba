import type { VNode } from 'preact'
import { formatCount } from '../format.ts'
import { PAGE_ROWS, type PagedTable } from '../view.ts'

/**
 * Shows the paging buttons of a table. They use aria-disabled, because a hidden or disabled button would lose the keyboard's
 * focus.
 */
export function Pager({ table, turnTo }: { table: PagedTable; turnTo: (page: number) => void }): VNode | null {
  const { title, page, count, rows } = table
  const lastPage = Math.ceil(count / PAGE_ROWS)
  if (lastPage <= 1) return null
  const rowsBefore = (page - 1) * PAGE_ROWS
  const button = (label: string, sign: string, targetPage: number) => {
    const isEnabled = targetPage !== page && targetPage >= 1 && targetPage <= lastPage
    return (
      <button type="button" aria-label={label} aria-disabled={!isEnabled} onClick={() => isEnabled && turnTo(targetPage)}>
        {sign}
      </button>
    )
  }
  return (
    <nav class="pager" aria-label={`Pages of ${title}`}>
      <span class="soft" role="status">
        {formatCount(rowsBefore + 1)}–{formatCount(rowsBefore + rows.length)} of {formatCount(count)}
      </span>
      {button('First page', '«', 1)}
      {button('Previous page', '‹', page - 1)}
      {button('Next page', '›', page + 1)}
      {button('Last page', '»', lastPage)}
    </nav>
  )
}
