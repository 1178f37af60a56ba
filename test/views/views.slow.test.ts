import { expect, test } from '@jest/globals'
import { drawHistory } from './draw.ts'
import { findBreaches } from './play.ts'

/** `npm run test:views` plays more seeds, and prints the history of one that fails. */
test.each([1, 2, 3, 4, 6, 1001])(
  'each view tells what the wire shows in the history %i',
  async (seed) => {
    expect(await findBreaches(drawHistory(seed))).toEqual([])
  },
  120_000,
)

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
])(
  'each view tells what the wire shows when %s (history %i)',
  async (_, seed) => {
    expect(await findBreaches(drawHistory(seed))).toEqual([])
  },
  120_000,
)
