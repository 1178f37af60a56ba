import { createHash } from 'node:crypto'
import { rankBy, type SpeakerPodView } from '@clarion/core'
import { expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import { stubCluster } from '../../../cluster/src/testing/stub-cluster.ts'
import { ip } from '../../../inet/src/testing/addresses.ts'
import type { KeptFacts } from './kept-facts.ts'
import { createObserved } from './l2/observed.ts'
import { createMainThread, type MainThreadOptions } from './main-thread.ts'
import { speakerMetrics } from './metrics.ts'
import type { ProxyChecks } from './proxy/readiness.ts'
import { clusterFacts, quietLog, servedService, WELL, WHOLE } from './testing/sample-facts.ts'

const [VIP, GONE] = [ip('192.0.2.40'), ip('192.0.2.41')]

/** The main thread of node n1, and what it has sent to the worker. */
function stage(proxyChecks?: ProxyChecks) {
  const clock = virtualClock()
  const web = servedService('web', VIP)
  const now = { revision: 7n, health: WELL }
  const facts = {
    ...clusterFacts({
      services: new Map([[web.key, web]]),
      endpoints: new Map([[web.key, [{ slice: 's', service: web.key, servingNodes: ['n1'], servingElsewhere: false }]]]),
    }),
    config: WHOLE,
    clusterUid: 'uid',
  }
  const addLocalService = (address = GONE) => {
    const local = { ...servedService('local', address), onlyLocalEndpoints: true, healthCheckNodePort: 30_000 }
    const { key } = local
    facts.services = new Map(facts.services).set(key, local)
    facts.endpoints = new Map(facts.endpoints).set(key, [
      { slice: 'l', service: key, servingNodes: ['n1'], servingElsewhere: false },
    ])
    cluster.tell({ kind: 'service', key })
  }
  const cluster = stubCluster({
    facts,
    revision: () => now.revision,
    health: () => now.health,
  })
  const sent: string[] = []
  const keys: string[] = []
  const name = (key: Uint8Array) => `${Buffer.from(key.slice(0, 3))}/${key.length}`
  const setPods = (...pods: readonly SpeakerPodView[]) => {
    facts.speakers = new Map(pods.map((pod) => [pod.name, pod]))
    cluster.tell({ kind: 'speakers' })
  }
  const losePods = (why: 'Forbidden' | 'Unavailable') => {
    now.health = { ...WELL, stale: [{ kind: 'Pod', why, message: '', since: 0 }] }
    cluster.tell({ kind: 'health' })
  }
  const send: MainThreadOptions['send'] = (message) => {
    if (message.type === 'serve') sent.push(`serve ${message.cluster}`)
    if (message.type === 'serve' && message.secretKey) keys.push(`serve ${name(message.secretKey)}`)
    if (message.type === 'key') {
      const short = message.aliases.filter(({ length }) => length < 32)
      keys.push([...[message.secretKey, ...short].map(name), ...message.revoked.map((key) => `no ${name(key)}`)].join(', '))
    }
    if (message.type === 'kube-proxy') sent.push(`proxy ${message.bootWait === undefined} [${[...message.waitsFor]}]`)
    if (message.type !== 'table') return
    const deltas = message.deltas.map((delta) => (delta.do === 'set' ? delta.entry.address : `no ${delta.address}`))
    sent.push([...deltas, `revision ${message.revision}`].join(', '))
  }
  const kept: KeptFacts[] = []
  const main = createMainThread({
    node: 'n1',
    ownAddresses: undefined,
    join: [],
    lbClass: undefined,
    ignoreExcludeLB: false,
    rank: rankBy((text) => createHash('sha256').update(text).digest('hex')),
    cluster,
    clock,
    log: quietLog(),
    metrics: speakerMetrics('0', 'n1'),
    observed: createObserved(clock.now),
    send,
    proxyChecks,
    keep: (facts) => kept.push(facts),
  })
  return {
    addLocalService,
    facts,
    setPods,
    losePods,
    keys: () => keys.splice(0),
    clock,
    now,
    main,
    kept,
    sent: () => sent.splice(0),
  }
}

test('the worker gets the age of its table, also when only time has passed', async () => {
  const { clock, now, main, sent } = stage()
  main.serve(undefined)
  expect(sent()).toEqual([`${VIP}, revision 7`, 'serve uid'])
  await clock.advance(5_000)
  expect(sent()).toEqual([])
  now.revision = 9n
  await clock.advance(5_000)
  expect(sent()).toEqual(['revision 9'])
})

test('for two seconds after each change of the table, the worker gets the revision twice a second', () => {
  const { clock, now, main, sent, addLocalService } = stage()
  main.serve(undefined)
  for (const address of [GONE, ip('192.0.2.42')]) {
    addLocalService(address)
    sent()
    const counts = Array.from({ length: 6 }, () => {
      now.revision++
      clock.advance(500)
      return sent().length
    })
    expect(counts).toEqual([1, 1, 1, 1, 0, 0])
  }
})

test('facts are kept soon after a change, and each hour', async () => {
  const { clock, main, kept } = stage()
  main.serve(undefined)
  await clock.advance(10_000)
  expect(kept).toMatchObject([{ clusterUid: 'uid', entries: [{ address: VIP }] }])
  await clock.advance(3_600_000)
  expect(kept).toHaveLength(2)
})

test('a change just before an outage of the API server is kept soon after it', () => {
  const { clock, main, now, kept, losePods } = stage()
  main.serve(undefined)
  losePods('Unavailable')
  clock.advance(60_000)
  expect(kept).toEqual([])
  now.health = WELL
  clock.advance(10_000)
  expect(kept).toHaveLength(1)
})

test('begun with kept facts, it corrects them when the cluster answers', () => {
  const { main, sent } = stage()
  const entry = { service: 'x/old', candidates: ['n1'], rankedBy: GONE, interfaces: 'all' } as const
  main.begin({ entries: [VIP, GONE].map((address) => ({ ...entry, address })), clusterUid: 'uid', peers: [] }, undefined)
  expect(sent()).toEqual([`${VIP}, ${GONE}, revision 7`, 'serve uid'])
  main.serve(undefined)
  expect(sent()).toEqual([`${VIP}, revision 7`, `no ${GONE}, revision 7`, 'serve uid'])
})

test('the worker hears of a wait for the proxy before it hears of the address, and then of its end', () => {
  const never = () => new Promise<boolean>(() => {})
  const { main, clock, sent, addLocalService } = stage({ uptimeMs: 0, isSynced: never, hasLocalEndpoint: never })
  main.serve(undefined)
  clock.advance(30_000)
  expect(sent()).toEqual(['proxy false []', `${VIP}, revision 7`, 'serve uid', 'proxy true []'])
  addLocalService()
  clock.advance(2_000)
  expect(sent()).toEqual([`proxy true [${GONE}]`, `${GONE}, revision 7`, 'proxy true []'])
})

const [OLD, NEW] = [Buffer.from('old secret'), Buffer.from('new secret')]
const POD: SpeakerPodView = { name: 'speaker', node: 'n2', ip: ip('192.0.2.12'), state: 'terminating' }

test('short keys count only while a pod of MetalLB exists, also those of a former Secret', () => {
  const { main, keys, setPods } = stage()
  main.serve(OLD)
  setPods(POD)
  expect(keys()).toEqual(['old/32', 'serve old/32'])
  setPods({ ...POD, isMetalLB: true })
  main.newGossipSecret(NEW)
  setPods(POD)
  expect(keys()).toEqual(['old/32, old/16', 'new/32, new/16', 'new/32, no old/16, no new/16'])
})

test('a speaker that restarts without the API server remembers MetalLB’s pods, until the server is back', () => {
  const [first, { main, keys }] = [stage(), stage()]
  first.setPods({ ...POD, isMetalLB: true })
  first.main.serve(OLD)
  first.clock.advance(10_000)
  for (const kept of first.kept) main.begin(kept, OLD)
  expect(keys()).toContain('old/32, old/16')
  main.serve(OLD)
  expect(keys()).toContain('old/32, no old/16')
})

test('at a start, the Secret of the API server is newer than the mounted file', () => {
  const { main, keys, facts } = stage()
  facts.gossipSecret = NEW
  main.serve(OLD)
  expect(keys()).toEqual(['old/32', 'new/32', 'serve new/32'])
})

test.each([
  ['Forbidden', true],
  ['Unavailable', false],
] as const)('a watch of pods that is %s means that the role of MetalLB 0.13 is back: %s', (why, isAccepted) => {
  const { main, keys, losePods } = stage()
  main.serve(OLD)
  losePods(why)
  expect(keys().includes('old/32, old/16')).toBe(isAccepted)
})
