/** `WIRE_SEED=1000 WIRE_SEEDS=200` draws other edits, and prints how often each outcome has occurred. */
import { expect, test } from '@jest/globals'
import { tryWireEdits } from './wire-edits.ts'

const FIRST_SEED = Number(process.env.WIRE_SEED ?? 1)
const SEEDS = Number(process.env.WIRE_SEEDS ?? (process.env.CLARION_LONG ? 200 : 20))

test(`IPs go dark and leave LANs exactly where plan says so, in ${SEEDS} seeds from ${FIRST_SEED}`, async () => {
  const seen = new Map<string, number>()
  const wrong: string[] = []
  for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) wrong.push(...(await tryWireEdits(seed, seen)))
  if (process.env.WIRE_SEED) process.stderr.write(`${JSON.stringify(Object.fromEntries(seen))}\n`)
  expect(wrong).toEqual([])
  const outcomes = ['answered', 'narrowed', 'taken over and dark', 'dark by InterfaceMissing', 'dark by NoCandidate']
  expect([...seen.keys()]).toEqual(expect.arrayContaining(outcomes))
}, 1_200_000)
