/** The ServiceL2Status of a former owner, with whole speakers. They reach the API server also while the LAN is cut. */

import assert from 'node:assert/strict'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { electionOrder } from '@clarion/lab/cluster/election'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { ipBatch } from '@clarion/lab/machine/run'
import { faultsOf } from '@clarion/lab/network/faults'
import { whyNoLan } from '@clarion/lab/network/lane'
import { buildLan, type Host } from '@clarion/lab/network/topology'
import { eventually, METALLB_AT } from '../support/lane.ts'
import { makeNode, makeServed, saidToAnswer } from '../support/nodes.ts'
import { makeReachable } from '../support/reach.ts'
import { openStage } from '../support/stage.ts'

const GOAL_MS = 5_000
/** Gossip has given its verdicts by then, and a loop would have had several rounds. */
const SPLIT_MS = 15_000
const options = { skip: whyNoLan() ?? false, timeout: HUNG_AFTER_MS }

async function begin(t: TestContext) {
  const stage = await openStage(['192.0.2.128/25'])
  t.after(() => stage.end())
  const { lane, lifetime, programs } = stage
  const advertisement = { apiVersion: 'metallb.io/v1beta1', kind: 'L2Advertisement', metadata: { name: 'all' } }
  await lane.admin('POST', `${METALLB_AT}/l2advertisements`, advertisement)
  const lan = buildLan({ prefix: 'clarion-own', nodes: 2, lifetime })
  // On a silent LAN without a gateway, the heir could not tell the owner's death from its own cut.
  for (const { ns } of lan.nodes) ipBatch(ns, [`route add default via ${lan.client.ip}`])
  for (const node of lan.nodes) await makeNode(lane, node)
  await makeReachable(Number(new URL(lane.proxy.url).port), lan.nodes, join(lane.server.folder, 'reach'), lifetime)
  await programs.controller({ args: ['--ml-secret-name', 'memberlist'] })
  await makeServed(stage, 'web', lan.nodes)
  const [owner, heir] = electionOrder(lan, await stage.assigned('web'))
  assert.ok(owner !== undefined && heir !== undefined)
  const waitForStatuses = (...nodes: readonly Host[]) => {
    const wanted = String(nodes.map(({ name }) => name).sort())
    return eventually(
      `the statuses to name ${wanted}`,
      async () => String((await saidToAnswer(stage, 'web')).toSorted()) === wanted,
    )
  }
  const startSpeaker = (node: Host) => programs.speaker(node, lane.server.kubeconfig('speaker', lane.proxy.url), [])
  const ownersSpeaker = startSpeaker(owner)
  await waitForStatuses(owner)
  await startSpeaker(heir).log.message('joined', { within: 60_000 })
  return { lane, faults: faultsOf(lan), owner, heir, ownersSpeaker, waitForStatuses }
}

test('after a death only the new owner has a status', options, async (t) => {
  const { faults, owner, heir, ownersSpeaker, waitForStatuses } = await begin(t)
  await ownersSpeaker.log.message('member joined', { within: 60_000 })
  await sleep(1_000) // The heir must have heard who holds the address, and nothing reports that.
  await ownersSpeaker.kill()
  faults.pullCable(owner)
  const diedAt = performance.now()
  await waitForStatuses(heir)
  const ms = Math.round(performance.now() - diedAt)
  console.log(`  figures: one status ${ms} ms after the death (goal ${GOAL_MS} ms after the takeover)`)
  assert.ok(ms < 4 * GOAL_MS)
})

test('the sides of a split LAN both keep their status, without a fight', options, async (t) => {
  const { lane, faults, owner, heir, waitForStatuses } = await begin(t)
  const countDeletions = () => lane.proxy.seen.filter(({ method }) => method === 'DELETE').length
  faults.cutUplink(heir)
  await sleep(SPLIT_MS)
  await waitForStatuses(owner, heir)
  const deletions = countDeletions()
  await sleep(SPLIT_MS)
  assert.deepEqual([countDeletions(), deletions <= 3], [deletions, true])
})
