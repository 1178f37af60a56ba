import { expect, test } from '@jest/globals'
import { BEAT, VIP } from '../testing/lan-stage.ts'
import { GossipRule } from './gossip-rule.ts'

test('a speaker without heartbeats owns the address only while the better one says that it leaves', () => {
  const candidates = ['clarion', 'metallb', 'me']
  const table = new Map([[VIP, { address: VIP, candidates, wanted: candidates, rankedBy: VIP, links: new Set([1]) }]])
  const rule = new GossipRule({ self: 'me', table, electsByHeartbeat: true, listUsedNodes: () => new Set() })
  rule.setMembers({ isAlive: () => true, sendsHeartbeats: (node) => node !== 'metallb' })
  const ownerAfter = (kind: 'beat' | 'list', leaving: boolean) => {
    if (rule.noteLeaving({ ...BEAT, node: 'clarion', kind, leaving })) rule.electOwner(VIP, 0)
    return rule.owners.get(VIP)?.owner
  }
  expect([ownerAfter('beat', true), ownerAfter('list', false), ownerAfter('beat', false)]).toEqual([
    'metallb',
    'metallb',
    undefined,
  ])
})
