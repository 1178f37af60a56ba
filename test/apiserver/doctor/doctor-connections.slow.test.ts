/** The rows about connections. table.ts says how to choose rows. */
import { describe } from 'node:test'
import { whyNoLan } from '@clarion/lab/network/lane'
import { whyNoKubectl } from '../kubernetes/kubectl.ts'
import { CONNECTION_ROWS } from './connection-rows.ts'
import { testRows } from './table.ts'

describe('the connections of clarion doctor', { skip: whyNoLan() ?? whyNoKubectl() ?? false }, () => {
  const rows = CONNECTION_ROWS.filter(({ isQuick }) => !isQuick)
  testRows(rows, true)
})
