/** The commands of the README end in an HTTP answer without a registry. Those of the manual then install a release from one. */
import assert from 'node:assert/strict'
import { dirname } from 'node:path'
import { test } from 'node:test'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { cacheFolder } from '@clarion/lab/machine/cache-folder'
import { VERSION } from '@clarion/program'
import { IMAGE_REFERENCE } from '../../scripts/image/build-image.ts'
import { fetchNode } from '../../scripts/image/node-package.ts'
import { CLI_SYSTEMS } from '../../scripts/release/cli-archive.ts'
import { ROOT } from '../../scripts/tools.ts'
import { startRegistry, whyNoRegistry } from '../images/registry.ts'
import { rolledOut, waitForAddress } from './clarion.ts'
import { openCluster } from './cluster.ts'
import { readComplaints } from './complaints.ts'
import { removeImage, trustRegistry } from './containerd.ts'
import { WEB_IMAGE } from './images.ts'
import { assertDoctorPasses, openShell, readCommands } from './shell.ts'
import { whyNoKubelets } from './why-no-kubelets.ts'

const skip = whyNoKubelets() ?? whyNoRegistry() ?? false
/** The results are written into the folder of the shell. The lab cannot download Node for another architecture. */
const NPM = `npm() { command npm --offline --prefix '${ROOT}' "\${@/clarion.tar/$PWD/clarion.tar}" --arch ${process.arch}; }`

test('the quick start', { skip, timeout: 900_000 }, async (t) => {
  const cluster = await openCluster('iptables')
  t.after(() => cluster.end())
  const { kubectl, lan, lifetime, nodes } = cluster
  const shell = openShell(cluster)

  await t.test('ends with an answer', async () => {
    for (const { machine } of nodes) await removeImage(machine, IMAGE_REFERENCE)
    const logins = nodes.map(({ machine }) => `${machine.name}) shift 2; ${machine.inside.join(' ')} "$@";;`)
    const sshWithSudo = `ssh() { case $1 in ${logins.join(' ')} *) false;; esac; }`
    const commands = readCommands('README.md', 'Quick start').join('').replace('--image=nginx', `--image=${WEB_IMAGE}`)

    assert.match(await shell([NPM, sshWithSudo, commands].join('\n')), /\nhello-\S+ [\d.]+\n$/)

    assert.equal(await waitForAddress(kubectl, 'hello'), '192.0.2.240')
    await rolledOut(kubectl)
    assert.deepEqual(await readComplaints(kubectl), [], 'a healthy start logs no warning')
    await assertDoctorPasses(cluster)
    assert.match(await shell(`node ${ROOT}/bin/clarion.mjs explain hello`), /192\.0\.2\.240/)
    assert.match(
      await shell(`kubectl -n ${NAMESPACE} exec daemonset/speaker -- clarion doctor -o wide || true`),
      /^ok +packet-socket /m,
    )
  })

  await t.test('goes on to a release, which each node pulls from a registry', async () => {
    const registry = await startRegistry({ host: lan.watcher }, lifetime)
    for (const { machine } of nodes) trustRegistry(machine, registry)
    const push = readCommands('docs/reference/release.md', 'Build and push the image')
      .join('')
      .trim()
      .replace('registry.example', registry.address)
    // The shell has no way out, so it takes the Node of other systems from our cache.
    for (const { node } of CLI_SYSTEMS) if (typeof node === 'object') fetchNode(node.package)
    const env = `XDG_CACHE_HOME='${dirname(cacheFolder())}' SSL_CERT_FILE=${registry.certificate}`
    await shell(`${NPM}; rm -r release; ${env} ${push} --to "$PWD/release"`)
    await shell('kubectl apply -f release/manifests/clarion.yaml')
    await rolledOut(kubectl)

    const [installCommandLine] = readCommands('docs/command-line.md', 'Install the command line')
    assert.match(await shell(`cd release/cli; ${installCommandLine}clarion explain hello`), /192\.0\.2\.240/)
    const events = (await kubectl(`-n ${NAMESPACE} get events -o wide`)).split('\n')
    const pulls = events.filter((line) => line.includes(`Successfully pulled image "${registry.address}/clarion:${VERSION}"`))
    for (const { host } of nodes) assert.match(pulls.join('\n'), new RegExp(`kubelet, ${host.name}\\b`))
  })
})
