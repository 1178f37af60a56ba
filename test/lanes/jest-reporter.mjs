import { relative } from 'node:path'
import { DefaultReporter } from '@jest/reporters'
import { leaveTally, TIMED_OUT } from './tally.ts'

/** Jest's own report, and the lane's count for the sum of all lanes. */
export default class CountingReporter extends DefaultReporter {
  onRunComplete(contexts, results) {
    super.onRunComplete?.(contexts, results)
    leaveTally({
      passed: results.numPassedTests,
      failures: results.testResults.flatMap(failuresOf),
      retried: [],
      skipped: [],
    })
  }
}

/** A file that could not run has no tests, and fails as a whole. */
function failuresOf({ testFilePath, testExecError, testResults }) {
  const file = relative(process.cwd(), testFilePath)
  if (testExecError != null && testResults.length === 0) return [file]
  return testResults.flatMap(({ status, fullName, failureMessages }) => {
    if (status !== 'failed') return []
    const isTimeout = failureMessages.some((message) => message.includes('Exceeded timeout of'))
    return `${file}: ${fullName}${isTimeout ? TIMED_OUT : ''}`
  })
}
