/** A release hold outlasts the change of the controller, from the last release to this one and back. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { earlierRelease, whyNoRelease } from '@clarion/lab/cluster/release'
import { MERGE } from '../support/lane.ts'
import { AGED, type ApiPrograms, openApiPrograms, type RunningProgram } from '../support/programs.ts'
import { numberedNames, openStage, POOLS_AT, type Stage } from '../support/stage.ts'

const OPTIONS = { skip: whyNoRelease() ?? false, timeout: 600_000 }
const WITHIN_MS = 120_000
const DELAY_SECONDS = 2
const NAMES = numberedNames('web', 3)

type Controller = { readonly programs: ApiPrograms }

/** The first controller assigns the IPs, and holds a typo. Each further one must go on with that hold, and with its token. */
async function passHoldOn(stage: Stage, [first, ...successors]: readonly [Controller, ...Controller[]]) {
  const start = ({ programs }: Controller) =>
    programs.controller({ preload: [AGED], args: [`--release-delay-seconds=${DELAY_SECONDS}`] })
  const readHold = async ({ log }: RunningProgram) =>
    (await log.message('mass release held', { within: WITHIN_MS }, ({ services }) => services === NAMES.length)).fields
  let controller = await start(first)
  await stage.makeServices(NAMES)
  const before = await Promise.all(NAMES.map((name) => stage.assigned(name, undefined, WITHIN_MS)))
  const assertHeld = async () => {
    await sleep(3 * DELAY_SECONDS * 1_000) // A wrong release would happen by then.
    assert.deepEqual(NAMES.map(stage.address), before)
  }
  const pool = String((stage.witness.now(POOLS_AT)[0]?.metadata as { name: string } | undefined)?.name)
  await stage.lane.admin('PATCH', `${POOLS_AT}/${pool}`, { spec: { addresses: ['198.51.100.0/28'] } }, MERGE)
  const { token } = await readHold(controller)

  for (const successor of successors) {
    await controller.stop()
    controller = await start(successor)
    assert.equal((await readHold(controller)).token, token)
    await controller.log.message('leading', { within: WITHIN_MS })
    await assertHeld()
  }
  const annotations = { 'clarion.dev/confirm-release': String(token) }
  await stage.lane.admin('PATCH', `/api/v1/namespaces/${NAMESPACE}`, { metadata: { annotations } }, MERGE)
  for (const name of NAMES) await stage.assigned(name, (address) => address.startsWith('198.51.100.'), WITHIN_MS)
}

test('a hold of the last release survives the upgrade and a rollback', OPTIONS, async (t) => {
  const stage = await openStage(['192.0.2.128/28'])
  t.after(() => stage.end())
  const last = { programs: openApiPrograms(stage.lane.server, stage.lifetime, earlierRelease(console.log).dist) }
  await passHoldOn(stage, [last, stage, last])
})
