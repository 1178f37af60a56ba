/** An installation by npm in an empty folder works for a user without privileges, and without a network if npm needs none. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { clusterManifests, SPEAKER_LABELS, WEB } from '@clarion/lab/cluster/manifests'
import { type Lifetime, openLifetime } from '@clarion/lab/machine/lifetime'
import { start } from '@clarion/lab/machine/processes'
import { ensure, LAB_NEEDS } from '@clarion/lab/machine/requirements'
import { VERSION } from '@clarion/program'
import { ROOT } from '../../scripts/tools.ts'
import { assertPlaysDemo, assertServesPage } from './page.ts'
import { releaseFolder } from './release.ts'
import { IN_README, type Unprivileged, unprivileged } from './unprivileged.ts'

const WITHIN = 30_000 // ms
const NODE = { name: 'n1', ip: '192.0.2.11' }

describe('an installation from an empty folder', { timeout: 1_200_000 }, () => {
  let user: Unprivileged
  let lifetime: Lifetime
  before(() => {
    user = unprivileged([...IN_README, 'git', 'ip', 'nft'])
    lifetime = openLifetime()
  })
  after(() => {
    lifetime.end()
    user.end()
  })

  /** An archive from `npm pack`. */
  const packed = (name: string) => join(releaseFolder(), 'npm', `${name}-${VERSION}.tgz`)

  const sources: Readonly<Record<string, () => string>> = {
    git() {
      const repository = join(user.home, 'clarion.git')
      execFileSync('git', ['clone', '-q', '--bare', ROOT, repository])
      user.own(repository)
      return `git+file://${repository}`
    },
    'a release': () => packed('clarion'),
  }
  for (const [source, make] of Object.entries(sources)) {
    if (source === 'git' && process.env.CLARION_LONG === undefined) continue // It builds everything again.
    test(`from ${source}: the command line, its page, the demo, a controller and a speaker on a folder`, async (t) => {
      const folder = user.emptyFolder(source.replace(' ', '-'))
      user.run(folder, 'npm', 'install', '--no-audit', '--no-fund', ...(source === 'git' ? ['--allow-git=all'] : []), make())
      const command = join(folder, 'node_modules', '.bin', 'clarion')
      assert.equal(user.run(folder, command, '--version').trim(), VERSION)
      const acts = user.run(folder, command, 'demo', '--simulated', '--json').trim().split('\n')
      assert.ok(acts.length > 3)
      for (const act of acts) assert.ok(JSON.parse(act))
      assert.match(user.run(join(folder, 'node_modules', 'clarion'), 'npm', 'run', '-s', 'demo', '--', '--help'), /clarion demo/)

      const manifests = user.emptyFolder(`${source.replace(' ', '-')}-manifests`)
      const files = clusterManifests({ nodes: [NODE], addresses: ['192.0.2.128/25'], secret: 'two-and-twenty-letters' })
      for (const [name, text] of files) writeFileSync(join(manifests, name), text)
      await assertServesPage(command, manifests, user)
      const common = ['--cluster', `folder:${manifests}`, '--port', '0', '--health-probe-port', '0']
      const controller = start({ name: 'controller', ...user.start, command, args: ['controller', ...common] }, lifetime)
      const { fields } = await controller.log.message('ip allocated', { within: WITHIN }, ({ service }) => service === WEB)
      if (user.startOnLan === undefined)
        t.diagnostic('this kernel gives no namespaces to users: the speaker and the real demo did not run')
      else {
        const own = ['--node-name', NODE.name, '--ml-bindaddr', NODE.ip, '--ml-labels', SPEAKER_LABELS]
        const args = ['speaker', ...common, ...own]
        const speaker = start({ name: 'speaker', ...user.startOnLan, command, args }, lifetime)
        const announced = await speaker.log.message('announcing', { within: WITHIN }, ({ service }) => service === WEB)
        assert.deepEqual([announced.fields.ip], fields.ips)
        assert.equal(await speaker.stop(), 'ended with code 0')
        assert.equal(ensure(LAB_NEEDS, console.error), undefined)
        await assertPlaysDemo(command, user)
      }
      assert.equal(await controller.stop(), 'ended with code 0')
    })
  }

  test('memberlist-ts: the example of its README, without network', () => {
    const folder = user.emptyFolder('library')
    user.run(folder, 'npm', 'install', '--offline', '--no-audit', '--no-fund', packed('memberlist-ts'))
    const [, example = ''] =
      /^```js\n(.+?)^```/ms.exec(readFileSync(join(ROOT, 'packages', 'memberlist-ts', 'README.md'), 'utf8')) ?? []
    writeFileSync(join(folder, 'example.mjs'), example)
    assert.equal(user.run(folder, 'node', 'example.mjs'), 'join second\nfirst, second\nleave second\n')
  })
})
