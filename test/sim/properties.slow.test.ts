/**
 * Invariants of the whole after any events: nodes, cables, speakers, labels, endpoints and Services come and go in random order and at
 * random times. A plain model of these events computes the expected state once more.
 */
import { createHash } from 'node:crypto'
import { conflicts } from '@clarion/lab/judges/history'
import { type Simulation, simulate } from '@clarion/lab/sim/simulate'
import { expect, test } from '@jest/globals'
import fc from 'fast-check'
import * as manifests from './manifests.ts'

const NAMES = ['a', 'b', 'c', 'd']
const KEYS = ['shop/one', 'shop/two', 'shop/three']
const EXCLUDED = { 'node.kubernetes.io/exclude-from-external-load-balancers': '' }
/**
 * Longer than gossip needs for its verdict. That is long if no other member can confirm it: the last of four keeps its suspicions for six
 * times four seconds.
 */
const REST_MS = 60_000
/** Twice the time between two requests of the client. */
const SILENCE_MS = 250

type Act =
  | { readonly do: 'cable' | 'power' | 'terminate' | 'exclude'; readonly node: string }
  | { readonly do: 'endpoints'; readonly key: string; readonly on: readonly string[] }
  | { readonly do: 'service'; readonly key: string; readonly local: boolean }
  | { readonly do: 'delete'; readonly key: string }
  | { readonly do: 'partition'; readonly side: readonly string[] }
  | { readonly do: 'restart controller' | 'heal' }

/** The events so far, without any knowledge of Clarion's rules. */
interface Model {
  readonly unplugged: Set<string>
  readonly silent: Set<string>
  readonly excluded: Set<string>
  readonly services: Map<string, { local: boolean }>
  readonly endpoints: Map<string, readonly string[]>
  sides: readonly (readonly string[])[]
}

const node = fc.constantFrom(...NAMES)
const key = fc.constantFrom(...KEYS)
const quietAct: fc.Arbitrary<Act> = fc.oneof(
  fc.record({ do: fc.constantFrom('cable' as const, 'power' as const, 'terminate' as const, 'exclude' as const), node }),
  fc.record({ do: fc.constant('endpoints' as const), key, on: fc.subarray(NAMES) }),
  fc.record({ do: fc.constant('service' as const), key, local: fc.boolean() }),
  fc.record({ do: fc.constant('delete' as const), key }),
  fc.record({ do: fc.constant('restart controller' as const) }),
)
const partition: fc.Arbitrary<Act> = fc.oneof(
  fc.record({ do: fc.constant('partition' as const), side: fc.subarray(NAMES, { minLength: 1, maxLength: NAMES.length - 1 }) }),
  fc.record({ do: fc.constant('heal' as const) }),
)
const story = (act: fc.Arbitrary<Act>) =>
  fc.record({
    seed: fc.nat(),
    acts: fc.array(fc.tuple(act, fc.constantFrom(0, 1, 30, 700, 3_000, 9_000)), { minLength: 1, maxLength: 12 }),
  })

async function open(seed: number, askEveryMs: number, heartbeats: boolean): Promise<{ sim: Simulation; model: Model }> {
  const sim = simulate({ nodes: NAMES, seed, askEveryMs, heartbeats })
  const model: Model = {
    unplugged: new Set(),
    silent: new Set(),
    excluded: new Set(),
    services: new Map(),
    endpoints: new Map(),
    sides: [NAMES],
  }
  sim.api.write('pool.yaml', manifests.poolYaml('web', { addresses: ['192.0.2.40-192.0.2.49'] }))
  sim.api.write('advertisement.yaml', manifests.advertisementYaml('web', {}))
  for (const name of NAMES) writeNode(sim, model, name)
  for (const each of KEYS) {
    play(sim, model, { do: 'service', key: each, local: false })
    play(sim, model, { do: 'endpoints', key: each, on: NAMES })
  }
  sim.startController()
  for (const name of NAMES) sim.startSpeaker(name)
  await sim.after(3_000)
  return { sim, model }
}

function writeNode(sim: Simulation, { excluded }: Model, name: string): void {
  sim.api.write(`node-${name}.yaml`, manifests.nodeYaml(name, sim.nodes.get(name)?.ip ?? '', excluded.has(name) ? EXCLUDED : {}))
}

/** Events of nodes are reversible: a pulled cable is plugged in, a dead speaker starts. */
function play(sim: Simulation, model: Model, act: Act): void {
  switch (act.do) {
    case 'cable':
      if (toggle(model.unplugged, act.node)) sim.pullCable(act.node)
      else sim.plugCable(act.node)
      return
    case 'power':
    case 'terminate':
      if (!toggle(model.silent, act.node)) sim.startSpeaker(act.node)
      else if (act.do === 'power') sim.killSpeaker(act.node)
      else void sim.stopSpeaker(act.node)
      return
    case 'exclude':
      toggle(model.excluded, act.node)
      writeNode(sim, model, act.node)
      return
    case 'endpoints':
      model.endpoints.set(act.key, act.on)
      sim.api.write(`endpoints-${act.key.replace('/', '-')}.yaml`, manifests.endpointsYaml(act.key, act.on))
      return
    case 'service': {
      const spec = { externalTrafficPolicy: act.local ? 'Local' : 'Cluster' }
      model.services.set(act.key, { local: act.local })
      sim.api.write(`service-${act.key.replace('/', '-')}.yaml`, manifests.serviceYaml(act.key, { spec }))
      return
    }
    case 'delete':
      model.services.delete(act.key)
      sim.api.write(`service-${act.key.replace('/', '-')}.yaml`, undefined)
      return
    case 'partition':
      model.sides = [act.side, NAMES.filter((name) => !act.side.includes(name))]
      sim.partition(...model.sides)
      return
    case 'heal':
      model.sides = [NAMES]
      sim.heal()
      return
    case 'restart controller':
      sim.startController()
  }
}

/** True: it is in now. */
function toggle(set: Set<string>, name: string): boolean {
  if (set.delete(name)) return false
  set.add(name)
  return true
}

/** A leaving speaker is started again only when it has ended. */
async function playAll(sim: Simulation, model: Model, acts: readonly (readonly [Act, number])[]): Promise<void> {
  for (const [act, pause] of acts) {
    const comesBack = (act.do === 'terminate' || act.do === 'power') && model.silent.has(act.node)
    if (comesBack && sim.nodes.get(act.node)?.speaker !== undefined) await sim.after(2_000)
    play(sim, model, act)
    await sim.after(pause)
  }
}

const sha256 = (text: string) => createHash('sha256').update(text).digest('hex')

/** MetalLB's winner on each side: the node with the lowest hash for the address, of those that live and may announce. */
function winners(model: Model, key: string, ip: string): readonly string[] {
  const endpoints = model.endpoints.get(key) ?? []
  const local = model.services.get(key)?.local === true
  const may = (name: string) =>
    !model.excluded.has(name) && !model.silent.has(name) && !model.unplugged.has(name) && (!local || endpoints.includes(name))
  if (endpoints.length === 0) return []
  return model.sides
    .flatMap((side) => side.filter(may).sort((a, b) => (sha256(`${a}#${ip}`) < sha256(`${b}#${ip}`) ? -1 : 1))[0] ?? [])
    .sort()
}

async function answerers(sim: Simulation, ip: string): Promise<readonly string[]> {
  const asked = sim.clock.now()
  sim.client.ask(ip)
  await sim.after(5)
  const answers = sim.client.heard.filter((heard) => heard.ip === ip && heard.kind === 'answer' && heard.at >= asked)
  return [...new Set(answers.map(({ mac }) => sim.nodeOf(mac) ?? mac))].sort()
}

async function expectWinners(sim: Simulation, model: Model): Promise<void> {
  expect([...sim.facts.services.keys()].sort()).toEqual([...model.services.keys()].sort())
  const given = [...sim.facts.services.values()].flatMap((service) => service.ips)
  expect(new Set(given).size).toBe(model.services.size) // every Service has one, and none has another's
  expect([...sim.facts.claims.values()].flatMap(({ address, phase }) => (phase === 'Resting' ? [] : address)).sort()).toEqual(
    [...given].sort(),
  )
  for (const [key, { ips }] of sim.facts.services) {
    for (const ip of ips) {
      const elected = winners(model, key, ip)
      const oneOfThem = elected.length === 0 ? [] : [expect.stringMatching(`^(${elected.join('|')})$`)]
      expect([key, ip, await answerers(sim, ip)]).toEqual([key, ip, oneOfThem])
    }
  }
  for (let n = 40; n < 50; n++)
    if (!given.some((ip) => ip === `192.0.2.${n}`)) expect(await answerers(sim, `192.0.2.${n}`)).toEqual([])
}

/** SIM_RUNS in the environment sets their number; 150 take a minute. */
const RUNS = { numRuns: Number(process.env.SIM_RUNS ?? 12), seed: 20 }

test.each([
  { mode: 'by default', heartbeats: true, restMs: 100_000, numRuns: Math.ceil(RUNS.numRuns / 4) }, // Addresses return after 90 s.
  { mode: 'without heartbeats', heartbeats: false, restMs: REST_MS, numRuns: RUNS.numRuns },
])(
  '$mode one node answers for each address, the one that MetalLB would choose; two never do for longer than a second',
  ({ heartbeats, restMs, numRuns }) =>
    fc.assert(
      fc.asyncProperty(story(quietAct), async ({ seed, acts }) => {
        const { sim, model } = await open(seed, 100, heartbeats)
        await playAll(sim, model, acts)
        await sim.after(restMs)
        await expectWinners(sim, model)
        const { heard } = sim.client
        const together = [...new Set(heard.map(({ ip }) => ip))].flatMap((ip) => conflicts(heard, ip, SILENCE_MS))
        expect(heard.length).toBeGreaterThan(0)
        expect(together.filter(({ from, until }) => until - from > 1_000)).toEqual([])
      }),
      { ...RUNS, numRuns },
    ),
  600_000,
)

test(
  'without heartbeats the winner of one side answers while gossip is divided, and six seconds later the winner of all',
  () =>
    fc.assert(
      fc.asyncProperty(story(fc.oneof(quietAct, partition)), async ({ seed, acts }) => {
        const { sim, model } = await open(seed, 10_000, false)
        await playAll(sim, model, acts)
        await sim.after(REST_MS)
        await expectWinners(sim, model)
        play(sim, model, { do: 'heal' })
        await sim.after(6_000)
        await expectWinners(sim, model)
      }),
      RUNS,
    ),
  600_000,
)
