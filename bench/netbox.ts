/**
 * The cost of a pass without changes over 10,000 records: the built command, at a real API server and the fake NetBox over HTTPS. The
 * baseline is the same pass without records.
 */
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { continueIsolated } from '@clarion/lab/network/isolation'
import { textAt } from '../packages/kinds/src/plain.ts'
import { bundle } from '../scripts/build.ts'
import { kubernetesBinaries } from '../test/apiserver/kubernetes/binaries.ts'
import { CLARION } from '../test/apiserver/support/clarion.ts'
import { MERGE } from '../test/apiserver/support/lane.ts'
import { openStage, POOLS_AT } from '../test/apiserver/support/stage.ts'
import { FakeNetBox, TOKEN } from '../test/netbox/fake.ts'
import { listenerOf, serveHttps } from '../test/netbox/serve.ts'
import { table } from './cluster/table.ts'

const RECORDS = 10_000
const RUNS = 3
const TEAM_SIZE = 250
const PRINT_USAGE = 'data:text/javascript,process.on("exit", () => console.error(JSON.stringify(process.resourceUsage())))'

await continueIsolated(() => kubernetesBinaries(console.log))
await bundle()
const stage = await openStage(['198.18.0.0/16'])
const { server, admin } = stage.lane
await admin('PATCH', `${POOLS_AT}/web`, { metadata: { annotations: { 'clarion.dev/netbox-tag': 'clarion-prod' } } }, MERGE)
const netbox = new FakeNetBox({ tags: ['clarion-prod'], prefixes: [{ prefix: '198.18.0.0/16', tags: [1] }] })
let requests = 0
const served = await serveHttps((request, response) => {
  requests++
  listenerOf(netbox)(request, response)
}, server.folder)

async function pass(): Promise<{ readonly changes: number; readonly seconds: number; readonly megabytes: number }> {
  requests = 0
  const words = [
    'netbox',
    '--url',
    served.url,
    '--ca-file',
    served.caFile,
    '--kubeconfig',
    server.kubeconfig('admin'),
    '-o',
    'json',
  ]
  const { stdout, stderr } = await promisify(execFile)(process.execPath, ['--import', PRINT_USAGE, CLARION, ...words], {
    env: { NETBOX_TOKEN: TOKEN },
  })
  const { userCPUTime, systemCPUTime, maxRSS } = JSON.parse(stderr)
  return { changes: JSON.parse(stdout).changes.length, seconds: (userCPUTime + systemCPUTime) / 1e6, megabytes: maxRSS / 1_024 }
}

async function measure(what: string): Promise<readonly string[]> {
  await pass() // It writes the exclusion.
  const runs = []
  for (let i = 0; i < RUNS; i++) runs.push(await pass())
  assert.ok(runs.every(({ changes }) => changes === 0))
  const { seconds = 0, megabytes = 0 } = runs.sort((a, b) => a.seconds - b.seconds)[RUNS >> 1] ?? {}
  return [what, String(requests), `${seconds.toFixed(2)} s`, `${Math.round(megabytes)} MB`]
}

const rows = [['records', 'requests to NetBox', 'CPU time', 'peak memory'], await measure('none')]
for (let n = 3; n <= 3 * RECORDS; n += 3)
  netbox.add('ip-addresses', { address: `198.18.${n >> 8}.${n & 255}/16`, description: `host ${n}` })
rows.push(await measure(`${RECORDS} of other machines, scattered`))

netbox.lists['ip-addresses'] = []
const id = textAt(await admin('GET', '/api/v1/namespaces/kube-system'), 'metadata', 'uid')?.slice(0, 8)
for (let team = 0; team < RECORDS / TEAM_SIZE; team++) {
  const name = `team-${team}`
  const spec = { mode: 'Static', addresses: [`198.18.${team}.1-198.18.${team}.${TEAM_SIZE}`] }
  const reservation = { apiVersion: 'clarion.dev/v1alpha1', kind: 'AddressReservation', metadata: { name }, spec }
  await admin('POST', '/apis/clarion.dev/v1alpha1/addressreservations', reservation)
  const record = { tags: [1], status: 'reserved', description: `clarion/${id}: reservation ${name}` }
  for (let n = 1; n <= TEAM_SIZE; n++) netbox.add('ip-addresses', { ...record, address: `198.18.${team}.${n}/16` })
}
rows.push(await measure(`${RECORDS} of the cluster's reservations`))
console.log(`${table(rows)}\n\nEach row is the median of ${RUNS} passes. The cluster has no Services.`)
served.close()
await stage.end()
