import { expect, test } from '@jest/globals'
import { summarizeConditions } from './configuration-state.ts'

test('only a configuration error makes the state Invalid, and a BGP session that is down is not summarized', () => {
  const down = { type: 'bgp.clarion.dev/router', status: 'False', reason: 'Refused', message: 'refused' }
  const error = { type: 'poolReconcilerValid', status: 'False', reason: 'ConfigurationError', message: 'overlap' }
  expect(summarizeConditions([])).toEqual({ result: 'Unknown', errorSummary: '' })
  expect(summarizeConditions([down])).toEqual({ result: 'Valid', errorSummary: '' })
  expect(summarizeConditions([down, error])).toEqual({ result: 'Invalid', errorSummary: 'overlap' })
})
