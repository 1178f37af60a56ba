import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { readPage } from './page.ts'

/** The block of a page that begins with `# file: NAME`, for tests that run it on a real network. */
export function readExample(page: string, name: string): string {
  const { steps } = readPage(readFileSync(join(import.meta.dirname, '..', '..', page), 'utf8'))
  const [text] = steps.flatMap((step) => (step.do === 'write' && step.file === name ? step.text : []))
  return text ?? assert.fail(`${page} has no file ${name}`)
}
