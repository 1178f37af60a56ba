/** What the controller's token may do to a pod: without the option, with the chart, and with the component of kustomize. */
import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { parseAllDocuments } from 'yaml'
import { at, type PlainObject, textAt } from '../../../packages/kinds/src/plain.ts'
import { ROOT } from '../../../scripts/tools.ts'
import { askKubectl } from '../kubernetes/ask-kubectl.ts'
import { whyNoKubectl } from '../kubernetes/kubectl.ts'
import { bareClient } from '../support/bare-client.ts'
import { eventually, objectOf } from '../support/lane.ts'
import { podOf } from '../support/manifest.ts'
import { openStage, type Stage } from '../support/stage.ts'
import { applyObjects, makeBackend, podsAt, renderMarking } from './marking-stage.ts'

const UNREADY = { type: 'Ready', status: 'False', reason: 'ClarionNodeLost' }
const withConditions = (...conditions: readonly PlainObject[]) => ({ status: { conditions } })
const MARK = withConditions(UNREADY)
const READY = withConditions({ ...UNREADY, status: 'True' })

/** Each comes in one patch with the mark. */
const OTHER_CHANGES: readonly PlainObject[] = [
  READY,
  withConditions({ ...UNREADY, reason: 'Other' }),
  withConditions({ type: 'Ready', $patch: 'delete' }),
  withConditions(UNREADY, { type: 'ContainersReady', status: 'False' }),
  withConditions(UNREADY, { type: 'DisruptionTarget', status: 'True' }),
  { metadata: { labels: { app: 'other' } } },
  { metadata: { labels: null } },
  { metadata: { finalizers: ['example.com/hold'] } },
  { status: { phase: 'Failed' } },
  { status: { message: 'new' } },
  { status: { podIP: '10.1.0.9' } },
  { status: { podIP: null, podIPs: null } },
]

describe('the right to mark pods', { skip: whyNoKubectl() ?? false, timeout: HUNG_AFTER_MS }, () => {
  let stage: Stage

  before(async () => {
    stage = await openStage(['192.0.2.128/25'])
    await stage.lane.admin('POST', '/api/v1/namespaces', { metadata: { name: 'other' } })
    for (const namespace of ['default', 'other']) await makeBackend(stage.lane, 'web', 'n1', namespace)
  })
  after(() => stage?.end())

  function patch(token: string, body: PlainObject, namespace?: string) {
    const ask = bareClient({ ...stage.lane.server, token: () => token })
    return ask('PATCH', `${podsAt(namespace)}/web/status?dryRun=All`, body, 'application/strategic-merge-patch+json').finally(
      ask.close,
    )
  }

  async function assertOnlyMarks(token: string): Promise<void> {
    await eventually('the policy is in force', async () => (await patch(token, READY)).status === 422)
    assert.equal((await patch(token, MARK)).status, 200)
    const mutated = withMark({ metadata: { labels: { added: 'by-a-webhook' }, annotations: { added: 'too' } } })
    assert.equal((await patch(token, mutated)).status, 200)
    for (const change of OTHER_CHANGES) assert.match((await patch(token, withMark(change))).text, /denied request: Clarion may/)
  }

  test('does not exist without the option', async () => {
    assert.equal((await patch(stage.lane.server.token('controller'), MARK)).status, 403)
    await assert.rejects(renderMarking(stage, [], false), /could not find template/)
  })

  test('of the chart permits only the mark, in the listed namespaces or in all', async () => {
    const token = stage.lane.server.token('controller')
    applyObjects(stage.lane, await renderMarking(stage, ['default']))
    await assertOnlyMarks(token)
    assert.equal((await patch(token, MARK, 'other')).status, 403)
    applyObjects(stage.lane, await renderMarking(stage, []))
    await eventually('the right covers all namespaces', async () => (await patch(token, MARK, 'other')).status === 200)
  })

  test('of kustomize permits only the mark, also if an overlay renames and moves the account; other accounts are free', async () => {
    const { server } = stage.lane
    const kubectl = askKubectl(server)
    const pathTo = (name: string) => relative(server.folder, join(ROOT, 'kustomize', name))
    const components = ['ha', 'networkpolicies', 'mark-pods-of-lost-nodes'].map((name) => pathTo(`components/${name}`))
    const overlay = { namespace: 'other', namePrefix: 'my-', resources: [pathTo('base')], components }
    writeFileSync(join(server.folder, 'kustomization.yaml'), JSON.stringify(overlay))
    const objects: readonly PlainObject[] = parseAllDocuments(kubectl(['kustomize', server.folder])).map((one) => one.toJS())
    applyObjects(
      stage.lane,
      objects.filter((one) => /^my-(controller|clarion-mark-pods)$/.test(textAt(one, 'metadata', 'name') ?? '')),
    )
    const tokenOf = (account: string) => kubectl(['create', 'token', '-n', 'other', account]).trim()
    await assertOnlyMarks(tokenOf('my-controller'))

    for (const [account, role] of Object.entries({ admin: 'cluster-admin', network: 'system:node' })) {
      await stage.lane.admin('POST', '/api/v1/namespaces/other/serviceaccounts', { metadata: { name: account } })
      kubectl(['create', 'clusterrolebinding', account, `--clusterrole=${role}`, `--serviceaccount=other:${account}`])
      const token = tokenOf(account)
      await eventually(`${account} may make a pod ready`, async () => (await patch(token, READY)).status === 200)
    }
    const find = (kind: string) => objects.find((one) => one.kind === kind) ?? {}
    const ofSecrets = objects.find(
      (one) => textAt(one, 'metadata', 'name') === 'my-clarion-secrets' && 'matchConstraints' in objectOf(one.spec),
    )
    assert.deepEqual(at(ofSecrets, 'spec', 'matchConstraints', 'namespaceSelector', 'matchLabels'), {
      'kubernetes.io/metadata.name': 'other',
    })
    assert.partialDeepStrictEqual(podOf(find('Deployment')).container.args, ['--mark-pods-of-lost-nodes'])
    assert.partialDeepStrictEqual(podOf(find('DaemonSet')).container.args, ['--report-lost-nodes'])
    assert.partialDeepStrictEqual(at(find('NetworkPolicy'), 'spec', 'egress'), [{ ports: [{ port: 7946 }] }])
  })
})

const withMark = (change: PlainObject): PlainObject => ({ ...change, status: Object.assign({}, MARK.status, change.status) })
