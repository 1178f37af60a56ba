/** Never change a message here: controllers of released versions write them, and each later command line must read them. */
import { expect, test } from '@jest/globals'
import { ip } from '../../../inet/src/testing/addresses.ts'
import type { ConditionView } from '../facts.ts'
import { nodesInCondition, peersInCondition, whyUnannouncedInCondition, whyUnsentInCondition } from './announced-condition.ts'
import { unservedInCondition } from './unserved-ips.ts'

const read = (announcedCondition: ConditionView) => ({
  nodes: nodesInCondition({ announcedCondition }),
  peers: peersInCondition({ announcedCondition }),
  why: whyUnannouncedInCondition({ announcedCondition }),
  unsent: whyUnsentInCondition({ announcedCondition })?.why,
})

const ONE_IP_UNSENT =
  'NoPeer: 2001:db8::1 serves no client, because no BGPPeer takes the routes. Create a BGPPeer. The Service is sent by BGP to tor'

test.each([
  ['announced from node n1', ['n1'], undefined],
  ['announced from node n1.lan on eth0, eth1; from node n-2 on eth0', ['n1.lan', 'n-2'], undefined],
  ['announced by NDP from node n1 on eth0', ['n1'], undefined],
  ['announced from node n1 on eth0; from node n1 (its speaker is away, so node n2 on eth0 answers for it)', ['n1'], undefined],
  ['sent by BGP to tor-a, tor-b', [], 'tor-a, tor-b'],
  ['announced from node n1 on eth0; sent by BGP to tor', ['n1'], 'tor'],
  [ONE_IP_UNSENT, [], 'tor'],
])('a true condition: %s', (message, nodes, peers) => {
  expect(read({ status: 'True', reason: 'Announced', message })).toEqual({ nodes, peers, why: null })
})

test.each([
  [
    'NoSpeakerAnnounces',
    'NoSpeakerAnnounces: no speaker has reported on this Service. Check that the speakers run: kubectl get pods -A -l component=speaker.',
    'NoSpeakerAnnounces',
    undefined,
  ],
  [
    'OnlyBGPAdvertised',
    'NoPeer: no BGPPeer gets its routes (pool lan; BGPAdvertisement/all covers it). Create one.',
    'NoPeer',
    'NoPeer',
  ],
  [
    'NotAdvertised',
    'NoMatchingAdvertisement: none selects it (pool lan; BGPAdvertisement/all covers it, and does not select the Service). Create one.',
    'NoMatchingAdvertisement',
    undefined,
  ],
  ['NotAdvertised', 'a message without a reason', 'NotAdvertised', undefined],
])('a false condition: %s, %s', (reason, message, why, unsent) => {
  expect(read({ status: 'False', reason, message })).toEqual({ nodes: [], why, unsent })
})

test('a true condition names the IP that serves no client', () => {
  const announcedCondition = { status: 'True', reason: 'Announced', message: ONE_IP_UNSENT } as const
  const ips = [ip('192.0.2.1'), ip('2001:db8::1')]
  expect(unservedInCondition({ ips, announcedCondition })).toEqual([{ ip: '2001:db8::1', why: 'NoPeer' }])
})

test('a node that is not ready does not count as answering', () => {
  const message = 'announced last from node n1 on eth0, which is not ready any more and may still answer'
  expect(read({ status: 'Unknown', reason: 'NodeNotReady', message })).toEqual({ nodes: [], why: null })
})
