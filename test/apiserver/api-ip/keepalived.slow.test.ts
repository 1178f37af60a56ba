/** The manual's file for keepalived. `npm run bench -- api-server-ip` measures the same faults, and compares them with their goals. */
import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { openLifetime } from '@clarion/lab/machine/lifetime'
import { whyNoLan } from '@clarion/lab/network/lane'
import { FAILURES, type Failure, type KeepalivedRecipe, openKeepalivedRecipe, STRAINS, whyNoKeepalived } from './keepalived.ts'

/** The file's timers allow 2 s, 1.5 s, and twice 26.5 s. The rest is for a busy machine. */
const LONGEST_SECONDS: Readonly<Record<Failure, number>> = {
  'power lost': 4,
  'server killed': 4,
  'server hangs': 29,
  'etcd member ends': 29,
}

describe('keepalived gives the API server an IP', { skip: whyNoLan() ?? whyNoKeepalived() ?? false, timeout: 1_200_000 }, () => {
  const lifetime = openLifetime()
  let recipe: KeepalivedRecipe
  before(async () => {
    recipe = await openKeepalivedRecipe(lifetime)
  })
  after(() => lifetime.end())

  async function assertMoves(failure: Failure): Promise<void> {
    const { seconds } = await recipe.measure(failure)
    console.log(`  figures: ${failure}: ${seconds.toFixed(1)} s`)
    assert.ok(seconds <= LONGEST_SECONDS[failure], `new connections failed for ${seconds} s`)
  }

  for (const failure of FAILURES) test(`${failure}: the IP moves`, () => assertMoves(failure))
  for (const strain of STRAINS)
    test(`${strain}: the IP stays`, async () => assert.equal(await recipe.findMove(strain), undefined))

  test('without anonymous auth the IP leaves a dead server, but the check cannot see etcd', async () => {
    await recipe.turnOffAnonymousAuth()
    await assertMoves('server killed')
    assert.equal(await recipe.findMove('etcd member stalls 30 s'), undefined)
  })
})
