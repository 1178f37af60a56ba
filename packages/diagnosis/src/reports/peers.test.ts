import { expect, test } from '@jest/globals'
import { AT, nodeYaml, poolYaml, testCluster } from '../cluster/testing/test-cluster.ts'
import { peerReports } from './peers.ts'

const PEER = `---
{apiVersion: metallb.io/v1beta2, kind: BGPPeer, metadata: {name: router, namespace: metallb-system},
  spec: {myASN: 65001, peerASN: 65000, peerAddress: 192.0.2.1}}
`

const notesOf = async (...cluster: Parameters<typeof testCluster>) => peerReports(await testCluster(...cluster), [], AT).notes

test('a note says that sessions without an advertisement carry no routes', async () => {
  expect(await notesOf(nodeYaml('n1') + PEER)).toEqual([
    expect.stringMatching(/^no BGPAdvertisement gives BGPPeer router a route\. Fix: /),
  ])
})

test('a note says that the configuration is refused', async () => {
  const overlapping = poolYaml('a', '192.0.2.128/28') + poolYaml('b', '192.0.2.128/28')
  expect(await notesOf(overlapping)).toContainEqual(expect.stringMatching(/^the configuration is refused/))
})

test('a note names the BGP kind that may not be listed', async () => {
  const unread = new Map([['BFDProfile', { unread: 'BFDProfile', why: 'Forbidden', message: '' } as const]])
  expect(await notesOf(PEER, { unread })).toEqual(['the BGP objects are not checked: BFDProfile may not be listed'])
})
