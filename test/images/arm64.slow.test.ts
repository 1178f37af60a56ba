/** The image for the other architecture, as far as this machine can test it: its programs start under qemu's user emulation, and load the addons. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { createHmac } from 'node:crypto'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { unpackImage } from '@clarion/lab/containers/unpack-image'
import { ensure } from '@clarion/lab/machine/requirements'
import { bundle } from '../../scripts/build.ts'
import { type BuiltImage, buildImage } from '../../scripts/image/build-image.ts'

const QEMU = 'qemu-aarch64-static'
const WITHIN = 120_000 // ms; a start takes some 5 s under emulation

/** Installed if possible; else why there is no emulator. */
function whyNoEmulator(): string | undefined {
  if (process.arch === 'arm64') return 'this machine is an arm64 itself'
  return ensure([{ command: QEMU, apt: 'qemu-user-static' }], console.log)
}

describe('the image for arm64', { skip: whyNoEmulator() ?? false, timeout: 600_000 }, () => {
  const folder = mkdtempSync(join(tmpdir(), 'clarion-arm64-'))
  let image: BuiltImage
  let rootfs: string

  const node = (...args: readonly string[]) => {
    const words = ['-L', rootfs, join(rootfs, 'usr/bin/node'), ...args]
    const { status, stdout, stderr } = spawnSync(QEMU, words, { encoding: 'utf8', timeout: WITHIN })
    assert.equal(status, 0, stderr)
    return stdout.trim()
  }

  before(async () => {
    await bundle(join(folder, 'dist'))
    image = buildImage(join(folder, 'dist'), 'localhost/clarion:arm64', 'arm64')
    writeFileSync(join(folder, 'image.tar'), image.archive)
    rootfs = unpackImage(join(folder, 'image.tar'), folder).rootfs
  })
  after(() => rmSync(folder, { recursive: true, force: true }))

  test('has Node for that machine, in this machine’s version', () => {
    assert.equal(node('-p', 'process.arch + " " + process.version'), `arm64 ${process.version}`)
  })

  for (const program of ['controller', 'speaker', 'clarion']) {
    test(`${program} starts`, () => {
      assert.match(node(join(rootfs, `opt/clarion/${program}.mjs`), '--version'), /\d+\.\d+\.\d+/)
    })
  }

  for (const [addon, name] of [
    ['link.node', /Socket/],
    ['raw-socket.node', /SocketWrap/],
  ] as const) {
    test(`loads ${addon}`, () => {
      assert.match(node('-p', `Object.keys(require(${JSON.stringify(join(rootfs, 'opt/clarion', addon))})).join()`), name)
    })
  }

  test('signs with the OpenSSL of that Node', () => {
    const addon = JSON.stringify(join(rootfs, 'opt/clarion/link.node'))
    const script = `const code = Buffer.alloc(32); require(${addon}).openHmac(Buffer.from('key'))(Buffer.from('text'), code); code.toString('hex')`
    assert.equal(node('-p', script), createHmac('sha256', 'key').update('text').digest('hex'))
  })

  test('has a bill of materials', () => {
    const { components } = JSON.parse(image.sbom)
    const urls: readonly string[] = components.flatMap(({ purl }: { readonly purl?: string }) => purl ?? [])
    for (const start of ['pkg:generic/node@', 'pkg:npm/zod@', 'pkg:deb/debian/libc6']) {
      assert.ok(
        urls.some((url) => url.startsWith(start)),
        `${start} is not among ${urls.join(' ')}`,
      )
    }
  })
})
