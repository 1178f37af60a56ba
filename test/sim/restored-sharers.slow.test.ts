/** Services that share a restored claim arrive within moments, so each one meets the others' writes to that claim. */
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { SimApiCluster } from '@clarion/lab/sim/api/cluster'
import type { ServerFaults } from '@clarion/lab/sim/api/network'
import { dice } from '@clarion/lab/sim/dice'
import { expect, test } from '@jest/globals'
import { externalIpOf } from '../outages/objects.ts'

const SEEDS = 90
const RESTORED_IP = '192.0.2.42'
const FLAKY: ServerFaults = {
  slow: { chance: 0.1, maxDelayMs: 1_000 },
  throttleChance: 0.03,
  errorChance: 0.03,
  lostAnswerChance: 0.15,
}

/** Returns the IPs of the Services. */
async function restoreSharers(seed: number): Promise<readonly (string | undefined)[]> {
  const cluster = new SimApiCluster({ seed })
  const { clock, admin, network } = cluster
  const random = dice(-seed)
  const holders = ['a', 'b', 'c'].slice(0, 1 + (seed % 3)).map((name, i) => ({
    namespace: 'shop',
    name,
    uid: `former-${name}`,
    ports: [{ protocol: 'TCP', port: 80 + i }],
  }))
  admin.create('IPAddressPool', `${NAMESPACE}/web`, { spec: { addresses: ['192.0.2.40/30'] } })
  admin.create('AddressClaim', 'v4-192-0-2-42', {
    spec: { address: RESTORED_IP, pool: 'web', ...(holders.length > 1 && { sharing: { key: 'k', backend: '' } }), holders },
  })
  const controller = cluster.startController()
  await clock.pass(20_000)
  if (seed % 2 === 1) network.faults = FLAKY
  for (const { name, ports } of holders) {
    const annotations = { 'metallb.io/allow-shared-ip': 'k' }
    admin.create('Service', `shop/${name}`, { metadata: { annotations }, spec: { type: 'LoadBalancer', ports } })
    await clock.pass(random() * 60) // The writes for one Service take about half as long.
  }
  await clock.pass(10_000)
  network.faults = {}
  await clock.pass(40_000)
  controller.kill()
  return holders.map(({ name }) => externalIpOf(admin.get('Service', `shop/${name}`)))
}

test('all Services of a restored claim get its address', async () => {
  const faults: string[] = []
  for (let seed = 1; seed <= SEEDS; seed++) {
    const ips = await restoreSharers(seed)
    if (ips.some((ip) => ip !== RESTORED_IP)) faults.push(`seed ${seed}: ${ips}`)
  }
  expect(faults).toEqual([])
})
