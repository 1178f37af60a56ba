/** `plan` predicts which IP a new Service gets where the lowest free one would be wrong. */
import { expect, test } from '@jest/globals'
import { type Manifest, NAMESPACE, openStage, pool, reservation, service } from './stage.ts'

const lan = (range: string, spec = {}, annotations = {}) => pool('lan', { addresses: [range], ...spec }, { annotations })
const NODE: Manifest = {
  apiVersion: 'v1',
  kind: 'Node',
  metadata: { name: 'n1' },
  spec: {},
  status: { addresses: [{ type: 'InternalIP', address: '192.0.2.11' }] },
}
const ROUTER = {
  apiVersion: 'metallb.io/v1beta2',
  kind: 'BGPPeer',
  metadata: { name: 'tor', namespace: NAMESPACE },
  spec: { myASN: 64_512, peerASN: 64_500, peerAddress: '192.0.2.8' },
}
const SHARING = { 'metallb.io/allow-shared-ip': 'true' }
const OF_GUESTS = service('guest', { ports: [{ port: 443 }] }, { namespace: 'guests', annotations: SHARING })
const EIGHTIES = [0, 1, 2, 3].map((n) => reservation(`part-${n}`, { mode: 'Exclude', addresses: [`2001:db8:0:1:${n}::/80`] }))

interface Case {
  readonly cluster: readonly Manifest[]
  readonly deleted?: readonly Manifest[]
  readonly web?: Manifest
  /** An IP, or the reason why there is none. */
  readonly gets: string
}

const [OLD, WEB] = [service('old'), service('web')]
const CASES: Readonly<Record<string, Case>> = {
  'a pool with the BGP router': { cluster: [lan('192.0.2.8/30'), ROUTER], gets: '192.0.2.9' },
  'the subnet of the nodes': { cluster: [lan('192.0.2.0/24'), NODE], gets: '192.0.2.2' },
  'a full pool with a node': { cluster: [lan('192.0.2.10/31'), NODE, OLD], gets: 'PoolsExhausted' },
  'the IP of a deleted Service': { cluster: [lan('192.0.2.8/30'), OLD], deleted: [OLD], gets: '192.0.2.9' },
  'its own former IP': { cluster: [lan('192.0.2.8/30'), OLD, WEB], deleted: [OLD, WEB], gets: '192.0.2.9' },
  'a pool that has only an IP in cool-down': {
    cluster: [lan('192.0.2.8/32'), pool('other', { addresses: ['198.51.100.8/32'] }), OLD],
    deleted: [OLD],
    gets: '192.0.2.8',
  },
  'the sharing key of another team': {
    cluster: [lan('192.0.2.8/30'), OF_GUESTS],
    web: service('web', {}, { annotations: SHARING }),
    gets: '192.0.2.9',
  },
  'a reservation without its pool': {
    cluster: [lan('192.0.2.8/30'), reservation('vip', { addresses: ['203.0.113.8'], autoBindNamespaces: ['shop'] })],
    gets: 'ReservationAwaitsPool',
  },
  'a pool before its first sync': {
    cluster: [lan('192.0.2.8/30', {}, { 'clarion.dev/netbox-tag': 'prod' })],
    gets: 'NetBoxAwaited',
  },
  'four excluded /80s': {
    cluster: [lan('2001:db8:0:1::/64'), ...EIGHTIES],
    web: service('web', { ipFamilies: ['IPv6'] }),
    gets: '2001:db8:0:1:4::',
  },
}

test.each(Object.entries(CASES))('%s', async (_, { cluster, deleted = [], web = WEB, gets }) => {
  const stage = openStage()
  await stage.apply(cluster)
  await stage.remove(deleted)
  const [predicted] = stage.plan([web]).changes
  await stage.apply([web])
  const decision = stage.decisions().get('shop/web')
  const decided = decision?.decision === 'Refused' ? decision.refusal.why : stage.facts.services.get('shop/web')?.ips[0]
  expect({ predicted: predicted?.to[0] ?? predicted?.no?.why, decided }).toEqual({ predicted: gets, decided: gets })
})
