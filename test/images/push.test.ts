/** Small images are pushed to a real registry, and read back as the nodes of each architecture would. */
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, describe, test } from 'node:test'
import { openLifetime } from '@clarion/lab/machine/lifetime'
import { run } from '@clarion/lab/machine/run'
import { joinImages, packImage } from '../../scripts/image/oci.ts'
import { pushLayout } from '../../scripts/image/push.ts'
import { HTPASSWD, startRegistry, whyNoRegistry } from './registry.ts'

const INSECURE = { insecureRegistry: true }

const makeImage = (architecture: string) =>
  packImage({
    reference: 'localhost/small:1',
    architecture,
    user: '0:0',
    env: [],
    labels: {},
    layers: [{ about: 'a file', entries: [{ kind: 'file', path: 'file', mode: 0o644, bytes: Buffer.from(architecture) }] }],
  })
const [amd64, arm64] = [makeImage('amd64'), makeImage('arm64')]

function inspectImage(name: string, architecture: string): string {
  const flags = ['--tls-verify=false', '--format', '{{.Architecture}} {{.Digest}}']
  return run('skopeo', ['--override-arch', architecture, 'inspect', ...flags, `docker://${name}`]).trim()
}

describe('a push', { skip: whyNoRegistry() ?? false }, () => {
  const lifetime = openLifetime()
  const home = mkdtempSync(join(tmpdir(), 'clarion-logins-'))
  const logins = join(home, 'auth.json')
  process.env.REGISTRY_AUTH_FILE = logins
  lifetime.onEnd(() => rmSync(home, { recursive: true }))
  after(() => lifetime.end())

  test('of two architectures makes one name for both', async () => {
    const name = `${(await startRegistry({}, lifetime)).address}/clarion:1`
    const digest = pushLayout(joinImages([amd64, arm64]), name, INSECURE)
    assert.equal(inspectImage(name, 'amd64'), `amd64 ${digest}`)
    assert.equal(inspectImage(name, 'arm64'), `arm64 ${digest}`)
  })

  for (const [what, plainHttp, remedy] of [
    ['without TLS', true, /add --insecure-registry/],
    ['with an unknown certificate', false, /ca\.crt/],
  ] as const) {
    test(`to a registry ${what} needs consent, and keeps the digest of the archive`, async () => {
      const name = `${(await startRegistry({ plainHttp }, lifetime)).address}/clarion:1`
      assert.throws(() => pushLayout(joinImages([arm64]), name, { insecureRegistry: false }), remedy)
      assert.equal(pushLayout(joinImages([arm64]), name, INSECURE), arm64.digest)
      assert.equal(inspectImage(name, 'arm64'), `arm64 ${arm64.digest}`)
    })
  }

  test('asks for a login, and works after it', async () => {
    const { address } = await startRegistry({ htpasswd: HTPASSWD }, lifetime)
    const push = () => pushLayout(joinImages([amd64]), `${address}/clarion:1`, INSECURE)
    assert.throws(push, /skopeo login/)
    run('skopeo', ['login', '--authfile', logins, '--tls-verify=false', '-u', 'pusher', '--password-stdin', address], 'secret')
    assert.equal(push(), amd64.digest)
  })
})
