/** Kubernetes does not promise to leave the type of the Service `kubernetes` alone, so the oldest and the newest version must both show it. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { whyNoLan } from '@clarion/lab/network/lane'
import { textAt } from '../../../packages/kinds/src/plain.ts'
import { statusAddresses } from '../allocation/assignments.ts'
import { installOldestKubernetes } from '../kubernetes/oldest.ts'
import { SERVICES_AT } from '../support/lane.ts'
import { openServiceRecipe, SERVICE_IP, whyNoServiceRecipe } from './service.ts'

const skip = whyNoLan() ?? whyNoServiceRecipe() ?? false
const PROGRAMS = { newest: process.env.KUBEBUILDER_ASSETS ?? '', oldest: installOldestKubernetes(console.log) }

for (const [version, folder] of Object.entries(PROGRAMS)) {
  test(`the Service kubernetes as a LoadBalancer, on the ${version} Kubernetes`, { skip, timeout: HUNG_AFTER_MS }, async (t) => {
    process.env.KUBEBUILDER_ASSETS = folder
    const { site, awaitServed, restartAllServers, measure } = await openServiceRecipe()
    const { lane } = site.stage
    t.after(() => site.stage.end())
    console.log(`  figures: ${textAt(await lane.admin('GET', '/version'), 'gitVersion')}`)
    await awaitServed()

    await t.test('doctor and explain raise no alarm', async () => {
      // The laptop has no route to the LAN, so it can only read the cluster.
      for (const [place, ...words] of [['lan'], ['laptop', '--no-connect']] as const) {
        const { code, printed } = await site.clarion(place, 'doctor', '-o', 'wide', ...words)
        assert.deepEqual([code, printed.match(/^(PROBLEM|WARNING).*/gm)], [0, null], printed)
      }
      const { code, printed } = await site.clarion('lan', 'explain', 'default/kubernetes', '--connect')
      assert.deepEqual([code, printed.startsWith('default/kubernetes is reachable')], [0, true], printed)
    })

    await t.test('it keeps its type and IP through a restart of all API servers', async () => {
      const read = () => lane.admin('GET', `${SERVICES_AT}/kubernetes`)
      const before = await read()
      await restartAllServers()
      await awaitServed()
      const after = await read()
      assert.deepEqual([textAt(after, 'spec', 'type'), statusAddresses(after)], ['LoadBalancer', [SERVICE_IP]])
      assert.deepEqual(after.spec, before.spec)
    })

    await t.test('the IP works again after its node has lost power', async () => {
      const { seconds } = await measure('power lost')
      // The entry of a dead server lasts 15 s, and the others look every 10 s.
      assert.ok(seconds > 0 && seconds < 35, `connections failed for ${seconds} s`)
    })
  })
}
