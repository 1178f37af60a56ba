/** A node boots, and Cilium's agent on it does not get ready. These cases are about the nodes that announce an address meanwhile. */
import { inElectionOrder } from '@clarion/core'
import { ipOf, rank } from '@clarion/lab/sim/speaker'
import { expect, test } from '@jest/globals'
import { followOwners } from './follow-owners.ts'

const NODES = ['n1', 'n2', 'n3']
const [FIRST = '', SECOND = '', THIRD = ''] = inElectionOrder(ipOf('192.0.2.131'), NODES, rank)
const SETTING = [...NODES.map((node) => `node ${node}`), 'service s1 ipv4', 'gateway ipv4', 'return-by-hash', 'move-on-cordon']
const FAILBACK_MS = 100_000

/** The best node has rebooted, and the second one has its address. */
async function rebootFirst() {
  const { play } = await followOwners(SETTING)
  await play(3_000)
  expect(await play(3_000, `power-off ${FIRST}`)).toEqual([SECOND])
  expect(await play(3_000, `cilium-taint ${FIRST}`, `end power-off ${FIRST}`)).not.toContain(FIRST)
  return play
}

test('the address fails back only when the taint goes', async () => {
  const play = await rebootFirst()
  expect(await play(FAILBACK_MS)).not.toContain(FIRST)
  expect(await play(3_000, `end cilium-taint ${FIRST}`)).toContain(FIRST)
})

test.each(['power-off', 'stop', 'cordon', 'exclude'])(
  'after "%s" of the owner, a node with an agent goes first',
  async (event) => {
    const play = await rebootFirst()
    const nodes = await play(4_000, `${event} ${SECOND}`)
    expect([nodes.includes(FIRST), nodes.at(-1)]).toEqual([false, THIRD])
  },
)

test.each([[[`power-off ${SECOND}`, `power-off ${THIRD}`]], [[`local s1 ${FIRST}`]]])(
  'after %j the node takes the address, until another one can serve it',
  async (events) => {
    const play = await rebootFirst()
    expect((await play(4_000, ...events)).at(-1)).toBe(FIRST)
    expect((await play(4_000, ...events.map((event) => `end ${event}`))).at(-1)).toBe(SECOND)
  },
)

test('after a power cut one node answers, and the first agent that gets ready draws the address', async () => {
  const { play } = await followOwners([...SETTING, ...NODES.map((node) => `cilium-taint ${node}`)])
  expect(await play(10_000)).toEqual([FIRST])
  expect((await play(3_000, `end cilium-taint ${THIRD}`)).at(-1)).toBe(THIRD)
})

test('an update of Cilium on a running node moves nothing', async () => {
  const { play } = await followOwners(SETTING)
  await play(3_000)
  expect((await play(10_000, `cilium-taint ${FIRST}`)).filter((node) => node !== FIRST)).toEqual([])
})
