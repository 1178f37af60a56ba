import type { Effect, Outcome } from '@clarion/core'
import { describe, expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import { MAKE_AGAIN_MS, makeGossipSecret } from './gossip-secret.ts'

/** Creates the Secret at a cluster with these answers. Every further request succeeds. */
function start(...answers: readonly Outcome[]) {
  const asked: Effect[] = []
  const said: string[] = []
  const say = (msg: string) => void said.push(msg)
  const reports = new Set<string>()
  const clock = virtualClock()
  makeGossipSecret({
    name: 'memberlist',
    deployment: 'controller',
    bytes: () => new Uint8Array(16).fill(255),
    cluster: {
      facts: { nodesWithoutGossipSecret: reports },
      perform: async (effect) => answers[asked.push(effect) - 1] ?? { done: true },
    },
    clock,
    log: { debug: say, info: say, warn: say, error: say },
  })
  const passMinutes = async (minutes: number) => {
    for (let i = 0; i < minutes; i++) {
      await new Promise(setImmediate)
      await clock.advance(MAKE_AGAIN_MS)
    }
    await new Promise(setImmediate)
  }
  return { asked, said, reports, passMinutes }
}

const refusal = (why: 'AlreadyExists' | 'Unavailable' | 'Forbidden'): Outcome => ({ done: false, why, message: 'no' })

describe('the gossip Secret', () => {
  test('is 16 bytes as base64 without padding, and owned by the Deployment', async () => {
    const { asked, said, passMinutes } = start()
    await passMinutes(3)
    expect(asked).toEqual([
      { do: 'make-gossip-secret', name: 'memberlist', secret: '/////////////////////w', deployment: 'controller' },
    ])
    expect(said).toEqual(['gossip secret created'])
  })

  test('is requested again only while a speaker reports it missing', async () => {
    const { asked, said, reports, passMinutes } = start(refusal('AlreadyExists'))
    await passMinutes(3)
    expect([asked.length, said]).toEqual([1, []])
    reports.add('n1')
    await passMinutes(1)
    reports.clear()
    await passMinutes(3)
    expect([asked.length, said]).toEqual([2, ['gossip secret created']])
  })

  test('is requested again for a speaker, also after a failure', async () => {
    const { said, reports, passMinutes } = start(refusal('Unavailable'))
    reports.add('n1')
    await passMinutes(1)
    expect(said).toEqual(['write failed', 'gossip secret created'])
  })
})
