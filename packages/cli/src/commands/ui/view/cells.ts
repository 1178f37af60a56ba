import { type Cell, PAGE_ROWS, type PagedTable, type Subject, type Table } from '@clarion/ui'

/** Sorts names naturally, so that n2 comes before n10. */
export const { compare } = new Intl.Collator('en', { numeric: true })

export const link = (kind: Subject['kind'], text: string): Cell => ({ text, kind })
export const plain = (text: string): Cell => ({ text })
export const code = (text: string): Cell => ({ text, look: 'code' })
export const soft = (text: string): Cell => ({ text, look: 'soft' })
export const bad = (text: string): Cell => ({ text, look: 'bad' })

export function tabulate<T>(title: string, items: readonly T[], toRow: (item: T) => readonly Cell[], max = items.length): Table {
  return { title, rows: items.slice(0, max).map(toRow), more: Math.max(0, items.length - max) }
}

/** Returns one page of a table. A number beyond the end gives the last page, because rows may vanish while the table is open. */
export function tabulatePage<T>(
  title: string,
  items: readonly T[],
  toRow: (item: T) => readonly Cell[],
  requestedPage: number,
): PagedTable {
  const page = Math.max(1, Math.min(requestedPage, Math.ceil(items.length / PAGE_ROWS)))
  return { title, page, count: items.length, rows: items.slice((page - 1) * PAGE_ROWS, page * PAGE_ROWS).map(toRow) }
}
