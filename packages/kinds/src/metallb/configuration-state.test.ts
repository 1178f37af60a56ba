import { expect, test } from '@jest/globals'
import { conditionsOf, configurationStateObject } from './configuration-state.ts'

test('each problem gets a True condition, and an empty list gets none', () => {
  const valid = { do: 'write-configuration-state', name: 'speaker-n1', result: 'Valid', errors: [], warnings: [] } as const
  const problemsOf = (fields: object) =>
    conditionsOf(configurationStateObject({ ...valid, ...fields }, { namespace: 'x', since: 0, hash: String })).slice(1)
  expect(problemsOf({ lostNodes: [], blockedNodes: [], refusedWrites: new Map() })).toEqual([])
  const refusedWrites = new Map([['shop/web', 'denied']])
  expect(problemsOf({ lacksGossipSecret: true, lostNodes: ['n2', 'n3'], blockedNodes: ['n4'], refusedWrites })).toMatchObject([
    { type: 'clarion.dev/GossipSecretMissing', status: 'True' },
    { type: 'clarion.dev/NodesLost', status: 'True', message: 'n2, n3' },
    { type: 'clarion.dev/NodesBlocked', status: 'True', message: 'n4' },
    { type: 'clarion.dev/WritesRefused', status: 'True', message: 'shop/web: denied' },
  ])
})
