/** buildah builds the images of the Dockerfile, and runs their programs. debootstrap makes the base, so no registry is needed. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { cacheFolder } from '@clarion/lab/machine/cache-folder'
import { ensure } from '@clarion/lab/machine/requirements'
import { SYSTEM_ENV } from '@clarion/lab/machine/run'
import { VERSION } from '@clarion/program'
import { NODE_FLAG, NODE_SURROUNDINGS } from '../../scripts/build.ts'
import { NOBODY } from '../../scripts/image/contents.ts'
import { ROOT } from '../../scripts/tools.ts'

const NEEDS = ['buildah', 'debootstrap'].map((name) => ({ command: name, apt: name }))
const skip = process.getuid?.() === 0 ? (ensure(NEEDS, console.error) ?? false) : 'debootstrap needs root.'
const BASE = 'localhost/base'
const MAX_MEGABYTES = 200

const runLong = (command: string, ...args: readonly string[]): string =>
  execFileSync(command, args, {
    encoding: 'utf8',
    env: { ...SYSTEM_ENV, BUILDAH_ISOLATION: 'chroot' },
    stdio: 'pipe',
    maxBuffer: 1 << 26,
  }).trim()

function bootstrapDebian(): string {
  const suite = /BASE=debian:([a-z]+)/.exec(readFileSync(join(ROOT, 'Dockerfile'), 'utf8'))?.[1] ?? assert.fail('no base')
  const folder = cacheFolder('debian', suite)
  if (existsSync(folder)) return folder
  mkdirSync(`${folder}.part`, { recursive: true })
  runLong('unshare', '--mount', 'debootstrap', '--variant=minbase', suite, `${folder}.part`)
  renameSync(`${folder}.part`, folder)
  return folder
}

describe('the Dockerfile', { skip, timeout: 1_200_000 }, () => {
  const storage = mkdtempSync(join(tmpdir(), 'clarion-buildah-'))
  const buildah = (...args: readonly string[]) =>
    runLong('buildah', '--root', join(storage, 'root'), '--runroot', join(storage, 'run'), ...args)
  after(() => {
    buildah('rm', '--all')
    rmSync(storage, { recursive: true })
  })

  /** Returns a container of the image. */
  function build(name: string, ...flags: readonly string[]): string {
    buildah('build', '--layers', '--pull-never', '--build-arg', `BASE=${BASE}`, '--tag', name, ...flags, ROOT)
    return buildah('from', '--pull-never', `localhost/${name}`)
  }

  function assertProgramsStart(container: string): void {
    for (const program of ['/controller', '/speaker', 'clarion']) {
      const printed = buildah('run', '--user', `${NOBODY}`, container, '--', program, '--version')
      assert.ok(printed.includes(VERSION), `${program}: ${printed}`)
    }
    const { Env } = JSON.parse(buildah('inspect', container)).OCIv1.config
    for (const [name, value] of Object.entries(NODE_SURROUNDINGS)) assert.ok(Env.includes(`${name}=${value}`), name)
    const printOptions = 'NODE_OPTIONS=--import=data:text/javascript,console.log(...process.execArgv)'
    const printed = buildah('run', '--env', printOptions, container, '--', '/controller', '--version')
    assert.ok(printed.includes(`--disable-sigusr1 ${NODE_FLAG}`), printed)
  }

  before(() => {
    const base = buildah('from', 'scratch')
    buildah('copy', base, bootstrapDebian(), '/')
    // The build gets its packages from the same source as this machine.
    buildah('copy', base, process.env.NODE_EXTRA_CA_CERTS ?? '/etc/ssl/certs/ca-certificates.crt', '/authorities.crt')
    const registry = runLong('npm', 'config', 'get', 'registry')
    const path = '/usr/local/bin:/usr/sbin:/usr/bin'
    const env = [`PATH=${path}`, 'NODE_EXTRA_CA_CERTS=/authorities.crt', `npm_config_registry=${registry}`]
    buildah('config', ...env.map((variable) => `--env=${variable}`), base)
    buildah('commit', '--rm', base, BASE)
  })

  test('has a small image, whose programs start', () => {
    const container = build('small', '--target', 'image')
    assertProgramsStart(container)
    assert.equal(
      buildah('run', container, '--', 'node', '-p', 'require("/opt/clarion/link.node") && process.getuid()'),
      `${NOBODY}`,
    )
    assert.ok(Number.parseInt(runLong('du', '-sm', buildah('mount', container)), 10) < MAX_MEGABYTES)
  })

  test('has a default image, which starts the programs and makes a release', () => {
    const container = build('default')
    assertProgramsStart(container)
    buildah('run', container, '--', 'sh', '-c', `skopeo --version && npm run release -- --arch ${process.arch}`)
    assert.ok(existsSync(join(buildah('mount', container), 'clarion', 'release', 'SHA256SUMS')))
  })
})
