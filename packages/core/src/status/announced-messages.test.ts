/** Never change a message here: controllers of released versions write them, and each later command line must read them. */
import { describe, expect, test } from '@jest/globals'
import { ip } from '../../../inet/src/testing/addresses.ts'
import type { Coverage } from '../announce/coverage.ts'
import { unansweredText } from '../announce/unanswered.ts'
import type { ConditionView } from '../facts.ts'
import {
  type Announced,
  addCoverage,
  nodesInCondition,
  peersInCondition,
  whyUnannouncedInCondition,
  whyUnsentInCondition,
  writeAnnounced,
  writeAnnouncedLast,
} from './announced-messages.ts'
import { unservedInCondition } from './unserved-ips.ts'

const [FOUR, SIX] = [ip('192.0.2.1'), ip('2001:db8::1')]
const on = (node: string, ...interfaces: string[]) => ({ node, interfaces })
const numbered = (prefix: string, count: number) => Array.from({ length: count }, (_, i) => `${prefix}${i + 1}`)

const read = (announcedCondition: ConditionView) => ({
  nodes: nodesInCondition({ announcedCondition }),
  peers: peersInCondition({ announcedCondition }),
  unserved: unservedInCondition({ ips: [FOUR, SIX], announcedCondition }),
  why: whyUnannouncedInCondition({ announcedCondition }),
  unsent: whyUnsentInCondition({ announcedCondition }),
})
const NOTHING = { nodes: [], unserved: [], why: null }

describe('a true condition', () => {
  const ROWS: readonly (readonly [message: string, written: Partial<Announced>, read: object])[] = [
    ['announced from node n1', { reports: [on('n1')] }, { nodes: ['n1'] }],
    [
      'announced from node n1.lan on eth0, eth1; from node n-2 on eth0.7',
      { reports: [on('n1.lan', 'eth1', 'eth0'), on('n-2', 'eth0.7')] },
      { nodes: ['n1.lan', 'n-2'] },
    ],
    ['announced by NDP from node n1 on eth0', { ips: [SIX], reports: [on('n1', 'eth0')] }, { nodes: ['n1'] }],
    [
      'announced from node n1 on eth0; from node n1 (its speaker is away, so node n2 on eth0 answers for it)',
      { reports: [on('n1', 'eth0'), { ...on('n2', 'eth0'), standsInFor: 'n1' }] },
      { nodes: ['n1'] },
    ],
    [
      'announced from node node on from (MemberLost n2) (node n3 answers for 192.0.2.1 too: 02:00:00:00:00:03)',
      {
        reports: [
          {
            ...on('node', 'from'),
            lastMove: 'MemberLost n2',
            unanswered: 'node n3 answers for 192.0.2.1 too: 02:00:00:00:00:03',
          },
        ],
      },
      { nodes: ['node'] },
    ],
    [
      `announced from node ${numbered('n', 16).join('; from node ')} and 4 more`,
      { reports: numbered('n', 20).map((node) => on(node)) },
      { nodes: numbered('n', 16) },
    ],
    ['sent by BGP to tor-a, tor-b', { peers: ['tor-a', 'tor-b'] }, { peers: { names: ['tor-a', 'tor-b'], omitted: 0 } }],
    ['sent by BGP to and, 4, more', { peers: ['and', '4', 'more'] }, { peers: { names: ['and', '4', 'more'], omitted: 0 } }],
    [
      `sent by BGP to ${numbered('tor-', 16).join(', ')} and 14 more`,
      { peers: numbered('tor-', 30) },
      { peers: { names: numbered('tor-', 16), omitted: 14 } },
    ],
    [
      'announced from node n1 on eth0; sent by BGP to tor',
      { reports: [on('n1', 'eth0')], peers: ['tor'] },
      { nodes: ['n1'], peers: { names: ['tor'], omitted: 0 } },
    ],
    [
      'NoEndpoints: 2001:db8::1 serves no client, because no ready endpoint has an address of that IP family. Give the pods addresses of ' +
        'both families, or set spec.ipFamilyPolicy of the Service to SingleStack. The Service is sent by BGP to tor',
      { ips: [FOUR, SIX], peers: ['tor'], unserved: [{ ip: SIX, why: 'NoEndpoints' }] },
      { peers: { names: ['tor'], omitted: 0 }, unserved: [{ ip: SIX, why: 'NoEndpoints' }] },
    ],
  ]

  test.each(ROWS)('%s', (message, written, wanted) => {
    expect(writeAnnounced({ ips: [FOUR], reports: [], peers: [], unserved: [], ...written })).toBe(message)
    expect(read({ status: 'True', reason: 'Announced', message })).toEqual({ ...NOTHING, ...wanted })
  })
})

describe('a false condition', () => {
  const CAUSE = { why: 'NoPeer', message: 'nobody listens', remedy: 'create a BGPPeer' }
  const bgp = (count: number) => numbered('BGPAdvertisement/a', count)
  const ROWS: readonly (readonly [brackets: string, coverage: Partial<Coverage>, isOnlyRouted: boolean])[] = [
    ['pool lan', {}, false],
    ['pool lan; BGPAdvertisement/a1 covers it', { advertisements: bgp(1) }, true],
    [
      'pool 10.0.0.0-24; BGPAdvertisement/a1, BGPAdvertisement/a2 covers it',
      { pool: '10.0.0.0-24', advertisements: bgp(2) },
      true,
    ],
    [`pool lan; ${bgp(16).join(', ')} and 4 more covers it`, { advertisements: bgp(20) }, true],
    ['pool lan; BGPAdvertisement/a1 covers it, and does not select the Service', { others: bgp(1) }, false],
    [`pool lan; ${bgp(16).join(', ')} and 4 more covers it, and does not select the Service`, { others: bgp(20) }, false],
    [
      'pool lan; BGPAdvertisement/a1 covers it; L2Advertisement/x covers it, and does not select the Service',
      { advertisements: bgp(1), others: ['L2Advertisement/x'] },
      true,
    ],
  ]

  test.each(ROWS)('%s', (brackets, coverage, isOnlyRouted) => {
    const message = `NoPeer: nobody listens (${brackets}). Create a BGPPeer.`
    const cause = addCoverage(CAUSE, { by: 'None', pool: 'lan', advertisements: [], others: [], ...coverage })
    expect(unansweredText(cause)).toBe(message)
    const unsent = isOnlyRouted ? cause : undefined
    expect(read({ status: 'False', reason: 'NotAdvertised', message })).toEqual({ ...NOTHING, why: 'NoPeer', unsent })
  })

  test('whose message names no reason has the reason of the condition', () => {
    const message = '2001:db8::1 is left to another machine: 02:00:00:00:00:99'
    expect(read({ status: 'False', reason: 'NoSpeakerAnnounces', message })).toEqual({ ...NOTHING, why: 'NoSpeakerAnnounces' })
  })
})

test('a node that is not ready does not count as answering', () => {
  const message = 'announced last from node n1 on eth0, which is not ready any more and may still answer'
  expect(writeAnnouncedLast([on('n1', 'eth0')])).toBe(message)
  expect(read({ status: 'Unknown', reason: 'NodeNotReady', message })).toEqual(NOTHING)
})
