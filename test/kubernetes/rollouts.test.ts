/** A server that stops as Traefik does is updated and scaled down behind a Service with policy Local, while a client uses it. */
import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import type { KubeCluster } from './cluster.ts'
import { asDeployment, measureIngress, RECIPE, SMALL_SERVER, scaleIngressDown, updateIngress } from './connections/ingress.ts'
import { installChart, LAN_POOL, openSite } from './connections/site.ts'
import { NEW_PER_SECOND, NO_HARM } from './connections/traffic.ts'
import { assertDoctorPasses } from './shell.ts'
import { whyNoKubelets } from './why-no-kubelets.ts'

/** This bound is four times the goal. */
const MAX_FAILED_WITHOUT_SLEEP = 2 * NEW_PER_SECOND

describe('rollouts behind a Local Service', { skip: whyNoKubelets() ?? false, timeout: 900_000 }, () => {
  let cluster: KubeCluster
  before(async () => {
    cluster = await openSite('iptables')
    await installChart(cluster, {})
    await cluster.kubectl.apply(LAN_POOL)
  })
  after(() => cluster?.end())

  test("an update by the manual's recipe fails no request and no transfer", async () => {
    const harm = await measureIngress(cluster, SMALL_SERVER, RECIPE, async (ingress) => {
      await updateIngress(ingress)
      await assertDoctorPasses(cluster)
    })
    assert.deepEqual(harm, NO_HARM)
  })

  for (const [what, replicas, event] of [
    ['one replica is updated', 1, updateIngress],
    ['two replicas are updated', 2, updateIngress],
    ['two replicas become one', 2, scaleIngressDown],
  ] as const)
    for (const sleeps of [true, false])
      test(`${what}, ${sleeps ? 'with' : 'without'} a preStop sleep`, async () => {
        const harm = await measureIngress(cluster, SMALL_SERVER, asDeployment(replicas, sleeps), event)
        console.log(`  figures: ${JSON.stringify(harm)}`)
        assert.ok(harm.failed <= (sleeps ? 0 : MAX_FAILED_WITHOUT_SLEEP), JSON.stringify(harm))
      })
})
