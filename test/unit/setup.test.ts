/** What the commands of the README do to a machine. */
import { spawnSync } from 'node:child_process'
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { parse } from 'yaml'
import { JEST_FLAGS, ROOT } from '../../scripts/tools.ts'

const read = (file: string) => parse(readFileSync(join(ROOT, file), 'utf8'))

// A new lock file lacks `os` and `cpu` for these packages. Add them by hand.
test.each(Object.entries(read('package.json').optionalDependencies))('only its own platform downloads %s', (name, version) => {
  const [os, cpu] = name.replace('-win-', '-win32-').split('-').slice(-2)
  expect(read('pnpm-lock.yaml').packages[`${name}@${version}`]).toMatchObject({ os: [os], cpu: [cpu] })
})

test('`pnpm jest` gets the flags that the lanes give Jest', () => {
  expect(read('pnpm-workspace.yaml').nodeOptions).toContain(JEST_FLAGS)
})

test('apt-get may remove nothing, and only the service of a new package is stopped', () => {
  const bin = mkdtempSync(join(tmpdir(), 'clarion-apt-'))
  const fake = (name: string, script: string) => writeFileSync(join(bin, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 })
  for (const name of ['apt-get', 'service', 'systemctl', 'update-rc.d'])
    fake(name, `echo noise; echo ${name} "$@" >> "${bin}/calls"`)
  fake('dpkg', '[ "$2" = frr ] && echo "Status: install ok installed"')
  const script = "(await import('./packages/lab/src/machine/apt.mjs')).installDebianPackages(['bird2', 'frr', 'nftables'])"
  const { stdout, stderr } = spawnSync(process.execPath, ['-e', script], { cwd: ROOT, env: { PATH: bin } })
  const calls = readFileSync(join(bin, 'calls'), 'utf8').trim().split('\n')
  rmSync(bin, { recursive: true })
  expect(`${stdout}${stderr}`).toBe('')
  expect(calls.slice(1)).toEqual([
    expect.stringMatching(/^apt-get install .*--no-remove .*bird2 frr nftables$/),
    'service bird stop',
    'systemctl disable bird',
    'update-rc.d bird disable',
  ])
})

test('a finished installation is not repeated, but a repair that has failed at its end is', () => {
  const copy = mkdtempSync(join(tmpdir(), 'clarion-setup-'))
  for (const file of ['scripts/setup.mjs', 'scripts/refuse.mjs', 'packages/lab/src/machine/apt.mjs'])
    cpSync(join(ROOT, file), join(copy, file))
  for (const file of ['package.json', 'scripts/package.json', 'pnpm-workspace.yaml', 'pnpm-lock.yaml'])
    writeFileSync(join(copy, file), '{}')
  const node = `node_modules/node-{,bin-}${process.platform}-${process.arch}`
  const install = `mkdir -p node_modules/.bin ${node}; touch node_modules/.bin/{biome,jest,tsc} ${node}/package.json`
  const installs = (exitCode: number) => {
    writeFileSync(join(copy, 'npx'), `#!/usr/bin/env bash\n${install}; exit ${exitCode}\n`, { mode: 0o755 })
    const options = { cwd: copy, env: { PATH: `${copy}:${process.env.PATH}` } }
    const { stderr } = spawnSync(process.execPath, ['-e', "(await import('./scripts/setup.mjs')).setUp()"], options)
    return stderr.includes('Installing packages')
  }
  const first = [installs(0), installs(0)]
  rmSync(join(copy, 'node_modules/.bin/jest'))
  const repair = [installs(1), installs(0), installs(0)]
  rmSync(copy, { recursive: true })
  expect({ first, repair }).toEqual({ first: [true, false], repair: [true, true, false] })
})
