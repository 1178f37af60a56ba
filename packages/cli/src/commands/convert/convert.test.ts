/** Objects of our own, written after the public documentation of OpenELB and PureLB. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { objectsOf, readSources } from '@clarion/folder'
import { describe, expect, test } from '@jest/globals'
import { convert, renderConversion } from './convert.ts'

const converted = async (text: string) => {
  const folder = mkdtempSync(join(tmpdir(), 'clarion-convert-'))
  try {
    writeFileSync(join(folder, 'theirs.yaml'), text)
    const [whole, single] = [await readSources([folder]), await readSources([join(folder, 'theirs.yaml')])].map(objectsOf)
    expect(single).toEqual(whole)
    return convert(whole ?? { objects: [], unread: [] }, 'metallb-system')
  } finally {
    rmSync(folder, { recursive: true })
  }
}
const eip = (spec: string, name = 'web', annotations = '') =>
  `---\n{apiVersion: network.kubesphere.io/v1alpha2, kind: Eip, metadata: {name: ${name}, annotations: {${annotations}}}, spec: {${spec}}}\n`
const group = (spec: string, name = 'default') =>
  `---\n{apiVersion: purelb.io/v1, kind: ServiceGroup, metadata: {name: ${name}, namespace: purelb}, spec: {${spec}}}\n`
const L2 = 'protocol: layer2, interface: eth0'
const IS_DEFAULT = "eip.openelb.kubesphere.io/is-default-eip: 'true'"

const allocations = ({ objects }: Awaited<ReturnType<typeof converted>>) =>
  objects.filter(({ kind }) => kind === 'IPAddressPool').map(({ spec }) => [spec.autoAssign ?? true, spec.serviceAllocation])

describe('Eip', () => {
  test('with layer 2 becomes a pool and an advertisement on its interface; the default one assigns automatically', async () => {
    const text = eip(`address: 192.0.2.10-192.0.2.20, ${L2}`, 'web', IS_DEFAULT) + eip(`address: 192.0.2.64, ${L2}`, 'one')
    expect(renderConversion(await converted(text))).toBe(`\
---
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata:
  name: web
  namespace: metallb-system
spec:
  addresses:
    - 192.0.2.10-192.0.2.20
---
apiVersion: metallb.io/v1beta1
kind: L2Advertisement
metadata:
  name: web
  namespace: metallb-system
spec:
  ipAddressPools:
    - web
  interfaces:
    - eth0
---
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata:
  name: one
  namespace: metallb-system
spec:
  addresses:
    - 192.0.2.64/32
  autoAssign: false
---
apiVersion: metallb.io/v1beta1
kind: L2Advertisement
metadata:
  name: one
  namespace: metallb-system
spec:
  ipAddressPools:
    - one
  interfaces:
    - eth0
`)
  })
  test('as kubectl lists it, with a status', async () => {
    const item = `{apiVersion: network.kubesphere.io/v1alpha2, kind: Eip, metadata: {name: web, uid: u}, spec: {address: 192.0.2.0/28, ${L2}}, status: {usage: 1, v4: true}}`
    const { objects, refusals } = await converted(`{apiVersion: v1, kind: List, items: [${item}]}`)
    expect([objects.map(({ kind }) => kind), refusals]).toEqual([['IPAddressPool', 'L2Advertisement'], []])
  })
  test.each([
    ['VipMode', 'protocol: vip', undefined],
    ['InterfaceByReach', "protocol: layer2, interface: 'can_reach:192.0.2.1'", undefined],
    ['PoolDisabled', 'protocol: layer2, disable: true', false],
    ['KnownIPs', 'protocol: layer2, usingKnownIPs: true', undefined],
    ['FieldUnknown', 'protocol: layer2, later: 1', false],
  ])('%s leaves a pool: %s', async (why, spec, autoAssign) => {
    const { objects, refusals } = await converted(eip(`address: 192.0.2.0/24, ${spec}`, 'web', IS_DEFAULT))
    expect(refusals).toMatchObject([{ object: 'Eip/web', why }])
    expect(objects.map(({ kind, spec }) => [kind, spec])).toEqual([
      ['IPAddressPool', { addresses: ['192.0.2.0/24'], autoAssign }],
      ['L2Advertisement', { ipAddressPools: ['web'] }],
    ])
  })
  test('without an address is unreadable', async () => {
    expect(await converted(eip(L2))).toMatchObject({ objects: [], refusals: [{ why: 'Unreadable' }] })
  })
  test('keeps its namespaces and its rank, unless it serves every namespace', async () => {
    const conversion = await converted(
      eip(`address: 192.0.2.1, ${L2}, namespaces: [shop]`, 'first') +
        eip(`address: 192.0.2.2, ${L2}, namespaceSelector: {team: a}, priority: 1`, 'second') +
        eip(`address: 192.0.2.3, ${L2}, namespaces: [shop], priority: 9`, 'all', IS_DEFAULT) +
        eip(`address: 192.0.2.4, ${L2}, priority: 5`, 'named'),
    )
    expect(allocations(conversion)).toEqual([
      [true, { priority: 1, namespaces: ['shop'] }],
      [true, { priority: 2, namespaceSelectors: [{ matchLabels: { team: 'a' } }] }],
      [true, undefined],
      [false, undefined],
    ])
    expect(conversion.refusals).toEqual([])
    expect(conversion.notes.join('\n')).toMatch(
      /first now refuses.*\n.*second now.*\n.*out: priority, namespaces\n.*out: priority$/,
    )
  })
})

describe('ServiceGroup', () => {
  test('with every form of addresses', async () => {
    const pools = (field: string, pool: string) => `${field}: [{pool: ${pool}, subnet: 192.0.2.0/24, aggregation: default}]`
    const text =
      group("local: {pool: 192.0.2.10-192.0.2.19, subnet: 192.0.2.0/24, aggregation: ''}") +
      group("local: {v4pool: {pool: 192.0.2.32/28}, v6pool: {pool: '2001:db8::/120', aggregation: default}}", 'both') +
      group(`local: {${pools('v4pools', '192.0.2.64/28')}, ${pools('v6pools', "'2001:db8::1:0/120'")}}`, 'lists')
    const { objects, refusals } = await converted(text)
    expect(refusals).toEqual([])
    expect(objects.filter(({ kind }) => kind === 'IPAddressPool').map(({ metadata, spec }) => [metadata.name, spec])).toEqual([
      ['default', { addresses: ['192.0.2.10-192.0.2.19'] }],
      ['both', { addresses: ['192.0.2.32/28', '2001:db8::/120'], autoAssign: false }],
      ['lists', { addresses: ['192.0.2.64/28', '2001:db8::1:0/120'], autoAssign: false }],
    ])
  })
  test('keeps its namespaces, and assigns automatically where PureLB does', async () => {
    const specs = {
      default: 'namespaces: [lab]',
      only: 'namespaces: [blog]',
      marked: 'namespaces: [shop], namespaceDefault: true',
      other: 'namespaces: [shop]',
      mixed: 'namespaces: [edge, shop]',
      newer: 'namespaces: [mail], later: {}',
    }
    const groups = Object.entries(specs).map(([name, spec], i) =>
      group(`local: {pool: 192.0.2.${i}/32, multiPool: true}, ${spec}`, name),
    )
    expect(allocations(await converted(groups.join('')))).toEqual([
      [true, undefined],
      [true, { namespaces: ['blog'] }],
      [true, { namespaces: ['shop'] }],
      [false, { namespaces: ['shop'] }],
      [false, { namespaces: ['edge', 'shop'] }],
      [false, { namespaces: ['mail'] }],
    ])
    const enforced = group('local: {v4pools: [{pool: 192.0.2.0/28, later: 1}]}, namespaces: [lab], enforceNamespaces: true')
    expect(allocations(await converted(enforced))).toEqual([[false, { namespaces: ['lab'] }]])
  })
  test.each([
    ['ExternalIpam', 'netbox: {url: http://netbox.example, tenant: t, aggregation: default}'],
    ['ExternalIpam', 'external: {provider: ipam}'],
    ['NoAddresses', ''],
    ['NoAddresses', 'local: {}'],
  ])('%s: %s', async (why, spec) => {
    expect(await converted(group(spec))).toMatchObject({ objects: [], refusals: [{ object: 'ServiceGroup/default', why }] })
  })
})

const pools = ({ objects }: Awaited<ReturnType<typeof converted>>) =>
  objects.filter(({ kind }) => kind === 'IPAddressPool').map(({ metadata, spec }) => [metadata.name, spec])

describe('MetalLB before IPAddressPool', () => {
  const old = (more: string) => `
apiVersion: v1
kind: ConfigMap
metadata: {name: config, namespace: metallb-system}
data:
  config: |
    address-pools:
    - {name: default, protocol: layer2, addresses: [192.0.2.140/30, 192.0.2.150-192.0.2.160]}
    - {name: quiet, protocol: layer2, addresses: [198.51.100.0/24], auto-assign: false, avoid-buggy-ips: true}
    ${more}
`
  test('the ConfigMap has all pools in one text', async () => {
    const conversion = await converted(old(''))
    expect(conversion.refusals).toEqual([])
    expect(pools(conversion)).toEqual([
      ['default', { addresses: ['192.0.2.140/30', '192.0.2.150-192.0.2.160'] }],
      ['quiet', { addresses: ['198.51.100.0/24'], autoAssign: false, avoidBuggyIPs: true }],
    ])
  })
  test.each([
    ['Unreadable', '- {name: far, protocol: ospf, addresses: [203.0.113.0/24]}'],
    ['FieldUnknown', '- {name: far, protocol: layer2, addresses: [203.0.113.0/24], later: 1}'],
    ['Unreadable', '- {name: far'],
  ])('%s: %s', async (why, more) => {
    expect((await converted(old(more))).refusals).toMatchObject([{ object: 'ConfigMap/config', why }])
  })
  test('an unknown field costs no pool', async () => {
    const more = '- {name: far, protocol: layer2, addresses: [203.0.113.0/24], later: 1}\n    bfd-profiles: [{name: a, later: 1}]'
    expect(pools(await converted(old(more))).map(([name]) => name)).toEqual(['default', 'quiet', 'far'])
  })
  test('an AddressPool is one pool', async () => {
    const pool = (spec: string) =>
      `---\n{apiVersion: metallb.io/v1beta1, kind: AddressPool, metadata: {name: lan}, spec: {${spec}}}\n`
    const conversion = await converted(pool('protocol: layer2, addresses: [192.0.2.0/28], autoAssign: false'))
    expect(pools(conversion)).toEqual([['lan', { addresses: ['192.0.2.0/28'], autoAssign: false }]])
    expect((await converted(pool('protocol: bgp, addresses: [192.0.2.0/28]'))).objects[1]?.kind).toBe('BGPAdvertisement')
  })
})

describe('CiliumLoadBalancerIPPool', () => {
  const pool = (spec: string, version = 'v2') =>
    `---\n{apiVersion: cilium.io/${version}, kind: CiliumLoadBalancerIPPool, metadata: {name: blue}, spec: {${spec}}}\n`
  test.each([
    [
      'blocks: [{cidr: 192.0.2.0/28}, {start: 192.0.2.20, stop: 192.0.2.29}]',
      { addresses: ['192.0.2.0/28', '192.0.2.20-192.0.2.29'] },
    ],
    ['blocks: [{start: 192.0.2.20}]', { addresses: ['192.0.2.20-192.0.2.20'] }],
    ['cidrs: [{cidr: 192.0.2.0/28}], allowFirstLastIPs: "No"', { addresses: ['192.0.2.1-192.0.2.14'] }],
    ['cidrs: [{cidr: 192.0.2.0/28}]', { addresses: ['192.0.2.1-192.0.2.14'] }],
    ['cidrs: [{cidr: 192.0.2.0/28}], allowFirstLastIPs: "Yes"', { addresses: ['192.0.2.0/28'] }],
    ['blocks: [{cidr: 192.0.2.2/31}], allowFirstLastIPs: "No"', { addresses: ['192.0.2.2/31'] }],
    [
      'blocks: [{cidr: 192.0.2.0/28}], serviceSelector: {matchLabels: {io.kubernetes.service.namespace: shop, color: blue}}',
      {
        addresses: ['192.0.2.0/28'],
        serviceAllocation: { namespaces: ['shop'], serviceSelectors: [{ matchLabels: { color: 'blue' } }] },
      },
    ],
  ])('%s', async (spec, expected) => {
    const conversion = await converted(pool(spec, spec.startsWith('cidrs') ? 'v2alpha1' : 'v2'))
    expect(conversion.refusals).toEqual([])
    expect(pools(conversion)).toEqual([['blue', expected]])
  })
  const byName = { key: 'io.kubernetes.service.name', operator: 'NotIn', values: ['web'] }
  const labelled = { matchLabels: {}, matchExpressions: [byName, { key: byName.key, operator: 'Exists' }] }
  test.each([
    ['PoolDisabled', 'disabled: true', [false, undefined]],
    ['FieldUnknown', 'later: 1', [false, undefined]],
    [
      'PinnedOtherwise',
      `serviceSelector: {matchExpressions: [${JSON.stringify(byName)}]}`,
      [true, { serviceSelectors: [labelled] }],
    ],
  ])('%s leaves a pool: %s', async (why, spec, allocation) => {
    const conversion = await converted(pool(`blocks: [{cidr: 192.0.2.0/28}], ${spec}`))
    expect(conversion.refusals).toMatchObject([{ why }])
    expect(allocations(conversion)).toEqual([allocation])
  })
  test.each([
    ['NoAddresses', ''],
    ['FieldUnknown', 'blocks: [{cidr: 192.0.2.0/28}], serviceSelector: {color: blue}'],
  ])('%s: %s', async (why, spec) => {
    expect(await converted(pool(spec))).toMatchObject({
      objects: [],
      refusals: [{ object: 'CiliumLoadBalancerIPPool/blue', why }],
    })
  })
})

test.each([
  ['eth0', false],
  ['^bond0\\.10$', false],
  ['^(eth0|eth1)$', false],
  ['^eth0$|^eth1$', false],
  ['^eno', true],
  ['eth0$', true],
  ['^eth0|eth1$', true],
  ['^(eno|enp)', true],
])('Cilium’s interface pattern %s needs a note: %s', async (pattern, isNoted) => {
  const spec = `{loadBalancerIPs: true, interfaces: ['${pattern}']}`
  const policy = `{apiVersion: cilium.io/v2alpha1, kind: CiliumL2AnnouncementPolicy, metadata: {name: lan}, spec: ${spec}}`
  const { objects, notes } = await converted(policy)
  expect(objects).toHaveLength(1)
  expect(notes.some((note) => note.includes(`the pattern ${pattern} also matches longer names`))).toBe(isNoted)
})

describe('ConfigMap of kube-vip', () => {
  const map = (data: string, name = 'kubevip') => `{apiVersion: v1, kind: ConfigMap, metadata: {name: ${name}}, data: {${data}}}`
  test('has a pool for all Services, and pools for single namespaces', async () => {
    const data = 'range-global: "192.0.2.20-192.0.2.25,192.0.2.30-192.0.2.35", cidr-shop: 192.0.2.64/28, interface-shop: eth1'
    const conversion = await converted(map(data, 'chosen'))
    expect(conversion.refusals).toEqual([])
    expect(pools(conversion)).toEqual([
      ['global', { addresses: ['192.0.2.20-192.0.2.25', '192.0.2.30-192.0.2.35'], avoidBuggyIPs: true }],
      ['shop', { addresses: ['192.0.2.64/28'], avoidBuggyIPs: true, serviceAllocation: { namespaces: ['shop'] } }],
    ])
    expect(conversion.objects.at(-1)?.spec).toEqual({ ipAddressPools: ['shop'], interfaces: ['eth1'] })
  })
  test('keeps the addresses beside DHCP', async () => {
    expect(pools(await converted(map('cidr-global: "192.0.2.0/29,::/128"')))).toEqual([
      ['global', { addresses: ['192.0.2.0/29'], avoidBuggyIPs: true }],
    ])
  })
  test('may leave out the ends of each network', async () => {
    const conversion = await converted(map('cidr-global: "192.0.2.0/29,192.0.2.16/32", skip-end-ips-in-cidr: "true"'))
    expect(pools(conversion)).toEqual([['global', { addresses: ['192.0.2.1-192.0.2.6', '192.0.2.16/32'], avoidBuggyIPs: true }]])
  })
  test.each([
    ['ExternalIpam', 'cidr-global: 0.0.0.0/32'],
    ['NoAddresses', 'cidr-global: 0.0.0.0/32, range-shop: 192.0.2.20-192.0.2.25'],
    ['SharingByKey', 'allow-share-global: "true"'],
  ])('%s: %s', async (why, data) => {
    const { objects, refusals } = await converted(map(data))
    expect([objects, refusals.at(-1)]).toMatchObject([[], { object: 'ConfigMap/kubevip', why }])
  })
})

describe('all of them together', () => {
  test('files with nothing to convert cause a sentence', async () => {
    const text = '{apiVersion: v1, kind: ConfigMap, metadata: {name: config}, data: {config: "a: b"}}'
    expect(await converted(text)).toMatchObject({ objects: [], refusals: [{ why: 'NothingToConvert' }] })
  })
  test('IPAddressPools need no conversion', async () => {
    const pool = '{apiVersion: metallb.io/v1beta1, kind: IPAddressPool, metadata: {name: lan}, spec: {addresses: [192.0.2.0/28]}}'
    const message = 'Clarion reads IPAddressPools as they are'
    expect(await converted(pool)).toMatchObject({ objects: [], refusals: [{ why: 'NothingToConvert', message }] })
  })
  test('an object without an equivalent is named; an unrelated one is ignored', async () => {
    const agent =
      '---\n{apiVersion: purelb.io/v1, kind: LBNodeAgent, metadata: {name: default}, spec: {local: {localint: eth1}}}\n'
    const later = '---\n{apiVersion: purelb.io/v3, kind: ServiceGroup, metadata: {name: g}, spec: {}}\n'
    const { refusals } = await converted(`${agent}${later}---\n{apiVersion: v1, kind: Secret, metadata: {name: s}}\n`)
    expect(refusals.map(({ object, why }) => [object, why])).toEqual([
      ['LBNodeAgent/default', 'KindWithoutEquivalent'],
      ['ServiceGroup/g', 'KindWithoutEquivalent'],
    ])
  })
  test('a name that comes twice, and a result that the controller would refuse', async () => {
    const { refusals } = await converted(
      eip(`address: 192.0.2.0/28, ${L2}`, 'default') + group('local: {pool: 192.0.2.0/30}') + eip(`address: 192.0.2.8/29, ${L2}`),
    )
    expect(refusals).toMatchObject([
      { object: 'ServiceGroup/default', why: 'NameTwice' },
      {
        object: expect.stringMatching(/^IPAddressPool\//),
        why: 'ConfigurationFault',
        message: expect.stringContaining('overlaps'),
      },
    ])
  })
  test('a file that is no YAML; refusals are comments', async () => {
    const conversion = await converted('kind: [')
    expect(conversion.refusals).toMatchObject([{ object: expect.stringMatching(/theirs\.yaml:1$/), why: 'Unreadable' }])
    expect(renderConversion(conversion)).toMatch(/^# Unreadable: .*theirs\.yaml:1: .*\n$/)
  })
})
