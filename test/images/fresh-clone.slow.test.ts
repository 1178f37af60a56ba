/** A user without privileges and without a cross compiler gets from a fresh clone to a pushed image. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { cpSync, readdirSync, readFileSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { openLifetime } from '@clarion/lab/machine/lifetime'
import { run } from '@clarion/lab/machine/run'
import { VERSION } from '@clarion/program'
import { architectureOf } from '../../scripts/image/architecture.ts'
import { ROOT } from '../../scripts/tools.ts'
import { startRegistry, whyNoRegistry } from './registry.ts'
import { unprivileged } from './unprivileged.ts'

/** The README lists these. The assembler and the linker come with the compiler. */
const LISTED = ['git', 'node', 'npm', 'npx', 'skopeo', 'cc', 'as', 'ld']
const ON_EVERY_LINUX = ['sh', 'dirname', 'readlink', 'sed', 'uname', 'mv', 'rm', 'tar', 'gzip', 'ldd']

test('a fresh clone pushes with the listed programs alone', { skip: whyNoRegistry() ?? false, timeout: 900_000 }, async (t) => {
  const [user, lifetime] = [unprivileged(), openLifetime()]
  lifetime.onEnd(user.end)
  t.after(() => lifetime.end())
  const { address, certificate } = await startRegistry({}, lifetime)
  cpSync(certificate, join(user.home, '.config', 'containers', 'certs.d', address, 'ca.crt'))
  const clone = join(user.home, 'clarion')
  execFileSync('git', ['clone', '-q', '--no-local', '--depth=1', ROOT, clone])
  user.own(user.home)
  const bin = user.emptyFolder('bin')
  for (const name of [...LISTED, ...ON_EVERY_LINUX]) symlinkSync(run('which', [name]).trim(), join(bin, name))

  const printed = user.run(clone, 'sh', '-c', `PATH=${bin} npm run release -- --image ${address}/clarion --push 2>&1`)

  const { name } = architectureOf(process.arch)
  const image = `${address}/clarion:${VERSION}`
  const digest = user.run(clone, 'skopeo', 'inspect', '--format', '{{.Digest}}', `docker://${image}`)
  assert.ok(printed.includes(`Building for ${name} only`), printed)
  assert.ok(printed.includes(`Pushed ${image} for ${name}: ${digest}`), printed)
  const ofLinux = readdirSync(join(clone, 'release', 'cli')).filter((file) => file.includes('-linux-'))
  assert.deepEqual(ofLinux, [`clarion-${VERSION}-linux-${name}.tar.gz`])
  assert.ok(readFileSync(join(clone, 'release', 'manifests', 'clarion.yaml'), 'utf8').includes(`image: ${image}\n`))
})
