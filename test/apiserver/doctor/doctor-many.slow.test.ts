/** `clarion doctor` sums up the faults of many Services in a few lines. `npm run bench -- doctor` bounds its time. */
import assert from 'node:assert/strict'
import { before, describe, test } from 'node:test'
import { whyNoLan } from '@clarion/lab/network/lane'
import { addManyServices, FIREWALLS, runDoctorBehind } from './many-services.ts'
import { record, testRows } from './table.ts'

describe('clarion doctor with 200 Services', { skip: whyNoLan() ?? false }, () => {
  const table = testRows([], false)

  before(() => addManyServices(table.site()))

  for (const [name, rules, says] of FIREWALLS)
    test(name, async () => {
      const printed = await runDoctorBehind(rules, table.site())
      record(`# ${name}\n${printed}`)
      assert.match(printed, says)
      assert.ok(printed.split('\n').length <= 24, printed)
    })
})
