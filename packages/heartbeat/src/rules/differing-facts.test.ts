/** Two speakers whose facts differ, and neither knows which are newer: both read a folder, or facts that they kept for an outage. */
import type { Ip, Mac } from '@clarion/inet'
import { expect, test } from '@jest/globals'
import type { Heartbeat, NodeId } from '../wire/heartbeat.ts'
import { Failover } from './failover.ts'

const VIP = '192.0.2.40' as Ip
const LINK = 1
const NODES = ['a', 'b']

/** `a` and `b` on one LAN, where a frame takes a millisecond. */
function pair() {
  const taken: { readonly node: NodeId; readonly at: number }[] = []
  const speakers = NODES.map((node) => {
    const heartbeat = { cluster: '', boot: node, intervalMs: 100 }
    const rules = new Failover({
      node,
      electsByHeartbeat: true,
      heartbeat,
      returnAfterMs: 90_000,
      returnsByHash: true,
      rank: (one) => one,
    })
    rules.setLinks([{ index: LINK, carrier: true }], undefined, 0)
    rules.setSpeaker({ ready: true })
    rules.setMembers({ isAlive: () => true, sendsHeartbeats: () => true }, 0)
    return { node, rules }
  })
  let [now, sequence] = [0, 0]
  let frames: { readonly from: NodeId; readonly beat: Heartbeat }[] = []
  const perform = (node: NodeId, effects: ReturnType<Failover['tick']>) => {
    for (const effect of effects) {
      if (effect.do === 'send') frames.push({ from: node, beat: { ...effect.heartbeat, sequence: ++sequence } })
      else if (effect.do === 'take') taken.push({ node, at: now })
    }
  }
  return {
    taken,
    /** From now on the node has these candidates. */
    tell(node: NodeId, candidates: readonly NodeId[]) {
      const entry = { address: VIP, candidates, wanted: candidates, rankedBy: VIP, links: { has: () => true } }
      for (const speaker of speakers)
        if (speaker.node === node) perform(node, speaker.rules.applyTable([{ do: 'set', entry }], now))
    },
    play(ms: number) {
      for (const end = now + ms; now < end; now++) {
        const arriving = frames
        frames = []
        for (const { from, beat } of arriving)
          for (const { node, rules } of speakers)
            if (node !== from) perform(node, rules.heartbeat(LINK, beat, `02:00:00:00:00:0${from}` as Mac, now, now))
        for (const { node, rules } of speakers) if (rules.wakeAt(now) <= now) perform(node, rules.tick(now))
      }
    },
    linkOwners: () => speakers.flatMap(({ node, rules }) => (rules.holdsOn(VIP).length > 0 ? [node] : [])),
  }
}

test('each takes the address once, and not again and again', () => {
  const { taken, tell, play, linkOwners } = pair()
  for (const node of NODES) tell(node, ['a', 'b'])
  play(100_000)
  expect(linkOwners()).toEqual(['a'])
  taken.length = 0
  tell('b', ['b'])
  play(10_000)
  expect(taken.map(({ node }) => node)).toEqual(['b'])
  tell('a', ['b'])
  play(10_000)
  tell('a', ['a', 'b'])
  tell('b', ['a', 'b'])
  play(85_000)
  expect(linkOwners()).toEqual(['b'])
  play(10_000)
  expect(taken.map(({ node }) => node)).toEqual(['b', 'a'])
  expect(linkOwners()).toEqual(['a'])
})
