import { globSync } from 'node:fs'
import { join } from 'node:path'

const ROOT = join(import.meta.dirname, '..', '..')

/** The pages for operators, from the root of the repository. */
export const pageFiles = (): readonly string[] => [
  'README.md',
  ...globSync(['docs/*.md', 'docs/reference/*.md'], { cwd: ROOT }).sort(),
]
