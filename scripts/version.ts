/**
 * Writes the version of package.json to every file that repeats it. npm calls it when the version changes:
 *
 *     npm version minor --no-git-tag-version
 */
import { globSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from './tools.ts'

const REPEATED: readonly (readonly [files: string, version: RegExp])[] = [
  ['{packages/*,scripts}/package.json', /(?<="version": ")[^"]+/g],
  ['packages/program/src/version.ts', /(?<=VERSION = ')[^']+/g],
  ['charts/clarion/Chart.yaml', /(?<=^(?:version|appVersion): ).+/gm],
  ['kustomize/**/*.yaml', /(?<=\/clarion:)\d[\w.-]*/g],
]

const { version }: { readonly version: string } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'))
for (const [files, repeated] of REPEATED) {
  for (const file of globSync(files, { cwd: ROOT })) {
    const path = join(ROOT, file)
    const text = readFileSync(path, 'utf8')
    const written = text.replace(repeated, version)
    if (written !== text) writeFileSync(path, written)
  }
}
