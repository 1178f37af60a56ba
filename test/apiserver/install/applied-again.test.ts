/** The same objects applied again change nothing: Argo CD, Flux and people who read the output of kubectl see only real changes. */

import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { type Lifetime, openLifetime } from '@clarion/lab/machine/lifetime'
import { stringify } from 'yaml'
import { openHelm } from '../kubernetes/helm.ts'
import { toolPath, whyNoKubectl } from '../kubernetes/kubectl.ts'
import { type ApiServerLane, openLane } from '../support/lane.ts'
import { OPERATOR_KINDS } from './operator-kinds.ts'

const MANIFEST = join(import.meta.dirname, '..', '..', '..', 'manifests', 'clarion-prometheus.yaml')

describe('applied again, no object changes', { skip: whyNoKubectl() ?? false, timeout: HUNG_AFTER_MS }, () => {
  let lane: ApiServerLane
  let lifetime: Lifetime
  before(async () => {
    lane = await openLane({ bare: true })
    lifetime = openLifetime()
    apply(OPERATOR_KINDS)
  })
  after(async () => {
    lifetime?.end()
    await lane?.end()
  })
  const apply = (input: string) => {
    const args = ['--kubeconfig', lane.server.kubeconfig('admin'), 'apply', '-f', '-']
    const { status, stdout, stderr } = spawnSync(toolPath('kubectl'), args, { input, encoding: 'utf8' })
    assert.equal(status, 0, stderr)
    return stdout.split('\n').filter((line) => line !== '' && !line.endsWith(' unchanged'))
  }

  test('of the manifest', () => {
    const text = readFileSync(MANIFEST, 'utf8')
    assert.notDeepEqual(apply(text), [])
    assert.deepEqual(apply(text), [])
  })

  test('of the chart', async () => {
    const objects = await openHelm(NAMESPACE, lifetime).template('clarion')
    const text = objects.map((one) => stringify(one, { version: '1.1' })).join('---\n')
    assert.notDeepEqual(apply(text), [])
    // kubectl sends the strategy of a Deployment each time.
    assert.deepEqual(apply(text), ['deployment.apps/clarion-controller configured'])
  })
})
