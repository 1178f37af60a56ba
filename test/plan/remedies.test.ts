/** Each case causes a refusal of Service shop/web, does what the printed remedy says, and sees the real controller give the address. */
import type { Refusal } from '@clarion/core'
import { describe, expect, test } from '@jest/globals'
import { decideAll } from '../../packages/diagnosis/src/cluster/decide.ts'
import { decisionReason, lossReason } from '../../packages/diagnosis/src/reports/decision-part.ts'
import { established, type Manifest, NAMESPACE, namespace, openStage, pool, quota, reservation, service } from './stage.ts'

const [ONE, TWO, ELSEWHERE, SIX] = ['192.0.2.1', '192.0.2.2', '198.51.100.1', '2001:db8::1'] as const
const [IPS, POOL, RESERVATION] = ['metallb.io/loadBalancerIPs', 'metallb.io/address-pool', 'clarion.dev/reservation'] as const
const SHARED = { [IPS]: ONE, 'metallb.io/allow-shared-ip': 'key' }
const DUAL = { ipFamilyPolicy: 'RequireDualStack' }
const HTTPS = { ports: [{ port: 443 }] }
const local = (app: string) => ({ externalTrafficPolicy: 'Local', selector: { app } })

const web = (annotations = {}, spec = {}, labels = {}) => service('web', spec, { annotations, labels })
const holder = (annotations = {}, spec = {}) => service('holder', spec, { annotations })
const lan = (spec = {}, annotations = {}) => pool('lan', { addresses: [`${ONE}-${TWO}`], ...spec }, { annotations })
const kept = (spec = {}) => reservation('kept', { addresses: [ONE], ...spec })
const showing = (ip: string, manifest = web()) => ({ ...manifest, status: { loadBalancer: { ingress: [{ ip }] } } })

const givenByOther = (n: number) =>
  showing(`192.0.2.${n}`, service(`s${n}`, {}, { annotations: { 'metallb.io/ip-allocated-from-pool': 'lan' } }))

const SMALL = { addresses: [`${ONE}/32`] }
const STRICT = { 'clarion.dev/rest-released': '10m,strict' }
const TAGGED = { 'clarion.dev/netbox-tag': 'prod' }
const FOR_SHOP = { allow: [{ namespaces: ['shop'] }] }
const BINDS_WEB = { autoBind: [{ namespace: 'shop', name: 'web' }] }
const DMZ = pool('dmz', { addresses: [`${ELSEWHERE}/32`] })
const SIX_ONLY = pool('six', { addresses: [`${SIX}/128`] })
const DUAL_LAN = lan({ addresses: [`${ONE}/32`, '2001:db8::2/128'] })
const MOVED_LAN = lan({ addresses: ['203.0.113.8/29'] })
const RELEASED = holder({}, { type: 'ClusterIP' })
const ANOTHER_ADDRESS = { 'request another address': [web({ [IPS]: TWO })] }
const NOTHING = { 'nothing to do': [] }
const ONE_OF_EACH = { 'exactly one address for each': [web({ [IPS]: ONE })] }

const SHARERS = Array.from({ length: 1_000 }, (_, i) => ({
  namespace: 'shop',
  name: `s${i}`,
  uid: `s${i}`,
  ports: [{ protocol: 'TCP', port: 1_000 + i }],
}))
/** The claim comes with its Services, because the controller would write it once for each of them. */
const FULLY_SHARED = {
  ...service('sharers'),
  kind: 'List',
  items: SHARERS.map(({ name, uid, ports }) => showing(ONE, service(name, { ports }, { uid, annotations: SHARED }))),
  claim: { address: ONE, pool: 'lan', sharing: { key: 'key', backend: '' }, holders: SHARERS },
}

const LACKS_NAMESPACE = true
const WITH_CLUSTER_IP = web({}, { clusterIP: '10.96.0.9' })

/** The manifests are applied one by one. Each way out has words of the remedy, and the manifests that follow them. */
type Case = readonly [cause: readonly Manifest[], waysOut: Readonly<Record<string, WayOut>>, lacksNamespace?: boolean]
type WayOut = readonly Manifest[] | ((remedy: string) => readonly Manifest[])

/** A text says why the refusal has no case. */
const CASES: Readonly<Record<Refusal['why'], readonly Case[] | string>> = {
  PoolsUnknown: [[[web(), lan({ addresses: ['nonsense'] })], { 'fix the faults': [lan()] }]],
  NoPools: [[[web()], { 'create an IPAddressPool and an advertisement in the namespace metallb-system': [lan()] }]],
  NotEnoughClusterIPs: [
    [
      [lan(), web({}, { ...DUAL, clusterIP: '10.96.0.9' })],
      { PreferDualStack: [web({}, { ipFamilyPolicy: 'PreferDualStack', clusterIP: '10.96.0.9' })], SingleStack: [web()] },
    ],
  ],
  RequestInvalid: [
    [[lan(), web({ [IPS]: `${ONE}/32` })], { 'write one address': [web({ [IPS]: ONE })] }],
    [[lan(), web({ [IPS]: ONE }, { loadBalancerIP: ONE })], { 'remove one of the two': [web({ [IPS]: ONE })] }],
    [
      [DUAL_LAN, web({}, { ...DUAL, loadBalancerIP: `${ONE},2001:db8::2` })],
      { [`use the annotation ${IPS}`]: [web({ [IPS]: `${ONE},2001:db8::2` }, DUAL)] },
    ],
  ],
  TooManyAddresses: [[[lan(), web({ [IPS]: `${ONE},${TWO},${SIX}` })], ONE_OF_EACH]],
  SameFamilyTwice: [[[lan(), web({ [IPS]: `${ONE},${TWO}` })], ONE_OF_EACH]],
  UnreadableAddresses: [[[lan(), showing('nonsense')], NOTHING]],
  FamilyMismatch: [
    [
      [DUAL_LAN, web({ [IPS]: ONE }, DUAL)],
      { 'one address of each': [web({ [IPS]: `${ONE},2001:db8::2` }, DUAL)], 'remove the request': [web({}, DUAL)] },
    ],
  ],
  FamiliesChanged: [[[DUAL_LAN, web(), web({}, DUAL)], NOTHING]],
  UnknownPool: [[[lan(), web({ [POOL]: 'dmz' })], { 'create the IPAddressPool dmz': [DMZ], [POOL]: [web({ [POOL]: 'lan' })] }]],
  PoolNotCompatible: [
    [
      [lan(), DMZ, web({ [POOL]: 'dmz', [IPS]: ONE })],
      {
        'request pool lan': [web({ [POOL]: 'lan', [IPS]: ONE })],
        'an address of pool dmz': [web({ [POOL]: 'dmz', [IPS]: ELSEWHERE })],
      },
    ],
  ],
  OutsideEveryPool: [
    [
      [lan(), web({ [IPS]: ELSEWHERE })],
      {
        'to an IPAddressPool': (remedy) => [lan({ addresses: [remedy.split(' ')[1]] })],
        'request an address': [web({ [IPS]: ONE })],
      },
    ],
    [
      [lan({ addresses: ['192.0.2.0/30'], avoidBuggyIPs: true }), web({ [IPS]: '192.0.2.0' })],
      { 'turn off its avoidBuggyIPs': [lan({ addresses: ['192.0.2.0/30'] })] },
    ],
  ],
  NotInOnePool: [
    [
      [DUAL_LAN, SIX_ONLY, web({ [IPS]: `${ONE},${SIX}` }, DUAL)],
      { 'of one pool': [web({ [IPS]: `${ONE},2001:db8::2` }, DUAL)] },
    ],
  ],
  AddressTaken: [
    [
      [lan(), holder({}, local('a')), web({ [IPS]: ONE })],
      {
        ...ANOTHER_ADDRESS,
        'give it and shop/holder': [holder(SHARED, local('a')), web(SHARED, { ...HTTPS, ...local('a') })],
      },
    ],
  ],
  SharingDiffers: [
    [[lan(), holder(), web(SHARED)], { ...ANOTHER_ADDRESS, 'give it and shop/holder': [holder(SHARED), web(SHARED, HTTPS)] }],
    [
      [lan(), holder(SHARED), web(SHARED, { ...HTTPS, ...local('a') })],
      {
        'give it the externalTrafficPolicy of shop/holder': [web(SHARED, HTTPS)],
      },
    ],
    [
      [lan(), holder(SHARED, local('a')), web(SHARED, { ...HTTPS, ...local('b') })],
      {
        ...ANOTHER_ADDRESS,
        'set externalTrafficPolicy: Cluster in it and in shop/holder. Their pods then no longer see the clients’ addresses': [
          holder(SHARED),
          web(SHARED, HTTPS),
        ],
        'select the same pods': [web(SHARED, { ...HTTPS, ...local('a') })],
      },
    ],
  ],
  PortInUse: [[[lan(), holder(SHARED), web(SHARED)], { ...ANOTHER_ADDRESS, 'another port than TCP/80': [web(SHARED, HTTPS)] }]],
  AddressResting: [
    [[lan({}, STRICT), holder(), RELEASED, web({ [IPS]: ONE })], { ...ANOTHER_ADDRESS, 'wait until its cool-down ends': [] }],
    [
      [lan(SMALL, STRICT), holder(), RELEASED, web()],
      { 'add addresses': [lan({}, STRICT)], 'remove ",strict"': [lan(SMALL, { 'clarion.dev/rest-released': '10m' })] },
    ],
  ],
  PoolExhausted: [
    [
      [lan(SMALL), holder(), DMZ, web({ [POOL]: 'lan' })],
      { 'add IPv4 addresses to pool lan': [lan()], 'another pool': [web({ [POOL]: 'dmz' })] },
    ],
  ],
  PoolsExhausted: [
    [[lan(SMALL), holder(), web()], { 'add IPv4 addresses': [lan()], 'release some': [RELEASED] }],
    [[lan({ autoAssign: false }), web()], { 'change spec.autoAssign': [lan()], 'create a pool': [DMZ] }],
    [
      [DUAL_LAN, holder(), web({}, DUAL)],
      { 'both families into one pool': [lan({ addresses: [`${ONE}-${TWO}`, `${SIX}/128`] })] },
    ],
  ],
  PoolLacksFamily: [
    [[lan(), SIX_ONLY, web({}, DUAL)], { 'both families into one pool': [DUAL_LAN] }],
    [[SIX_ONLY, web()], { 'add IPv4 addresses to a pool': [lan()] }],
    [
      [lan(), SIX_ONLY, web({ [POOL]: 'six' })],
      {
        'add IPv4 addresses to pool six': [pool('six', { addresses: [`${SIX}/128`, `${ELSEWHERE}/32`] })],
        'another pool': [web({ [POOL]: 'lan' })],
      },
    ],
  ],
  NotForNamespace: [
    [
      [lan({ serviceAllocation: { namespaces: ['lab'] } }), DMZ, web({ [IPS]: ONE })],
      { 'add the namespace': [lan({ serviceAllocation: { namespaces: ['lab', 'shop'] } })], 'request neither': [web()] },
    ],
  ],
  NotForService: [
    [
      [lan({ serviceAllocation: { serviceSelectors: [{ matchLabels: { a: 'b' } }] } }), DMZ, web({ [POOL]: 'lan' })],
      { 'give the Service the labels': [web({ [POOL]: 'lan' }, {}, { a: 'b' })], 'request neither': [web()] },
    ],
  ],
  AddressReserved: [[[lan(), kept(), web({ [IPS]: ONE })], { ...ANOTHER_ADDRESS, 'namespace to spec.allow': [kept(FOR_SHOP)] }]],
  AddressExcluded: [[[lan(), kept({ mode: 'Exclude' }), web({ [IPS]: ONE })], ANOTHER_ADDRESS]],
  ReservationUnknown: [[[lan(), web({ [RESERVATION]: 'kept' })], { 'create the AddressReservation kept': [kept(FOR_SHOP)] }]],
  ReservationDenied: [
    [
      [lan(), kept(), web({ [RESERVATION]: 'kept' })],
      { 'spec.allow': [kept(FOR_SHOP)], 'spec.autoBind': [kept({ autoBind: [{ namespace: 'shop', name: 'web' }] })] },
    ],
  ],
  ReservationExpired: [
    [
      [lan(), kept({ ...FOR_SHOP, expires: '2020-01-01T00:00:00Z' }), web({ [RESERVATION]: 'kept' })],
      { 'to a later time': [kept({ ...FOR_SHOP, expires: '2030-01-01T00:00:00Z' })] },
    ],
  ],
  ReservationExhausted: [
    [
      [
        lan(),
        reservation('kept', { ...FOR_SHOP, fromPool: { pool: 'lan', ipv4: 1 } }),
        holder({ [IPS]: ONE }),
        web({ [RESERVATION]: 'kept' }),
      ],
      { 'in place of spec.fromPool': [kept({ ...FOR_SHOP, addresses: [ONE, TWO] })], 'release one': [RELEASED] },
    ],
    [
      [lan(), kept(FOR_SHOP), holder({ [IPS]: ONE }), web({ [RESERVATION]: 'kept' })],
      { 'kept, or release one of its addresses, which shop/holder has': [RELEASED] },
    ],
    [[lan(), holder(), kept(BINDS_WEB), web()], { 'delete Service shop/holder': [RELEASED] }],
    [
      [DUAL_LAN, kept({ ...FOR_SHOP, addresses: ['2001:db8::2'] }), web({ [RESERVATION]: 'kept' })],
      { 'list IPv4 addresses of a pool': [kept(FOR_SHOP)] },
    ],
  ],
  RequestContradicts: [
    [
      [lan(), kept(FOR_SHOP), web({ [RESERVATION]: 'kept', [IPS]: TWO })],
      { [`request for ${TWO}`]: [web({ [RESERVATION]: 'kept' })], [RESERVATION]: [web({ [IPS]: TWO })] },
    ],
    [
      [lan(), DMZ, kept(FOR_SHOP), web({ [RESERVATION]: 'kept', [POOL]: 'dmz' })],
      { 'request for pool dmz': [web({ [RESERVATION]: 'kept' })] },
    ],
  ],
  QuotaExceeded: [
    [
      [lan(), quota('few', { ipv4: 1 }), holder(), web()],
      { 'release an address': [RELEASED], 'raise the quota': [quota('few', { ipv4: 2 })] },
    ],
  ],
  ReservationAwaitsPool: [
    [
      [lan(), kept({ ...BINDS_WEB, addresses: [ELSEWHERE] }), web()],
      { 'add its addresses to an IPAddressPool': [DMZ], 'correct AddressReservation kept': [kept(BINDS_WEB)] },
    ],
    [
      [lan(), reservation('kept', { ...BINDS_WEB, fromPool: { pool: 'dmz', ipv4: 1 } }), web()],
      { 'create the IPAddressPool dmz': [DMZ] },
    ],
  ],
  NetBoxAwaited: [
    ...[web(), web({ [IPS]: ONE }), web({ [POOL]: 'lan' })].map(
      (waiting): Case => [
        [lan({}, { ...TAGGED, 'clarion.dev/netbox-spare': '5' }), waiting],
        { 'annotate ipaddresspool lan clarion.dev/netbox-spare- clarion.dev/netbox-tag-': [lan()] },
      ],
    ),
    [[lan({}, TAGGED), web()], { 'request an address': [web({ [IPS]: ONE })] }],
  ],
  PoolChanged: [[[lan(), web(), DMZ, web({ [POOL]: 'dmz' })], NOTHING]],
  RequestChanged: [[[lan(), web(), web({ [IPS]: TWO })], NOTHING]],
  FactsIncomplete: [[[lan(), web(), pool('dmz', { addresses: 'none' }), web({ [IPS]: TWO })], { 'fix the objects': [DMZ] }]],
  PoolJustGone: [[[lan(), web(), MOVED_LAN], { 'undo the change': [lan()], 'to another pool': [pool('dmz', SMALL)], wait: [] }]],
  MassReleaseHeld: [
    [
      [lan({ addresses: ['192.0.2.8/29'] }), established(web()), MOVED_LAN],
      {
        'undo the change': [lan({ addresses: ['192.0.2.8/29'] })],
        '--overwrite': (remedy) => [
          namespace(NAMESPACE, {}, { annotations: { 'clarion.dev/confirm-release': /=(\w+)/.exec(remedy)?.[1] } }),
        ],
      },
    ],
  ],
  OtherAllocatorActive: [
    [[lan({ addresses: ['192.0.2.8/29'] }), ...[8, 9, 10].map(givenByOther), web()], { 'stop the other controller': [] }],
  ],
  ConfigurationUnread: 'this API server never fails: see test/outages/leader.test.ts',
  NoAddress: 'the allocator uses it for an empty status, and puts it into no decision',
  RestoreUnderWay: 'it needs a backup: see allocate/restore.test.ts',
  NoClusterIPs: [[[lan(), web({}, { clusterIP: '' })], { 'wait for its cluster IP': [WITH_CLUSTER_IP] }]],
  NamespaceUnknown: [
    [
      [lan({ serviceAllocation: { namespaceSelectors: [{ matchLabels: { a: 'b' } }] } }), WITH_CLUSTER_IP],
      { 'wait until the controller has read the namespace': [namespace('shop', {}, { labels: { a: 'b' } })] },
      LACKS_NAMESPACE,
    ],
  ],
  AddressReleasing: [[[lan(), holder(), web({ [IPS]: ONE }), RELEASED], { 'wait a moment': [] }]],
  ReservationChoosing: [
    [
      [
        lan(),
        web({ [RESERVATION]: 'kept', [IPS]: ONE }),
        reservation('kept', { ...FOR_SHOP, fromPool: { pool: 'lan', ipv4: 1 } }),
      ],
      { 'wait until its status lists': [] },
    ],
  ],
  TooManySharers: process.env.CLARION_LONG
    ? [[[lan(), FULLY_SHARED, web(SHARED)], ANOTHER_ADDRESS]]
    : 'its thousand Services need the long run',
}

/** Looks for this reason in `explain` and in the controller from the last manifest on. Some last only between two writes. */
async function causeRefusal(why: string, manifests: readonly Manifest[], lacksNamespace = false) {
  const around = { namespace: NAMESPACE, nodes: new Map() }
  let remedy: string | undefined
  let isWatching = false
  const explain = () => {
    if (!isWatching || remedy !== undefined) return
    const explained = decideAll(stage.facts, undefined, { now: stage.now() }).decisions
    remedy = [explained.get('shop/web'), stage.decisions().get('shop/web')]
      .map((one) => one && (decisionReason(one, around) ?? lossReason(one, around)))
      .find((reason) => reason?.why === why)?.remedy
  }
  const stage = openStage({ beforeWrite: explain })
  for (const manifest of manifests.slice(0, -1)) await stage.apply([manifest], 1_000)
  isWatching = true
  const applied = stage.apply(manifests.slice(-1), 1_000)
  if (lacksNamespace) stage.admin.delete('Namespace', 'shop')
  explain()
  await applied
  explain()
  isWatching = false
  return { stage, remedy: remedy ?? `no ${why}` }
}

for (const [why, cases] of Object.entries(CASES)) {
  if (typeof cases === 'string') continue
  const rows = cases.flatMap(([cause, waysOut, lacksNamespace]) =>
    Object.entries(waysOut).map(([words, way]) => [words, cause, way, lacksNamespace] as const),
  )
  describe(why, () => {
    test.each(rows)('%s', async (words, cause, way, lacksNamespace) => {
      const { stage, remedy } = await causeRefusal(why, cause, lacksNamespace)
      expect(remedy).toContain(words)
      await stage.apply(typeof way === 'function' ? way(remedy) : way, words.startsWith('wait') ? 700_000 : 90_000)
      expect(stage.decisions().get('shop/web')).toMatchObject({
        decision: 'Kept',
        ips: stage.facts.services.get('shop/web')?.ips,
      })
    })
  })
}
