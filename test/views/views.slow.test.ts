import { expect, test } from '@jest/globals'
import { Facts } from '../chaos/history.ts'
import { drawHistory, SETTLED_MS } from './draw.ts'
import { findBreaches } from './play.ts'
import { Stage } from './stage.ts'

/** `npm run test:views` plays more seeds, and prints the history of one that fails. */
test.each([1, 2, 3, 4, 6, 1001])('each view tells what the wire shows in the history %i', async (seed) => {
  expect(await findBreaches(drawHistory(seed))).toEqual([])
})

test.each([
  ['a stand-in ends because its own uplink is cut', 4025],
  ['the same with two networks', 4151],
  ['the same with a gateway', 4199],
  ['an IP moves inside a group of nodes that is cut off', 4079],
  ['a node that is cut off from the LAN loses and regains the management network', 4048],
  ['a node that is cut off from the LAN sees the real owner die and return', 4127],
  ['a new speaker hears a node that is cut off on the management network', 4028],
  ['the same after a boot', 4072],
  ['a new speaker hears its stand-in on the management network first', 4166],
  ['a node that boots takes an IP from one that was elected, but never answered', 5],
  ['no speaker can be asked, and an owner is cut off only from the management network', 4009],
  ['a node that is cut off from the LAN hears the others again on the management network', 4162],
  ['a node returns on the management network only', 1083],
  ['the larger side of a cut has no clients, and reports first', 6001],
  ['the pod of the last speaker is deleted', 6113],
  ['an unplugged node with a device of the pod network has lost the last survivor', 10017],
  ['a group of nodes is reconnected after all others have died', 10031],
  ['a node has booted since another was cut off, and is left alone on the LAN', 10098],
  ['the only node on the LAN gets its cable back after half a minute', 10120],
  ['gossip loses a node whose heartbeats arrive on the LAN', 20072],
  ['a speaker starts in a group that is cut off, and takes IPs back there', 20168],
  ['a group was cut off while it was alone, so that the views must admit their doubt', 4147],
  ['a node has booted during a cut, and is then left alone on a LAN without a gateway', 70059],
  ['a cut ends while the other node is cut off too, so that the page must forget it', 81064],
])('each view tells what the wire shows when %s (history %i)', async (_, seed) => {
  expect(await findBreaches(drawHistory(seed))).toEqual([])
})

/** No view can tell these two apart, so `isDecidable` of the judge leaves such a cut out. */
test('a limit: the speakers say the same whether or not clients reach a group that was split off while it was alone', async () => {
  const frozen = ['pause n2', 'cable-out n2 lan']
  async function play(split: readonly string[]) {
    let facts = new Facts(['seed 1', 'node n1', 'node n2', 'node n3', 'gateway ipv4', 'service s1 ipv4'])
    const stage = new Stage(facts, [])
    for (const changes of [[], frozen, split, frozen.map((line) => `end ${line}`)]) {
      facts = changes.reduce((all, line) => all.with(line), facts)
      await stage.become(facts)
      await stage.clock.pass(SETTLED_MS)
    }
    const states = await stage.connection.ask('/state')
    const [answering] = (await stage.ask(['192.0.2.131'])).values()
    stage.close()
    return { states, answering }
  }

  const cutOff = await play(['island n1,n3'])
  const filtered = await play(['heartbeats', 'gossip', 'other'].map((traffic) => `filter ${traffic} n1,n3 <> n2`))
  expect(cutOff.states).toEqual(filtered.states)
  expect([cutOff.answering, filtered.answering]).toEqual([['n2'], ['n2', 'n3']])
})
