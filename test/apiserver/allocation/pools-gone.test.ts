/**
 * The pool CRD deleted under assigned Services, as by `helm uninstall metallb`: no address is lost, it is reported, and work continues
 * afterwards.
 */

import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { parse } from 'yaml'
import { crdFiles } from '../../../packages/kinds/src/crd/crd-object.ts'
import { MERGE, objectOf } from '../support/lane.ts'
import type { RunningProgram } from '../support/programs.ts'
import { ALL_SERVICES, numberedNames, openStage, type Stage } from '../support/stage.ts'
import { beyondConditions, conditionOf, unfinished } from './assignments.ts'

const READY_MS = 30_000
const SERVICES = 50
/** Long enough for a wrong release to happen. */
const WATCHED_MS = 3_000
const POOL = ['192.0.2.0/24']
const CRDS = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions'
const NAME = 'ipaddresspools.metallb.io'

describe('the pool CRD deleted under assigned Services', { timeout: HUNG_AFTER_MS }, () => {
  let stage: Stage
  let controller: RunningProgram
  let written: number
  let freed: string | undefined

  const serviceWrites = () => beyondConditions(stage.witness.writes.filter(({ path }) => path === ALL_SERVICES))
  const startController = async () => {
    controller = await stage.programs.controller()
    await controller.log.message('leading', { within: READY_MS })
  }
  const crd = () => objectOf(parse([...crdFiles().values()].find((text) => text.includes(`name: ${NAME}`)) ?? ''))
  const nothingLost = async () => {
    await sleep(WATCHED_MS)
    assert.deepEqual(
      serviceWrites()
        .slice(written)
        .map(({ key, object }) => [key, object]),
      [],
    )
    assert.deepEqual(unfinished(stage.services(), stage.claims()), [])
  }

  before(async () => {
    stage = await openStage(POOL)
    await startController()
    await stage.makeServices(numberedNames('one', SERVICES))
    await stage.witness.until('all to be assigned', () => unfinished(stage.services(), stage.claims()).length === 0)
    await stage.witness.until('all to say that nobody announces them', () =>
      stage.services().every((one) => conditionOf(one, 'clarion.dev/Announced') !== undefined),
    )
    written = serviceWrites().length
  })
  after(() => stage?.end())

  test('takes no address; ConfigurationState and an event report it, with a token', async () => {
    await stage.lane.admin('DELETE', `${CRDS}/${NAME}`)
    const { summary } = await stage.stateSays('controller', 'Invalid', /confirm-release/)
    assert.match(summary, new RegExp(`${SERVICES} of the Services`))
    await controller.log.message('watch stale', { within: READY_MS }, (f) => f.kind === 'IPAddressPool' && f.reason === 'Missing')
    const { status, words } = await controller.ready()
    assert.deepEqual([status, words], [503, ['IPAddressPool: Missing']])
    await nothingLost()
    const events = await stage.lane.admin('GET', `/api/v1/namespaces/${NAMESPACE}/events`)
    assert.match(JSON.stringify(events), new RegExp(`${SERVICES} of ${SERVICES} Services would lose their addresses, because`))
  })

  test('a Service that is deleted meanwhile is released all the same', async () => {
    freed = stage.address('one-7')
    await stage.remove('one-7')
    await stage.witness.until(
      'its claim to go',
      () => unfinished(stage.services(), stage.claims()).length === 0 && stage.claims().length === SERVICES - 1,
    )
    written = serviceWrites().length
  })

  test('a controller started meanwhile takes no address either', async () => {
    assert.equal(await controller.stop(), 'ended with code 0')
    controller = await stage.programs.controller()
    await controller.log.message('watch stale', { within: READY_MS }, (f) => f.kind === 'IPAddressPool' && f.reason === 'Missing')
    await nothingLost()
  })

  test('CRD and pool back: work continues, and Services that kept their addresses were not written', async () => {
    await stage.lane.admin('POST', CRDS, crd())
    await served()
    await stage.makePool('web', POOL)
    await stage.makeService('later')
    assert.notEqual(await stage.assigned('later'), freed) // That IP is in its cool-down.
    await stage.stateSays('controller', 'Valid', /^$/)
    const since = serviceWrites().slice(written)
    assert.deepEqual([...new Set(since.map(({ key }) => key))], ['default/later'])
    assert.equal((await controller.ready()).status, 200)
  })

  test('a release that an operator confirms is done', async () => {
    await stage.lane.admin('DELETE', `/apis/metallb.io/v1beta1/namespaces/${NAMESPACE}/ipaddresspools/web`)
    const { summary } = await stage.stateSays('controller', 'Invalid', /confirm-release/)
    const token = /confirm-release: (\w+)/.exec(summary)?.[1]
    assert.ok(token !== undefined, summary)
    const annotations = { 'clarion.dev/confirm-release': token }
    await stage.lane.admin('PATCH', `/api/v1/namespaces/${NAMESPACE}`, { metadata: { annotations } }, MERGE)
    await stage.witness.until('everything to be released', () => stage.claims().length === 0)
  })

  async function served(): Promise<void> {
    const deadline = performance.now() + READY_MS
    while ((await stage.lane.ask('GET', `/apis/metallb.io/v1beta1/namespaces/${NAMESPACE}/ipaddresspools`)).status !== 200) {
      assert.ok(performance.now() < deadline)
      await sleep(50)
    }
  }
})
