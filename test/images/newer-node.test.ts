/** The command line runs on the user's Node, which may be newer than ours. */
import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { clusterManifests } from '@clarion/lab/cluster/manifests'
import { whyNoIsolation } from '@clarion/lab/network/isolation'
import { findPrivileges, inOwnNamespaces } from '@clarion/lab/network/privileges'
import { VERSION } from '@clarion/program'
import { ROOT } from '../../scripts/tools.ts'
import { whyNoKubectl } from '../apiserver/kubernetes/kubectl.ts'
import { fetchNewerNode } from './newer-node.ts'
import { assertServesPage } from './page.ts'
import { releaseFolder } from './release.ts'

describe('with Node 26', { skip: whyNoIsolation() ?? whyNoKubectl() ?? false, timeout: 900_000 }, () => {
  const folder = mkdtempSync(join(tmpdir(), 'clarion-newer-node-'))
  let env: NodeJS.ProcessEnv
  before(() => {
    // A test runner that finds its parent's context would report in a binary format.
    const { NODE_TEST_CONTEXT: _, PATH, ...inherited } = process.env
    env = { ...inherited, PATH: `${dirname(fetchNewerNode())}${delimiter}${PATH}` }
  })
  after(() => rmSync(folder, { recursive: true }))

  /** Runs a command in a network namespace without a way out. */
  function run(...command: readonly string[]) {
    const { words, env: inside } = inOwnNamespaces(findPrivileges())
    const [program = '', ...args] = [...words, ...command]
    return spawnSync(program, args, { cwd: ROOT, env: { ...env, ...inside }, encoding: 'utf8', timeout: 600_000 })
  }

  test('the command line of the npm package answers without warnings, serves its page, and says how to get its pings', async () => {
    assert.match(run('node', '--version').stdout, /^v26\./)
    execFileSync('tar', ['-xzf', join(releaseFolder(), 'npm', `clarion-${VERSION}.tgz`), '-C', folder])
    const clarion = join(folder, 'package', 'bin', 'clarion.mjs')
    const manifests = mkdtempSync(join(folder, 'manifests-'))
    const cluster = { nodes: [{ name: 'n1', ip: '192.0.2.11' }], addresses: ['192.0.2.128/25'], secret: 'two-and-twenty-letters' }
    for (const [name, text] of clusterManifests(cluster)) writeFileSync(join(manifests, name), text)
    for (const [words, expected] of [
      [['pools'], /^lan +ipv4 +128 /m],
      [['plan'], /192\.0\.2\.128/],
      [
        ['doctor', '-o', 'wide', '127.0.0.1'],
        /^ok +netlink .*^(ok +route|skipped +route [^\n]*needs Node 24, and this is 26\.)/ms,
      ],
    ] as const) {
      const { stdout, stderr } = run(clarion, ...words, '--cluster', `folder:${manifests}`)
      assert.match(stdout, expected)
      assert.equal(stderr, '')
    }
    await assertServesPage(clarion, manifests, { start: { env } })
  })

  test('each kubeconfig is accepted or refused as with our own Node', () => {
    const { status, stdout, stderr } = run('node', '--test-reporter=tap', 'test/apiserver/client/like-kubectl.test.ts')
    assert.equal(status, 0, stdout + stderr)
    assert.match(stdout, /^ +ok \d+ - an address as tls-server-name$/m)
  })
})
