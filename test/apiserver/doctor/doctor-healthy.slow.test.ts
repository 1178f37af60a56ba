/** No cluster that serves its clients may fail `doctor`, wherever it runs. table.ts says how to choose rows. */
import { describe } from 'node:test'
import { whyNoLan } from '@clarion/lab/network/lane'
import { whyNoKubectl } from '../kubernetes/kubectl.ts'
import { GUIDE_ROWS } from './guide-rows.ts'
import { HEALTHY_ROWS, ODD_ROWS } from './healthy-rows.ts'
import { testRows } from './table.ts'

describe('clarion doctor in clusters that serve their clients', { skip: whyNoLan() ?? whyNoKubectl() ?? false }, () => {
  testRows([], true).testFromEverywhere([...ODD_ROWS, ...GUIDE_ROWS, ...HEALTHY_ROWS])
})
