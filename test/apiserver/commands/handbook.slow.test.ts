/** The handbook is correct: every page's commands, in order, on an API server of its own with a controller. */

import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { type Lifetime, openLifetime } from '@clarion/lab/machine/lifetime'
import { textAt } from '../../../packages/kinds/src/plain.ts'
import { mismatch } from '../../handbook/expect.ts'
import { openPageFolder, type PageFolder } from '../../handbook/folder.ts'
import { type HandbookStep, readPage } from '../../handbook/page.ts'
import { pageFiles } from '../../handbook/page-files.ts'
import { whyNoKubectl } from '../kubernetes/kubectl.ts'
import { type ApiServerLane, openLane } from '../support/lane.ts'
import { makeNode } from '../support/nodes.ts'
import { openApiPrograms } from '../support/programs.ts'
import { listOf } from '../support/stage.ts'

const ROOT = join(import.meta.dirname, '..', '..', '..')
/** Nodes with their speakers' pods, in which nothing runs. `clarion doctor` connects to them, so they are on this machine. */
const NODES = [1, 2, 3].map((n) => ({ name: `n${n}`, ns: '', mac: '', ip: `127.0.0.1${n}`, ip6: '', port: '' }))
const STARTED_MS = 30_000

/** `CLARION_PAGE=install`: that page alone. */
const pages = pageFiles()
  .filter((file) => file.includes(process.env.CLARION_PAGE ?? ''))
  .map((file) => [file, readPage(readFileSync(join(ROOT, file), 'utf8')).steps] as const)
  .filter(([, steps]) => steps.length > 0)
const count = (what: HandbookStep['do']) => pages.flatMap(([, steps]) => steps).filter((step) => step.do === what).length

describe('the handbook', { skip: whyNoKubectl() ?? false }, () => {
  test('has pages that run', () => assert.ok(count('run') > 0))
  for (const [file, steps] of pages) if (steps.some((step) => step.do === 'run')) describe(file, () => runPage(file, steps))
  after(() => console.log(`handbook: ${count('run')} blocks run, ${count('leave')} not run`))
})

function runPage(file: string, steps: readonly HandbookStep[]): void {
  let lane: ApiServerLane
  let lifetime: Lifetime
  let folder: PageFolder
  before(async () => {
    lane = await openLane()
    lifetime = openLifetime()
    for (const node of NODES) await makeNode(lane, node)
    const controller = await openApiPrograms(lane.server, lifetime).controller()
    await controller.log.message('leading', { within: STARTED_MS })
    folder = openPageFolder(lane.server.kubeconfig('admin'), lifetime)
  })
  after(async () => {
    lifetime?.end()
    await lane?.end()
  })
  for (const step of steps) {
    if (step.do === 'leave') continue
    test(`${file}:${step.line}`, async () => {
      if (step.do === 'write') return folder.write(step.file, step.text)
      const { printed, code } = await folder.run(step.script)
      await withoutWebhooks(lane)
      assert.equal(code, step.code, `${step.script}\n${printed}`)
      const no = step.expected === undefined ? undefined : mismatch(step.expected, printed)
      assert.equal(no, undefined, `${no}. It printed:\n${printed}`)
    })
  }
}

/** No kubelet runs the pod of an applied manifest, so its admission webhooks have no answer; the controller applies the same rules. */
async function withoutWebhooks({ admin }: ApiServerLane): Promise<void> {
  const path = '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations'
  for (const one of listOf(await admin('GET', path))) await admin('DELETE', `${path}/${textAt(one, 'metadata', 'name')}`)
}
