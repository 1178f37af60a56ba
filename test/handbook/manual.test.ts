/** The manual stays short, and its commands fit every way of installing. test/unit/citations.test.ts checks its links. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { pageFiles } from './page-files.ts'

const MOST_WORDS = 15_499
const read = (file: string) => readFileSync(join(import.meta.dirname, '..', '..', file), 'utf8')
const pages = pageFiles().filter((file) => file !== 'docs/reference.md')

/** Code counts. Comments, the targets of links and the marks of Markdown do not. */
const countWords = (markdown: string) =>
  markdown
    .replace(/<!--.*?-->|(?<=\])\([^)]*\)|^ *```\w*/gms, '')
    .split(/[\s|]+/)
    .filter((word) => /[\p{L}\p{N}]/u.test(word)).length

test('only visible words count', () => {
  expect(countWords('# One\n<!-- no\nno -->\n| [two](no.md) |three|\n|---|\n```sh\nfour -5\n```\n')).toBe(5)
})

test('the README and the pages stay short', () => {
  expect(pages.length).toBeGreaterThan(10)
  expect(countWords(pages.map(read).join('\n'))).toBeLessThanOrEqual(MOST_WORDS)
})

test('the README links to every page', () => {
  expect(pageFiles().filter((file) => file !== 'README.md' && !read('README.md').includes(`](${file})`))).toEqual([])
})

test('only the pages about one way of installing name a workload, because Helm gives it another name', () => {
  const naming = pages.filter((file) => /\b(deploy|deployment|daemonset)[/ ](controller|speaker)\b/.test(read(file)))
  expect(naming).toEqual(['README.md', 'docs/from-metallb.md', 'docs/install.md'])
})
