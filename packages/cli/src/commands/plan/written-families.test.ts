import { describe, expect, test } from '@jest/globals'
import { advertisementYaml, poolYaml, serviceYaml, testCluster } from '../../../../diagnosis/src/cluster/testing/test-cluster.ts'
import { compareClusters } from './compare.ts'
import { overlay } from './overlay.ts'
import { refusesFamilies, type WrittenFamilies, writtenFamilies } from './written-families.ts'

const POOLS = poolYaml('lan', '192.0.2.128/30') + poolYaml('six', '2001:db8::/126')
const BOTH = poolYaml('lan', "192.0.2.128/30', '2001:db8::/126")
const OPTIONS = {
  cluster: 'the cluster',
  namespace: 'other',
  folder: 'f',
  lbClass: undefined,
  ignoreExcludeLB: false,
  unread: new Map(),
}
const web = (spec: string, ip = '') => serviceYaml('web', { spec, ip })
const says = (policy: WrittenFamilies['policy'], ...families: WrittenFamilies['families']) =>
  new Map([['shop/web', { policy, families }]])

/** The result for shop/web, with these families in its manifest. */
async function planned(live: string, written: ReadonlyMap<string, WrittenFamilies>, folder = web('')) {
  const [cluster, manifests] = await Promise.all([testCluster(live), testCluster(folder)])
  const after = overlay(cluster.facts, manifests.facts, false, written)
  return compareClusters(cluster.facts, after, OPTIONS).changes
}

describe('IP families of a manifest', () => {
  test('are read only from Services', () => {
    const object = (spec: object, more: object = {}) => ({
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name: 'web' },
      spec,
      ...more,
    })
    const dual = object(
      { ipFamilyPolicy: 'RequireDualStack', ipFamilies: ['IPv6', 'IPv4'] },
      { metadata: { name: 'a', namespace: 'shop' } },
    )
    expect(writtenFamilies([object({}), dual, object({}, { kind: 'Pod' }), 'text', null])).toEqual(
      new Map([
        ['default/web', { policy: undefined, families: [] }],
        ['shop/a', { policy: 'RequireDualStack', families: ['ipv6', 'ipv4'] }],
      ]),
    )
  })

  test('are missing: they stay as in the cluster', async () => {
    const six = POOLS + advertisementYaml('all') + web(', ipFamilies: [IPv6]', '2001:db8::1')
    expect(await planned(six, says(undefined))).toEqual([])
    expect(await planned(six, new Map())).toEqual([])
  })

  test('add a second one', async () => {
    const live = BOTH + advertisementYaml('all') + web('', '192.0.2.128')
    const given = { change: 'Given', from: ['192.0.2.128'], to: ['192.0.2.128', '2001:db8::'], problem: null }
    expect(await planned(live, says('RequireDualStack'))).toMatchObject([given])
    expect(await planned(live, says('PreferDualStack', 'ipv4', 'ipv6'))).toMatchObject([given])
  })

  test('PreferDualStack gives one family if the cluster has only one', async () => {
    const live = BOTH + advertisementYaml('all') + web('', '192.0.2.128')
    expect(await planned(live, says('PreferDualStack'))).toEqual([])
    const beside = serviceYaml('other', { spec: ', ipFamilyPolicy: RequireDualStack', ip: '192.0.2.130' })
    expect(await planned(live + beside, says('PreferDualStack'))).toMatchObject([
      { service: 'shop/other' },
      { service: 'shop/web', change: 'Given' },
    ])
  })

  test('remove the second one, as its owner wishes', async () => {
    const live =
      BOTH +
      advertisementYaml('all') +
      web(', ipFamilyPolicy: PreferDualStack', '192.0.2.128').replace(
        '{ip: 192.0.2.128}',
        "{ip: 192.0.2.128}, {ip: '2001:db8::'}",
      )
    expect(await planned(live, says(undefined))).toEqual([])
    expect(await planned(live, says('SingleStack'))).toMatchObject([{ change: 'Moved', to: ['192.0.2.128'], problem: null }])
  })

  test('have another first one: the API server refuses it, and nothing changes', async () => {
    const live = POOLS + advertisementYaml('all') + web('', '192.0.2.128')
    expect(await planned(live, says(undefined, 'ipv6'), web(', ipFamilies: [IPv6]'))).toEqual([])
    const there = { familyPolicy: 'SingleStack', primaryFamily: 'ipv4', clusterFamilies: ['ipv4'] } as const
    expect(refusesFamilies(there, { policy: undefined, families: ['ipv6'] })).toBe(true)
    expect(refusesFamilies(there, { policy: undefined, families: ['ipv4'] })).toBe(false)
    expect(refusesFamilies({ ...there, clusterFamilies: [] }, { policy: undefined, families: ['ipv6'] })).toBe(false)
  })
})
