import type { Link } from '@clarion/link/rules'
import { expect, test } from '@jest/globals'
import { aLink } from '../../../../link/src/testing/links.ts'
import { Links } from './links.ts'

const BOND = aLink({ index: 3, name: 'bond0', kind: 'bond', bondDelayMs: 300 })
const VLAN = aLink({ index: 4, name: 'bond0.7', kind: 'vlan', parent: BOND.index })
const BRIDGE = aLink({ index: 5, name: 'br0', kind: 'bridge' })

test.each<[string, Link, readonly Link[], number]>([
  ['a bond', BOND, [], 300],
  ['a VLAN on a bond', VLAN, [BOND], 300],
  ['a bridge on a VLAN on a bond', BRIDGE, [BOND, { ...VLAN, master: BRIDGE.index }], 300],
  ['a NIC beside a bond', aLink(), [BOND], 0],
  ['a veth whose peer has the index of a bond in another namespace', aLink({ kind: 'veth', parent: BOND.index }), [BOND], 0],
])('the election learns for how long frames may be missing on %s', (_, link, ignored, gapMs) => {
  const links = new Links()
  links.host = { counting: [link], ports: [], ignored }
  links.update(undefined, true)
  expect(links.describeForElection()).toMatchObject([{ index: link.index, gapMs }])
})
