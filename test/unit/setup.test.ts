/** What the commands of the README do to a machine. */
import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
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
