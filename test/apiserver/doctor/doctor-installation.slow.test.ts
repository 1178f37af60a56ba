/** The rows about Clarion's own programs and their nodes. table.ts says how to choose rows. */
import { describe } from 'node:test'
import { whyNoLan } from '@clarion/lab/network/lane'
import { whyNoKubectl } from '../kubernetes/kubectl.ts'
import { INSTALLATION_ROWS } from './installation-rows.ts'
import { testRows } from './table.ts'

describe('clarion doctor in a broken installation', { skip: whyNoLan() ?? whyNoKubectl() ?? false }, () => {
  const rows = INSTALLATION_ROWS.filter(({ isQuick }) => !isQuick)
  testRows(rows, true)
})
