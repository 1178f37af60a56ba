import { spawnSync } from 'node:child_process'
import { cpSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'

const ROOT = join(import.meta.dirname, '..', '..')
const NODE_20 = `data:text/javascript,Object.defineProperty(process,'versions',{value:{...process.versions,node:'20.0.0'}})`

test('`clarion` asks for a build, and on an older Node it ends with the program’s code, or as a shell reports a signal', () => {
  const folder = mkdtempSync(join(tmpdir(), 'clarion-npm-'))
  try {
    cpSync(join(ROOT, 'bin'), join(folder, 'bin'), { recursive: true })
    symlinkSync(join(ROOT, 'node_modules'), join(folder, 'node_modules'))
    const unbuilt = spawnSync(process.execPath, [join(folder, 'bin', 'clarion.mjs')], { encoding: 'utf8' })
    expect([unbuilt.status, unbuilt.stderr]).toEqual([2, expect.stringMatching(/^.*`npm run build`.*\n$/)])
    mkdirSync(join(folder, 'dist'))
    const codeOf = (program: string) => {
      writeFileSync(join(folder, 'dist', 'clarion.mjs'), program)
      return spawnSync(process.execPath, ['--import', NODE_20, join(folder, 'bin', 'clarion.mjs')]).status
    }
    expect(codeOf('process.exit(2)')).toBe(2)
    expect(codeOf(`process.kill(process.pid, 'SIGINT'); setInterval(() => {}, 1_000)`)).toBe(130)
  } finally {
    rmSync(folder, { recursive: true })
  }
})

test('no page and no message fetches the package `clarion`, which at npm belongs to another project', () => {
  const byName = /\b(npx|(npm|pnpm|yarn) (i|install|add|exec|dlx|update))( +-\S+)* +clarion(?![\w./-])/
  // `npm update --global` replaces a global package by the registry's package of that name.
  const globally = /\bnpm (i|install) +(-g|--global)\b/
  const files = globSync(['*.md', 'docs/**/*.md', 'packages/*/src/**/*.ts', '.github/**/*.yaml', 'scripts/release/*.ts'], {
    cwd: ROOT,
  })
  expect(files).toContain('docs/reference/folder-mode.md')
  const fetches = (text: string) => byName.test(text) || globally.test(text)
  expect(files.filter((file) => fetches(readFileSync(join(ROOT, file), 'utf8')))).toEqual([])
})
