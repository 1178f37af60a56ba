/** Histories on networks that do not pass every announcement. The judges are those of the plain LAN, and each outage has a bound too. */
import { inElectionOrder } from '@clarion/core'
import { ipOf, rank } from '@clarion/lab/sim/speaker'
import { expect, test } from '@jest/globals'
import { addNetwork, drawHistory } from './draw.ts'
import { findBreach, listBreaches, Notes } from './play.ts'
import { openMemoryStage } from './stages/memory.ts'

const [OWNER] = inElectionOrder(ipOf('192.0.2.131'), ['n1', 'n2', 'n3'], rank)
const CLUSTER = ['node n1', 'node n2', 'node n3', 'gateway ipv4', 'gateway ipv6', 'after 3s', 'service s1 dual', 'after 10s']

test.each([
  [['router-drops-announcements'], `power-off ${OWNER}`, 500],
  [['router-drops-announcements'], `deaf ${OWNER}`, 1_500],
  [['router-limits-arp', 'hundred-services'], `power-off ${OWNER}`, 5_000],
  [['arp-suppression'], `uplink-cut ${OWNER} lan`, 500],
  [['arp-suppression'], `pause ${OWNER}`, 3_000],
  [['arp-suppression'], `replace ${OWNER}`, 500],
])(
  'with %j, clients are served after "%s" within %i ms',
  async (network, fault, mostMs) => {
    const notes = new Notes()
    const history = [...network, ...CLUSTER, fault, 'after 10s', `end ${fault}`, 'after 10s']
    const breaches = []
    for await (const breach of listBreaches(history, openMemoryStage, notes)) breaches.push(breach)
    expect(breaches).toEqual([])
    expect(notes.meter.score.longest.ms).toBeLessThanOrEqual(mostMs)
  },
  120_000,
)

test.each([1, 2, 3, 4])('the history of seed %i keeps the promises on such a network', async (seed) => {
  expect(await findBreach(addNetwork(drawHistory(seed), seed))).toBeUndefined()
})
