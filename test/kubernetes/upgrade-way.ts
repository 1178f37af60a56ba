/**
 * An operator who follows only CHANGELOG.md and docs/upgrade.md upgrades the last release under open connections, and rolls it back. After
 * another upgrade, the nodes are cordoned and rebooted with the new defaults. Each way to install that release has a test file.
 */
import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { earlierRelease, imageOf, RELEASED, type Release, whyNoRelease } from '@clarion/lab/cluster/release'
import { IMAGE_REFERENCE } from '../../scripts/image/build-image.ts'
import { writeChart } from '../apiserver/kubernetes/helm.ts'
import { waitForAddress } from './clarion.ts'
import type { KubeCluster } from './cluster.ts'
import { drainAndReboot } from './connections/reboot.ts'
import { exposeEchoes, openSite, waitForPods } from './connections/site.ts'
import { NEW_PER_SECOND, startTraffic, type Traffic } from './connections/traffic.ts'
import { importImages } from './containerd.ts'
import { assertDoctorPasses, openShell, readCommands } from './shell.ts'
import { whyNoKubelets } from './why-no-kubelets.ts'

export const [HELM_UPGRADE = '', WAIT_UNTIL_HEALTHY = ''] = readCommands('docs/upgrade.md', 'Upgrade Clarion')
export const HELM = `helm --namespace ${NAMESPACE}`
/** A reboot may fail the new connections of so many seconds. */
const REBOOT_FAILS_FOR_S = 2

/** Each function returns a script, which runs in an empty folder. */
export interface Way {
  readonly install: (cluster: KubeCluster, earlier: Release) => Promise<string>
  readonly upgrade: (cluster: KubeCluster, earlier: Release) => string
  readonly rollBack: (cluster: KubeCluster, earlier: Release) => Promise<string>
}

/** Returns the command that puts today's chart into the script's folder. */
export const downloadChart = (name: 'clarion' | 'metallb', { lifetime }: KubeCluster): string =>
  `cp ${writeChart(name, lifetime, IMAGE_REFERENCE)} .`

/** `whyNot` is a further reason to skip the tests. */
export function describeUpgrade(name: string, way: Way, whyNot?: string): void {
  const skip = whyNoKubelets() ?? whyNoRelease() ?? whyNot ?? false

  describe(`${RELEASED}, installed by ${name}`, { skip, timeout: 1_500_000 }, () => {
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

    const assertAssigns = async () => {
      await cluster.kubectl('expose service ipv4 --name=later --type=LoadBalancer')
      await waitForAddress(cluster.kubectl, 'later')
      await cluster.kubectl('delete service later')
    }

    const upgrade = async () => {
      const check = WAIT_UNTIL_HEALTHY.replace('ingress-nginx', 'default')
      await assertHarmless(() => openShell(cluster)(`${way.upgrade(cluster, earlier)}\n${check}`))
      assert.deepEqual(new Set((await listImages()).split(' ')), new Set([IMAGE_REFERENCE]))
      await assertAssigns()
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
      await assertAssigns()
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
}
