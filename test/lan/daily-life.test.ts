/** Events of every cluster: restarts, cables, a busy speaker, a new gossip key. Each address is answered all the time, by one node. */
import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { setTimeout as pause } from 'node:timers/promises'
import { clusterManifests } from '@clarion/lab/cluster/manifests'
import { openPrograms, type Programs } from '@clarion/lab/cluster/programs'
import { epoch } from '@clarion/lab/instruments/epoch'
import { type ArpWatch, watchArp } from '@clarion/lab/instruments/instruments'
import { type StallWatch, watchStalls } from '@clarion/lab/instruments/stalls'
import { findUnsteadyAnswers } from '@clarion/lab/judges/steady-answers'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { type Lifetime, openLifetime } from '@clarion/lab/machine/lifetime'
import { freeze, type Program, start } from '@clarion/lab/machine/processes'
import { run } from '@clarion/lab/machine/run'
import { type Faults, faultsOf } from '@clarion/lab/network/faults'
import { whyNoLan } from '@clarion/lab/network/lane'
import { buildLan, type Host, type Lan } from '@clarion/lab/network/topology'

const READY_MS = 60_000
/** A speaker starts within this on a busy machine, and its members have settled. */
const SETTLED_MS = 4_000
/** Gossip has given up a dead node, and its addresses have moved. */
const DEAD_MS = 9_000
/** The limit for gaps and overlaps: the meter sends requests every 20 ms. */
const MOMENT_MS = 500

describe('daily life', { skip: whyNoLan() ?? false, timeout: HUNG_AFTER_MS }, () => {
  let lifetime: Lifetime
  let lan: Lan
  let faults: Faults
  let programs: Programs
  let watch: ArpWatch
  let stalls: StallWatch
  let addresses: readonly string[]
  const speakers = new Map<string, Program>()

  const manifests = (secret: string) => clusterManifests({ nodes: lan.nodes, addresses: ['192.0.2.128/25'], secret })
  const speaker = (node: Host) => speakers.get(node.name) ?? assert.fail(`no speaker on ${node.name}`)
  const startSpeaker = async (node: Host) => {
    const program = programs.speaker(node)
    speakers.set(node.name, program)
    await program.log.message('joined', { within: READY_MS })
    stalls.follow(program)
  }
  const restart = async (node: Host) => {
    await speaker(node).stop()
    await startSpeaker(node)
  }
  /** During `act` and a moment longer, no address is unanswered or has two answering nodes for more than a moment. */
  const oneAnswers = async (act: () => Promise<unknown>) => {
    const from = epoch()
    await act()
    await pause(SETTLED_MS)
    const bounds = { from, unansweredMs: MOMENT_MS, twoAnswerersMs: MOMENT_MS, silenceMs: MOMENT_MS }
    for (const ip of addresses) assert.deepEqual(await findUnsteadyAnswers(watch, stalls, ip, bounds), [])
  }

  before(async () => {
    lifetime = openLifetime()
    lan = buildLan({ prefix: 'clarion-day', nodes: 4, lifetime })
    faults = faultsOf(lan)
    programs = openPrograms(lifetime)
    for (const [name, text] of manifests('the-first-gossip-secret')) programs.write(name, text)
    const controller = programs.controller({ ns: lan.switchNs })
    const given = await Promise.all(
      ['shop/web', 'shop/voice'].map((key) =>
        controller.log.message('ip allocated', { within: READY_MS }, ({ service }) => service === key),
      ),
    )
    addresses = given.flatMap(({ fields }) => (Array.isArray(fields.ips) ? fields.ips.map(String) : []))
    stalls = await watchStalls(lifetime)
    watch = await watchArp(lan.watcher, addresses, 20, lifetime)
    // An overlay's device has a carrier whatever happens to the cable.
    for (const { ns } of lan.nodes) {
      run('ip', ['-n', ns, 'link', 'add', 'overlay0', 'type', 'vxlan', 'id', '4096', 'dstport', '4789'])
      run('ip', ['-n', ns, 'link', 'set', 'overlay0', 'up'])
    }
    await Promise.all(lan.nodes.map(startSpeaker))
    await pause(SETTLED_MS)
  })
  after(() => lifetime.end())

  test('the gossip key is replaced, and the speakers restart one by one', () =>
    oneAnswers(async () => {
      programs.write('speakers.yaml', manifests('the-second-gossip-secret').get('speakers.yaml') ?? '')
      await pause(1_000)
      for (const node of lan.nodes) await restart(node)
    }))

  // Linux sends requests a second apart: a speaker may sleep at that moment three times.
  test('a speaker that runs for a fifth of each second is found by every client', async () => {
    const stop = new AbortController()
    const starve = async () => {
      while (!stop.signal.aborted) {
        const thaws = lan.nodes.map((node) => freeze(speaker(node)))
        await pause(800)
        for (const thaw of thaws) thaw()
        await pause(200)
      }
    }
    const starving = starve()
    try {
      for (let round = 0; round < 6; round++) {
        for (const ip of addresses) {
          run('ip', ['-n', lan.client.ns, 'neigh', 'flush', 'all'])
          // The ping itself gets no answer.
          await start({ name: 'ping', host: lan.client, command: 'ping', args: ['-c', '1', '-W', '3', ip] }, lifetime).ended
          assert.match(run('ip', ['-n', lan.client.ns, 'neigh', 'show', ip]), /lladdr/)
        }
      }
    } finally {
      stop.abort()
      await starving
      await pause(SETTLED_MS)
    }
  })

  test('cables are pulled and come back: a node that was cut off joins the others before it announces', async () => {
    for (const node of lan.nodes.slice(0, 2)) {
      faults.pullCable(node)
      await pause(DEAD_MS)
      await oneAnswers(async () => faults.plugCable(node))
    }
  })

  test('a node is off, and the speakers of the others restart', async () => {
    const [off, ...others] = lan.nodes
    assert.ok(off !== undefined)
    faults.pullCable(off)
    await speaker(off).kill()
    await pause(DEAD_MS)
    await oneAnswers(async () => {
      for (const node of others) await restart(node)
    })
  })
})
