import { describe, expect, test } from '@jest/globals'
import { ip } from '../../../inet/src/testing/addresses.ts'
import type { Coverage } from '../announce/coverage.ts'
import { service } from '../announce/testing/sample-facts.ts'
import { readUnanswered } from '../announce/unanswered.ts'
import type { AnnouncingNode, ConditionView, ServiceView } from '../facts.ts'
import { type AnnouncedCondition, announcedCondition, conditionStep, isUncovered } from './announced-condition.ts'

const on = (node: string, ...interfaces: string[]): AnnouncingNode => ({ node, interfaces })
const yes = (from: string): ConditionView => ({ status: 'True', reason: 'Announced', message: `announced from ${from}` })
const no = (reason: string, message: string): AnnouncedCondition => ({
  status: 'False',
  reason,
  message,
  cause: readUnanswered(message),
})
const NOBODY = no(
  'NoSpeakerAnnounces',
  'NoSpeakerAnnounces: no speaker has reported on this Service. Check that the speakers run: kubectl get pods -A -l component=speaker.',
)
const NODE_A = yes('node a on eth0')
const OTHER_WORDS: ConditionView = { ...NODE_A, message: 'something else' }
const OTHER_REASON: ConditionView = { ...NODE_A, reason: 'Else' }
const OTHER_STATUS: ConditionView = { ...NODE_A, status: 'Unknown' }

const NONE_DOWN = () => false
const uncovered = (why: string) =>
  `NoMatchingAdvertisement: no advertisement applies to the Service (${why}). Create an L2Advertisement or BGPAdvertisement for its pool, or correct spec.serviceSelectors of the existing one.`

const NONE: Coverage = { by: 'None', pool: 'web', advertisements: [], others: [] }
const BGP: Coverage = { by: 'OnlyBGP', pool: 'web', advertisements: ['BGPAdvertisement/x', 'BGPAdvertisement/y'], others: [] }

describe('the condition where no node could announce it', () => {
  const WORDS: readonly (readonly [string, Coverage, string, string])[] = [
    ['no advertisement', NONE, 'NotAdvertised', uncovered('pool web')],
    [
      'none for this Service',
      { ...NONE, others: ['L2Advertisement/z'] },
      'NotAdvertised',
      uncovered('pool web; L2Advertisement/z covers it, and does not select the Service'),
    ],
    [
      'BGP alone',
      BGP,
      'OnlyBGPAdvertised',
      'NoPeer: no BGPPeer takes the routes (pool web; BGPAdvertisement/x, BGPAdvertisement/y covers it). Create a BGPPeer that selects the node, and that spec.peers of the advertisement permits; for addresses of the other family, set dualStackAddressFamily.',
    ],
    ['L2, but no speaker', { ...NONE, by: 'L2', advertisements: ['L2Advertisement/x'] }, NOBODY.reason, NOBODY.message],
  ]
  test.each(WORDS)('%s', (_, covered, reason, message) => {
    expect(announcedCondition({ ips: [ip('192.0.2.1')] }, [], covered, NONE_DOWN)).toEqual(no(reason, message))
    expect(isUncovered(reason)).toBe(covered.by !== 'L2')
    // A MetalLB speaker may announce addresses that ours would not.
    expect(announcedCondition({ ips: [ip('192.0.2.1')] }, [on('a', 'eth0')], covered, NONE_DOWN)).toEqual(NODE_A)
  })
})

describe('the condition of a Service', () => {
  const WORDS: readonly (readonly [string, readonly AnnouncingNode[], ConditionView])[] = [
    ['nobody', [], NOBODY],
    ['one node', [on('a', 'eth0')], NODE_A],
    ['its interfaces by name', [on('a', 'eth1', 'eth0')], yes('node a on eth0, eth1')],
    ['two nodes by name', [on('b', 'eth0'), on('a', 'eth1')], yes('node a on eth1; from node b on eth0')],
    ['a MetalLB speaker, which names no interface if all of them answer', [on('a')], yes('node a')],
    [
      'more names than a condition shows',
      [on('a', ...Array.from({ length: 18 }, (_, i) => `e${String(i).padStart(2, '0')}`))],
      yes('node a on e00, e01, e02, e03, e04, e05, e06, e07, e08, e09, e10, e11, e12, e13, e14, e15 and 2 more'),
    ],
  ]
  test.each(WORDS)('%s', (_, announcers, wanted) => {
    const before = JSON.stringify(announcers)
    expect(announcedCondition({ ips: [ip('192.0.2.1')] }, announcers, undefined, NONE_DOWN)).toEqual(wanted)
    expect(announcedCondition({ ips: [] }, announcers, NONE, NONE_DOWN)).toBeUndefined()
    expect(JSON.stringify(announcers)).toBe(before)
  })
})

test('only a Service without IPv4 names its protocol', () => {
  const said = (...ips: string[]) => announcedCondition({ ips: ips.map(ip) }, [on('a', 'eth0')], undefined, NONE_DOWN)?.message
  expect(said('2001:db8::1')).toBe('announced by NDP from node a on eth0')
  expect(said('192.0.2.1', '2001:db8::1')).toBe('announced from node a on eth0')
})

describe('a speaker’s reason why no node answers', () => {
  const why = (node: string, unanswered: string, ...interfaces: string[]): AnnouncingNode => ({
    node,
    interfaces: interfaces.length > 0 ? interfaces : undefined,
    unanswered,
  })
  const said = (...reports: readonly AnnouncingNode[]) =>
    announcedCondition({ ips: [ip('192.0.2.1')] }, reports, undefined, (node) => node === 'down')

  test('is given if no node answers', () => {
    const cause = { why: 'NoEndpoints', message: 'none', remedy: 'start one' }
    const message = 'NoEndpoints: none. Start one.'
    expect(said(why('a', message))).toEqual({ ...NOBODY, message, cause })
    expect(said(why('down', 'NoEndpoints: none.'))).toEqual(NOBODY)
  })
  test('does not count where another node answers', () => {
    expect(said(on('a', 'eth0'), why('b', 'LinksCut: no carrier.'))).toEqual(NODE_A)
  })
  test('follows the reason why the address came to the node', () => {
    expect(said({ ...on('a', 'eth0'), lastMove: 'MemberLost b' })).toEqual(yes('node a on eth0 (MemberLost b)'))
    expect(said({ ...on('a', 'eth0'), lastMove: 'StandsIn b', standsInFor: 'b' })).toEqual(
      yes('node b (its speaker is away, so node a on eth0 answers for it)'),
    )
  })
  test('is added by a node that answers for some of the addresses', () => {
    expect(said(why('a', 'IPv6NotAnnounced: not yet.', 'eth0'))).toEqual(yes('node a on eth0 (IPv6NotAnnounced: not yet.)'))
  })
})

describe('a report of a node that is not ready any more', () => {
  const said = (announcers: readonly AnnouncingNode[], ...down: readonly string[]) =>
    announcedCondition({ ips: [ip('192.0.2.1')] }, announcers, undefined, (node) => down.includes(node))

  test('does not count if another node says that it announces', () => {
    expect(said([on('a', 'eth0'), on('b', 'eth0')], 'b')).toEqual(NODE_A)
    expect(said([on('a', 'eth0')], 'b')).toEqual(NODE_A)
  })
  test('is neither believed nor denied if no other node announces', () => {
    expect(said([on('b', 'eth0'), on('a')], 'a', 'b')).toEqual({
      status: 'Unknown',
      reason: 'NodeNotReady',
      message: 'announced last from node a; from node b on eth0, which is not ready any more and may still answer',
    })
    expect(said([], 'a')).toEqual(NOBODY)
  })
})

describe('the write', () => {
  const view = (over: Partial<ServiceView>) => service(over)
  const A = [on('a', 'eth0')]
  const CASES: readonly (readonly [
    string,
    Partial<ServiceView>,
    readonly AnnouncingNode[],
    ConditionView | 'remove' | 'none',
  ])[] = [
    ['announced, no condition yet', {}, A, NODE_A],
    ['announced, condition present', { announcedCondition: NODE_A }, A, 'none'],
    ['announced, another message', { announcedCondition: OTHER_WORDS }, A, NODE_A],
    ['announced, another reason', { announcedCondition: OTHER_REASON }, A, NODE_A],
    ['announced, another status', { announcedCondition: OTHER_STATUS }, A, NODE_A],
    ['announced by another node', { announcedCondition: NODE_A }, [on('b', 'eth0')], yes('node b on eth0')],
    ['by no node, no condition yet', {}, [], NOBODY],
    ['by no node any more', { announcedCondition: NODE_A }, [], NOBODY],
    ['by no node, condition present', { announcedCondition: NOBODY }, [], 'none'],
    ['no address, no condition', { ips: [] }, [], 'none'],
    ['no address, and still announced', { ips: [] }, A, 'none'],
    ['no address any more', { ips: [], announcedCondition: NODE_A }, [], 'remove'],
    ['no load balancer', { isLoadBalancer: false }, [], 'none'],
    ['no load balancer any more', { isLoadBalancer: false, announcedCondition: NODE_A }, A, 'remove'],
    ['another class', { loadBalancerClass: 'x' }, A, 'none'],
    ["of another class, with its controller's words", { loadBalancerClass: 'x', announcedCondition: OTHER_WORDS }, [], 'none'],
  ]
  test.each(CASES)('%s', (_, over, announcers, wanted) => {
    const about = { service: view({}).key, uid: view({}).uid, type: 'clarion.dev/Announced' }
    const step =
      wanted === 'none'
        ? undefined
        : wanted === 'remove'
          ? { do: 'remove-condition', ...about }
          : { do: 'write-condition', ...about, ...wanted }
    expect(conditionStep(view(over), announcers, undefined, undefined, NONE_DOWN)).toEqual(step)
  })
  test('a controller with a class serves only Services of that class', () => {
    expect(conditionStep(view({ loadBalancerClass: 'x' }), A, 'x', undefined, NONE_DOWN)).toMatchObject({
      do: 'write-condition',
      status: 'True',
    })
    expect(conditionStep(view({}), A, 'x', undefined, NONE_DOWN)).toBeUndefined()
  })
  test('after the write nothing is left to do', () => {
    for (const [, over, announcers] of CASES) {
      const before = view(over)
      const step = conditionStep(before, announcers, undefined, undefined, NONE_DOWN)
      if (step === undefined) continue
      const { status, reason, message } = step.do === 'write-condition' ? step : { ...NODE_A }
      const announcedCondition = step.do === 'write-condition' ? { status, reason, message } : undefined
      expect(conditionStep({ ...before, announcedCondition }, announcers, undefined, undefined, NONE_DOWN)).toBeUndefined()
    }
  })
})
