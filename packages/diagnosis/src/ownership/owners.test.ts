import type { Ip } from '@clarion/inet'
import { expect, test } from '@jest/globals'
import { serviceYaml, testCluster } from '../cluster/testing/test-cluster.ts'
import { ownershipOfStates } from './ownership.ts'

const SENT = { from: 'bgp', because: 'sent by BGP to tor' }
const UNOWNED = { from: 'nobody', because: null }
const LINKS_CUT = { node: 'n1', interfaces: undefined, unanswered: 'LinksCut: no carrier' }

test.each([
  ['BGP sends both IPs', '', [], [SENT, SENT]],
  ['BGP sends one IP', 'NoPeer: 2001:db8::1 serves no client; ', [], [SENT, { from: 'nobody', because: 'NoPeer' }]],
  ['one IP only lacks endpoints', 'NoEndpoints: 2001:db8::1 serves no client; ', [], [SENT, SENT]],
  ['layer 2 fails beside BGP', '', [LINKS_CUT], [UNOWNED, UNOWNED]],
])('a dual-stack Service without an owner: %s', async (_, remark, statuses, rows) => {
  const cluster = await testCluster(serviceYaml('web'))
  const ips = ['192.0.2.1', '2001:db8::1'] as Ip[]
  const announcedCondition = { status: 'True', reason: 'Announced', message: `${remark}sent by BGP to tor` } as const
  const services = new Map(Array.from(cluster.facts.services, ([key, view]) => [key, { ...view, ips, announcedCondition }]))
  const facts = { ...cluster.facts, services, announced: new Map([['shop/web', statuses]]) }
  expect(ownershipOfStates({ ...cluster, facts }, []).owners).toMatchObject(rows)
})
