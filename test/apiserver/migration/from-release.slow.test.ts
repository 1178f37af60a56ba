/**
 * The user of a published release has its command line and an empty folder. The release's own functions pack the files, and a server on
 * loopback offers them as GitHub does. No pod runs here, so the waits for a rollout only look the workloads up.
 */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { after, afterEach, before, beforeEach, describe, test } from 'node:test'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { openLifetime } from '@clarion/lab/machine/lifetime'
import { VERSION } from '@clarion/program'
import { at, mergePatch } from '../../../packages/kinds/src/plain.ts'
import { bundle } from '../../../scripts/build.ts'
import { renderManifest } from '../../../scripts/generate/manifests.ts'
import { architectureOf } from '../../../scripts/image/architecture.ts'
import { CHART_NAMES, packChart } from '../../../scripts/release/archives.ts'
import { cliArchive } from '../../../scripts/release/cli-archive.ts'
import { imageName, withImage } from '../../../scripts/release/image-name.ts'
import { describePublication } from '../../../scripts/release/options.ts'
import { openPageFolder, type PageFolder } from '../../handbook/folder.ts'
import { whyNoKubectl } from '../kubernetes/kubectl.ts'
import { copyBlocks, omitSpared } from '../metallb/printed-steps.ts'
import { type ApiServerLane, objectOf, openLane } from '../support/lane.ts'
import { listOf } from '../support/stage.ts'
import { NAMESPACE } from './former-objects.ts'
import { FORMS } from './forms.ts'

const IMAGE = imageName('registry.example/team/lb', VERSION)

describe('a published release in an empty folder', { skip: whyNoKubectl() ?? false, timeout: HUNG_AFTER_MS }, () => {
  const lifetime = openLifetime()
  let lane: ApiServerLane
  let folder: PageFolder
  let home: string
  let project: string
  const downloads = () => `${project}/releases/download/v${VERSION}`

  const paste = (script: string) =>
    folder.run(
      `set +e +o pipefail; PATH=${home}/bin:$PATH FORMER_CHART=$PWD/former; mkdir -p ~/empty; cd ~/empty\n${script.replaceAll('rollout status', 'get')}`,
    )
  async function shell(script: string, run = paste): Promise<string> {
    const { printed, code } = await run(script)
    assert.equal(code, 0, `${script}\n${printed}`)
    return printed
  }
  const assertImages = async (image: string) =>
    assert.equal(await shell('kubectl get -A deployments,daemonsets -o jsonpath={..image}'), `${image} ${image}`)
  const readTemplates = async () =>
    listOf(JSON.parse(await shell('kubectl get -A deployments,daemonsets -o json'))).map((one) => at(one, 'spec', 'template'))
  const describeCluster = () =>
    shell(`kubectl -n ${NAMESPACE} get -o name crds,clusterroles,roles,validatingadmissionpolicies &&
      kubectl get namespaces -l app.kubernetes.io/name=clarion -o name && kubectl get -A ipaddresspools -o jsonpath={..uid}`)

  before(async () => {
    home = mkdtempSync(join(tmpdir(), 'clarion-release-'))
    lifetime.onEnd(() => rmSync(home, { recursive: true }))
    const files = new Map<string, string | Buffer>([['clarion.yaml', withImage(renderManifest(), IMAGE)]])
    const server = createServer(({ url = '' }, answer) =>
      answer.writeHead(files.has(basename(url)) ? 200 : 404).end(files.get(basename(url))),
    )
    lifetime.onEnd(() => server.close())
    await once(server.listen(0, '127.0.0.1'), 'listening')
    project = `http://127.0.0.1:${(server.address() as AddressInfo).port}/owner/clarion`
    const publication = describePublication(downloads(), IMAGE)
    for (const name of CHART_NAMES) files.set(`${name}-${VERSION}.tgz`, packChart(name, IMAGE, publication.manual).archive)
    const dist = join(home, 'dist')
    await bundle(dist, { publication })
    const input = await cliArchive({ os: 'linux', arch: architectureOf(process.arch).name, node: 'image' }, dist)
    execFileSync('tar', ['-xzf', '-', '-C', home, '--strip-components=1'], { input })
    rmSync(dist, { recursive: true })
  })
  beforeEach(async () => {
    lane = await openLane({ bare: true })
    folder = openPageFolder(lane.server.kubeconfig('admin'), lifetime, { withinMs: 180_000 })
  })
  afterEach(() => lane?.end())
  after(() => lifetime.end())

  for (const name of ['a manifest', 'a chart'])
    test(`the printed steps lead there and back for ${name}`, async () => {
      await shell(`kubectl create namespace ${NAMESPACE}`)
      await FORMS[name]?.install({ write: folder.write, shell: (script) => shell(script, folder.run) })
      const [templates, before] = [await readTemplates(), await describeCluster()]
      for (const one of templates)
        await lane.admin(
          'POST',
          `/api/v1/namespaces/${NAMESPACE}/pods`,
          mergePatch(objectOf(one), { metadata: { generateName: 'pod-' } }),
        )
      const { printed } = await paste('clarion plan')
      assert.ok(printed.includes(`The manual (docs/) is at ${project}/blob/v${VERSION}/docs\n`))
      const blocks = copyBlocks(printed, 'To migrate:')

      const withoutDownload = await paste(blocks.slice(1).join(''))
      assert.equal(withoutDownload.code, 1)
      assert.match(withoutDownload.printed, /does not run Clarion\n$/)
      await shell('rm ~/empty/*')

      for (const block of blocks) await shell(block)
      await assertImages(IMAGE.text)
      assert.doesNotMatch(
        await shell(
          'kubectl get validatingadmissionpolicies,validatingwebhookconfigurations,crds -o jsonpath={..spec}{..webhooks}',
        ),
        /"metallb-system"/,
      )

      for (const block of copyBlocks(printed, 'To go back:')) await shell(block)
      assert.deepEqual([await readTemplates(), omitSpared(await describeCluster(), before)], [templates, before])
    })

  test('kubectl and kustomize install, change and remove it', async () => {
    await shell(`curl -fsSLO ${downloads()}/clarion.yaml && kubectl apply -f clarion.yaml`)
    const kustomization = { resources: ['clarion.yaml'], images: [{ name: IMAGE.repository, newTag: 'next' }] }
    await shell(`echo '${JSON.stringify(kustomization)}' > kustomization.yaml && kubectl apply -k .`)
    await assertImages(`${IMAGE.repository}:next`)
    await shell('kubectl apply -f clarion.yaml')
    await assertImages(IMAGE.text)
    await shell('clarion leave --yes && kubectl delete --wait=false -k .')
    assert.deepEqual(await readTemplates(), [])
  })

  test('Helm installs, upgrades, rolls back and removes it', async () => {
    const [helm, chart] = ['helm -n metallb-system', `./clarion-${VERSION}.tgz`]
    const notes = await shell(`curl -fsSLO ${downloads()}/${chart} && ${helm} install clarion ${chart} --create-namespace`)
    assert.ok(notes.includes(`${project}/blob/`))
    await shell(
      `${helm} upgrade clarion ${chart} --reset-then-reuse-values --set controller.image.tag=next,speaker.image.tag=next`,
    )
    await assertImages(`${IMAGE.repository}:next`)
    await shell(`${helm} rollback clarion`)
    await assertImages(IMAGE.text)
    await shell(`clarion leave --yes && ${helm} uninstall clarion`)
    assert.deepEqual(await readTemplates(), [])
  })
})
