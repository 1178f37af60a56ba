import type { Configuration, ServiceView } from '@clarion/core'
import { expect, test } from '@jest/globals'
import { decideCluster } from '../cluster/decide.ts'
import {
  advertisementYaml,
  endpointsYaml,
  nodeYaml,
  poolYaml,
  SETTINGS,
  serviceYaml,
  testCluster,
} from '../cluster/testing/test-cluster.ts'
import { assumeBackends } from '../prediction/read-backends.ts'
import { describeSite } from '../prediction/site.ts'
import { compareNodes } from './compare-nodes.ts'

const NODES = ['n1', 'n2', 'n3']
const BY_BGP = `---
{apiVersion: metallb.io/v1beta1, kind: BGPAdvertisement, metadata: {name: all, namespace: metallb-system}}
---
{apiVersion: metallb.io/v1beta2, kind: BGPPeer, metadata: {name: tor, namespace: metallb-system},
  spec: {myASN: 64512, peerASN: 64513, peerAddress: 192.0.2.1}}
`

/** `ends` has a sign for the node port of the owner, of its successor, and of the third node. */
async function compare(
  ends: string,
  { flags = {}, ignoreExcludeLB = false, unschedulable = false, advertised = advertisementYaml('all'), spec = '' },
): Promise<string> {
  const programs = NODES.map((node) => ({
    node,
    role: 'speaker',
    isClarion: true,
    flags: new Map<string, string>(Object.entries(flags)),
    env: new Map(),
  }))
  const web = serviceYaml('web', { ip: '192.0.2.128', spec }) + endpointsYaml('web', ...NODES)
  const manifests = poolYaml('lan', '192.0.2.128/30') + advertised + NODES.map((name) => nodeYaml(name)).join('') + web
  const cluster = await testCluster(manifests, {
    installation: { programs } as never,
    settings: { ...SETTINGS, ignoreExcludeLB },
  })
  for (const node of cluster.facts.nodes.values()) Object.assign(node, { unschedulable })
  const session = { peer: 'tor', established: true, reason: 'Established', families: ['ipv4'], detail: '' }
  Object.assign(cluster.facts, { sessions: new Map(NODES.map((node) => [node, [session]])) })
  const site = describeSite(cluster, decideCluster(cluster).config as Configuration, assumeBackends(cluster.facts))
  const asked: string[] = []
  const found = await compareNodes(site, cluster.facts.services.get('shop/web') as ServiceView, async (node) => {
    const works = ends[asked.push(node) - 1] === '+'
    return { result: works ? 'accepted' : 'timed out', tried: 1, accepted: Number(works) }
  })
  return found === undefined ? 'alike' : (found.firstAid?.replaceAll(asked[0] ?? '', 'OWNER') ?? 'no aid')
}

const MOVES = { 'move-on-cordon': 'true' }

test.each<[string, Parameters<typeof compare>[1], RegExp]>([
  ['-++', { flags: MOVES }, /kubectl cordon OWNER.*connections break.*only pods run on OWNER/],
  ['-++', {}, /kubectl label node OWNER .*connections break/],
  ['-++', { flags: { ...MOVES, 'fast-failure-detection': 'false' } }, /kubectl label/],
  ['-++', { flags: MOVES, unschedulable: true }, /kubectl label/],
  ['-++', { ignoreExcludeLB: true }, /leave OWNER out of the nodeSelectors/],
  ['--+', {}, /^no aid/],
  ['---', {}, /^alike/],
  ['+-+', {}, /^alike/],
])('node ports %s with %j', async (ends, setting, expected) => expect(await compare(ends, setting)).toMatch(expected))

test.each([
  ['Cluster', 'kubectl cordon'],
  ['Local', 'kubectl label'],
])('with BGP and the policy %s, the first aid is %s', async (policy, aid) =>
  expect(await compare('-++', { advertised: BY_BGP, spec: `, externalTrafficPolicy: ${policy}` })).toContain(aid),
)
