/** `clarion netbox` as a process, with the rights of the chart, between a real API server and the fake NetBox. */
import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { parseAllDocuments } from 'yaml'
import { at, type PlainObject, textAt } from '../../../packages/kinds/src/plain.ts'
import { FakeNetBox, TOKEN } from '../../netbox/fake.ts'
import { listenerOf, type Served, serveHttps } from '../../netbox/serve.ts'
import { askKubectl, type RunKubectl } from '../kubernetes/ask-kubectl.ts'
import { openHelm } from '../kubernetes/helm.ts'
import { whyNoKubectl } from '../kubernetes/kubectl.ts'
import { kubeconfigText } from '../support/apiserver.ts'
import { clarion } from '../support/clarion.ts'
import { eventually, refusedRequests } from '../support/lane.ts'
import { openStage, POOLS_AT, type Stage } from '../support/stage.ts'

const EXCLUSION_AT = '/apis/clarion.dev/v1alpha1/addressreservations/netbox-web'
const VALUES = { url: 'https://netbox.example', tokenSecret: 'netbox-token', pools: ['web'] }
const ACCOUNT = `--as=system:serviceaccount:${NAMESPACE}:clarion-netbox`

describe('clarion netbox', { skip: whyNoKubectl() ?? false, timeout: HUNG_AFTER_MS }, () => {
  const netbox = new FakeNetBox({
    tags: ['clarion-prod'],
    prefixes: [{ prefix: '2001:db8::/64', tags: [1] }],
    'ip-ranges': [{ start_address: '192.0.2.128/24', end_address: '192.0.2.144/24', tags: [1] }],
    'ip-addresses': [{ address: '192.0.2.129/24', description: 'printer' }],
  })
  let stage: Stage
  let served: Served
  let kubectl: RunKubectl
  const file = (name: string) => join(stage.lane.server.folder, name)

  const render = async (values: PlainObject) =>
    (await openHelm(NAMESPACE, stage.lifetime).template('clarion', { ...values, bgp: { passwordSecrets: [] } })).filter(
      (one) => textAt(one, 'metadata', 'name') === 'clarion-netbox',
    )
  const install = async (more: PlainObject = {}) =>
    kubectl(
      ['apply', '-f', '-'],
      JSON.stringify({ apiVersion: 'v1', kind: 'List', items: await render({ netbox: { ...VALUES, ...more } }) }),
    )
  const pass = (...more: readonly string[]) => {
    const ofNetBox = ['--url', `${served.url}/api/`, '--ca-file', served.caFile, '--token-file', file('netbox-token')]
    return clarion(['netbox', '--kubeconfig', file('netbox.kubeconfig'), '-n', NAMESPACE, '--lb-class=', ...ofNetBox, ...more])
  }
  const asAdmin = (...words: readonly string[]) => clarion([...words, '--kubeconfig', stage.lane.server.kubeconfig('admin')])

  before(async () => {
    stage = await openStage(['192.0.2.128/28', '2001:db8::/120'])
    const { server } = stage.lane
    served = await serveHttps(listenerOf(netbox), server.folder)
    kubectl = askKubectl(server)
    await install()
    const token = kubectl(['-n', NAMESPACE, 'create', 'token', 'clarion-netbox']).trim()
    writeFileSync(file('netbox.kubeconfig'), kubeconfigText(server.url, server.certificate, token))
    writeFileSync(file('netbox-token'), `\ufeffBearer ${TOKEN}\r\n`)
    await stage.programs.controller()
    await stage.makeService('web')
    await stage.assigned('web')
    kubectl(['-n', NAMESPACE, 'annotate', 'ipaddresspool', 'web', 'clarion.dev/netbox-tag=clarion-prod'])
  })
  after(async () => {
    served?.close()
    await stage?.end()
  })

  test('previews, excludes and records, and a second pass writes nothing', async () => {
    const id = kubectl(['get', 'namespace', 'kube-system', '-o', 'jsonpath={.metadata.uid}']).slice(0, 8)
    const preview = await pass('--dry-run')
    assert.match(preview.printed, /^close +192\.0\.2\.129 +- +recorded for printer$/m, preview.complained)
    assert.match(preview.printed, new RegExp(`^create +192\\.0\\.2\\.128 +active +clarion/${id}: default/web$`, 'm'))
    assert.equal((await stage.lane.ask('GET', EXCLUSION_AT)).status, 404)

    assert.partialDeepStrictEqual(await pass(), { code: 0, complained: '' })
    kubectl(['wait', '--for=condition=Ready', 'addressreservation/netbox-web'])
    await stage.makeService('dual', { ipFamilyPolicy: 'RequireDualStack' })
    await stage.assigned('dual')
    await pass()
    const addresses = netbox.lists['ip-addresses'].map(({ address }) => address)
    assert.deepEqual(addresses, ['192.0.2.129/24', '192.0.2.128/24', '192.0.2.130/24', '2001:db8::1/64'])

    const stored = async () => JSON.stringify([netbox.lists, await stage.lane.admin('GET', EXCLUSION_AT)])
    const first = await stored()
    assert.deepEqual(JSON.parse((await pass('-o', 'json')).printed).changes, [])
    assert.equal(await stored(), first)
    assert.deepEqual(
      refusedRequests(stage.lane.server).filter((line) => line.includes('clarion-netbox')),
      [],
    )
  })

  test('ends with 1 at a conflict and with 2 at a failure, and the other commands show both', async () => {
    netbox.edit(netbox.recordsOf('192.0.2.128')[0] ?? assert.fail(), { tags: [], description: 'camera' })
    const conflict = await pass()
    assert.equal(conflict.code, 1)
    assert.match(
      conflict.printed,
      /^AddressClosed: default\/web has 192\.0\.2\.128, which is unavailable in NetBox: recorded for camera$/m,
    )
    assert.match((await asAdmin('explain', '192.0.2.129')).printed, /unavailable in NetBox: recorded for printer/)
    netbox.trouble = 'expired'
    const failure = await pass()
    netbox.trouble = undefined
    assert.equal(failure.code, 2)
    assert.match(failure.complained, /^clarion: NetBox answered GET https:\S+ with 403: Token expired\n$/)
    const { printed } = await asAdmin('doctor')
    assert.match(printed, /PROBLEM +netbox +PassFailed: pool web: .* Token expired/)
    assert.match(printed, /WARNING +netbox +pool web: default\/web has 192\.0\.2\.128/)
    assert.equal(stage.address('web'), '192.0.2.128')
  })

  test('may write nothing but its exclusion, and a pool only with netbox.grow', async () => {
    const other = { apiVersion: 'clarion.dev/v1alpha1', kind: 'AddressReservation', metadata: { name: 'other' } }
    const text = JSON.stringify({ ...other, spec: { mode: 'Exclude', addresses: ['192.0.2.1'] } })
    assert.throws(() => kubectl([ACCOUNT, 'apply', '--server-side', '-f', '-'], text), /forbidden/)
    assert.throws(() => kubectl([ACCOUNT, 'create', '-f', '-'], text), /forbidden/)
    assert.throws(() => kubectl([ACCOUNT, '-n', NAMESPACE, 'get', 'secrets']), /forbidden/)
    assert.match((await pass('--grow')).complained, /forbidden/)

    netbox.remove('prefixes', 1)
    await install({ grow: true })
    await eventually('the new role to count', async () => (await pass('--grow')).code !== 2)
    const addresses = at(await stage.lane.admin('GET', `${POOLS_AT}/web`), 'spec', 'addresses')
    assert.deepEqual(addresses, ['192.0.2.128/28', '2001:db8::/120', '192.0.2.144/32'])
  })

  test('has the same objects in the chart and in the component, and none without values', async () => {
    assert.deepEqual(await render({}), [])
    const controller = { image: { repository: 'localhost/clarion' }, securityContext: { fsGroup: null } }
    const chart = await render({
      controller,
      networkpolicies: { enabled: true },
      netbox: { ...VALUES, pools: ['lan'], caSecret: 'netbox-ca' },
    })
    const component = parseAllDocuments(kubectl(['kustomize', 'kustomize/components/netbox'])).map((one) => one.toJS())
    // An overlay adds the arguments behind the third.
    const leaveOut = (key: string, value: unknown) =>
      ['labels', 'matchLabels', 'optional'].includes(key) ? undefined : key === 'args' ? [value].flat().slice(0, 3) : value
    const essence = (objects: readonly PlainObject[]) =>
      Object.fromEntries(objects.map((one) => [one.kind, JSON.parse(JSON.stringify(one, leaveOut))]))
    assert.equal(chart.length, 7)
    assert.deepEqual(essence(chart), essence(component))
  })
})
