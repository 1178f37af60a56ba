import { expect, test } from '@jest/globals'
import { EDITS_PER_SEED, playEdits } from './play.ts'

const USUAL_EDITS = process.env.CLARION_QUICK ? 50 : 200
const EDITS = process.env.CLARION_LONG ? 2_000 : USUAL_EDITS

test(`none of ${EDITS} random edits takes an IP by surprise`, async () => {
  const breaches: string[] = []
  const outcomes = new Set<string>()
  for (let seed = 1; seed <= EDITS / EDITS_PER_SEED; seed++) {
    for await (const { findings, planned, after } of playEdits(seed)) {
      outcomes.add(!after.isHeld ? `exit ${planned.code}` : 'held')
      for (const { breach, exception } of findings) if (exception === undefined) breaches.push(`seed ${seed}: ${breach}`)
    }
  }
  expect(breaches).toEqual([])
  expect([...outcomes].sort()).toEqual(['exit 0', 'exit 1', 'held'])
}, 1_800_000)
