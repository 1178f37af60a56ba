/** Whole speakers, in situations in which an address must stay where it is. */
import { expect, test } from '@jest/globals'
import { settleOwners } from './follow-owners.ts'
import { macOf } from './network.ts'

test('a node that was isolated waits 90 s before it takes an address back, although it never lost that address', async () => {
  const { play, nodes } = await settleOwners(3, ['two-networks', 'listed-interface', 'stop n3', 'return-by-hash'])
  const [best, owner] = nodes
  await play(80_000, `end stop ${best}`)
  await play(2_000, `cable-out ${best} cluster`)
  expect(await play(85_000, `end cable-out ${best} cluster`)).not.toContain(best)
  expect((await play(10_000)).filter((node) => node !== owner)).toEqual([best])
})

test('a stand-in counts the requests of each client apart, so two clients that ask twice do not end it', async () => {
  const { play, stage, nodes } = await settleOwners(3, [])
  const [owner = ''] = nodes
  await play(3_000, `replace ${owner}`)
  for (let request = 1; request <= 2; request++) await stage.ask(['192.0.2.131'])
  await stage.pass(1_000)
  expect(stage.takeClaims('c1').map(({ mac }) => mac)).toEqual([macOf(owner, 0), macOf(owner, 0)])
})
