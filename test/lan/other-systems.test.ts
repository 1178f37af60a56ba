/** The bundle of the command line without its addons, in a Node that claims to run on macOS or Windows. Those systems are not run. */
import assert from 'node:assert/strict'
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, describe, test } from 'node:test'
import { clusterManifests } from '@clarion/lab/cluster/manifests'
import { DIST } from '@clarion/lab/cluster/programs'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'

const home = mkdtempSync(join(tmpdir(), 'clarion-systems-'))
after(() => rmSync(home, { recursive: true }))
copyFileSync(join(DIST, 'clarion.mjs'), join(home, 'clarion.mjs'))
mkdirSync(join(home, 'cluster'))
const files = clusterManifests({ nodes: [{ name: 'n1', ip: '192.0.2.11' }], addresses: ['192.0.2.128/25'], secret: 'secret' })
for (const [name, text] of files) writeFileSync(join(home, 'cluster', name), text)
/** The sockets do not exist, so no speaker of this machine is asked. */
const CLUSTER = ['--cluster', 'folder:cluster', '--speaker-sockets', home]

for (const [platform, opener] of Object.entries({ darwin: 'open', win32: 'rundll32' })) {
  describe(platform, () => {
    const claim = `data:text/javascript,Object.defineProperty(process,'platform',{value:'${platform}'})`
    const wordsOf = (...words: readonly string[]) => ['--import', claim, 'clarion.mjs', ...words]
    const run = (...words: readonly string[]) => {
      const { status, stdout, stderr } = spawnSync(process.execPath, wordsOf(...words), { cwd: home, env: { USERPROFILE: home } })
      return `${stdout}${stderr}exit ${status}`
    }

    test('plans, and says what needs Linux', () => {
      assert.match(run('plan', '--offline', '-f', 'cluster'), /shop\/web +Given.*exit 0/s)
      assert.match(
        run('doctor', '-owide', ...CLUSTER),
        /skipped +node +the checks of a node, ARP and ping need Linux.*2 Services are down.*exit 1/s,
      )
      assert.equal(run('speaker', '--node-name', 'n1'), 'clarion: The speaker needs Linux.\nexit 2')
    })

    test(`opens the page with ${opener}, by a file that other users cannot read`, { timeout: HUNG_AFTER_MS }, async (t) => {
      const pipe = join(home, `${opener}.pipe`)
      spawnSync('mkfifo', [pipe])
      writeFileSync(join(home, opener), '#!/bin/sh\necho "$@" > "$0.pipe"\n', { mode: 0o755 })
      const ui = spawn(process.execPath, wordsOf('ui', ...CLUSTER), {
        cwd: home,
        env: { PATH: home, TMPDIR: home, TEMP: home },
        stdio: 'ignore',
      })
      t.after(() => ui.kill())
      const reader = spawn('cat', [pipe])
      t.after(() => reader.kill())
      const words = String(await once(reader.stdout, 'data'))
      assert.doesNotMatch(words, /127\.0\.0\.1/)
      const file = new URL(/file:\S+/.exec(words)?.[0] ?? '')
      assert.deepEqual(
        [file, new URL('.', file)].map((path) => statSync(path).mode & 0o777),
        [0o600, 0o700],
      )
      const address = /http:[^"]+/.exec(readFileSync(file, 'utf8'))?.[0] ?? ''
      assert.match(await (await fetch(address)).text(), /<title>Clarion/)
      ui.kill()
      await once(ui, 'exit')
      assert.equal(existsSync(file), false)
    })
  })
}
