/** The CronJob of the chart follows the fake NetBox over HTTPS, with its own account and your own certificate authority. */
import assert from 'node:assert/strict'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { gunzipSync } from 'node:zlib'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { nodeProgram, start } from '@clarion/lab/machine/processes'
import { ROOT } from '../../scripts/tools.ts'
import { TOKEN } from '../netbox/fake.ts'
import { curl, waitForAddress } from './clarion.ts'
import { openCluster } from './cluster.ts'
import { openClusterHelm } from './helm.ts'
import { openShell } from './shell.ts'
import { whyNoKubelets } from './why-no-kubelets.ts'

const PLAN = {
  tags: ['clarion-prod'],
  'ip-ranges': [{ start_address: '192.0.2.128/24', end_address: '192.0.2.143/24', tags: [1] }],
  'ip-addresses': [{ address: '192.0.2.128/24', description: 'printer' }],
}
const TWO_PASSES_MS = 150_000

test('the CronJob excludes and records, and an outage of NetBox delays no Service', {
  skip: whyNoKubelets() ?? false,
  timeout: 900_000,
}, async (t) => {
  const cluster = await openCluster('iptables')
  const folder = mkdtempSync(join(tmpdir(), 'clarion-netbox-'))
  t.after(() => cluster.end().finally(() => rmSync(folder, { recursive: true })))
  const { kubectl, lan, lifetime } = cluster
  const [host = assert.fail()] = lan.others
  const program = nodeProgram(join(ROOT, 'test', 'netbox', 'main.ts'), [folder, host.ip, JSON.stringify(PLAN)])
  const netbox = start({ name: 'NetBox', host, ...program }, lifetime)
  const { url, caFile } = JSON.parse((await netbox.log.message('listening', { within: 30_000 })).text)

  await kubectl(`create namespace ${NAMESPACE}`)
  await kubectl(`-n ${NAMESPACE} create secret generic netbox-token --from-literal=token=${TOKEN}`)
  await kubectl(`-n ${NAMESPACE} create secret generic netbox-ca --from-file=ca.crt=${caFile}`)
  const values = {
    addressPools: { lan: { annotations: { 'clarion.dev/netbox-tag': 'clarion-prod' }, spec: { addresses: ['192.0.2.128/28'] } } },
    l2Advertisements: { lan: {} },
    netbox: { url, tokenSecret: 'netbox-token', caSecret: 'netbox-ca', pools: ['lan'] },
  }
  await openClusterHelm(cluster, NAMESPACE)(
    `install clarion ${join(ROOT, 'charts', 'clarion')} --values - --wait`,
    JSON.stringify(values),
  )
  const awaitReport = (what: RegExp) => {
    const words = ['get', 'addressreservation', 'netbox-lan', '-o', 'jsonpath={.metadata.annotations}']
    return kubectl.until(`a report with ${what}`, words, (text) => what.test(text), TWO_PASSES_MS)
  }
  const createService = async (name: string) => {
    await kubectl(`create service loadbalancer ${name} --tcp=80`)
    return waitForAddress(kubectl, name)
  }

  await awaitReport(/lastPass/)
  assert.equal(await createService('web'), '192.0.2.129')
  netbox.tell(JSON.stringify({ address: '192.0.2.130/24', description: 'camera' }))
  await awaitReport(/camera/)
  const ofPasses = ['-n', NAMESPACE, '-l', 'app.kubernetes.io/component=netbox']
  await kubectl.until('the log of the pass', ['logs', ...ofPasses], (text) => /create +192\.0\.2\.129 +active/.test(text))
  const records = await curl(host, `${url}/api/ipam/ip-addresses/`, '--cacert', caFile, '-H', `Authorization: Bearer ${TOKEN}`)
  assert.match(records, /"description":"clarion\/[0-9a-f]{8}: default\/web"/)
  assert.match(
    await kubectl.run(['get', 'pods', ...ofPasses, '-o', 'jsonpath={.items[0].spec.serviceAccountName}']),
    /^clarion-netbox$/,
  )

  await netbox.kill()
  assert.equal(await createService('late'), '192.0.2.131')
  await awaitReport(/failure.*ECONNREFUSED/)
  const archive = join(folder, 'report.tar.gz')
  await openShell(cluster)(`clarion diagnose --archive ${archive}`)
  const collected = gunzipSync(readFileSync(archive)).toString()
  assert.match(collected, /The sync of the cluster/)
  assert.doesNotMatch(collected, /KEY\.SECRET/)
})
