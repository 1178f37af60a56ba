import type { ServiceView } from '@clarion/core'
import { type ConfigItem, type ConfigLists, NO_LISTS, readConfigItem, withItem } from '@clarion/kube'
import { describe, expect, test } from '@jest/globals'
import fc from 'fast-check'
import { cidrs, claim, service } from '../../../../core/src/allocate/testing/views.ts'
import { sha256 } from '../../context.ts'
import { admit, type ClusterState, kindsToList, type Proposal } from './admit.ts'

const HOME = 'metallb-system'

function item(
  kind: 'IPAddressPool' | 'L2Advertisement' | 'BGPAdvertisement' | 'BGPPeer',
  name: string,
  spec: object,
  labels = {},
  annotations = {},
) {
  const read = readConfigItem(kind, { metadata: { name, namespace: HOME, labels, annotations, resourceVersion: '1' }, spec })
  if ('invalid' in read) throw new Error(read.invalid)
  return read
}
const pool = (name: string, ...addresses: readonly string[]) =>
  item('IPAddressPool', name, { addresses }) as ConfigItem<'IPAddressPool'>
const listsOf = (...pools: readonly ConfigItem<'IPAddressPool'>[]): ConfigLists =>
  pools.reduce((lists, one) => withItem(lists, 'IPAddressPool', one.object.name, one), NO_LISTS)
const allocatorOf = (views: readonly ServiceView[]) => ({
  facts: {
    services: new Map(views.map((view) => [view.key, view])),
    claims: new Map(views.flatMap((view) => view.ips.map((ip) => [ip, claim(ip, view, { pool: 'web' })] as const))),
    namespaces: new Map(),
    reservations: new Map(),
    quotas: new Map(),
    nodes: new Map(),
    config: { pools: [], l2Advertisements: [], bgp: undefined },
  },
  lbClass: undefined,
  namespace: HOME,
  hash: sha256,
  now: 0,
})
const context = (lists: ConfigLists, more: Partial<ClusterState> = {}): ClusterState => ({
  namespace: HOME,
  lists,
  unreadable: [],
  allocator: allocatorOf([]),
  ...more,
})
const create = (one: ConfigItem<'IPAddressPool'>): Proposal<'IPAddressPool'> => ({
  kind: 'IPAddressPool',
  operation: 'CREATE',
  namespace: HOME,
  name: one.object.name,
  item: one,
  old: undefined,
})
const update = (old: ConfigItem<'IPAddressPool'>, one: ConfigItem<'IPAddressPool'>): Proposal<'IPAddressPool'> => ({
  ...create(one),
  operation: 'UPDATE',
  old,
})
const remove = (one: ConfigItem<'IPAddressPool'>): Proposal<'IPAddressPool'> => ({
  ...create(one),
  operation: 'DELETE',
  item: undefined,
  old: one,
})
const lines = (message = '') => message.split('\n')

describe('a pool', () => {
  test('is refused with all its faults, and those that it causes in others', () => {
    const { refused } = admit(
      create(pool('b', 'x', '192.0.2.0/24', '198.51.100.5-198.51.100.1')),
      context(listsOf(pool('c', '192.0.2.9/32'))),
    )
    expect(lines(refused?.message).map((line) => line.split(':')[0])).toEqual([
      'IPAddressPool/b, spec.addresses[0]',
      'IPAddressPool/b, spec.addresses[2]',
      'IPAddressPool/c, spec.addresses[0]',
    ])
  })
  test('with addresses that the cluster uses is accepted, with a warning that names each owner', () => {
    const networks = {
      nodes: new Map([['n1', { labels: new Map(), networks: cidrs('192.0.2.7/32') }]]),
      serviceCidrs: new Map([['kubernetes', cidrs('192.0.2.128/26')]]),
    }
    expect(admit(create(pool('a', '192.0.2.0/24')), context(NO_LISTS, { networks }))).toEqual({
      refused: undefined,
      warnings: [
        'IPAddressPool/a, spec.addresses: 192.0.2.128/26 is the network of cluster IPs of ServiceCIDR kubernetes',
        'IPAddressPool/a, spec.addresses: 192.0.2.7 is an address of node n1',
      ],
    })
  })
  test('is not refused for a fault that existed before', () => {
    const there = listsOf(pool('a', '192.0.2.0/24'), pool('b', '192.0.2.0/25'))
    expect(admit(create(pool('c', '203.0.113.0/24')), context(there))).toEqual({
      refused: undefined,
      warnings: [expect.stringContaining('has no effect until')],
    })
  })
  test('with a fault may change only fields that no rule reads', () => {
    const there = listsOf(pool('a', '192.0.2.0/24'), pool('b', '192.0.2.0/25'))
    const labelled = item('IPAddressPool', 'b', { addresses: ['192.0.2.0/25'] }, { x: 'y' }) as ConfigItem<'IPAddressPool'>
    const same = admit(update(pool('b', '192.0.2.0/25'), pool('b', '192.0.2.0/25')), context(there))
    expect([same.refused, same.warnings]).toEqual([undefined, [expect.stringMatching(/overlaps/)]])
    expect(admit(update(pool('b', '192.0.2.0/25'), pool('b', '192.0.2.0/26')), context(there)).refused?.message).toMatch(
      /overlaps/,
    )
    // a label can matter to selectors, so the object is checked; the fault is in it all the same
    expect(admit(update(pool('b', '192.0.2.0/25'), labelled), context(there)).refused?.message).toMatch(/overlaps/)
  })
  test('that does not fit an advertisement causes a warning', () => {
    const routes = item('BGPAdvertisement', 'routes', { aggregationLength: 26 }) as ConfigItem<'BGPAdvertisement'>
    const there = withItem(listsOf(pool('a', '192.0.2.0/24')), 'BGPAdvertisement', 'routes', routes)
    const { refused, warnings } = admit(update(pool('a', '192.0.2.0/24'), pool('a', '192.0.2.0/28')), context(there))
    expect([refused, warnings]).toEqual([
      undefined,
      [expect.stringMatching(/^BGPAdvertisement\/routes.*invalid aggregation length 26/)],
    ])
  })
  test('is compared with the readable objects, and the answer names the unreadable ones', () => {
    const { refused, warnings } = admit(
      create(pool('a', '192.0.2.0/24')),
      context(NO_LISTS, { unreadable: ['IPAddressPool odd'] }),
    )
    expect([refused, warnings]).toEqual([undefined, ['IPAddressPool odd cannot be read and is ignored']])
  })
})

test('the answer is the parser’s: two accepted pools never overlap, unless they are the same', () => {
  const entry = fc
    .tuple(fc.integer({ min: 0, max: 15 }), fc.integer({ min: 28, max: 32 }))
    .map(([at, bits]) => `192.0.2.${at}/${bits}`)
  fc.assert(
    fc.property(fc.array(entry, { minLength: 2, maxLength: 12 }), (entries) => {
      let lists = NO_LISTS
      const taken: [number, number][] = []
      for (const [i, text] of entries.entries()) {
        const [, last = '', bits = ''] = /\.(\d+)\/(\d+)$/.exec(text) ?? []
        const size = 2 ** (32 - Number(bits))
        const first = Number(last) - (Number(last) % size)
        const isTwin = taken.some(([from, to]) => from === first && to === first + size)
        const free = isTwin || taken.every(([from, to]) => first + size <= from || to <= first)
        const one = pool(`p${i}`, text)
        const passed = admit(create(one), context(lists)).refused === undefined
        expect(passed).toBe(free)
        if (passed) lists = withItem(lists, 'IPAddressPool', `p${i}`, one)
        if (passed) taken.push([first, first + size])
      }
    }),
  )
})

describe('elsewhere', () => {
  const stray = { ...create(pool('a', '192.0.2.0/24')), namespace: 'default' }
  const message = 'resource must be created in metallb-system namespace'
  test('cannot be created', () => {
    expect(admit(stray, context(NO_LISTS))).toEqual({ refused: { code: 403, message: message }, warnings: [] })
  })
  test('an existing one may change, with a warning, and be deleted', () => {
    expect(admit({ ...stray, operation: 'UPDATE' }, context(NO_LISTS))).toEqual({ warnings: [`it has no effect: ${message}`] })
    expect(admit({ ...stray, operation: 'DELETE' }, context(NO_LISTS))).toEqual({ warnings: [] })
  })
})

test('annotations without an effect cause a warning, also if nothing else changes', () => {
  const plain = pool('a', '192.0.2.0/24')
  const annotations = { 'clarion.dev/rest-released': 'soon', 'clarion.dev/order': 'lowest' }
  const annotated = item('IPAddressPool', 'a', { addresses: ['192.0.2.0/24'] }, {}, annotations) as ConfigItem<'IPAddressPool'>
  for (const proposal of [create(annotated), update(plain, annotated)]) {
    const { refused, warnings } = admit(proposal, context(NO_LISTS))
    expect([refused, warnings]).toEqual([undefined, [expect.stringContaining('"soon" is not a cool-down')]])
  }
})

describe('a change of a pool in use', () => {
  const WEB = pool('web', '192.0.2.0/29')
  const holders = ['a', 'b', 'c', 'd', 'e'].map((name, i) => service({ name, ips: [`192.0.2.${i}`] }))
  const warn = (proposal: Proposal<'IPAddressPool'>, others: ConfigItem<'IPAddressPool'>[] = [], views = holders) =>
    admit(proposal, context(listsOf(WEB, ...others), { allocator: allocatorOf(views) })).warnings.filter((line) =>
      line.includes(': for '),
    )

  test.each([
    ['192.0.2.1-192.0.2.9', ['IPAddressPool/web: for shop/a the address is replaced by another one']],
    ['192.0.2.1-192.0.2.4', ['IPAddressPool/web: for shop/a the address is released, and there is no other one']],
    ['198.51.100.0/24', [expect.stringMatching(/for shop\/a, shop\/b, shop\/c and 2 more the address is replaced/)]],
    ['192.0.2.0/24', []],
  ])('to %s names what the planner decides', (addresses, warnings) => {
    expect(warn(update(WEB, pool('web', addresses)))).toEqual(warnings)
  })

  test('that takes the IP of an established Service names the command that confirms it, also at a second correction', () => {
    const allocator = allocatorOf([service({ name: 'a', ips: ['192.0.2.0'], created: -86_400_000 })])
    const [first, second] = [pool('web', '198.51.100.0/24'), pool('web', '203.0.113.0/24')]
    const command = expect.stringMatching(/run: kubectl annotate namespace \S+ clarion.dev\/confirm-release=\w{8} --overwrite$/)
    expect(admit(update(WEB, first), context(listsOf(WEB), { allocator })).warnings).toEqual([
      expect.stringContaining('for shop/a the address would be lost, so the controller holds this change'),
      command,
    ])
    expect(admit(update(first, second), context(listsOf(first), { allocator })).warnings).toEqual([
      command,
      expect.stringContaining('that command releases the addresses of shop/a'),
    ])
  })

  test('names a command that leaves alone what an earlier change of another pool holds', () => {
    const old = (name: string, ip: string, from: string) => service({ name, ips: [ip], from, created: -86_400_000 })
    const findCommand = (...views: ServiceView[]) => {
      const allocator = { ...allocatorOf(views), facts: { ...allocatorOf(views).facts, claims: new Map() } }
      return admit(update(WEB, pool('web', '192.0.2.4/30')), context(listsOf(WEB), { allocator })).warnings
    }
    const alone = findCommand(old('a', '192.0.2.0', 'web'))
    expect(alone.at(-1)).toContain('confirm-release')
    expect(findCommand(old('a', '192.0.2.0', 'web'), old('b', '203.0.113.1', 'gone'))).toEqual(alone)
  })

  test('that renames it warns only of Services that request the old name', () => {
    const [first = service({ name: 'a' }), ...others] = holders
    const views = [{ ...first, request: { ...first.request, pool: 'web' } }, ...others]
    const duplicate = pool('work', '192.0.2.0/29')
    expect(warn(remove(WEB), [duplicate], views)).toEqual([
      'IPAddressPool/web: for shop/a the address stays, but the requested pool is unknown',
    ])
  })

  test('is not blamed for what happens without it', () => {
    expect(warn(update(WEB, pool('web', '192.0.2.0/24')), [], [service({ name: 'a', ips: ['203.0.113.1'] })])).toEqual([])
  })

  test('is not called harmless before the Services are known', () => {
    expect(admit(remove(WEB), context(NO_LISTS, { allocator: undefined })).warnings).toEqual([
      expect.stringMatching(/not known yet/),
    ])
  })
})

test('a BFDProfile can be deleted when no peer needs it', () => {
  const going = {
    kind: 'BFDProfile',
    operation: 'DELETE',
    namespace: HOME,
    name: 'fast',
    item: undefined,
    old: undefined,
  } as const
  const peer = item('BGPPeer', 'tor', {
    myASN: 1,
    peerASN: 2,
    peerAddress: '192.0.2.1',
    bfdProfile: 'fast',
  }) as ConfigItem<'BGPPeer'>
  expect(admit(going, context(NO_LISTS))).toEqual({ warnings: [] })
  expect(admit(going, context(withItem(NO_LISTS, 'BGPPeer', 'tor', peer)))).toEqual({
    refused: { code: 403, message: expect.stringMatching(/failed to delete BFDProfile fast, used by BGPPeer tor$/) },
    warnings: [],
  })
  expect([kindsToList('BFDProfile', 'DELETE'), kindsToList('IPAddressPool', 'DELETE')]).toEqual([['BGPPeer'], []])
})

test('a peer may name a later object, and its other fields are checked', () => {
  const peer = (spec: object) => {
    const one = item('BGPPeer', 'tor', spec) as ConfigItem<'BGPPeer'>
    return admit(
      { kind: 'BGPPeer', operation: 'CREATE', namespace: HOME, name: 'tor', item: one, old: undefined },
      context(NO_LISTS),
    )
  }
  const good = { myASN: 1, peerASN: 2, peerAddress: '192.0.2.1' }
  const later = peer({ ...good, bfdProfile: 'fast' })
  expect([later.refused, later.warnings]).toEqual([undefined, [expect.stringMatching(/non existing bfd profile "fast"/)]])
  const quirk = peer({ ...good, myASN: 0, disableMP: true })
  expect([quirk.refused?.message, quirk.warnings]).toEqual([expect.stringMatching(/myASN/), [expect.stringMatching(/disableMP/)]])
})

test('faults above the limit are counted', () => {
  const many = Array.from({ length: 40 }, (_, i) => `x${i}`)
  const { refused } = admit(create(pool('a', ...many)), context(NO_LISTS))
  expect([lines(refused?.message).length, lines(refused?.message).at(-1)]).toEqual([33, 'and 8 more'])
})

describe('an edit that leaves a Service without an advertisement', () => {
  const selecting = (tier: string) => [{ matchLabels: { tier } }]
  const lan = (tier: string) => item('IPAddressPool', 'lan', { addresses: ['192.0.2.0/28'] }, { tier })
  const advertising = (spec: object, name = 'ad') => item('L2Advertisement', name, spec)
  const BY_LABEL = advertising({ ipAddressPoolSelectors: selecting('public') })
  const SILENCED = ['for shop/web no advertisement is left, so no node announces the address']
  const views = [
    service({ name: 'web', ips: ['192.0.2.1'] }),
    service({ name: 'pending' }),
    service({ name: 'theirs', ips: ['192.0.2.2'], class: 'other' }),
  ]

  test.each([
    ['the label of its pool changes', 'IPAddressPool', lan('public'), lan('private'), [], SILENCED],
    [
      'the selector of pools changes',
      'L2Advertisement',
      BY_LABEL,
      advertising({ ipAddressPoolSelectors: selecting('x') }),
      [],
      SILENCED,
    ],
    [
      'a selector of Services is added',
      'L2Advertisement',
      BY_LABEL,
      advertising({ serviceSelectors: selecting('x') }),
      [],
      SILENCED,
    ],
    ['another advertisement stays', 'IPAddressPool', lan('public'), lan('private'), [advertising({}, 'all')], []],
    ['it had none before', 'IPAddressPool', lan('private'), lan('secret'), [], []],
  ] as const)('%s', (_, kind, old, edited, more, expected) => {
    const stored = withItem(NO_LISTS, 'IPAddressPool', 'lan', lan('public') as ConfigItem<'IPAddressPool'>)
    const lists = [BY_LABEL, ...more].reduce(
      (all, one) => withItem(all, 'L2Advertisement', one.object.name, one as ConfigItem<'L2Advertisement'>),
      stored,
    )
    const { name } = old.object
    const { refused, warnings } = admit(
      { kind, operation: 'UPDATE', namespace: HOME, name, item: edited, old },
      context(lists, { allocator: allocatorOf(views) }),
    )
    expect([refused, warnings]).toEqual([undefined, expected.map((message) => `${kind}/${name}: ${message}`)])
  })
})

describe('while the stored configuration is refused', () => {
  const [lan, copy, other] = [pool('lan', '192.0.2.0/28'), pool('copy', '192.0.2.0/28'), pool('other', '198.51.100.0/28')]
  const warningsOf = (proposal: Proposal, ...stored: ConfigItem<'IPAddressPool'>[]) =>
    admit(proposal, context(listsOf(...stored))).warnings

  test('a further object is admitted with a warning that names the fault', () => {
    const { refused, warnings } = admit(create(other), context(listsOf(lan, copy)))
    expect(refused).toBeUndefined()
    expect(warnings).toEqual([expect.stringMatching(/^IPAddressPool\/other: this change has no effect until .*overlaps/)])
  })

  test('an object of another kind gets that warning too', () => {
    const advertisement = { ...create(other), kind: 'L2Advertisement', item: item('L2Advertisement', 'other', {}) } as Proposal
    expect(warningsOf(advertisement, lan, copy)).toEqual([
      expect.stringMatching(/^L2Advertisement\/other: this change has no effect/),
    ])
  })

  test('the change that mends it gets no warning', () => {
    expect(warningsOf(remove(copy), lan, copy)).toEqual([])
    expect(warningsOf(update(copy, pool('copy', '203.0.113.0/28')), lan, copy)).toEqual([])
  })

  test('the change that causes it gets only its own warning', () => {
    expect(warningsOf(create(copy), lan)).toEqual([expect.stringContaining('has the same addresses')])
  })
})
