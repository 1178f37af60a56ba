/**
 * The last release is installed in each of three ways. An operator who follows only CHANGELOG.md and docs/upgrade.md upgrades it under open
 * connections, and rolls it back. After another upgrade, the nodes are cordoned and rebooted with the new defaults.
 */
import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { earlierRelease, imageOf, RELEASED, type Release, whyNoRelease } from '@clarion/lab/cluster/release'
import { parse } from 'yaml'
import { IMAGE_REFERENCE } from '../../scripts/image/build-image.ts'
import { writeChart } from '../apiserver/kubernetes/helm.ts'
import { metallbModule, whyNoMetalLB } from '../apiserver/metallb/module.ts'
import { waitForAddress } from './clarion.ts'
import type { KubeCluster } from './cluster.ts'
import { drainAndReboot } from './connections/reboot.ts'
import { exposeEchoes, openSite, waitForPods } from './connections/site.ts'
import { NEW_PER_SECOND, startTraffic, type Traffic } from './connections/traffic.ts'
import { importImages } from './containerd.ts'
import { installMetalLBsChart } from './metallb.ts'
import { assertDoctorPasses, openShell, readCommands } from './shell.ts'
import { whyNoKubelets } from './why-no-kubelets.ts'

const [HELM_UPGRADE = '', WAIT_UNTIL_HEALTHY = ''] = readCommands('docs/upgrade.md', 'Upgrade Clarion')
const HELM = `helm --namespace ${NAMESPACE}`
/** A reboot may fail the new connections of so many seconds. */
const REBOOT_FAILS_FOR_S = 2

/** Each function returns a script, which runs in an empty folder. */
interface Way {
  readonly install: (cluster: KubeCluster, earlier: Release) => Promise<string>
  readonly upgrade: (cluster: KubeCluster, earlier: Release) => string
  readonly rollBack: (cluster: KubeCluster, earlier: Release) => Promise<string>
}

const applyEarlier: Way['install'] = async (_, { folder }) => `kubectl apply -f ${folder}/manifests/clarion.yaml`
const productionValuesOf = ({ folder }: Release) => join(folder, 'charts', 'clarion', 'values-production.yaml')
const download = (name: 'clarion' | 'metallb', { lifetime }: KubeCluster) => `cp ${writeChart(name, lifetime, IMAGE_REFERENCE)} .`

/** Packs the chart named `metallb` with the earlier release's own scripts, and returns its file. */
async function packEarlierChart({ nodes }: KubeCluster, { folder }: Release): Promise<string> {
  const { packChart } = await import(join(folder, 'scripts', 'release', 'archives.ts'))
  const { imageName } = await import(join(folder, 'scripts', 'release', 'image-name.ts'))
  const { version } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))
  const file = join(nodes[0]?.machine.folder ?? '', `metallb-${version}.tgz`)
  writeFileSync(file, packChart('metallb', imageName(`localhost/clarion:${version}`, version)).archive)
  return file
}

const WAYS: Readonly<Record<string, Way>> = {
  'its manifest': { install: applyEarlier, upgrade: () => 'kubectl apply -f manifests/clarion.yaml', rollBack: applyEarlier },
  'Helm, with its production values': {
    install: async (_, earlier) =>
      `${HELM} install clarion ${earlier.folder}/charts/clarion --create-namespace --values ${productionValuesOf(earlier)}`,
    upgrade(cluster, earlier) {
      // The changelog says to delete these two values, and to upgrade with the edited file.
      const values = parse(readFileSync(productionValuesOf(earlier), 'utf8'))
      delete values.speaker.failoverReturnAfter
      delete values.controller.releaseDelaySeconds
      const upgrade = HELM_UPGRADE.replace('--reset-then-reuse-values', '--reset-values --values values.json')
      return `${download('clarion', cluster)}\necho '${JSON.stringify(values)}' > values.json\n${upgrade}`
    },
    rollBack: async (_, { folder }) => `${HELM} upgrade clarion ${folder}/charts/clarion --reset-then-reuse-values`,
  },
  'a migration from the chart of MetalLB': {
    async install(cluster, earlier) {
      await installMetalLBsChart(cluster, await metallbModule(console.log))
      const migrate = readCommands('docs/from-metallb.md', 'Migrate a Helm release').join('')
      return `cp ${await packEarlierChart(cluster, earlier)} .\n${migrate}`
    },
    upgrade: (cluster) => `${download('metallb', cluster)}\n${HELM_UPGRADE.replace('clarion ./clarion-', 'metallb ./metallb-')}`,
    rollBack: async (cluster, earlier) =>
      `${HELM} upgrade metallb ${await packEarlierChart(cluster, earlier)} --reset-then-reuse-values`,
  },
}

const skip = whyNoKubelets() ?? whyNoRelease() ?? whyNoMetalLB() ?? false

for (const [name, way] of Object.entries(WAYS))
  describe(`${RELEASED}, installed by ${name}`, { skip, timeout: 1_800_000 }, () => {
    let cluster: KubeCluster
    let earlier: Release
    let traffic: Traffic
    let localAddress: string | undefined
    let addressesAtStart: string
    const listAddresses = () => cluster.kubectl('get services -o jsonpath={.items[*].status.loadBalancer.ingress[*].ip}')
    const listImages = () => cluster.kubectl(`-n ${NAMESPACE} get pods -o jsonpath={.items[*].spec.containers[*].image}`)

    const assertHarmless = async (act: () => Promise<unknown>) => {
      const { broken, failed } = await traffic.measureHarm(act)
      assert.deepEqual({ broken, failed }, { broken: 0, failed: 0 })
      assert.equal(await listAddresses(), addressesAtStart)
    }

    const upgrade = async () => {
      const check = WAIT_UNTIL_HEALTHY.replace('ingress-nginx', 'default')
      await assertHarmless(() => openShell(cluster)(`${way.upgrade(cluster, earlier)}\n${check}`))
      assert.deepEqual(new Set((await listImages()).split(' ')), new Set([IMAGE_REFERENCE]))
    }

    before(async () => {
      earlier = earlierRelease(console.log)
      const image = imageOf(earlier)
      cluster = await openSite('iptables')
      await Promise.all(cluster.nodes.map(({ machine }) => importImages(machine, image)))
      await openShell(cluster)(await way.install(cluster, earlier))
      const addresses = await exposeEchoes(cluster)
      localAddress = addresses.at(-1)
      await cluster.kubectl('expose service ipv4 --name=unrequested --type=LoadBalancer')
      await waitForAddress(cluster.kubectl, 'unrequested')
      addressesAtStart = await listAddresses()
      traffic = startTraffic(cluster, addresses)
    })
    after(() => cluster?.end())

    test('the upgrade breaks no connection, and changes no IP', upgrade)

    test('nor does the rollback', async () => {
      await assertHarmless(async () => {
        await openShell(cluster)(await way.rollBack(cluster, earlier))
        await waitForPods(cluster)
      })
      assert.ok(!(await listImages()).includes(IMAGE_REFERENCE))
    })

    test('nor does a second upgrade', upgrade)

    test('nor does a cordon of each node', () =>
      assertHarmless(async () => {
        for (const { host } of cluster.nodes) {
          for (const verb of ['cordon', 'uncordon']) {
            await cluster.kubectl(`${verb} ${host.name}`)
            await traffic.waitForCalm()
          }
        }
      }))

    test('the IPs stay answered while each node is drained and rebooted', async () => {
      for (const node of cluster.nodes) {
        // Only policy Local is judged, because the other Services still send connections to the pod of the node that is off.
        const { failed } = await traffic.measureHarm(() => drainAndReboot(cluster, node, 'echo'), localAddress)
        assert.ok(
          failed <= REBOOT_FAILS_FOR_S * NEW_PER_SECOND,
          `${failed} new connections failed while ${node.host.name} rebooted`,
        )
      }
      await traffic.waitForCalm()
      assert.equal(await listAddresses(), addressesAtStart)
      await assertDoctorPasses(cluster)
    })
  })
