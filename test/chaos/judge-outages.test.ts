import { expect, test } from '@jest/globals'
import { Facts } from './history.ts'
import { judgeOutage } from './judge-outages.ts'
import { nextWorld } from './play.ts'
import { NO_OUTAGE, type Outage } from './score.ts'

const OUTAGE: Outage = { ms: 30_000, client: 'c1', address: '192.0.2.131', from: 0, until: 30_000 }

test.each([
  [['without-ip n1'], 'LongOutage'],
  [['without-ip n1', 'power-off n3'], undefined],
  [['without-ip n1', 'uplink-cut n3 lan'], undefined],
  [['without-ip n1', 'uplink-cut n3 lan', 'two-networks'], 'LongOutage'],
  [['without-ip n1', 'uplink-cut n3 lan', 'node n4'], 'LongOutage'],
  [['uplink-cut n2 lan', 'uplink-cut n3 lan'], 'LongOutage'],
])('a long outage is excused only beside a node without IP, if no two others reach each other: %j', (lines, kind) => {
  const facts = new Facts(['node n1', 'node n2', 'node n3', 'service s1 ipv4', ...lines])
  const world = nextWorld({ facts, speakers: new Map() }, OUTAGE.ms)
  expect(judgeOutage(OUTAGE, NO_OUTAGE, [{ from: 0, world }], [])?.kind).toBe(kind)
})
