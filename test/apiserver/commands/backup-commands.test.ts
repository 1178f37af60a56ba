/** `clarion backup` and `clarion restore` at a cluster that loses everything. */
import assert from 'node:assert/strict'
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { parse } from 'yaml'
import type { PlainObject } from '../../../packages/kinds/src/plain.ts'
import { loseEverything, nameOf } from '../allocation/backup.ts'
import { clarion } from '../support/clarion.ts'
import { CLAIMS_AT, objectOf } from '../support/lane.ts'
import type { RunningProgram } from '../support/programs.ts'
import { openStage, type Stage } from '../support/stage.ts'

const PEERS_AT = `/apis/metallb.io/v1beta2/namespaces/${NAMESPACE}/bgppeers`
const SECRETS_AT = `/api/v1/namespaces/${NAMESPACE}/secrets`

describe('clarion backup and restore', { timeout: HUNG_AFTER_MS }, () => {
  let stage: Stage
  let controller: RunningProgram
  let file: string
  let claims: readonly PlainObject[]
  const ask = (...words: string[]) => clarion([...words, '--kubeconfig', stage.lane.server.kubeconfig('admin')])
  async function serve(...names: string[]) {
    const addresses = []
    for (const name of names) addresses.push(await stage.makeService(name).then(() => stage.assigned(name)))
    return addresses
  }
  async function loseCluster() {
    await controller.stop()
    await loseEverything(stage.lane)
    await stage.witness.until('the Services to be gone', () => stage.services().length === 0)
    controller = await stage.programs.controller()
    await controller.log.message('leading', { within: 30_000 })
  }

  before(async () => {
    stage = await openStage(['192.0.2.128/28'])
    file = join(stage.lane.server.folder, 'saved.yaml')
    controller = await stage.programs.controller()
    await stage.lane.admin('POST', SECRETS_AT, {
      metadata: { name: 'tor' },
      type: 'kubernetes.io/basic-auth',
      stringData: { password: 'no' },
    })
    const spec = {
      myASN: 64_512,
      peerASN: 64_513,
      peerAddress: '192.0.2.1',
      passwordSecret: { name: 'tor', namespace: NAMESPACE },
    }
    await stage.lane.admin('POST', PEERS_AT, {
      apiVersion: 'metallb.io/v1beta2',
      kind: 'BGPPeer',
      metadata: { name: 'tor' },
      spec,
    })
    await serve('web', 'shop')
    claims = stage.claims()
  })
  after(() => stage?.end())

  test('only its owner can read a backup, and it has Secrets only on request', async () => {
    writeFileSync(file, '', { mode: 0o644 })
    assert.match((await ask('backup', file)).printed, /2 AddressClaim, 1 IPAddressPool, 1 BGPPeer.\nLeft out: the Secrets tor,/)
    assert.deepEqual([statSync(file).mode & 0o777, readFileSync(file, 'utf8').includes('kind: Secret')], [0o600, false])
    assert.match((await ask('backup', file, '--secrets')).printed, /1 Secret\.\n$/)
  })

  test('a backup that misses a kind fails, and leaves the former one', async () => {
    const { proxy, server } = stage.lane
    const former = readFileSync(file, 'utf8')
    const mend = proxy.inject({ status: 403 }, ({ path }) => path.includes('bgppeers'))
    const { code, complained } = await clarion(['backup', file, '--kubeconfig', server.kubeconfig('admin', proxy.url)])
    mend()
    assert.deepEqual([code, /BGPPeer objects cannot be read/.test(complained), readFileSync(file, 'utf8')], [2, true, former])
    assert.deepEqual(
      readdirSync(server.folder).filter((name) => name.startsWith('saved')),
      ['saved.yaml'],
    )
  })

  test('a file that is cut off is refused', async () => {
    const text = readFileSync(file, 'utf8')
    for (const end of [0, text.lastIndexOf('  - apiVersion'), text.length - 3]) {
      writeFileSync(`${file}.part`, text.slice(0, end))
      assert.equal((await ask('restore', `${file}.part`)).code, 2, `cut at ${end}`)
    }
  })

  test('a restore can be tried and repeated, and each Service gets its address in any order', async () => {
    await stage.lane.admin('DELETE', `${SECRETS_AT}/tor`)
    await loseCluster()
    assert.match(
      (await ask('restore', file, '--dry-run')).printed,
      /default\/shop +192.0.2.129 +Awaited.*4 objects would be created/s,
    )
    assert.deepEqual(stage.claims(), [])
    await stage.makeService('shop')
    assert.match((await ask('restore', file)).printed, /default\/shop +192.0.2.129 +Gets.*4 objects were created/s)
    assert.deepEqual(
      [await stage.assigned('shop'), ...(await serve('new', 'web'))],
      ['192.0.2.129', '192.0.2.130', '192.0.2.128'],
    )
    const again = await ask('restore', file)
    assert.deepEqual(
      [again.code, again.printed.match(/ Has /g)?.length, /^0 objects were created/m.test(again.printed)],
      [0, 2, true],
    )
  })

  test('a restore names a Service that cannot have its address', async () => {
    await stage.remove('web')
    await stage.witness.until('its claim to go', () => stage.claims().length === 2)
    await stage.makeService('other', {}, { 'metallb.io/loadBalancerIPs': '192.0.2.128' })
    await stage.assigned('other')
    const { code, printed } = await ask('restore', file)
    assert.deepEqual([code, /default\/web +192.0.2.128 +AddressTaken +default\/other requests/.test(printed)], [1, true], printed)
  })

  test('a restore leaves out objects that were renamed since, and names the others with the server’s warnings', async () => {
    const { items } = parse(readFileSync(file, 'utf8'))
    const renamed = (kind: string, more = {}) => ({
      ...items.find((one: PlainObject) => one.kind === kind),
      metadata: { name: 'former' },
      ...more,
    })
    const spec = { ...renamed('BGPPeer').spec, passwordSecret: { name: 'former' } }
    const twins = [renamed('IPAddressPool'), renamed('BGPPeer', { spec }), renamed('Secret', { größe: 1, colour: 2 })]
    writeFileSync(`${file}.old`, JSON.stringify({ apiVersion: 'v1', items: twins, kind: 'List' }))
    const { code, printed } = await ask('restore', `${file}.old`)
    assert.match(printed, /^IPAddressPool\/former: LeftOut: .*overlaps.*^BGPPeer\/former: LeftOut: .*^1 objects were created/ms)
    assert.match(printed, /Secret\/former was created.\n {2}Warning: unknown field "größe"\n {2}Warning: unknown field "colour"/)
    assert.equal(code, 1)
  })

  test('claims that kubectl creates with their statuses wait for their Services', async () => {
    await loseCluster()
    await stage.makePool('web', ['192.0.2.128/28'])
    for (const claim of claims) {
      const metadata = { name: nameOf(claim), managedFields: objectOf(claim.metadata).managedFields ?? [] }
      await stage.lane.admin('POST', CLAIMS_AT, { ...claim, metadata })
    }
    assert.deepEqual(await serve('new', 'shop', 'web'), ['192.0.2.130', '192.0.2.129', '192.0.2.128'])
  })
})
