/** The files of a release for a user: a download is complete, and the command line runs with its own Node, in any folder. */
import assert from 'node:assert/strict'
import { readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { VERSION } from '@clarion/program'
import { parse } from 'yaml'
import { architectureOf } from '../../scripts/image/architecture.ts'
import { assertServesPage } from './page.ts'
import { releaseFolder } from './release.ts'
import { type Unprivileged, unprivileged } from './unprivileged.ts'

const NAME = `clarion-${VERSION}-linux-${architectureOf(process.arch).name}`

describe('the command line of a release', { timeout: 600_000 }, () => {
  let release: string
  let user: Unprivileged
  before(() => {
    release = releaseFolder()
    user = unprivileged()
  })
  after(() => user?.end())

  test('has its checksum in the list, like all files', () => {
    const lines = user.run(release, 'sha256sum', '--check', '--strict', 'SHA256SUMS').trim().split('\n')
    assert.ok(lines.includes(`cli/${NAME}.tar.gz: OK`))
    assert.ok(lines.includes(`charts/metallb-${VERSION}.tgz: OK`))
    assert.equal(lines.length, 18)
  })

  /** The first bytes are those of Mach-O with its processor, and of an MS-DOS header. */
  const FOREIGN = { 'darwin-arm64': 'cffaedfe0c000001', 'windows-amd64': '4d5a' }

  test('has Node for Apple’s chips and Windows, with launchers and without addons', () => {
    const folder = user.emptyFolder('foreign')
    for (const [system, magic] of Object.entries(FOREIGN)) {
      const home = `clarion-${VERSION}-${system}`
      const [exe, cmd] = system.startsWith('windows') ? ['.exe', '.cmd'] : ['', '']
      const listed = user.run(folder, 'tar', '-xvzf', join(release, 'cli', `${home}.tar.gz`))
      const programs = [`bin/clarion${cmd}`, `bin/kubectl-clarion${cmd}`, 'lib/clarion.mjs', `lib/node${exe}`]
      assert.deepEqual(listed.match(/(bin|lib)\/.+/g), programs)
      assert.equal(readFileSync(join(folder, home, `lib/node${exe}`)).toString('hex', 0, magic.length / 2), magic)
    }
  })

  test('runs with the user’s own Node on Intel Macs, and says so if there is none', () => {
    const [folder, home] = [user.emptyFolder('intel'), `clarion-${VERSION}-darwin-amd64`]
    const listed = user.run(folder, 'tar', '-xvzf', join(release, 'cli', `${home}.tar.gz`))
    assert.deepEqual(listed.match(/(bin|lib)\/.+/g), ['bin/clarion', 'bin/kubectl-clarion', 'lib/clarion.mjs'])
    const runWith = (path: string) =>
      user.run(folder, 'sh', '-c', `PATH="$1:$PATH" "$0" --version 2>&1; echo "exit $?"`, join(folder, home, 'bin/clarion'), path)
    writeFileSync(join(folder, 'node'), '#!/bin/sh\necho v22.1.0\n', { mode: 0o755 })
    assert.match(runWith(folder), /Install Node 24 or later.*\nexit 2\n$/)
    user.run(folder, 'tar', '-xzf', join(release, 'cli', `${NAME}.tar.gz`))
    assert.equal(runWith(join(folder, NAME, 'lib')), `${VERSION}\nexit 0\n`)
  })

  test('has a manifest for krew with the checksums of the archives', () => {
    const sums = readFileSync(join(release, 'SHA256SUMS'), 'utf8')
    const { metadata, spec } = parse(readFileSync(join(release, 'cli', 'clarion.yaml'), 'utf8'))
    const { platforms, version, shortDescription, description } = spec
    assert.deepEqual([metadata.name, version], ['clarion', `v${VERSION}`])
    assert.ok(shortDescription.length > 0 && description.length > 0)
    assert.equal(platforms.length, 4)
    for (const { sha256, uri } of platforms) assert.ok(sums.includes(`${sha256}  cli/${basename(uri)}\n`), uri)
  })

  test('runs by both names, serves its page, and its doctor opens sockets', async () => {
    const folder = user.emptyFolder('cli')
    user.run(folder, 'tar', '--extract', '--gzip', '--file', join(release, 'cli', `${NAME}.tar.gz`))
    for (const name of ['clarion', 'kubectl-clarion']) {
      symlinkSync(join(folder, NAME, 'bin', name), join(folder, name))
      assert.equal(user.run(folder, 'env', '-i', 'PATH=/usr/bin:/bin', join(folder, name), '--version').trim(), VERSION)
    }
    writeFileSync(join(folder, 'pool.yaml'), POOL)
    await assertServesPage(join(folder, 'clarion'), folder, user)
    const said = user.run(folder, join(folder, 'clarion'), 'doctor', '-o', 'wide', '--cluster', `folder:${folder}`)
    assert.match(said, /^ok +netlink +interfaces can be listed and watched$/m)
    assert.match(said, /^(ok +packet-socket|skipped +packet-socket +packet sockets need CAP_NET_RAW)/m)
    const pinged = user.run(
      folder,
      'sh',
      '-c',
      `"$0" doctor -o wide 127.0.0.1 --cluster "folder:$1" || [ $? = 1 ]`,
      join(folder, 'clarion'),
      folder,
    )
    assert.match(pinged, /^(ok +route +127\.0\.0\.1 answers|skipped +route .* raw sockets need CAP_NET_RAW)/m)
  })
})

const POOL = `apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: {name: lan, namespace: metallb-system}
spec: {addresses: [192.0.2.128/25]}
---
apiVersion: metallb.io/v1beta1
kind: L2Advertisement
metadata: {name: lan, namespace: metallb-system}
`
