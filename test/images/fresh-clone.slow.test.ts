/** A user without privileges and without a cross compiler gets from a fresh clone to a pushed image. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { cpSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { openLifetime } from '@clarion/lab/machine/lifetime'
import { VERSION } from '@clarion/program'
import { architectureOf } from '../../scripts/image/architecture.ts'
import { ROOT } from '../../scripts/tools.ts'
import { startRegistry, whyNoRegistry } from './registry.ts'
import { IN_README, unprivileged } from './unprivileged.ts'

test('a fresh clone pushes with the listed programs alone', { skip: whyNoRegistry() ?? false, timeout: 900_000 }, async (t) => {
  const [user, lifetime] = [unprivileged([...IN_README, 'git', 'skopeo']), openLifetime()]
  lifetime.onEnd(user.end)
  t.after(() => lifetime.end())
  const { address, certificate } = await startRegistry({}, lifetime)
  cpSync(certificate, join(user.home, '.config', 'containers', 'certs.d', address, 'ca.crt'))
  const clone = join(user.home, 'clarion')
  execFileSync('git', ['clone', '-q', '--no-local', '--depth=1', ROOT, clone])
  user.own(user.home)

  const printed = user.run(clone, 'sh', '-c', `npm run release -- --image ${address}/clarion --push 2>&1`)

  const { name } = architectureOf(process.arch)
  const image = `${address}/clarion:${VERSION}`
  const digest = user.run(clone, 'skopeo', 'inspect', '--format', '{{.Digest}}', `docker://${image}`)
  assert.ok(printed.includes(`Building for ${name} only`), printed)
  assert.ok(printed.includes(`Pushed ${image} for ${name}: ${digest}`), printed)
  const ofLinux = readdirSync(join(clone, 'release', 'cli')).filter((file) => file.includes('-linux-'))
  assert.deepEqual(ofLinux, [`clarion-${VERSION}-linux-${name}.tar.gz`])
  assert.ok(readFileSync(join(clone, 'release', 'manifests', 'clarion.yaml'), 'utf8').includes(`image: ${image}\n`))
})
