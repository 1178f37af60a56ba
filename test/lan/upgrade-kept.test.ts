/** The kept files of one release open in the other. The earlier release reads and writes with its own code. */
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import * as ourRules from '@clarion/core'
import {
  earlierRelease,
  RELEASE_WITHOUT_BGP,
  RELEASE_WITHOUT_GATEWAYS,
  RELEASED,
  whyNoRelease,
} from '@clarion/lab/cluster/release'
import { PEER, ROUTE } from '../../packages/bgp/src/testing/samples.ts'
import {
  advertisementObject,
  bgpObjects,
  gatewayObject,
  inRack,
  peerObject,
  poolObject,
} from '../../packages/core/src/config/testing/objects.ts'
import { ip } from '../../packages/inet/src/testing/addresses.ts'
import * as ourConfig from '../../packages/kinds/src/clarion/kept-configuration.ts'
import { textAt } from '../../packages/kinds/src/plain.ts'
import { packBgp, unpackBgp } from '../../packages/speaker/src/main/bgp/kept-bgp.ts'
import * as ourFacts from '../../packages/speaker/src/main/kept-facts.ts'

const skip = whyNoRelease(RELEASE_WITHOUT_BGP) ?? false
const importEarlier = (path: string, release = RELEASE_WITHOUT_BGP) =>
  import(join(earlierRelease(console.log, release).folder, 'packages', path))

test('the kept configuration opens after an upgrade, and without BGP after a roll-back', { skip }, async () => {
  const earlier: typeof ourConfig = await importEarlier('kube/src/kinds/kept-configuration.ts')
  const { spec } = poolObject('web', ['192.0.2.0/24', '2001:db8::/64'], { autoAssign: false })
  const objects: ourRules.ConfigObjects = {
    pools: [{ name: 'web', labels: new Map([['zone', 'a']]), spec }],
    l2Advertisements: [
      advertisementObject('r1', { ipAddressPools: ['web'], nodeSelectors: [inRack('r1')], interfaces: ['eth1'] }),
    ],
    bgp: bgpObjects({ peers: [peerObject('tor')] }),
  }
  const keptBy = (release: typeof ourConfig) => textAt(release.keptConfigObject(objects, 'x'), 'data', 'objects.json')
  const layer2 = { objects: { ...objects, bgp: undefined } }
  assert.equal(ourConfig.KEPT_CONFIG_NAME, earlier.KEPT_CONFIG_NAME)
  assert.deepEqual(ourConfig.readKeptConfig(keptBy(earlier)), layer2)
  assert.deepEqual(earlier.readKeptConfig(keptBy(ourConfig)), layer2)

  const last: typeof ourConfig = await importEarlier('kinds/src/clarion/kept-configuration.ts', RELEASED)
  assert.deepEqual(ourConfig.readKeptConfig(keptBy(last)), ourConfig.readKeptConfig(keptBy(ourConfig)))
  assert.deepEqual(last.readKeptConfig(keptBy(ourConfig)), last.readKeptConfig(keptBy(last)))
})

test('facts.json opens after an upgrade, and without BGP after a roll-back', { skip }, async (t) => {
  const earlier: typeof ourFacts = await importEarlier('speaker/src/main/kept-facts.ts')
  const folder = mkdtempSync(join(tmpdir(), 'clarion-facts-'))
  t.after(() => rmSync(folder, { recursive: true }))
  const [address, now] = [ip('192.0.2.40'), Date.now()]
  const nodes = { candidates: ['n1', 'n2'], lasting: ['n1'] }
  const layer2: ourFacts.KeptFacts = {
    entries: [{ address, service: 'shop/web', ...nodes, rankedBy: address, interfaces: ['eth1'], conflict: 'yield' }],
    clusterUid: 'uid',
    peers: ['192.0.2.12'],
  }
  await earlier.writeFacts(folder, 'n1', layer2, now)
  assert.deepEqual(await ourFacts.readFacts(folder, 'n1', now), { ...layer2, hasMetalLB: undefined, bgp: undefined })

  const routes = new Map([['203.0.113.1/32', [{ ...ROUTE, peer: 'tor' }]]])
  const tor = { ...PEER, name: 'tor', bfd: undefined, ebgpMultiHop: false }
  const bgp = packBgp({ peers: [tor], routes }, undefined)
  const entries = layer2.entries.map((entry) => ({ ...entry, preferred: ['n2'] }))
  await ourFacts.writeFacts(folder, 'n1', { ...layer2, entries, bgp }, now)
  assert.deepEqual(await earlier.readFacts(folder, 'n1', now), layer2)

  const last: typeof ourFacts = await importEarlier('speaker/src/main/kept-facts.ts', RELEASED)
  const ours = await ourFacts.readFacts(folder, 'n1', now)
  const theirs = await last.readFacts(folder, 'n1', now)
  assert.ok(theirs !== undefined && 'bgp' in theirs && theirs.bgp !== undefined)
  await last.writeFacts(folder, 'n1', theirs, now)
  assert.deepEqual(await ourFacts.readFacts(folder, 'n1', now), ours)

  const withGateway = packBgp({ peers: [tor, { ...tor, name: 'gateway', at: { gateway: 'ipv4' } }], routes }, undefined)
  await ourFacts.writeFacts(folder, 'n1', { ...layer2, entries, bgp: withGateway }, now)
  const withoutGateways: typeof ourFacts = await importEarlier('speaker/src/main/kept-facts.ts', RELEASE_WITHOUT_GATEWAYS)
  assert.deepEqual({ ...(await withoutGateways.readFacts(folder, 'n1', now)), hasMetalLB: undefined }, theirs)
  const reread = await ourFacts.readFacts(folder, 'n1', now)
  assert.deepEqual(await last.readFacts(folder, 'n1', now), reread)
  assert.ok(reread !== undefined && 'bgp' in reread && reread.bgp !== undefined)
  assert.deepEqual(
    unpackBgp(reread.bgp, undefined).peers.map(({ at }) => at),
    [tor.at, { gateway: 'ipv4' }],
  )
})

test('0.4 accepts a kept configuration with default gateways, and finds no address to dial', { skip }, async () => {
  const last: typeof ourConfig = await importEarlier('kube/src/kinds/kept-configuration.ts', RELEASE_WITHOUT_GATEWAYS)
  const { readConfig }: typeof ourRules = await importEarlier('core/src/index.ts', RELEASE_WITHOUT_GATEWAYS)
  const bgp = bgpObjects({ peers: [gatewayObject('a', 'ipv4'), gatewayObject('b', 'ipv6')] })
  const kept = ourConfig.keptConfigObject({ pools: [], l2Advertisements: [], bgp }, 'x')
  const [ours, theirs] = [ourConfig, last].map((release) => release.readKeptConfig(textAt(kept, 'data', 'objects.json')))
  assert.ok(ours !== undefined && 'objects' in ours && theirs !== undefined && 'objects' in theirs)
  const placesIn = (read: ourRules.ConfigRead) => 'config' in read && read.config.bgp?.peers.map(({ at }) => at)
  assert.deepEqual(placesIn(ourRules.readConfig(ours.objects)), [{ gateway: 'ipv4' }, { gateway: 'ipv6' }])
  assert.deepEqual(placesIn(readConfig(theirs.objects)), [{ interface: 'gateway-ipv4' }, { interface: 'gateway-ipv6' }])
})
