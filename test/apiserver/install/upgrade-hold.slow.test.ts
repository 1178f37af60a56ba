/** A release hold outlasts the change of the controller, from the last release to this one and back. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { earlierRelease, whyNoRelease } from '@clarion/lab/cluster/release'
import { MERGE } from '../support/lane.ts'
import { AGED, type ApiPrograms, openApiPrograms } from '../support/programs.ts'
import { numberedNames, openStage, POOLS_AT, type Stage } from '../support/stage.ts'

const OPTIONS = { skip: whyNoRelease() ?? false, timeout: 600_000 }
const WITHIN_MS = 120_000
const DELAY_SECONDS = 2

interface Controller {
  readonly programs: ApiPrograms
  readonly preload?: readonly string[]
}

/** The first controller holds a typo. Each further one must go on with the same token, which the last one then accepts. */
async function passHoldOn(
  stage: Stage,
  names: readonly string[],
  [first, ...successors]: readonly [Controller, ...Controller[]],
) {
  const start = ({ programs, preload = [] }: Controller) =>
    programs.controller({ preload, args: [`--release-delay-seconds=${DELAY_SECONDS}`] })
  let controller = await start(first)
  await stage.makeServices(names)
  const before = await Promise.all(names.map((name) => stage.assigned(name, undefined, WITHIN_MS)))
  const pool = String((stage.witness.now(POOLS_AT)[0]?.metadata as { name: string } | undefined)?.name)
  await stage.lane.admin('PATCH', `${POOLS_AT}/${pool}`, { spec: { addresses: ['198.51.100.0/28'] } }, MERGE)
  const { token } = (await controller.log.message('mass release held', { within: WITHIN_MS })).fields
  const showsHold = () => stage.services().every(({ status }) => JSON.stringify(status).includes('MassReleaseHeld'))
  await stage.witness.until('the conditions', showsHold, WITHIN_MS)

  for (const successor of successors) {
    await controller.stop()
    controller = await start(successor)
    await controller.log.message('mass release held', { within: WITHIN_MS }, (fields) => fields.token === token)
    await controller.log.message('leading', { within: WITHIN_MS })
    await sleep(3 * DELAY_SECONDS * 1_000) // A wrong release would happen by then.
    assert.deepEqual(names.map(stage.address), before)
  }
  const annotations = { 'clarion.dev/confirm-release': String(token) }
  await stage.lane.admin('PATCH', `/api/v1/namespaces/${NAMESPACE}`, { metadata: { annotations } }, MERGE)
  for (const name of names) await stage.assigned(name, (address) => address.startsWith('198.51.100.'), WITHIN_MS)
}

async function open(): Promise<{ readonly stage: Stage; readonly last: Controller }> {
  const stage = await openStage(['192.0.2.128/28'])
  return { stage, last: { programs: openApiPrograms(stage.lane.server, stage.lifetime, earlierRelease(console.log).dist) } }
}

test('the last release holds five young Services, and this one goes on, also after a restart', OPTIONS, async (t) => {
  const { stage, last } = await open()
  t.after(() => stage.end())
  await passHoldOn(stage, numberedNames('web', 5), [last, stage, stage])
})

test('this release holds one established Service, and the last one goes on', OPTIONS, async (t) => {
  const { stage, last } = await open()
  t.after(() => stage.end())
  await passHoldOn(stage, ['web'], [{ programs: stage.programs, preload: [AGED] }, last])
})
