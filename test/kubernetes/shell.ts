/** A reader of the handbook pastes its commands into a shell, as the cluster's administrator, on the client of the LAN. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../../scripts/tools.ts'
import { openPageFolder } from '../handbook/folder.ts'
import { readPage } from '../handbook/page.ts'
import type { KubeCluster } from './cluster.ts'

const WITHIN_MS = 400_000
const DOCTOR_WAITS_S = 60

/** Resolves with the output of the script. All scripts of one shell run in the same folder. */
export type Shell = (script: string) => Promise<string>

export function openShell({ kubeconfig, lan, lifetime }: KubeCluster, withinMs = WITHIN_MS): Shell {
  const folder = openPageFolder(kubeconfig('admin'), lifetime, { ns: lan.client.ns, withinMs })
  return async (script) => {
    const { printed, code } = await folder.run(script)
    assert.equal(code, 0, `${script}\n${printed}`)
    return printed
  }
}

/** Call it when a test has just proven that clients are served, because `doctor` must agree then. */
export const assertDoctorPasses = (cluster: KubeCluster): Promise<string> =>
  openShell(cluster)(`clarion doctor --wait ${DOCTOR_WAITS_S}s`)

/** The same for tests that cut off one node three times or more, which `doctor` rightly reports for ten minutes. */
export async function assertDoctorFindsOnlyLosses(cluster: KubeCluster): Promise<void> {
  const shell = openShell(cluster)
  const deadline = performance.now() + DOCTOR_WAITS_S * 1_000
  const otherProblem = /^PROBLEM (?!.*: lost again and again: )/m
  let printed: string
  do printed = await shell('clarion doctor || [ $? = 1 ]')
  while (otherProblem.test(printed) && performance.now() < deadline)
  assert.doesNotMatch(printed, otherProblem)
  assert.match(printed, /Announced Services: /)
}

/** The code blocks below a heading that the test of the handbook does not run, because its nodes have no kubelets. */
export function readCommands(page: string, heading: string): readonly string[] {
  const sections = readFileSync(join(ROOT, page), 'utf8').split(/^##+ /m)
  const section = sections.find((text) => text.startsWith(`${heading}\n`)) ?? ''
  const scripts = readPage(section).steps.flatMap((step) => (step.do === 'leave' ? step.script : []))
  assert.ok(scripts.length > 0, `${page} has no commands below "${heading}"`)
  return scripts
}
