/** MetalLB's release serves an address. Clarion replaces it under traffic, and is replaced by it. Test files choose the release and the ways. */

import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { eventually } from '@clarion/lab/machine/eventually'
import { IMAGE_REFERENCE } from '../../scripts/image/build-image.ts'
import { writeChart } from '../apiserver/kubernetes/helm.ts'
import { manifestFile } from '../apiserver/metallb/manifest.ts'
import { type MetalLBModule, metallbModule, OLD_METALLB_VERSION, whyNoMetalLB } from '../apiserver/metallb/module.ts'
import { answerers, applyClarion, rolledOut, runLeave, waitForAddress } from './clarion.ts'
import type { KubeCluster } from './cluster.ts'
import { BACK_WITHIN, type InUse, openInUse } from './in-use.ts'
import { chartOf, installMetalLB, installMetalLBsChart, SILENCE_BACK } from './metallb.ts'
import { assertDoctorPasses, openShell, readCommands, type Shell } from './shell.ts'
import { whyNoKubelets } from './why-no-kubelets.ts'

const readSection = (heading: string) => readCommands('docs/from-metallb.md', heading).join('')
const skip = whyNoKubelets() ?? whyNoMetalLB() ?? false
const THEIRS = /^(quay\.io\/metallb\/\S+ ?)+$/
const UPGRADE = `helm upgrade --namespace ${NAMESPACE} --reset-then-reuse-values --wait metallb`

interface Way {
  /** Resolves when Clarion has replaced MetalLB. */
  readonly to: (cluster: KubeCluster, shell: Shell) => Promise<unknown>
  readonly back: (cluster: KubeCluster, module: MetalLBModule, shell: Shell) => Promise<unknown>
}

type WayName = 'manifest' | 'chart' | 'chart in Git'

const WAYS: Readonly<Record<WayName, Way>> = {
  manifest: {
    async to({ kubectl }) {
      await applyClarion(kubectl)
      await rolledOut(kubectl)
    },
    async back(cluster, module) {
      await cluster.kubectl(`-n ${NAMESPACE} scale deployment controller --replicas=0`)
      await runLeave(cluster)
      await cluster.kubectl(`apply -f ${manifestFile(module)}`)
      await rolledOut(cluster.kubectl)
    },
  },
  chart: {
    to: ({ lifetime }, shell) =>
      shell(`install -t . ${writeChart('metallb', lifetime, IMAGE_REFERENCE)}\n${readSection('Migrate a Helm release')}`),
    back(_, module, shell) {
      const force = module.version === OLD_METALLB_VERSION ? ' --force-conflicts' : ''
      return shell(readSection('Go back with Helm').replace('metallb/metallb', chartOf(module) + force))
    },
  },
  // Flux only upgrades the release, in both directions.
  'chart in Git': {
    to: ({ lifetime }, shell) => shell(`${UPGRADE} ${writeChart('metallb', lifetime, IMAGE_REFERENCE)}`),
    async back({ kubectl }, module, shell) {
      await shell(`${UPGRADE} ${chartOf(module)}; clarion leave --yes`)
      assert.doesNotMatch(await kubectl('get service echo -o yaml'), /clarion\.dev/)
    },
  },
}

/** One cluster goes each way in turn, there and back. A move by the manifest first halts, with MetalLB's speakers under Clarion's controller. */
export function describeMigration(version: Parameters<typeof metallbModule>[1], ways: readonly WayName[]): void {
  const isManifest = ways.includes('manifest')
  const install = isManifest ? installMetalLB : installMetalLBsChart

  describe(`from the ${ways[0]} of MetalLB ${version}`, { skip, timeout: 600_000 }, () => {
    let module: MetalLBModule
    let use: InUse
    let shell: Shell
    const images = () =>
      use.cluster.kubectl.run(['-n', NAMESPACE, 'get', 'pods', '-o', 'jsonpath={.items[*].spec.containers[*].image}'])
    /** One node answers for the address, and another Service gets one. Clarion leaves the address where the rollout has put it. */
    const served = async (another: string) => {
      const { kubectl } = use.cluster
      await eventually('one node to answer', async () => (await answerers(use.cluster, use.echo.address)).length === 1)
      assert.equal(await waitForAddress(kubectl, 'echo'), use.echo.address)
      await kubectl(`create service loadbalancer ${another} --tcp=80`)
      await waitForAddress(kubectl, another)
      await kubectl(`delete service ${another}`)
    }

    /** The controller's events show an earlier verdict too. MetalLB 0.13 reports no IPs, so it leaves the controller in doubt. */
    const assertNothingDown = async (services: number) => {
      const { down, announced } = JSON.parse(await shell('clarion doctor --no-connect -o json || true'))
      assert.deepEqual(down, [])
      if (version === OLD_METALLB_VERSION) return
      // A starting API server can warn of the cluster IP of its own Service.
      const warnings = await use.cluster.kubectl(
        'get events --field-selector type=Warning,involvedObject.kind=Service,involvedObject.name!=kubernetes -o jsonpath={..message}',
      )
      assert.deepEqual([announced, warnings], [services, ''])
    }

    before(async () => {
      module = await metallbModule((line) => console.log(`  ${line}`), version)
      use = await openInUse('iptables', (cluster) => install(cluster, module))
      shell = openShell(use.cluster)
    })
    after(() => use?.cluster.end())

    if (isManifest)
      test('while the rollout halts, MetalLB’s speakers start, announce and report with Clarion’s roles', async () => {
        const { kubectl } = use.cluster
        await shell(`kubectl apply -f manifests/clarion.yaml -l component!=speaker
          kubectl -n ${NAMESPACE} rollout restart daemonset/speaker`)
        await rolledOut(kubectl)
        await kubectl('expose deployment echo --name=new --type=LoadBalancer --port=80')
        const address = await waitForAddress(kubectl, 'new')
        await eventually('a speaker to answer', async () => (await answerers(use.cluster, address)).length === 1, BACK_WITHIN)
        await use.ownerAnswers(BACK_WITHIN)
        assert.equal((await images()).match(/metallb\/speaker/g)?.length, 3)
        assert.deepEqual((await kubectl(`-n ${NAMESPACE} logs -l component=speaker --tail=-1`)).match(/.*forbidden.*/g), null)
        await assertNothingDown(2)
      })

    for (const what of ways) {
      const { to, back } = WAYS[what]

      test(`to Clarion, by the ${what}`, async () => {
        assert.match(await images(), isManifest ? /metallb\/speaker/ : THEIRS)
        await use.losesNothing(`MetalLB’s ${what} to Clarion’s`, () => to(use.cluster, shell))
        assert.doesNotMatch(await images(), /metallb/)
        const held = new RegExp(`${use.echo.address} +lan +default/echo +Assigned`)
        assert.match(await use.cluster.kubectl('get addressclaims'), held)
        await assertNothingDown(isManifest ? 2 : 1)
        await assertDoctorPasses(use.cluster)
        await served('ours')
      })

      test(`and back, by the ${what}`, async () => {
        await use.losesNothing(`Clarion’s ${what} to MetalLB’s`, () => back(use.cluster, module, shell), SILENCE_BACK)
        assert.match(await images(), THEIRS)
        await served('theirs')
      })
    }
  })
}
