import type { Effect, ServiceKey } from '@clarion/core'
import type { Ip } from '@clarion/inet'
import type { Log } from '@clarion/program'
import { describe, expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import { ip } from '../../../../inet/src/testing/addresses.ts'
import type { Counters, OwnerChange } from '../../protocol.ts'
import { type AnsweredFor, type SpeakerMetrics, speakerMetrics } from '../metrics.ts'
import { NodeReport } from '../node-report.ts'
import { clusterFacts, ETH0, quietLog, servedService } from '../testing/sample-facts.ts'
import { AnnouncedHere } from './announced-here.ts'
import type { AnnouncementDecision } from './decider.ts'
import { createObserved } from './observed.ts'
import { Reporter } from './reporter.ts'
import { createStatuses } from './statuses.ts'

const VIP = ip('192.0.2.40')
const OTHER = ip('192.0.2.41')
const SERVICES = ['http', 'https'].map((name) => servedService(name, VIP))

/** The reporter of node a, its input, and its effects. */
function reporter(log: Log = quietLog(), reasons = new Map<ServiceKey, string>(), clock = virtualClock()) {
  const decisions = new Map<ServiceKey, AnnouncementDecision>()
  const news: AnnouncementDecision[] = []
  let counted: () => Iterable<AnsweredFor> = () => []
  const done: string[] = []
  const links = createObserved(() => 0)
  const perform = async (effect: Effect) => {
    if (effect.do === 'record-event') done.push(`${effect.reason} ${effect.service}`)
    else if (effect.do === 'write-l2-status') done.push(`says ${effect.service} on ${effect.interfaces.join()}`)
    else if (effect.do === 'delete-l2-status') done.push(`takes back ${effect.service}`)
    else if (effect.do === 'delete-former-l2-statuses') done.push(`deletes ${effect.services} of ${effect.nodes}`)
    else if (effect.do === 'write-configuration-state') done.push(`reasons ${[...(effect.unanswered ?? [])].join(' ')}`)
  }
  const absent: string[] = []
  const announced: SpeakerMetrics['announced'] = (now) => {
    counted = now
  }
  const facts = clusterFacts({ services: new Map(SERVICES.map((view) => [view.key, view])) })
  const deps = { node: 'a', clock, log, facts, here: new AnnouncedHere('a'), perform }
  const unanswered = { text: (service: ServiceKey) => reasons.get(service), onChange() {} }
  const statuses = createStatuses({ ...deps, observed: links, unanswered, nodeReport: new NodeReport('a', perform) })
  const subject = new Reporter({
    ...deps,
    statuses,
    metrics: { ...speakerMetrics('0', 'a'), announced, take() {}, announcementIgnored: () => done.push('counted') },
    decisions: () => decisions,
    interfaces: links.interfaces,
    absentNodes: () => absent,
    isAlone: () => false,
  })
  const owner = (service: ServiceKey, now: string | undefined, before?: string, address = VIP): OwnerChange => ({
    address,
    service,
    owner: now,
    before,
    because: 'TableChanged',
    member: undefined,
  })
  return {
    other: subject.receive.bind(subject),
    unanswered: statuses.review,
    counted: () => Array.from(counted(), ({ service, ip }) => `${service} ${ip}`),
    owner,
    absent,
    decided: () => subject.noteDecisions(news.splice(0)),
    answering(changed: ReadonlyMap<Ip, readonly string[]>) {
      links.take({ type: 'answering', addresses: changed })
      subject.receive({ type: 'answering', addresses: changed })
    },
    owners(changes: readonly OwnerChange[]) {
      subject.noteDecisions(news.splice(0)) // the worker also learns of nothing before
      subject.receive({ type: 'owners', changes })
    },
    decide(service: ServiceKey, ips: readonly Ip[] | undefined, candidates: readonly string[] = ['a', 'b']) {
      const nothing = { pool: 'web', advertisements: [], outOfTheRunning: [] }
      const now: AnnouncementDecision =
        ips === undefined ? { service, why: 'NoEndpoints' } : { service, ips, candidates, ...nothing }
      decisions.set(service, now)
      news.push(now)
    },
    /** Since the last look. */
    done: () => done.splice(0),
  }
}

test('an address for two Services is reported for both: event, status and metric', () => {
  const { decide, owners, owner, answering, done, counted } = reporter()
  decide('shop/http', [VIP])
  decide('shop/https', [VIP])
  owners([owner('shop/http', 'a')])
  answering(new Map([[VIP, ['eth0']]]))
  expect(done()).toEqual([
    'nodeAssigned shop/http',
    'nodeAssigned shop/https',
    'says shop/http on eth0',
    'says shop/https on eth0',
  ])
  expect(counted()).toEqual([`shop/http ${VIP}`, `shop/https ${VIP}`])
  owners([owner('shop/http', 'b', 'a')])
  answering(new Map([[VIP, []]]))
  expect(done()).toEqual(['takes back shop/http', 'takes back shop/https'])
  expect(counted()).toEqual([])
})

test('a Service that joins an announced address is reported too, and one that leaves is withdrawn, even the deciding one', () => {
  const { decide, decided, owners, owner, answering, done, counted } = reporter()
  decide('shop/http', [VIP])
  owners([owner('shop/http', 'a')])
  answering(new Map([[VIP, ['eth0']]]))
  done()
  decide('shop/https', [VIP])
  decided()
  expect(done()).toEqual(['nodeAssigned shop/https', 'says shop/https on eth0'])
  decide('shop/http', undefined)
  decided()
  expect([done(), counted()]).toEqual([['takes back shop/http'], [`shop/https ${VIP}`]])
  decided()
  expect(done()).toEqual([])
})

test('a Service whose advertisements exclude this node is not reported', () => {
  const { decide, owners, owner, answering, done, counted } = reporter()
  decide('shop/http', [VIP])
  decide('shop/https', [VIP], ['b'])
  owners([owner('shop/http', 'a')])
  answering(new Map([[VIP, ['eth0']]]))
  expect(done()).toEqual(['nodeAssigned shop/http', 'says shop/http on eth0'])
  expect(counted()).toEqual([`shop/http ${VIP}`])
})

test('a replaced first address causes another event, an additional one does not', () => {
  const { decide, owners, owner, answering, done, counted } = reporter()
  const links = ['eth0']
  decide('shop/http', [VIP])
  owners([owner('shop/http', 'a')])
  answering(new Map([[VIP, links]]))
  expect(done()).toEqual(['nodeAssigned shop/http', 'says shop/http on eth0'])
  decide('shop/http', [OTHER])
  owners([owner('shop/http', undefined, 'a'), owner('shop/http', 'a', undefined, OTHER)])
  answering(new Map([[OTHER, links]])) // the first is still answered: its owner counts as well
  expect(done()).toEqual(['takes back shop/http', 'nodeAssigned shop/http', 'says shop/http on eth0'])
  expect(counted()).toEqual([`shop/http ${OTHER}`])
  decide('shop/http', [OTHER, VIP])
  owners([owner('shop/http', 'a')])
  expect(done()).toEqual([])
})

test('a link that does not answer any more is removed from the Service’s status, and from no other', () => {
  const { decide, owners, owner, answering, done } = reporter()
  decide('shop/http', [VIP])
  decide('shop/https', [OTHER])
  owners([owner('shop/http', 'a'), owner('shop/https', 'a', undefined, OTHER)])
  answering(
    new Map([
      [VIP, ['eth0', 'eth1']],
      [OTHER, ['eth0']],
    ]),
  )
  expect(done().slice(2)).toEqual(['says shop/http on eth0,eth1', 'says shop/https on eth0'])
  answering(new Map([[VIP, ['eth1']]]))
  expect(done()).toEqual(['says shop/http on eth1'])
  answering(new Map([[VIP, []]]))
  expect(done()).toEqual(['takes back shop/http'])
})

test('an address of ours without an answering link is not counted, and is as soon as it has one', () => {
  const { decide, owners, owner, answering, done, counted, other } = reporter()
  decide('shop/http', [VIP, OTHER])
  owners([owner('shop/http', 'a'), owner('shop/http', 'a', undefined, OTHER)])
  answering(new Map([[OTHER, ['eth0']]]))
  other({ type: 'interface-missing', address: VIP, interfaces: ['eth7'], nowhere: true })
  expect(done()).toEqual(['nodeAssigned shop/http', 'says shop/http on eth0', 'announceFailed shop/http'])
  expect(counted()).toEqual([`shop/http ${OTHER}`])
  answering(new Map([[VIP, ['eth7']]])) // it was plugged in
  expect(counted()).toEqual([`shop/http ${VIP}`, `shop/http ${OTHER}`])
})

test('an ignored announcement is an event at its link owner, and a count at the speaker that asked', () => {
  const log = quietLog()
  const { decide, owners, owner, other, done } = reporter(log)
  decide('shop/http', [VIP])
  owners([owner('shop/http', 'a')])
  for (const linkOwner of ['a', 'b'])
    other({ type: 'announcement-ignored', address: VIP, linkOwner, mac: ETH0.mac, link: 'eth0', times: 3 })
  expect([done().slice(1), log.warned[0]]).toEqual([['announcementIgnored shop/http', 'counted'], 'announcement ignored'])
})

test('pods that come and go cause no line; a cable does', () => {
  const lines: unknown[] = []
  const { other } = reporter({ ...quietLog(), info: (_, fields) => lines.push(fields?.counting) })
  const pods = (count: number) =>
    Array.from({ length: count }, (_, i) => ({ name: `cali${i}`, mac: ETH0.mac, why: 'LinkExcluded' }))
  for (const count of [100, 101, 102, 100]) other({ type: 'links', counting: [ETH0], ignored: pods(count) })
  expect(lines).toEqual([['eth0']])
  other({ type: 'links', counting: [{ ...ETH0, carrier: false }], ignored: pods(100) })
  expect(lines).toEqual([['eth0'], ['eth0 (no carrier)']])
})

test('devices of pods that look like links cause few lines', () => {
  let lines = 0
  const { other } = reporter({ ...quietLog(), info: () => lines++ })
  for (let i = 0; i < 1_000; i++) other({ type: 'links', counting: [ETH0, { ...ETH0, name: `azv${i}` }], ignored: [] })
  expect(lines).toBe(10)
})

test('a Service has a status only while this node answers, and a reason only while it does not', () => {
  const [reasons, clock] = [new Map(SERVICES.map(({ key }) => [key, 'NoEndpoints'])), virtualClock()]
  const { decide, owners, owner, answering, unanswered, done } = reporter(quietLog(), reasons, clock)
  for (const { key } of SERVICES) unanswered(key)
  clock.advance(1)
  expect(done()).toEqual(['reasons shop/http,NoEndpoints shop/https,NoEndpoints'])
  decide('shop/http', [VIP])
  owners([owner('shop/http', 'a')])
  answering(new Map([[VIP, ['eth0']]]))
  clock.advance(1)
  expect(done()).toEqual(['nodeAssigned shop/http', 'says shop/http on eth0', 'reasons shop/https,NoEndpoints'])
})

describe('the statuses of other nodes', () => {
  /** Returns a function that reports changes of a shared address, and returns the deletions of the next minute. */
  function begin(...absent: readonly string[]) {
    const clock = virtualClock()
    const subject = reporter(quietLog(), new Map(), clock)
    subject.absent.push(...absent)
    for (const service of ['x/a', 'x/b']) subject.decide(service, [VIP])
    return (...changes: readonly Partial<OwnerChange>[]) => {
      subject.owners(changes.map((change) => ({ ...subject.owner('x/a', 'a'), ...change })))
      clock.advance(60_000)
      subject.other({ type: 'counters', counters: { drops: new Map() } as Partial<Counters> as Counters })
      return subject.done().filter((line) => line.startsWith('deletes'))
    }
  }

  test('are deleted once after a takeover', () => {
    const play = begin()
    expect([play({ before: 'b', member: 'b' }), play()]).toEqual([['deletes x/a,x/b of b'], []])
  })

  test('are deleted if their node died before this speaker started', () =>
    expect(begin('c')({ because: 'Vacant' })).toEqual(['deletes x/a,x/b of c']))

  test('stay until a stand-in becomes a takeover', () => {
    const play = begin('b')
    expect(play({ before: 'b', standsInFor: 'b' })).toEqual([])
    expect(play({ before: 'a', member: 'b', because: 'StandInTimeUp' })).toEqual(['deletes x/a,x/b of b'])
  })

  test('stay if that node answers on another link', () =>
    expect(begin()({ before: 'b', linkOwners: new Map(Object.entries({ eth0: 'a', eth1: 'b' })) })).toEqual([]))

  test('stay if the address has gone back meanwhile', () =>
    expect(begin()({ before: 'b' }, { owner: 'b', before: 'a' })).toEqual([]))
})
