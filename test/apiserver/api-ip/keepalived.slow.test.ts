/** The manual's file for keepalived. `npm run bench -- api-server-ip` measures the same faults, and compares them with their goals. */
import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { openLifetime } from '@clarion/lab/machine/lifetime'
import { whyNoLan } from '@clarion/lab/network/lane'
import { DEATHS, type Death } from './control-planes.ts'
import { type KeepalivedRecipe, openKeepalivedRecipe, STRAINS, whyNoKeepalived } from './keepalived.ts'

/** The file's timers allow 2 s, 1.5 s and 21.5 s. The rest is for a busy machine. */
const LONGEST_SECONDS: Readonly<Record<Death, number>> = { 'power lost': 4, 'server killed': 4, 'server hangs': 24 }

describe('keepalived gives the API server an IP', { skip: whyNoLan() ?? whyNoKeepalived() ?? false, timeout: 1_200_000 }, () => {
  const lifetime = openLifetime()
  let recipe: KeepalivedRecipe
  before(async () => {
    recipe = await openKeepalivedRecipe(lifetime)
  })
  after(() => lifetime.end())

  for (const death of DEATHS) {
    test(`${death}: the IP moves`, async () => {
      const { seconds } = await recipe.measure(death)
      console.log(`  figures: ${death}: ${seconds.toFixed(1)} s`)
      assert.ok(seconds <= LONGEST_SECONDS[death], `new connections failed for ${seconds} s`)
    })
  }
  for (const strain of STRAINS)
    test(`${strain}: the IP stays`, async () => assert.equal(await recipe.findMove(strain), undefined))
})
