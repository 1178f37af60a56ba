/** The first steps of a release run before any package is installed. workflow.slow.test.ts runs the later ones too. */
import assert from 'node:assert/strict'
import { existsSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { copySources } from './fresh-copy.ts'
import { readJobs, runJob, servePackagedNodes } from './workflow.ts'

test('in a fresh checkout, a release checks its tag, and then its Node before it installs that', {
  timeout: 600_000,
}, async (t) => {
  const checkout = copySources(mkdtempSync(join(tmpdir(), 'clarion-workflow-')))
  t.after(() => rmSync(checkout, { recursive: true }))
  const node = await servePackagedNodes()
  t.after(node.close)
  const { build } = readJobs({ nodeReleases: node.url, registry: '127.0.0.1:1' })
  const comparison = build.steps.findIndex(({ run }) => run?.includes(node.url))
  const first = { ...build, steps: build.steps.slice(0, comparison + 1) }

  await assert.rejects(runJob(first, checkout, { GITHUB_REF_NAME: 'v0.0.0' }, {}), /test "\$GITHUB_REF_NAME"/)
  assert.match(await runJob(first, checkout, {}, {}), /^(linux-\w+: \d+ files are as released\n){2}$/)
  assert.ok(!existsSync(join(checkout, 'node_modules')))
})
