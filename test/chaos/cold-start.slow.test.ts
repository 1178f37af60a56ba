/** Whole speakers start one after the other. IPs spread by the hash while the whole cluster is starting, and never later. */
import { inElectionOrder } from '@clarion/core'
import { ipOf, rank } from '@clarion/lab/sim/speaker'
import { expect, test } from '@jest/globals'
import { followOwners } from './follow-owners.ts'

const NODES = ['n1', 'n2', 'n3']
const [FIRST = '', SECOND = '', THIRD = ''] = inElectionOrder(ipOf('192.0.2.131'), NODES, rank)
const SETTING = [...NODES.map((node) => `node ${node}`), 'gateway ipv4']

/** After a power cut, the node that ranks last boots first. */
async function bootThird(...setting: readonly string[]) {
  const { play } = await followOwners([...SETTING, 'service s1 ipv4', `power-off ${FIRST}`, `power-off ${SECOND}`, ...setting])
  expect(await play(20_000)).toEqual([THIRD])
  return play
}

test('each node that boots takes the IP from a node with a worse hash', async () => {
  const play = await bootThird()
  expect(await play(15_000, `end power-off ${SECOND}`)).toContain(SECOND)
  expect((await play(15_000, `end power-off ${FIRST}`)).at(-1)).toBe(FIRST)
  expect((await play(20_000)).filter((node) => node !== FIRST)).toEqual([])
})

test('nodes that boot together move the IP once', async () => {
  const play = await bootThird()
  await play(1_000, `end power-off ${SECOND}`)
  const nodes = await play(15_000, `end power-off ${FIRST}`)
  expect([nodes.includes(SECOND), nodes.at(-1)]).toEqual([false, FIRST])
})

test('all IPs end where the hash puts them', async () => {
  const services = Array.from({ length: 12 }, (_, i) => `service s${i + 1} ipv4`)
  const { play, stage } = await followOwners([...SETTING, ...services, 'power-off n2', 'power-off n3'])
  await play(20_000)
  await play(6_000, 'end power-off n2')
  await play(15_000, 'end power-off n3')
  const answered = NODES.flatMap((node) => Array.from(stage.readAnswering(node).keys(), (address) => ({ address, node })))
  expect(answered).toHaveLength(12)
  for (const { address, node } of answered) expect(node).toBe(inElectionOrder(ipOf(address), NODES, rank)[0])
})

test('a node that boots after two minutes moves nothing, also beside one that has booted late', async () => {
  const play = await bootThird()
  await play(110_000, `end power-off ${SECOND}`)
  expect(await play(10_000, `end power-off ${FIRST}`)).not.toContain(FIRST)
})

test.each(['power-off', 'stop', 'pause', 'cable-out NODE lan', 'exclude'])(
  'a node that returns from "%s" within the two minutes moves nothing',
  async (fault) => {
    const play = await bootThird()
    await play(15_000, `end power-off ${SECOND}`, `end power-off ${FIRST}`)
    const fact = fault.includes('NODE') ? fault.replace('NODE', FIRST) : `${fault} ${FIRST}`
    expect((await play(10_000, fact)).at(-1)).toBe(SECOND)
    expect((await play(20_000, `end ${fact}`)).filter((node) => node !== SECOND)).toEqual([])
  },
)

test('a restart of a speaker ends the cold start', async () => {
  const play = await bootThird()
  await play(15_000, `end power-off ${SECOND}`)
  await play(1_000, `replace ${SECOND}`)
  await play(10_000, `end replace ${SECOND}`)
  expect(await play(20_000, `end power-off ${FIRST}`)).not.toContain(FIRST)
})

test('a node that becomes eligible after its start moves nothing', async () => {
  const play = await bootThird(`exclude ${FIRST}`)
  await play(10_000, `end power-off ${FIRST}`)
  expect(await play(20_000, `end exclude ${FIRST}`)).not.toContain(FIRST)
})

test('nothing spreads if the operator has turned failbacks off', async () => {
  const play = await bootThird('no-return')
  expect(await play(20_000, `end power-off ${FIRST}`)).not.toContain(FIRST)
})
