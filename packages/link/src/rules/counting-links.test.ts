import { describe, expect, test } from '@jest/globals'
import fc from 'fast-check'
import { ip, mac } from '../../../inet/src/testing/addresses.ts'
import { aLink } from '../testing/links.ts'
import { countingLinks, DEFAULT_EXCLUDE, type LinkRefusal } from './counting-links.ts'
import type { Link } from './link.ts'

describe('a link', () => {
  test('that is up, broadcasts and has a MAC may announce', () => {
    expect(countingLinks([aLink()], DEFAULT_EXCLUDE)).toEqual({ counting: [aLink()], ignored: [], onlyByName: new Set() })
  })
  test('may announce without a carrier: the cable may come back', () => {
    expect(countingLinks([aLink({ carrier: false })]).counting).toHaveLength(1)
  })
  const refused: readonly (readonly [LinkRefusal, Partial<Link>])[] = [
    ['LinkIsLoopback', { name: 'lo', loopback: true, broadcast: false }],
    ['LinkExcluded', { name: 'docker0' }],
    ['LinkDown', { up: false, carrier: false }],
    ['LinkEnslaved', { master: 7 }],
    ['LinkNoArp', { noArp: true }],
    ['LinkNotBroadcast', { broadcast: false }],
    ['LinkHasNoMac', { mac: mac('00:00:00:00:00:00') }],
  ]
  test.each(refused)('may not announce: %s', (why, of) => {
    const link = aLink(of)
    expect(countingLinks([link])).toEqual({ counting: [], ignored: [{ link, why }], onlyByName: new Set() })
  })
  test.each(refused.map(([why], i) => [why, refused.slice(i)] as const))(
    'with several faults gives the first: %s',
    (why, rest) => {
      const all: Partial<Link> = Object.assign({}, ...rest.map(([, of]) => of).reverse())
      expect(countingLinks([aLink(all)]).ignored).toEqual([expect.objectContaining({ why })])
    },
  )
})

describe('excluded names', () => {
  // MetalLB's default list
  const out = 'docker0 cbr0 dummy0 virbr0 lxcbr0 vethab lo cali1 tunl0 flannel.1 kube-ipvs0 cni0 nodelocaldns lxcx'.split(' ')
  test.each(out)('%s', (name) => expect(countingLinks([aLink({ name })]).counting).toEqual([]))
  test.each(['eth0', 'ens1f0', 'bond0', 'br0', 'lo0', 'mydocker', 'vlan5', 'eth0.100'])('but not %s', (name) =>
    expect(countingLinks([aLink({ name })]).counting).toHaveLength(1),
  )
  test('can be set by the operator', () => {
    expect(countingLinks([aLink({ name: 'docker0' }), aLink({ name: 'eth0' })], [/^eth/]).counting).toEqual([
      aLink({ name: 'docker0' }),
    ])
  })
  test('a pattern with a state of its own gives the same result each time', () => {
    const sticky = /eth/g
    const links = [aLink({ name: 'eth0' }), aLink({ name: 'eth1' }), aLink({ name: 'eth2' })]
    expect(countingLinks(links, [sticky]).counting).toEqual([])
  })
})

describe('links that need their name in an advertisement', () => {
  const pods =
    'kube-bridge antrea-gw0 ovn0 ovn-k8s-mp0 mirror0 weave datapath vxlan.calico vxlan-v6.calico cilium_vxlan cilium_host'.split(
      ' ',
    )
  test.each(pods)('%s belongs to a pod network', (name) => {
    const link = aLink({ name })
    expect(countingLinks([link]).ignored).toEqual([{ link, why: 'LinkOfPodNetwork' }])
    expect(countingLinks([link], DEFAULT_EXCLUDE, new Set([name]))).toMatchObject({ counting: [link], onlyByName: new Set([2]) })
  })

  test('an own list decides alone, an extended one keeps pod networks out, and no name overrides a list', () => {
    const links = [aLink({ name: 'ovn0' })]
    expect(countingLinks(links, [/^docker/])).toEqual({ counting: links, ignored: [], onlyByName: new Set() })
    expect(countingLinks(links, [...DEFAULT_EXCLUDE, /^eth9$/]).counting).toEqual([])
    expect(countingLinks(links, [/^ovn/], new Set(['ovn0'])).counting).toEqual([])
  })

  test('a card in a VRF counts by its name, and the port of a bridge never', () => {
    const nic = aLink({ master: 7 })
    const under = (kind: string, ...named: string[]) =>
      countingLinks([nic, aLink({ index: 7, name: 'red', kind, noArp: true })], DEFAULT_EXCLUDE, new Set(named))
    expect(under('vrf').ignored[0]).toEqual({ link: nic, why: 'LinkInVrf' })
    expect(under('vrf', 'eth0')).toMatchObject({ counting: [nic], onlyByName: new Set([2]) })
    expect(under('bridge', 'eth0').ignored[0]).toEqual({ link: nic, why: 'LinkEnslaved' })
  })

  test('a macvlan that counts only by its name takes no announcements from its parent', () => {
    const addresses = [{ ip: ip('192.0.2.21'), prefixLength: 24 }]
    const links = [aLink({ addresses: [] }), aLink({ index: 3, name: 'ovn0', kind: 'macvlan', parent: 2, addresses })]
    expect(countingLinks(links, DEFAULT_EXCLUDE, new Set(['ovn0']))).toMatchObject({ counting: links, onlyByName: new Set([3]) })
  })

  test.each([
    ['macvlan', '192.0.2.11', '192.0.2.21', 'child'],
    ['macvlan', 'fe80::1', '192.0.2.21', 'card'],
    ['macvlan', '2001:db8::11', '192.0.2.21', 'card'],
    ['macvlan', 'fe80::1', '2001:db8::21', 'card'],
    ['macvlan', 'fe80::1', 'fe80::2', 'child'],
    ['ipvlan', 'fe80::1', '192.0.2.21', 'child'],
    ['macvtap', 'fe80::1', '192.0.2.21', 'child'],
    ['vlan', 'fe80::1', '192.0.2.21', ''],
  ])('a %s on a card with %s has %s: "%s" needs its name', (kind, ofNic, ofChild, expected) => {
    const at = (text: string) => [{ ip: ip(text), prefixLength: 24 }]
    const links = [
      aLink({ name: 'card', addresses: at(ofNic) }),
      aLink({ index: 3, name: 'child', kind, parent: 2, addresses: at(ofChild) }),
    ]
    const { onlyByName } = countingLinks(links)
    expect(links.flatMap(({ index, name }) => (onlyByName.has(index) ? name : [])).join()).toBe(expected)
  })
})

test('every link is in exactly one of the two lists, in order', () =>
  fc.assert(
    fc.property(
      fc.array(
        fc.record({ up: fc.boolean(), noArp: fc.boolean(), broadcast: fc.boolean(), name: fc.constantFrom('eth0', 'veth1') }),
      ),
      (of) => {
        const links = of.map((each, index) => aLink({ ...each, index }))
        const { counting, ignored } = countingLinks(links)
        const both = [...counting, ...ignored.map(({ link }) => link)]
        expect(both.toSorted((a, b) => a.index - b.index)).toEqual(links)
        expect(counting).toEqual(links.filter((l) => l.up && !l.noArp && l.broadcast && l.name === 'eth0'))
      },
    ),
  ))
