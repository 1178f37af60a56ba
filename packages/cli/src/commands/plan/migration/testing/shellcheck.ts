/** Runs ShellCheck on the steps that tests print. Without the program nothing is checked, and shellcheck.test.ts is skipped. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { SHELLCHECK, thisMachine } from '@clarion/lab/machine/requirements'
import { listSteps } from '../steps/steps.ts'

export const HAS_SHELLCHECK: boolean = thisMachine.has(SHELLCHECK.command)

/** SC2016 remarks on a $ in single quotes. The steps quote data that way on purpose, such as the key "$patch" of a patch. */
const OPTIONS = ['--norc', '--shell=sh', '--exclude=SC2016']
/** Most tests print the same steps, so each is checked only once. */
const passedScripts = new Set<string>()

/** Fails if ShellCheck has any remark on one of these POSIX scripts. */
export function assertShellCheckPasses(scripts: readonly string[]): void {
  const unchecked = scripts.filter((text) => !passedScripts.has(text))
  if (!HAS_SHELLCHECK || unchecked.length === 0) return
  const folder = mkdtempSync(join(tmpdir(), 'clarion-shellcheck-'))
  try {
    for (const [index, text] of unchecked.entries()) writeFileSync(join(folder, `${index}.sh`), text)
    const args = [...OPTIONS, ...unchecked.map((_, index) => `${index}.sh`)]
    const { status, stdout, stderr, error } = spawnSync(SHELLCHECK.command, args, {
      cwd: folder,
      encoding: 'utf8',
      timeout: 30_000,
    })
    assert.ok(status === 0, error?.message ?? `${stdout}${stderr}`)
    for (const text of unchecked) passedScripts.add(text)
  } finally {
    rmSync(folder, { recursive: true })
  }
}

/** Calls `listSteps`, and checks each step as the operator would paste it. */
export const listCheckedSteps: typeof listSteps = (change, options) => {
  const { steps, stepsBack } = listSteps(change, options)
  const scripts = [...steps, ...stepsBack].map(({ commands }) => commands.join(' &&\n'))
  assertShellCheckPasses(scripts.filter((text) => text !== ''))
  return { steps, stepsBack }
}
