/** The commands of the README build the release, push it to a registry on the LAN, install it, and end in an HTTP answer. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { VERSION } from '@clarion/program'
import { IMAGE_REFERENCE } from '../../scripts/image/build-image.ts'
import { ROOT } from '../../scripts/tools.ts'
import { startRegistry, whyNoRegistry } from '../images/registry.ts'
import { NAMESPACE } from '../lab/cluster/manifests.ts'
import { waitForAddress } from './clarion.ts'
import { openCluster } from './cluster.ts'
import { removeImage, trustRegistry } from './containerd.ts'
import { WEB_IMAGE } from './images.ts'
import { openShell, readCommands } from './shell.ts'
import { whyNoKubelets } from './why-no-kubelets.ts'

const skip = whyNoKubelets() ?? whyNoRegistry() ?? false
/** The release is written into the folder of the shell. The lab cannot download Node for another architecture. */
const NPM = `rm -r release; npm() { command npm --offline --prefix '${ROOT}' "$@" --to "$PWD/release" --arch ${process.arch}; }`

test('the quick start', { skip, timeout: 600_000 }, async (t) => {
  const cluster = await openCluster('iptables')
  t.after(() => cluster.end())
  const { kubectl, lan, lifetime, nodes } = cluster
  const registry = await startRegistry({ host: lan.watcher }, lifetime)
  for (const { machine } of nodes) {
    trustRegistry(machine, registry)
    await removeImage(machine, IMAGE_REFERENCE)
  }
  const commands = readCommands('README.md', 'Quick start')
    .join('')
    .replace(/^IMAGE=\S+/m, `IMAGE=${registry.address}/clarion`)
    .replace(/^ADDRESSES=\S+/m, 'ADDRESSES=192.0.2.200-192.0.2.209')
    .replace('--image=nginx', `--image=${WEB_IMAGE}`)

  const printed = await openShell(cluster)(`export SSL_CERT_FILE=${registry.certificate}\n${NPM}\n${commands}`)

  assert.match(printed, /\nhello-\S+ [\d.]+\n$/)
  assert.equal(await waitForAddress(kubectl, 'hello'), '192.0.2.200')
  const speaker = (await kubectl(`-n ${NAMESPACE} get pods -l component=speaker -o name`)).split('\n')[0]
  assert.match(
    await openShell(cluster)(`kubectl -n ${NAMESPACE} exec ${speaker} -- clarion doctor || true`),
    /^ok +packet-socket /m,
  )
  const events = (await kubectl(`-n ${NAMESPACE} get events -o wide`)).split('\n')
  const pulls = events.filter((line) => line.includes(`Successfully pulled image "${registry.address}/clarion:${VERSION}"`))
  for (const { host } of nodes) assert.match(pulls.join('\n'), new RegExp(`kubelet, ${host.name}\\b`))
})
