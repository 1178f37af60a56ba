import { describe, expect, test } from '@jest/globals'
import {
  endpointsYaml,
  nodeYaml,
  poolYaml,
  serviceYaml,
  testCluster,
} from '../../../../../diagnosis/src/cluster/testing/test-cluster.ts'
import { compareClusters } from '../compare.ts'
import { overlay } from '../overlay.ts'
import { applyPasswords } from './passwords.ts'
import { renderBgpChanges } from './render-bgp.ts'
import type { Passwords } from './side.ts'

const object = (kind: string, name: string, spec: object) =>
  `---\n${JSON.stringify({ apiVersion: `metallb.io/${kind === 'BGPPeer' ? 'v1beta2' : 'v1beta1'}`, kind, metadata: { name, namespace: 'metallb-system' }, spec })}\n`
const peer = (name: string, last: number, spec: object = {}) =>
  object('BGPPeer', name, { myASN: 64_512, peerASN: 64_500, peerAddress: `192.0.2.${last}`, ...spec })
const advertisement = (spec: object = {}) => object('BGPAdvertisement', 'all', spec)
const WITH_SECRET = { passwordSecret: { name: 'tor' } }
const REST = poolYaml('rack', '203.0.113.0/28') + nodeYaml('n1') + nodeYaml('n2') + advertisement()
const WEB = serviceYaml('web', { ip: '203.0.113.1' }) + endpointsYaml('web', 'n1', 'n2')
const LIVE = REST + WEB + peer('a', 1) + peer('b', 2)
const OPTIONS = {
  cluster: 'the cluster',
  namespace: 'other',
  folder: 'f',
  lbClass: undefined,
  ignoreExcludeLB: false,
  unread: new Map(),
}

async function planned(
  edit: string,
  { live = LIVE, before = new Map() as Passwords, written = new Map() as Passwords, objects = [] as object[] } = {},
) {
  const [cluster, manifests] = await Promise.all([testCluster(live), testCluster(edit)])
  const passwords = applyPasswords(before, written, objects)
  const report = compareClusters(cluster.facts, overlay(cluster.facts, manifests.facts, false), { ...OPTIONS, passwords })
  return { ...report, text: report.bgp === undefined ? '' : renderBgpChanges(report.bgp) }
}

describe('the plan of an edit', () => {
  test('that changes nothing for BGP says nothing about it', async () => {
    expect(await planned(LIVE)).toMatchObject({ text: '', warnings: [], unchecked: [] })
  })

  test('names the sessions that restart, and the router that must follow', async () => {
    const { text, unchecked } = await planned(peer('a', 1, { myASN: 64_513 }))
    expect(text).toMatch(
      /^BGPPeer a: the session of n1.* n2 restarts for a new myASN\. The router drops its routes meanwhile\.\n/,
    )
    expect(text).toMatch(/\nBGPPeer a: .*its settings of the sessions must change.*clarion peers a --router-config frr\n$/)
    expect(unchecked).toEqual(['whether the new sessions of BGPPeer a come up'])
  })

  test('names the Services that lose a router, and warns of its idle peer', async () => {
    const { text, warnings } = await planned(advertisement({ peers: ['a'] }))
    expect(text).toBe('BGPPeer b: the router loses 1 Service: shop/web.\n')
    expect(warnings).toEqual([expect.stringMatching(/^no BGPAdvertisement gives BGPPeer b a route/)])
  })

  test('names each router whose filter lacks a new range, but none for a narrower one', async () => {
    const wider = await planned(poolYaml('more', '198.51.100.0/28'))
    expect(wider.bgp?.routers).toMatchObject(['a', 'b'].map((name) => ({ peers: [name], ranges: ['198.51.100.0/28'] })))
    expect((await planned(poolYaml('rack', '203.0.113.0/29'))).text).toBe('')
  })

  test('names the node that a router must accept', async () => {
    expect((await planned(peer('c', 3))).text).toMatch(/session of n1.* n2 starts\.\n.*it must accept sessions from n1/)
  })
})

describe('the Secret of a peer', () => {
  const live = REST + WEB + peer('a', 1, WITH_SECRET)
  const secret = (read: object) => new Map([['tor', read]]) as Passwords
  const OLD = secret({ password: 'old' })

  test.each([
    [new Map(), 'does not exist'],
    [secret({ fault: 'SecretInvalid', lacks: 'type' }), 'is not of the type kubernetes.io/basic-auth'],
    [secret({ fault: 'SecretInvalid', lacks: 'password' }), 'has no key password'],
  ])('is named if it is unusable: %#', async (before, fault) => {
    const { warnings } = await planned(peer('a', 1, WITH_SECRET), { before })
    expect(warnings).toEqual([`BGPPeer/a: its Secret tor ${fault}, so a new speaker gets no session`])
  })

  test('may come with the edit', async () => {
    expect((await planned(peer('a', 1, WITH_SECRET), { written: OLD })).warnings).toEqual([])
  })

  test('restarts the sessions if its password changes, which the plan does not show', async () => {
    const report = await planned('', { live, before: OLD, written: secret({ password: 'sesame' }) })
    expect(report.bgp?.sessions).toMatchObject([{ change: 'Restarts', fields: ['password'] }])
    expect(JSON.stringify(report)).not.toContain('sesame')
  })

  test.each([
    [{ kind: 'SealedSecret', metadata: { name: 'tor' } }, new Map()],
    [{ kind: 'ExternalSecret', metadata: { name: 'other' }, spec: { target: { name: 'tor' } } }, new Map()],
    [{ kind: 'Secret', metadata: { name: 'tor' }, sops: {} }, secret({ password: 'ENC[…]' })],
    [{ kind: 'Secret', metadata: { name: 'tor' }, sops: {} }, secret({ fault: 'SecretInvalid', lacks: 'type' })],
  ])('is not checked if Git has it encrypted, whether it exists already or not: %#', async (object, written) => {
    for (const before of [new Map(), OLD]) {
      const report = await planned('', { live, before, written, objects: [object] })
      expect(report).toMatchObject({ text: '', warnings: [], unchecked: [expect.stringContaining('Secret tor')] })
    }
  })

  test('counts as unchanged, and as not checked, if it may not be read', async () => {
    const report = await planned('', { live, before: secret({ fault: 'SecretNotRead' }), written: OLD })
    expect(report).toMatchObject({
      text: '',
      warnings: [],
      unchecked: [expect.stringContaining('Secret tor, which was not read')],
    })
  })
})
