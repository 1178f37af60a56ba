import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { openBrowser, whyNoBrowser } from '@clarion/lab/machine/browser'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { poolYaml } from '../../../packages/diagnosis/src/cluster/testing/test-cluster.ts'
import { bundle } from '../../../scripts/build.ts'

const manual = 'https://git.example/clarion/docs'

test('the page of a published release links to its manual', {
  skip: whyNoBrowser() ?? false,
  timeout: HUNG_AFTER_MS,
}, async (t) => {
  const home = mkdtempSync(join(tmpdir(), 'clarion-manual-'))
  t.after(() => rmSync(home, { recursive: true }))
  await bundle(home, { publication: { files: 'https://files.example', image: 'registry.example/clarion', manual } })
  const cluster = join(home, 'cluster')
  mkdirSync(cluster)
  writeFileSync(join(cluster, 'pools.yaml'), poolYaml('lan', '192.0.2.0/24') + poolYaml('overlap', '192.0.2.0/25'))
  const ui = spawn(process.execPath, [join(home, 'clarion.mjs'), 'ui', '--no-open', '--cluster', `folder:${cluster}`])
  t.after(() => ui.kill())
  const address = await new Promise<string>((resolve) => {
    ui.stdout.on('data', (piece) => /http:\S+/.exec(String(piece))?.forEach(resolve))
  })
  const browser = await openBrowser()
  t.after(() => browser.close())
  const page = await browser.newPage()
  await page.goto(address)
  const readLink = (name: RegExp) => page.getByRole('link', { name }).first().getAttribute('href')
  assert.equal(await readLink(/^Manual$/), manual)
  assert.equal(await readLink(/^docs\//), `${manual}/reference/configuration-faults.md`)
})
