import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from '@jest/globals'
import { poolYaml, serviceYaml } from '../../diagnosis/src/cluster/testing/test-cluster.ts'
import { runCommand } from './run.ts'

const folder = mkdtempSync(join(tmpdir(), 'clarion-run-'))
writeFileSync(join(folder, 'web.yaml'), serviceYaml('web'))
afterAll(() => rmSync(folder, { recursive: true }))

async function run(...words: readonly string[]) {
  const said = { out: '', complaints: '' }
  const into = (output: keyof typeof said) => ({ write: (text: string) => (said[output] += text) })
  return { code: await runCommand(words, {}, into('out'), into('complaints')), ...said }
}

test('`explain NAME` explains a Service too', async () => {
  const refusal = `clarion: There is no Service shop/wbe of type LoadBalancer in folder ${folder}: did you mean shop/web?\n`
  const refused = { code: 2, out: '', complaints: refusal }
  expect(await run('explain', 'service', 'shop/wbe', '--cluster', `folder:${folder}`)).toEqual(refused)
  expect(await run('explain', 'shop/wbe', '--cluster', `folder:${folder}`)).toEqual(refused)
})

test('a kind of a folder that no program reads is named, because no API server has refused it', async () => {
  const mistyped = mkdtempSync(join(folder, 'mistyped-'))
  writeFileSync(join(mistyped, 'pool.yaml'), poolYaml('lan', '192.0.2.128/30').replace('IPAddressPool', 'IpAddressPool'))
  expect((await run('pools', '--cluster', `folder:${mistyped}`)).out).toBe(
    'There are no address pools in the namespace metallb-system.\n\nIpAddressPool/lan: metallb.io has no kind IpAddressPool: did you mean IPAddressPool?\n',
  )
})

test('without a kubeconfig it says how to name a cluster', async () => {
  const remedy = 'Name one with --kubeconfig, or a folder of manifests with --cluster folder:PATH.'
  const nowhere = join(folder, 'nowhere')
  const complaints = `clarion: No cluster can be found: there is no kubeconfig ${nowhere}. ${remedy}\n`
  expect(await run('pools', '--kubeconfig', nowhere)).toEqual({ code: 2, out: '', complaints })
})

test.each([
  [['plan', 'next'], '(each file or folder needs its own -f; clarion plan --help lists the options)'],
  [['pools', '--all'], '(clarion pools --help lists the options)'],
  [['explain'], '(clarion explain --help lists the options)'],
  [['zzz'], '(clarion --help lists the commands)'],
])('a wrong command leads to the right help: %j', async (words, hint) => {
  const { code, out, complaints } = await run(...words)
  expect([code, out, complaints.split('\n').slice(1)]).toEqual([2, '', [hint, '']])
})

test('-A is accepted as in kubectl, and finds a Service in any namespace', async () => {
  const cluster = ['-A', '--cluster', `folder:${folder}`]
  for (const command of ['pools', 'addresses']) expect((await run(command, ...cluster)).code).toBe(0)
  expect((await run('explain', 'web', ...cluster)).out).toMatch(/^shop\/web has no external IP: there are no address pools\.\n/)
})
