import assert from 'node:assert/strict'
import type { PlainObject } from '@clarion/kinds'
import { asSaved, type Saved, type SavedKind } from '@clarion/kube/backup'
import { expect, test } from '@jest/globals'
import { node } from '../../../../core/src/announce/testing/sample-facts.ts'
import { createWarningFilter } from './resolved-warnings.ts'
import { clusterOf } from './testing/cluster.ts'

function saved(apiVersion: string, kind: SavedKind, name: string, spec: PlainObject): Saved {
  const entry = asSaved(kind, { apiVersion, kind, metadata: { name }, spec })
  return entry === undefined || 'invalid' in entry ? assert.fail(JSON.stringify(entry)) : entry
}

const POOL = saved('metallb.io/v1beta1', 'IPAddressPool', 'rack', { addresses: ['192.0.2.0/28'] })
const PEER = saved('metallb.io/v1beta2', 'BGPPeer', 'tor', { myASN: 64_512, peerASN: 64_513, peerAddress: '198.51.100.1' })
const L2 = saved('metallb.io/v1beta1', 'L2Advertisement', 'lan', { ipAddressPools: ['rack', 'gone'] })
const BGP = saved('metallb.io/v1beta1', 'BGPAdvertisement', 'out', { peers: ['tor'] })
const VIP = saved('clarion.dev/v1alpha1', 'AddressReservation', 'vip', { mode: 'Static', addresses: ['192.0.2.5'] })

const NO_RACK = 'L2Advertisement/lan, spec.ipAddressPools[0]: there is no IPAddressPool "rack"'
const NO_GONE = 'L2Advertisement/lan, spec.ipAddressPools[1]: there is no IPAddressPool "gone"'
const NO_TOR = 'BGPAdvertisement/out, spec.peers[0]: there is no BGPPeer "tor"'
const OUTSIDE = 'AddressReservation/vip: 192.0.2.5: in no IPAddressPool yet'

test('a restore does not miss the objects that it creates', () => {
  const filter = createWarningFilter(clusterOf({}), [VIP, POOL, L2, PEER, BGP], 0)
  expect(filter(L2, [NO_RACK, NO_GONE, 'of another webhook'])).toEqual([NO_GONE, 'of another webhook'])
  expect(filter(BGP, [NO_TOR])).toEqual([])
  expect(filter(VIP, [OUTSIDE])).toEqual([])
})

test('nor does it if the webhook adds which nodes are affected', () => {
  const spec = { communities: ['edge'], nodeSelectors: [{ matchLabels: { rack: 'a' } }] }
  const ofRack = saved('metallb.io/v1beta1', 'BGPAdvertisement', 'rack', spec)
  const community = saved('metallb.io/v1beta1', 'Community', 'all', { communities: [{ name: 'edge', value: '64512:1' }] })
  const nodes = [node('n1', { labels: new Map([['rack', 'a']]) }), node('n2')]
  const cluster = { ...clusterOf({}), nodes: new Map(nodes.map((each) => [each.name, each])) }
  const bare = 'BGPAdvertisement/rack, spec.communities[0]: no Community defines "edge"'
  const warnings = [bare, `${bare} (this affects only n1)`]
  const foreign = `${bare} (says another webhook)`
  expect(createWarningFilter(cluster, [POOL, community, ofRack], 0)(ofRack, [...warnings, foreign])).toEqual([foreign])
  expect(createWarningFilter(cluster, [POOL, ofRack], 0)(ofRack, warnings)).toEqual(warnings)
})

test('it does miss those that it leaves out', () => {
  const filter = createWarningFilter(clusterOf({}), [VIP, L2, BGP], 0)
  expect([filter(L2, [NO_RACK]), filter(BGP, [NO_TOR]), filter(VIP, [OUTSIDE])]).toEqual([[NO_RACK], [NO_TOR], [OUTSIDE]])
})
