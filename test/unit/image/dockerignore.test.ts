/** .dockerignore lists what a build needs, so it can miss a new file. Only a slow test builds the images themselves. */
import { globSync, readFileSync } from 'node:fs'
import { join, matchesGlob } from 'node:path'
import { expect, test } from '@jest/globals'
import { ROOT } from '../../../scripts/tools.ts'

const RULES = readFileSync(join(ROOT, '.dockerignore'), 'utf8')
  .split('\n')
  .filter((line) => line !== '' && !line.startsWith('#'))

/** The last rule that matches a file or one of its folders decides. */
function isCopied(file: string): boolean {
  const rule = RULES.findLast((line) => ['', '/**'].some((below) => matchesGlob(file, line.replace(/^!/, '') + below)))
  return rule?.startsWith('!') ?? true
}

test('a build in a container gets every file from which a release makes its manifests and charts', () => {
  const files = globSync(['kustomize/**/*.*', 'charts/**/*.*', 'packages/kinds/**/*.yaml'], { cwd: ROOT })
  expect(files).toContain('kustomize/base/kustomization.yaml')
  expect(files.filter((file) => !isCopied(file))).toEqual([])
})

test('it also gets the plain JavaScript that sets a checkout up and starts the programs', () => {
  const files = globSync(['{bin,scripts}/*.mjs', 'packages/lab/src/machine/*.mjs'], { cwd: ROOT })
  expect(files.filter((file) => !isCopied(file))).toEqual([])
})

test.each(['backup.yaml', 'kustomize/mine/secret.yaml', 'packages/cli/token.txt'])('%s stays out of the image', (file) => {
  expect(isCopied(file)).toBe(false)
})
