/**
 * Formats columns as kubectl does: three spaces apart, without trailing spaces. Colour codes do not count towards a cell's width.
 */
import { stripVTControlCharacters } from 'node:util'

const GAP_SPACES = 3

export function table(head: readonly string[], rows: readonly (readonly string[])[], indent = ''): string {
  const allRows = head.length === 0 ? rows : [head, ...rows]
  const widths = (allRows[0] ?? []).map((_, column) => Math.max(...allRows.map((row) => visibleWidth(row[column] ?? ''))))
  return allRows
    .map((row) => {
      const cells = row.map((cell, column) => cell + ' '.repeat(GAP_SPACES + (widths[column] ?? 0) - visibleWidth(cell)))
      return `${indent}${cells.join('')}`.trimEnd()
    })
    .map((line) => `${line}\n`)
    .join('')
}

const visibleWidth = (text: string): number => stripVTControlCharacters(text).length
