import { describe, expect, test } from '@jest/globals'
import {
  poolYaml,
  reservationYaml,
  resting,
  serviceYaml,
  testCluster,
} from '../../../diagnosis/src/cluster/testing/test-cluster.ts'
import { surveyPools } from '../../../diagnosis/src/reports/survey-pools.ts'
import { PLAIN } from '../output/paint.ts'
import { poolReports, renderPools } from './pools.ts'

const reports = async (manifests: string, ...names: readonly string[]) => {
  const connection = await testCluster(manifests)
  return poolReports(surveyPools(connection, names))
}
const POOLS =
  poolYaml('lan', '192.0.2.128/30') +
  poolYaml('six', '2001:db8::/64', ', autoAssign: false') +
  poolYaml('tiny', '198.51.100.1/32')
const SERVICES =
  serviceYaml('web', { ip: '192.0.2.130' }) +
  serviceYaml('shop', { ip: '192.0.2.129' }) +
  serviceYaml('one', { ip: '198.51.100.1' })

describe('pools', () => {
  test('are counted and drawn', async () => {
    expect(renderPools(await reports(POOLS + SERVICES), false, 'metallb-system', PLAIN)).toBe(`\
POOL   FAMILY   SIZE     USED   RELEASING   COOL-DOWN   RESERVED   FREE     FULL              AUTO   FOR
lan    ipv4     4        2      0           0           0          2        #####..... 50%    yes    all
six    ipv6     >10^12   0      0           0           0          >10^12   .......... 0%     no     all
tiny   ipv4     1        1      0           0           0          0        ########## 100%   yes    all
`)
  })

  test('wide: a team’s pool with its range as it was typed, and full although half of it is only reserved', async () => {
    const gold = poolYaml('gold', '192.0.2.129-192.0.2.132', ', serviceAllocation: {namespaces: [shop, finance]}')
    const printers = reservationYaml('printers', 'mode: Exclude, addresses: [192.0.2.131-192.0.2.140]')
    const found = await reports(gold + poolYaml('tiny', '198.51.100.1/32') + printers + SERVICES, 'gold')
    expect(renderPools(found, true, 'metallb-system', PLAIN)).toBe(`\
POOL   FAMILY   SIZE   USED   RELEASING   COOL-DOWN   RESERVED   FREE   FULL              AUTO   FOR             ADDRESSES
gold   ipv4     4      2      0           0           2          0      #####===== 100%   yes    shop, finance   192.0.2.129-192.0.2.132

ADDRESS                   COUNT   POOL   STATE      SERVICE     NOTE
192.0.2.129               1       gold   used       shop/shop
192.0.2.130               1       gold   used       shop/web
192.0.2.131-192.0.2.132   2       gold   excluded   -           reservation printers
`)
    expect(found.pools[0]?.holders[0]).toEqual({ address: '192.0.2.129', services: ['shop/shop'], state: 'Shown' })
  })

  test.each([
    ['24h', 7, '##~....... 12%'],
    ['24h,strict', 6, '##~....... 25%'],
  ])('resting addresses (%s) are a part of their own, free as far as other Services can get them', async (rests, free, bar) => {
    const annotations = `annotations: {clarion.dev/rest-released: '${rests}'}, `
    const lan = poolYaml('lan', '192.0.2.128/29').replace('metadata: {', `metadata: {${annotations}`)
    const connection = await testCluster(lan + serviceYaml('web', { ip: '192.0.2.130' }), {}, [], resting(129, 'shop'))
    const found = poolReports(surveyPools(connection))
    expect(found.pools[0]?.families[0]).toMatchObject({ size: 8, used: 1, resting: 1, free })
    const text = renderPools(found, true, 'metallb-system', PLAIN)
    expect(text).toContain(bar)
    expect(text).toMatch(/192.0.2.129 +1 +lan +cool-down +shop\/shop +until 2026-05-02T10:00:00Z/)
  })

  test('that are missing or unreadable give one sentence', async () => {
    await expect(reports(POOLS, 'none')).rejects.toThrow('There is no IPAddressPool "none".')
    await expect(reports(POOLS, 'lam')).rejects.toThrow('There is no IPAddressPool "lam": did you mean lan?')
    await expect(reports(poolYaml('lan', 'here'))).rejects.toThrow(
      'The configuration has faults, so its pools cannot be counted: IPAddressPool/lan',
    )
    expect(renderPools(await reports(''), false, 'metallb-system', PLAIN)).toBe(
      'There are no address pools in the namespace metallb-system.\n',
    )
  })

  test('of another namespace are named, because they are missing in the table', async () => {
    const elsewhere = poolYaml('lan', '192.0.2.128/30').replace('namespace: metallb-system', 'namespace: default')
    expect(renderPools(await reports(elsewhere), false, 'metallb-system', PLAIN)).toMatch(
      /^There are no address pools in .*\n\n.*IPAddressPool default\/lan: resource must be created in metallb-system namespace\n$/,
    )
  })
})
