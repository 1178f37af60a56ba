/** The pods of a Local Service terminate. These cases are about the node that gets its address, and about the reason that operators see. */
import { inElectionOrder } from '@clarion/core'
import { ipOf, rank } from '@clarion/lab/sim/speaker'
import { describe, expect, test } from '@jest/globals'
import { followOwners } from './follow-owners.ts'

const NODES = ['n1', 'n2', 'n3']
const [OLD = '', , READY = ''] = inElectionOrder(ipOf('192.0.2.131'), NODES, rank)
const SETTING = [...NODES.map((node) => `node ${node}`), 'service s1 ipv4', 'gateway ipv4', `local s1 ${OLD},${READY}`]
const TERMINATE = `terminating s1 ${OLD}`

async function begin(options: readonly string[], facts: readonly string[]) {
  const { play, stage } = await followOwners([...SETTING, ...options])
  await play(2_000)
  await play(6_000, ...facts)
  return { play, stage }
}

describe.each([[[]], [['move-on-cordon']]])('with the options %j', (options) => {
  test.each([[[]], [[`cordon ${OLD}`, `cordon ${READY}`]], [[`cordon ${READY}`]], [[`network-unavailable ${READY}`]]])(
    'the address goes to the ready pod at once, and returns when its node dies, beside %j',
    async (facts) => {
      const { play } = await begin(options, facts)
      expect(await play(250, TERMINATE)).toEqual([READY])
      expect(await play(3_000)).not.toContain(OLD)
      expect(await play(1_000, `power-off ${READY}`)).toEqual([OLD])
    },
  )

  test.each([`power-off ${READY}`, `exclude ${READY}`, `stop ${READY}`, `terminating s1 ${READY}`, 'stay-on-termination s1'])(
    'the address stays until the end of "%s"',
    async (fact) => {
      const { play, stage } = await begin(options, [fact])
      expect(await play(3_000, TERMINATE)).not.toContain(READY)
      expect(stage.readAnswering(OLD).size).toBe(1)
      expect((await play(3_000, `end ${fact}`)).at(-1)).toBe(READY)
    },
  )
})

test('the logs of both nodes and explain name the reason, and nothing warns', async () => {
  const { play, stage } = await begin([], [])
  await play(1_000, TERMINATE)
  const [old, ready] = await Promise.all([OLD, READY].map((node) => stage.readReports(node, ['shop/s1'])))
  expect(old?.log).toContainEqual(expect.objectContaining({ msg: 'withdrawn', reason: 'PodsTerminating' }))
  expect(ready?.log).toContainEqual(expect.objectContaining({ msg: 'took over', because: 'PodsTerminating', from: OLD }))
  expect(ready?.explained[0]?.candidates.items).toContainEqual({ node: OLD, rank: 1, standing: 'PodsTerminating' })
  expect(JSON.stringify([old?.log, ready?.log])).not.toContain('preferredNodeSelectors')
})
