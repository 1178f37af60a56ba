/** Jest runs this before the first file of a group (groups.ts). */
import { join, relative } from 'node:path'
import { expect } from '@jest/globals'
import fc from 'fast-check'
import { ROOT } from '../../scripts/tools.ts'
import { findCompanions } from './groups.ts'

// A property that has failed in a group gets the same values alone, so a second try cannot hide its counterexample.
fc.configureGlobal({ seed: Number(process.env.CLARION_PROPERTY_SEED) })

for (const file of findCompanions(relative(ROOT, expect.getState().testPath ?? ''))) await import(join(ROOT, file))
