/** Pools and advertisements deleted with their CRDs while speakers run, and while one starts: all announcements stay. */

import assert from 'node:assert/strict'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { DELIBERATE_MS } from '@clarion/core'
import { electionOrder } from '@clarion/lab/cluster/election'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { epoch } from '@clarion/lab/instruments/epoch'
import { type ArpWatch, watchArp } from '@clarion/lab/instruments/instruments'
import { type StallWatch, watchStalls } from '@clarion/lab/instruments/stalls'
import { findUnsteadyAnswers } from '@clarion/lab/judges/steady-answers'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import type { Program } from '@clarion/lab/machine/processes'
import { whyNoLan } from '@clarion/lab/network/lane'
import { buildLan, type Host, type Lan } from '@clarion/lab/network/topology'
import { parse } from 'yaml'
import { crdFiles } from '../../../packages/kinds/src/crd/crd-object.ts'
import type { PlainObject } from '../../../packages/kinds/src/plain.ts'
import { textAt } from '../../../packages/kinds/src/plain.ts'
import { eventually, kindsServed, METALLB_AT, objectOf, refusedRequests } from '../support/lane.ts'
import { makeNode, makeServed } from '../support/nodes.ts'
import type { RunningProgram } from '../support/programs.ts'
import { makeReachable } from '../support/reach.ts'
import { openStage, type Stage } from '../support/stage.ts'

const READY_MS = 30_000
/** A planned move takes less; the watcher asks every 20 ms. */
const UNANSWERED_MS = 500
const ADDRESS = '192.0.2.128'
const CRDS = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions'
const ADVERTISEMENTS = 'l2advertisements.metallb.io'
const POOLS = 'ipaddresspools.metallb.io'
const KEPT_AT = `/api/v1/namespaces/${NAMESPACE}/configmaps/clarion-kept-configuration`

describe('speakers without their configuration', { skip: whyNoLan() ?? false, timeout: HUNG_AFTER_MS }, () => {
  let stage: Stage
  let lan: Lan
  let watch: ArpWatch
  let stalls: StallWatch
  let controller: RunningProgram
  let kubeconfig: string
  const speakers = new Map<string, Program>()

  const owner = (): Host => electionOrder(lan, ADDRESS)[0] ?? lan.node('n1')
  const speaker = (node: Host): Program => {
    const found = speakers.get(node.name)
    assert.ok(found !== undefined)
    return found
  }
  const startSpeaker = async (node: Host) => {
    const program = stage.programs.speaker(node, kubeconfig, ['--failover-return-after=1'])
    speakers.set(node.name, program)
    await program.log.message('joined', { within: READY_MS })
    stalls.follow(program)
  }
  const restart = async (node: Host) => {
    assert.equal(await speaker(node).stop(), 'ended with code 0')
    const since = epoch()
    await startSpeaker(node)
    await answers(owner(), since)
  }
  const answers = (node: Host, since: number) =>
    watch.waitFor(
      (c) => c.ip === ADDRESS && c.mac === node.mac && c.kind === 'answer' && c.at > since,
      `${node.name} to answer`,
      READY_MS,
    )
  const answeredSince = async (from: number) =>
    assert.deepEqual(await findUnsteadyAnswers(watch, stalls, ADDRESS, { from, unansweredMs: UNANSWERED_MS }), [])
  const makeAdvertisement = async () => {
    const object = { apiVersion: 'metallb.io/v1beta1', kind: 'L2Advertisement', metadata: { name: 'all' } }
    await stage.lane.admin('POST', `${METALLB_AT}/l2advertisements`, { ...object, spec: { interfaces: ['eth0'] } })
  }
  const crd = (name: string): PlainObject =>
    objectOf(parse([...crdFiles().values()].find((text) => text.includes(`name: ${name}`)) ?? ''))
  const removeCrd = async (name: string) => {
    const marks = [...speakers.values()].map((one) => [one, one.log.mark()] as const)
    const since = epoch()
    await stage.lane.admin('DELETE', `${CRDS}/${name}`)
    for (const [one, mark] of marks)
      await one.log.message('watch stale', { within: READY_MS, since: mark }, (f) => f.reason === 'Missing')
    console.log(`  figures: ${name} known to be gone after ${Math.round(epoch() - since)} ms`)
  }
  const keptNames = async () => {
    const answer = await stage.lane.ask('GET', KEPT_AT)
    const text = textAt(answer.json, 'data', 'objects.json') ?? '{}'
    const { l2Advertisements } = JSON.parse(text)
    return Array.isArray(l2Advertisements) ? l2Advertisements.map((one: unknown) => textAt(one, 'metadata', 'name')) : undefined
  }

  before(async () => {
    stage = await openStage([`${ADDRESS}/25`])
    const { lane, lifetime, programs } = stage
    await makeAdvertisement()
    lan = buildLan({ prefix: 'clarion-gon', nodes: 2, lifetime })
    for (const node of lan.nodes) await makeNode(lane, node)
    await makeReachable(lane.server.port, lan.nodes, join(lane.server.folder, 'reach'), lifetime)
    kubeconfig = lane.server.kubeconfig('speaker')
    controller = await programs.controller()
    await makeServed(stage, 'web', lan.nodes)
    assert.equal(await stage.assigned('web'), ADDRESS)
    stalls = await watchStalls(lifetime)
    watch = await watchArp(lan.watcher, [ADDRESS], 20, lifetime)
    await Promise.all(lan.nodes.map(startSpeaker))
    await answers(owner(), 0)
    await eventually('the configuration to be kept', async () => (await keptNames())?.join() === 'all')
  })
  after(() => stage?.end())

  test('the CRD of the advertisements deleted: announcements stay, and all speakers report it', async () => {
    const since = epoch()
    await removeCrd(ADVERTISEMENTS)
    for (const { name } of lan.nodes) await stage.stateSays(`speaker-${name}`, 'Invalid', /ConfigurationKept: .*L2Advertisement/)
    await stage.stateSays('controller', 'Invalid', /ConfigurationKept: .*L2Advertisement/)
    await sleep(DELIBERATE_MS + 2_000)
    await answeredSince(since)
  })

  test('a speaker that starts then announces as before', async () => {
    const since = epoch()
    await restart(owner())
    await answeredSince(since)
  })

  test('the CRD of the pools deleted as well: the same; the controller blocks the release', async () => {
    const since = epoch()
    await removeCrd(POOLS)
    await stage.stateSays('controller', 'Invalid', /MassReleaseHeld/)
    for (const node of lan.nodes) await restart(node)
    await answeredSince(since)
    assert.equal(await controller.stop(), 'ended with code 0')
    controller = await stage.programs.controller()
    await controller.log.message('mass release held', { within: READY_MS })
    await answeredSince(since)
    assert.deepEqual(await keptNames(), ['all'])
  })

  test('everything restored: no problem is left', async () => {
    const since = epoch()
    for (const name of [POOLS, ADVERTISEMENTS]) await stage.lane.admin('POST', CRDS, crd(name))
    await kindsServed(stage.lane.ask)
    await stage.makePool('web', [`${ADDRESS}/25`])
    await makeAdvertisement()
    for (const name of ['controller', ...lan.nodes.map((node) => `speaker-${node.name}`)])
      await stage.stateSays(name, 'Valid', /^$/)
    await answeredSince(since)
  })

  test('the only advertisement deleted: withdrawn a moment later, and forgotten', async () => {
    const marks = speaker(owner()).log.mark()
    await stage.lane.admin('DELETE', `${METALLB_AT}/l2advertisements/all`)
    await speaker(owner()).log.message('withdrawn', { within: DELIBERATE_MS + READY_MS, since: marks })
    await eventually('nothing to be kept of it', async () => (await keptNames())?.join() === '')
    for (const { name } of lan.nodes) await stage.stateSays(`speaker-${name}`, 'Valid', /^$/)
    assert.deepEqual(refusedRequests(stage.lane.server), [])
  })
})
