import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { runInNewContext } from 'node:vm'
import { expect, test } from '@jest/globals'
import { parse } from 'yaml'
import { ROOT } from '../../../scripts/tools.ts'

interface Job {
  readonly env: { readonly ATTEST: string }
  readonly steps: readonly { readonly uses?: string; readonly run?: string; readonly if?: string }[]
}

const publish: Job = parse(readFileSync(join(ROOT, '.github', 'workflows', 'release.yaml'), 'utf8')).jobs.publish

// These expressions of GitHub mean the same in JavaScript.
test.each([
  ['a public repository', 2, 'https://github.com', false, ''],
  ['a private repository', 0, 'https://github.com', true, ''],
  ['a private repository that asks for them', 2, 'https://github.com', true, 'true'],
  ['Enterprise Server', 0, 'https://git.example', false, ''],
])('%s gets its release, with %i attestations', (_, count, url, isPrivate, variable) => {
  const context = { vars: { ATTEST: variable }, github: { server_url: url, event: { repository: { private: isPrivate } } } }
  const env = { ATTEST: String(runInNewContext(publish.env.ATTEST.slice(3, -2), context)) }
  const steps = publish.steps.filter((step) => runInNewContext(step.if ?? 'true', { env }))
  expect(steps.filter(({ uses }) => uses?.startsWith('actions/attest'))).toHaveLength(count)
  expect(steps.at(-1)?.run).toMatch(/^gh release create/)
})
