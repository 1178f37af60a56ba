/** The release workflow in a fresh checkout, with real registries on loopback in place of GitHub's and the user's. */

import assert from 'node:assert/strict'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { openLifetime } from '@clarion/lab/machine/lifetime'
import { VERSION } from '@clarion/program'
import { parse } from 'yaml'
import { architectureOf } from '../../scripts/image/architecture.ts'
import { toolPath, whyNoKubectl } from '../apiserver/kubernetes/kubectl.ts'
import { copySources } from './fresh-copy.ts'
import { HTPASSWD, startRegistry, whyNoRegistry } from './registry.ts'
import { readJobs, runJob, runScript, servePackagedNodes } from './workflow.ts'

const skip = whyNoRegistry() ?? whyNoKubectl() ?? (process.getuid?.() === 0 ? false : 'The workflow runs as root.')

for (const hasSettings of [false, true])
  test(`a tag publishes everything ${hasSettings ? 'with the settings for another registry' : 'without settings'}`, {
    skip,
    timeout: 1_200_000,
  }, async (t) => {
    const lifetime = openLifetime()
    t.after(() => lifetime.end())
    const home = mkdtempSync(join(tmpdir(), 'clarion-workflow-'))
    lifetime.onEnd(() => rmSync(home, { recursive: true }))
    const github = await startRegistry({ htpasswd: HTPASSWD }, lifetime)
    const other = await startRegistry({ htpasswd: HTPASSWD.replace('pusher', 'robot') }, lifetime)
    const node = await servePackagedNodes()
    lifetime.onEnd(node.close)
    const env = {
      GITHUB_OUTPUT: join(home, 'output'),
      NOTES: join(home, 'notes.md'),
      ASSETS: join(home, 'assets'),
      REGISTRY_AUTH_FILE: join(home, 'auth.json'),
      SSL_CERT_FILE: join(home, 'ca.crt'),
    }
    writeFileSync(env.SSL_CERT_FILE, Buffer.concat([github, other].map(({ certificate }) => readFileSync(certificate))))
    const image = hasSettings ? `${other.address}/team/lb` : `${github.address}/owner/clarion`
    const settings = { 'vars.IMAGE': image, 'secrets.REGISTRY_USER': 'robot', 'secrets.REGISTRY_PASSWORD': 'secret' }
    const context = { 'github.token': 'secret', ...(hasSettings && settings) }
    const { build, publish } = readJobs({ registry: github.address, nodeReleases: node.url })
    assert.equal(build.permissions?.packages, 'write')

    const checkout = copySources(join(home, 'checkout'))
    await runJob(build, checkout, env, context)
    const [, digest] = /^digest=(sha256:\w+)\n$/.exec(readFileSync(env.GITHUB_OUTPUT, 'utf8')) ?? []
    await runJob(publish, join(checkout, 'release'), env, context)

    const check = (script: string) =>
      runScript(script, env.ASSETS, { ...env, HOME: home, HELM_REGISTRY_CONFIG: env.REGISTRY_AUTH_FILE })
    await check('sha256sum --check SHA256SUMS')
    assert.ok((await check('cat clarion.yaml')).includes(`image: ${image}:${VERSION}\n`))
    for (const arch of ['amd64', 'arm64'])
      assert.equal(
        JSON.parse(await check(`skopeo --override-arch ${arch} inspect docker://${image}@${digest}`)).Architecture,
        arch,
      )
    for (const name of ['clarion', 'metallb']) {
      const chart = `oci://${github.address}/owner/clarion/charts/${name}`
      const rendered = await check(`${toolPath('helm')} template lb ${chart} --version ${VERSION}`)
      assert.ok(rendered.includes(`name: lb-${name}-speaker\n`) && rendered.includes(`image: "${image}:${VERSION}"`), name)
    }
    const downloads = `https://git.example/Owner/Clarion/releases/download/v${VERSION}`
    const notes = readFileSync(env.NOTES, 'utf8').replaceAll(downloads, `file://${env.ASSETS}`)
    const [kubectl = '', helm = '', ...commandLine] = notes.match(/(?<=^ {4}).+/gm) ?? []
    const [apply = '', ...waits] = kubectl.split(' && ')
    assert.match(waits.join(), /rollout status deployment.*rollout status daemonset/)
    assert.equal(commandLine.pop(), 'clarion doctor --wait 5m')
    assert.match(await check(apply.replace('kubectl apply -f', 'curl -fsS')), /kind: DaemonSet/)
    assert.match(await check(helm.replace('helm install', `${toolPath('helm')} template`)), /kind: DaemonSet/)
    const install = commandLine.join('\n').replace('amd64', architectureOf(process.arch).name)
    assert.equal(await check(`${install}\nclarion --version`), `${VERSION}\n`)
    assert.ok((await check('~/.local/clarion/bin/clarion --help')).includes(`/Owner/Clarion/blob/v${VERSION}/docs`))
    for (const { uri, sha256 } of parse(await check('cat krew-clarion.yaml')).spec.platforms) {
      const asset = uri.replace(`${downloads}/`, '')
      assert.equal(await check(`sha256sum ${asset}`), `${sha256}  ${asset}\n`)
    }
  })
