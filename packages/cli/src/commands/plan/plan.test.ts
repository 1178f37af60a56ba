/** From the words on the command line to the exit code. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals'
import { advertisementYaml, poolYaml, serviceYaml } from '../../../../diagnosis/src/cluster/testing/test-cluster.ts'
import { runCommand } from '../../run.ts'

let folder: string
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'clarion-plan-'))
})
afterEach(() => rmSync(folder, { recursive: true }))

const POOL = poolYaml('lan', '192.0.2.128/30') + advertisementYaml('all')
const WEB = serviceYaml('web')

const write = (name: string, text: string | Uint8Array): string => {
  writeFileSync(join(folder, name), text)
  return join(folder, name)
}
const run = async (...words: readonly string[]) => {
  let said = ''
  const out = { write: (text: string) => (said += text) }
  const code = await runCommand(['plan', ...words], {}, out, out)
  return { code, said }
}
const plan = (...words: readonly string[]) => run('--offline', ...words)
const WEB_GIVEN = /shop\/web +Given +- +192\.0\.2\.128/
const GIVEN = { code: 0, said: expect.stringMatching(WEB_GIVEN) }

describe('-f', () => {
  test('accepts a file, a folder, and several of both', async () => {
    const [lan, web] = [write('lan.yaml', POOL), write('web.yaml', WEB)]
    expect(await plan('-f', write('all.yaml', POOL + WEB))).toEqual(GIVEN)
    rmSync(join(folder, 'all.yaml'))
    expect(await plan('-f', folder)).toEqual(GIVEN)
    expect(await plan('-f', lan, '-f', web)).toEqual(GIVEN)
    mkdirSync(join(folder, 'apps'))
    write('apps/web.yaml', WEB)
    expect(await plan('-f', join(folder, 'apps'), '-f', lan)).toEqual(GIVEN)
  })

  test.each([
    ['UTF-16, as PowerShell writes it', (text: string) => Buffer.from(`\ufeff${text}`, 'utf16le')],
    ['UTF-16 of the other order', (text: string) => Buffer.from(`\ufeff${text}`, 'utf16le').swap16()],
    ['UTF-8 with a mark', (text: string) => Buffer.from(`\ufeff${text}`)],
    ['line ends of Windows', (text: string) => Buffer.from(text.replaceAll('\n', '\r\n'))],
  ])('accepts %s', async (_, encode) => {
    expect(await plan('-f', write('all.yaml', encode(POOL + WEB)))).toEqual(GIVEN)
  })

  test('ignores files that kustomize and Helm have beside manifests', async () => {
    write('all.yaml', POOL + WEB)
    write('kustomization.yaml', 'resources: [all.yaml]\n')
    write('Chart.yaml', 'apiVersion: v2\nname: shop\n')
    write('values-production.yaml', 'replicas: 2\n')
    expect(await plan('-f', folder)).toEqual(GIVEN)
  })

  test('names each faulty object, and checks the others', async () => {
    const bad = write('bad.yaml', 'replicas: 2\n---\napiVersion: v1\nkind: Service\nmetadata: {name: Web}\n')
    const { code, said } = await plan('-f', write('all.yaml', POOL + WEB), '-f', bad)
    expect(code).toBe(1)
    expect(said).toContain(`${bad}:1: `)
    expect(said).toContain(`${bad}:3: Service default/Web: metadata.name: is not a lower-case DNS label`)
    expect(said).toMatch(WEB_GIVEN)
  })

  test.each([
    [
      'yes',
      0,
      '8: Service/web: kubectl reads the value of metallb.io/allow-shared-ip as a boolean, but it must be text: put it in quotes',
    ],
    ['true', 1, '1: Service shop/web: metadata.annotations.metallb.io/allow-shared-ip: is not text: put the value in quotes'],
    ['1', 1, '1: Service shop/web: metadata.annotations.metallb.io/allow-shared-ip: is not text: put the value in quotes'],
    ["'yes'", 0, undefined],
  ])('names an annotation that is no text for kubectl: %s', async (value, code, message) => {
    const text = `apiVersion: v1
kind: Service
metadata:
  name: web
  namespace: shop
  annotations:
    # the same for all
    metallb.io/allow-shared-ip: ${value}
spec: {type: LoadBalancer, ports: [{port: 80}]}
`
    const web = write('web.yaml', text)
    const answer = await plan('-f', write('pool.yaml', POOL), '-f', web)
    expect(answer.code).toBe(code)
    if (message === undefined) expect(answer.said).not.toContain('quotes')
    else expect(answer.said).toContain(`${web}:${message}`)
  })

  test('refuses input without an object, because a pipe has failed then', async () => {
    expect(await plan('-f', write('empty.yaml', ''))).toEqual({ code: 2, said: expect.stringContaining('There is no object in') })
    const nowhere = join(folder, 'nowhere')
    const unread = { code: 2, said: expect.stringMatching(`^clarion: ${nowhere} cannot be read: `) }
    expect(await plan('-f', write('all.yaml', POOL), '-f', nowhere)).toEqual(unread)
  })
})

test('warnings change the exit code with --strict only', async () => {
  const doubtful = write('all.yaml', POOL.replace('192.0.2.128/30', '192.0.2.130/30') + WEB)
  const warned = expect.stringContaining('Warning: IPAddressPool/lan, spec.addresses[0]: 192.0.2.130/30 begins at 192.0.2.128')
  expect(await plan('-f', doubtful)).toEqual({ code: 0, said: warned })
  expect(await plan('-f', doubtful, '--strict')).toEqual({ code: 1, said: warned })
})

test('a pool that is renamed overlaps with its former self unless that one is deleted, and the plan says so', async () => {
  mkdirSync(join(folder, 'cluster'))
  write('cluster/all.yaml', POOL + WEB)
  const renamed = write('renamed.yaml', POOL.replace('name: lan', 'name: office'))
  const planned = (...words: readonly string[]) => run('--cluster', `folder:${join(folder, 'cluster')}`, '-f', ...words)
  expect(await planned(renamed)).toEqual({
    code: 1,
    said: expect.stringMatching(/IPAddressPool\/office, .* overlaps .*\n.*add --prune\n/),
  })
  expect(await planned(renamed, '--prune')).toEqual(GIVEN)
  const wrong = write('wrong.yaml', poolYaml('office', '192.0.2.128-192.0.2.100'))
  expect(await planned(wrong)).toEqual({ code: 1, said: expect.not.stringContaining('--prune') })
})

test('the status of an object belongs to the server, whatever a manifest has', async () => {
  const quota = `---
{apiVersion: clarion.dev/v1alpha1, kind: AddressQuota, metadata: {name: few}, spec: {scope: EachNamespace, namespaces: [shop], ipv4: 5},
 status: {used: none}}
`
  expect(await plan('-f', write('all.yaml', POOL + WEB + quota))).toEqual(GIVEN)
})

test('pools in another namespace: the plan names the option, and does not offer to release the addresses', async () => {
  write('all.yaml', POOL.replaceAll('metallb-system', 'networking') + serviceYaml('web', { ip: '192.0.2.128' }))
  for (const { code, said } of [await run('--cluster', `folder:${folder}`), await plan('-f', folder)]) {
    expect([code, said]).toEqual([1, expect.stringContaining('add --namespace networking')])
    expect(said).not.toContain('confirm-release')
  }
})

test('the plan says what it did not check, which is no warning', async () => {
  const all = write('all.yaml', POOL + WEB + serviceYaml('vpn', { spec: ', loadBalancerClass: example.com/vpn' }))
  const { code, said } = await plan('-f', all, '--strict')
  expect([code, said]).toEqual([0, expect.stringContaining('Not checked: existing Services, nodes')])
  expect(said).toContain('Not checked: Services of another class (shop/vpn); --lb-class example.com/vpn checks them')
  expect(await plan('-f', all, '--lb-class', '')).toEqual(GIVEN)
})

test('a Service that only an API server refuses is valid for a folder', async () => {
  const all = write('all.yaml', POOL + WEB.replace('{port: 80}', '{port: 80}, {port: 443}'))
  expect(await plan('-f', all)).toEqual({ code: 1, said: expect.stringContaining('each of several ports needs its own name') })
  expect(await run('--cluster', `folder:${folder}`, '-f', all)).toEqual(GIVEN)
})

test.each([
  [['amd64', 'amd64'], 0, /^(?!.*architecture)/s],
  [['amd64', 'arm64'], 0, /Not checked: whether the image fits .* --arch amd64,arm64/],
  [['arm', 'arm64', 'arm'], 1, /no image for the nodes with the architecture arm \(n0.*n2\): keep/],
])('with nodes of %j, a strict plan ends with %i', async (architectures, code, said) => {
  const nodes = architectures.map(
    (one, i) => `---\napiVersion: v1\nkind: Node\nmetadata: {name: n${i}, labels: {kubernetes.io/arch: ${one}}}\n`,
  )
  write('all.yaml', POOL + nodes.join(''))
  expect(await run('--strict', '--cluster', `folder:${folder}`)).toEqual({ code, said: expect.stringMatching(said) })
})
