import { expect, test } from '@jest/globals'
import { nameNodes } from '../fault.ts'
import type { BgpObjects } from '../objects.ts'
import { type ConfigContext, readConfig } from '../read-config.ts'
import {
  bgpAdvertisementObject as advertisement,
  bgpObjects,
  communityObject,
  inRack,
  peerObject as peer,
  poolObject,
  profileObject,
  racks,
} from '../testing/objects.ts'
import { validateBGPPeer } from '../validate.ts'

const nodes = racks({ n1: 'a', n2: 'b', n3: 'b' })
const pools = [poolObject('web', ['10.0.0.0/24', '2001:db8::/64'])]
const [IN_A, IN_B] = [{ nodeSelectors: [inRack('a')] }, { nodeSelectors: [inRack('b')] }]
const [TOR_A, TOR_B, ALL] = [peer('tor-a', IN_A), peer('tor-b', IN_B), advertisement('all')]
const objectsWith = (some: Partial<BgpObjects>) => ({
  pools,
  l2Advertisements: [],
  bgp: bgpObjects({ peers: [TOR_A, TOR_B], advertisements: [ALL], ...some }),
})

function read(some: Partial<BgpObjects>, beside: ConfigContext = {}) {
  const result = readConfig(objectsWith(some), { nodes, ...beside })
  if ('faults' in result) throw new Error('the pools are refused')
  const { peers = [], advertisements = [] } = result.config.bgp ?? {}
  return { ...result, names: [...peers, ...advertisements].map(({ name }) => name) }
}

const WITH_BFD = [TOR_A, peer('tor-b', { ...IN_B, bfdProfile: 'fast' })]
const TAGGED = [advertisement('all', { communities: ['blue'] }), advertisement('b', { ...IN_B, communities: ['red'] })]
const BLUE = communityObject('blue', { blue: '1:1' })
const RED = communityObject('red', { red: '1:2' })

test.each<[string, Partial<BgpObjects>, string]>([
  ['a missing profile', { peers: WITH_BFD }, 'tor-a all'],
  ['a faulty profile', { peers: WITH_BFD, bfdProfiles: [profileObject('fast', { detectMultiplier: 1 })] }, 'tor-a all'],
  ['echo mode', { peers: WITH_BFD, bfdProfiles: [profileObject('fast', { echoMode: true })] }, 'tor-a all'],
  ['a missing alias', { advertisements: TAGGED, communities: [BLUE] }, 'tor-a tor-b all'],
  [
    'a faulty alias',
    { advertisements: TAGGED, communities: [communityObject('c', { blue: '1:1', red: 'x' })] },
    'tor-a tor-b all',
  ],
  ['an alias defined twice', { advertisements: TAGGED, communities: [BLUE, RED, { ...RED, name: 'again' }] }, 'tor-a tor-b all'],
  [
    "an advertisement for the rack's peer",
    { advertisements: [ALL, advertisement('b', { peers: ['tor-b'], communities: ['red'] })] },
    'tor-a tor-b all',
  ],
  ['a peer that exists twice', { peers: [TOR_B, peer('wide', { peerAddress: TOR_B.spec.peerAddress })] }, 'tor-b wide all'],
  [
    'two values of localPref',
    { advertisements: [advertisement('b', { ...IN_B, localPref: 5 }), advertisement('wide')] },
    'tor-a tor-b b wide',
  ],
])('%s counts only in its rack', (_, some, inForceOnN1) => {
  const { bgpFaults } = read(some)
  expect(new Set(bgpFaults.map((fault) => fault.nodes?.join()))).toEqual(new Set(['n2,n3']))
  expect(read(some, { node: 'n1' })).toMatchObject({ bgpFaults: [], names: inForceOnN1.split(' ') })
  expect(read(some, { node: 'n2' })).toMatchObject({ bgpFaults: bgpFaults.map(({ message }) => ({ message })), names: [] })
})

test('a fault counts if the node or the selector is unknown', () => {
  expect(read({ peers: WITH_BFD }, { node: 'n9' }).bgpFaults).toHaveLength(1)
  const peers = [TOR_A, peer('tor-b', { nodeSelectors: [inRack('b'), inRack('a a')] })]
  expect(read({ peers }, { node: 'n1' }).bgpFaults).toMatchObject([{ fault: 'SelectorInvalid' }])
})

test('the speaker of an unknown node sees no clash between peers of different racks', () => {
  const peers = [TOR_A, peer('tor-b', { ...IN_B, peerAddress: TOR_A.spec.peerAddress })]
  expect(read({ peers }, { node: 'n9' }).bgpFaults).toEqual([])
})

test('a speaker is warned only of its own objects', () => {
  const peers = [TOR_A, peer('tor-b', { ...IN_B, holdTime: '0s' })]
  expect(['n1', 'n2', undefined].map((node) => read({ peers }, { node }).warnings.length)).toEqual([0, 1, 1])
})

test('the view of the cluster has the last valid peer of the faulty rack, and the changes of the other', () => {
  const { config } = read({ peers: [...WITH_BFD, peer('new', IN_A)] }, { before: read({}).config })
  expect(config.bgp?.peers).toMatchObject([{ name: 'new' }, { name: 'tor-a' }, { name: 'tor-b', bfdProfile: undefined }])
})

test('messages name the nodes', () => {
  const incoming = peer('tor-b', { ...IN_B, bfdProfile: 'fast' })
  const endingOf = (beside: ConfigContext) =>
    read({ peers: [incoming] }, beside).bgpFaults.map((fault) => nameNodes(fault).message.split('"').at(-1))
  const many = racks({ a: 'a', ...Object.fromEntries([...'1234567'].map((name) => [name, 'b'])) })
  expect([many, racks({ n1: 'a' }), racks({ n2: 'b' })].flatMap((nodes) => endingOf({ nodes }))).toEqual([
    ' (this affects only 1, 2, 3, 4, 5 and 2 more)',
    ' (this affects no node)',
    '',
  ])
  expect(validateBGPPeer(incoming, { ...objectsWith({}), nodes }).warnings[0]?.message).toContain('only n2, n3')
})
