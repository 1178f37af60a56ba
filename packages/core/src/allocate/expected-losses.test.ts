import { createHash } from 'node:crypto'
import { describe, expect, test } from '@jest/globals'
import type { Granted, KeptFromLoss, Refused } from '../addresses/decision.ts'
import { rebuildAddressIndex } from '../addresses/rebuild-index.ts'
import { parseSelector, type Selector } from '../config/selector.ts'
import type { Configuration, PoolView, ServiceView } from '../facts.ts'
import { lossWarning } from './hold-messages.ts'
import { type Intent, plan } from './plan.ts'
import { ReleaseGuard } from './release-guard.ts'
import { claim, pinned, pool, type ServiceFields, service } from './testing/views.ts'

const ESTABLISHED = { created: -86_400_000, from: 'lan' }
const NO_DOUBTS = { factsComplete: true, otherAllocatorActive: false }

/** Plans the Services at once and after the release delay. Returns for each its new addresses, or why it keeps the old ones. */
function follow(views: readonly ServiceView[], config: Partial<Configuration>) {
  const services = new Map(views.map((view) => [view.key, view]))
  const all = views.flatMap((view) => view.ips.map((ip) => claim(ip, view, { pool: 'lan' })))
  const facts = { services, claims: new Map(all.map((one) => [one.address, one])), namespaces: new Map(), lbClass: undefined }
  const index = rebuildAddressIndex({ ...facts, config: { pools: [], l2Advertisements: [], bgp: undefined, ...config } })
  const context = { now: 0, confirmedToken: undefined, hash: (text: string) => createHash('sha256').update(text).digest('hex') }
  const guard = new ReleaseGuard({ services, index, lbClass: undefined, lossContext: () => context, wallNow: () => context.now })
  const planAt = (now: number) => {
    context.now = now
    guard.evaluateLosses()
    const withhold = (intent: Intent) => guard.whyWithheld(intent, NO_DOUBTS)
    const { decisions } = plan({ services, lbClass: undefined, index, now, withhold }, services.keys())
    return views.map(({ key }) => decisions.get(key) as Granted | Refused)
  }
  const [atOnce, later] = [planAt(0), planAt(10_000)]
  const describe = (decision: Granted | Refused) => (decision.decision === 'Refused' ? decision.refusal.why : decision.ips.join())
  return { atOnce: atOnce.map(describe), later: later.map(describe), refusal: (later[0] as Refused).refusal as KeptFromLoss }
}

const [HELD, DELAYED] = ['MassReleaseHeld', 'PoolJustGone']

describe('a pool with a changing IPv6 range', () => {
  const changing = (...addresses: string[]): PoolView => pool('lan', addresses, { changingFamilies: ['ipv6'] })
  const six = (host: number, more: Partial<ServiceFields> = {}) =>
    service({ ...ESTABLISHED, name: `s${host}`, families: ['ipv6'], ips: [`2001:db8:a::${host}`], ...more })
  const dual = six(1, { families: ['ipv4', 'ipv6'], policy: 'RequireDualStack', ips: ['192.0.2.1', '2001:db8:a::1'] })

  test('moves a Service after the delay, which keeps its IPv4 address', () => {
    expect(follow([dual], { pools: [changing('192.0.2.0/28', '2001:db8:b::/120')] })).toMatchObject({
      atOnce: [DELAYED],
      later: ['192.0.2.1,2001:db8:b::'],
    })
  })

  test.each<[string, ServiceView, readonly PoolView[]]>([
    ['the IPv4 range changes too', dual, [changing('192.0.3.0/28', '2001:db8:b::/120')]],
    ['the pool has no IPv6 range', six(1), [changing('192.0.2.0/28'), pool('other', ['2001:db8:b::/120'])]],
    ['only another pool has the annotation', six(1), [{ ...changing('2001:db8:b::/120'), name: 'other' }]],
    ['the Service requests its old IP', six(1, { ask: ['2001:db8:a::1'] }), [changing('2001:db8:b::/120')]],
    [
      'its IP has gone to another pool',
      six(1, { askPool: 'lan' }),
      [changing('2001:db8:b::/120'), pool('other', ['2001:db8:a::/120'])],
    ],
  ])('holds it if %s', (_, view, pools) => {
    expect(follow([view], { pools }).later).toEqual([HELD])
  })

  test('holds the Services for which the new range is too small', () => {
    expect(follow([six(1), six(2)], { pools: [changing('2001:db8:b::/128')] }).later).toEqual(['2001:db8:b::', HELD])
  })

  test('moves a Service while another one is held', () => {
    const pinned = six(2, { ask: ['2001:db8:a::2'] })
    expect(follow([six(1), pinned], { pools: [changing('2001:db8:b::/120')] }).later).toEqual(['2001:db8:b::', HELD])
  })

  test('is advised by the event of a hold that it would have spared, and by no other', () => {
    const warn = (name: string) => {
      const { refusal } = follow([six(1)], { pools: [pool(name, ['2001:db8:b::/120'])] })
      return lossWarning(six(1), refusal, 'lb').message
    }
    expect(warn('lan')).toContain('clarion.dev/changing-range=IPv6.')
    expect(warn('other')).not.toContain('changing-range')
  })
})

describe('a relabelled Service', () => {
  const forLabel = (label: string) => pinned({ serviceLabels: [label] })
  const lan = pool('lan', ['192.0.2.0/28'], { allocation: forLabel('side=out') })
  const next = (allocation?: PoolView['allocation']) => pool('next', ['198.51.100.0/28'], { allocation })
  const advertising = (name: string, label?: string) => ({
    name,
    pools: new Set([name]),
    nodeSelectors: [],
    interfaces: [],
    serviceSelectors: label === undefined ? [] : forLabel(label).serviceSelectors,
  })
  const BOTH = [advertising('lan', 'side=out'), advertising('next')]
  const relabel = (labels: Record<string, string>, to: PoolView, more = {}) =>
    follow([service({ ...ESTABLISHED, name: 'web', ips: ['192.0.2.1'], labels })], {
      pools: [lan, to],
      l2Advertisements: BOTH,
      ...more,
    })

  test.each([
    ['another value', { side: 'in' }, 'side=in', {}],
    ['another label', { internal: 'yes' }, 'internal=yes', {}],
    ['BGP', { side: 'in' }, 'side=in', { l2Advertisements: [], bgp: { advertisements: BOTH } }],
  ])('moves after the delay to a pool that selects and announces it: %s', (_, labels, selected, more) => {
    expect(relabel(labels, next(forLabel(selected)), more)).toMatchObject({ atOnce: [DELAYED], later: ['198.51.100.0'] })
  })

  const notOut = parseSelector({ matchExpressions: [{ key: 'side', operator: 'NotIn', values: ['out'] }] }) as Selector
  test.each([
    ['an open pool', undefined],
    ['a pool for all other values', { ...pinned({}), serviceSelectors: [notOut] }],
    ['a pool for another of its labels', forLabel('team=shop')],
    ['a pool for other Services', forLabel('side=in')],
  ])('with a mistyped label is held beside %s', (_, allocation) => {
    expect(relabel({ side: 'uot', team: 'shop' }, next(allocation)).later).toEqual([HELD])
  })

  test.each([
    ['it is still announced', [advertising('lan'), advertising('next')]],
    ['another program announces its pool', [advertising('next')]],
    ['its next pool would not announce it', [advertising('lan', 'side=out'), advertising('next', 'side=out')]],
  ])('is held if %s', (_, l2Advertisements) => {
    expect(relabel({ side: 'in' }, next(forLabel('side=in')), { l2Advertisements }).later).toEqual([HELD])
  })
})
