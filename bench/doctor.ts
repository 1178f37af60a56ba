/** The time of `clarion doctor` with 200 Services, while firewalls on the nodes break some of them or limit the connections. */
import assert from 'node:assert/strict'
import { timed } from '@clarion/lab/judges/stream'
import { continueIsolated } from '@clarion/lab/network/isolation'
import { bundle } from '../scripts/build.ts'
import { addManyServices, FIREWALLS, runDoctorBehind } from '../test/apiserver/doctor/many-services.ts'
import { openSite } from '../test/apiserver/doctor/site.ts'
import { installWithOneService } from '../test/apiserver/doctor/table.ts'
import { kubernetesBinaries } from '../test/apiserver/kubernetes/binaries.ts'
import { type Bound, checkLimit } from './results/check-limit.ts'

const DURATION: Bound = { unit: 's', goal: 15, limit: 45 }

await continueIsolated(() => Promise.all([bundle(), kubernetesBinaries(console.log)]))
const site = await openSite()
try {
  await installWithOneService(site)
  await addManyServices(site)
  for (const [name, rules, says] of FIREWALLS) {
    const ms = await timed(async () => assert.match(await runDoctorBehind(rules, site), says))
    checkLimit(name, ms / 1_000, DURATION)
  }
} finally {
  await site.stage.end()
}
