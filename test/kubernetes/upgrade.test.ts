/** A cluster in use moves from the earlier release to this one and back, each by its own manifest, under datagrams and connections. */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { earlierRelease, imageOf, RELEASED, type Release, whyNoRelease } from '@clarion/lab/cluster/release'
import { assertMovedAlone, timed } from '@clarion/lab/judges/stream'
import { applyClarion, POOL_MANIFEST, rolledOut, waitForAddress } from './clarion.ts'
import { importImages } from './containerd.ts'
import { BACK_WITHIN, type InUse, openInUse } from './in-use.ts'
import type { Kubectl } from './kubectl.ts'
import { assertDoctorPasses } from './shell.ts'
import { whyNoKubelets } from './why-no-kubelets.ts'

const skip = whyNoKubelets() ?? whyNoRelease() ?? false

describe(`from ${RELEASED} to this release and back`, { skip, timeout: 900_000 }, () => {
  let use: InUse
  let earlier: Release
  const applyEarlier = (kubectl: Kubectl) => applyClarion(kubectl, join(earlier.folder, 'manifests', 'clarion.yaml'))

  before(async () => {
    earlier = earlierRelease(console.log)
    const image = imageOf(earlier)
    use = await openInUse('iptables', async ({ nodes, kubectl }) => {
      await Promise.all(nodes.map(({ machine }) => importImages(machine, image)))
      await applyEarlier(kubectl)
      await rolledOut(kubectl)
      await kubectl.apply(POOL_MANIFEST)
    })
  })
  after(() => use?.cluster.end())

  const rollOut = async (apply: typeof applyClarion) => {
    const { kubectl } = use.cluster
    const images = () => kubectl('-n metallb-system get pods -o jsonpath={.items[*].spec.containers[*].image}')
    const before = await images()
    await apply(kubectl)
    await rolledOut(kubectl)
    assert.notEqual(await images(), before, 'other images')
  }

  const moves = async (what: string, apply: typeof applyClarion, another: string) => {
    const { kubectl } = use.cluster
    assertMovedAlone(await use.stream.during(what, () => timed(() => rollOut(apply))))
    await use.ownerAnswers(BACK_WITHIN)
    assert.equal(await waitForAddress(kubectl, 'echo'), use.echo.address)
    if (apply === applyClarion) await assertDoctorPasses(use.cluster)
    await kubectl(`create service loadbalancer ${another} --tcp=80`)
    await waitForAddress(kubectl, another)
  }

  test('to this release', () => moves('upgrade', applyClarion, 'later'))
  test('and back', () => moves('roll back', applyEarlier, 'last'))
})
