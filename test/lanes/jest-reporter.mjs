import { relative } from 'node:path'
import { DefaultReporter } from '@jest/reporters'
import { findCompanions } from './groups.ts'
import { leaveTally, TIMED_OUT } from './tally.ts'
import { saveTimes } from './times.ts'

/** Jest's own report, and the lane's count for the sum of all lanes. */
export default class CountingReporter extends DefaultReporter {
  printTestFileHeader(path, config, result) {
    super.printTestFileHeader(path, config, result)
    const count = countCompanions(result)
    if (count > 0)
      this.log(`     in a group of ${count + 1} files${runsAgain(result) ? ', which will run again one by one' : ''}`)
  }

  onRunComplete(contexts, results) {
    super.onRunComplete?.(contexts, results)
    const passedFiles = results.testResults.filter((result) => failuresOf(result).length === 0)
    saveTimes(Object.fromEntries(passedFiles.map(timeOf)), process.env)
    leaveTally({
      passed: results.testResults.reduce((sum, result) => sum + (runsAgain(result) ? 0 : result.numPassingTests), 0),
      failures: results.testResults.flatMap(failuresOf),
      retried: [],
      skipped: [],
    })
  }
}

const timeOf = ({ testFilePath, perfStats }) => [relative(process.cwd(), testFilePath), Math.round(perfStats.runtime / 1_000)]
const countCompanions = ({ testFilePath }) => findCompanions(relative(process.cwd(), testFilePath)).length
const runsAgain = (result) => countCompanions(result) > 0 && failuresOf(result).length > 0

/** A file fails as a whole if it cannot be loaded, or throws outside of its tests. */
function failuresOf({ testFilePath, testExecError, testResults }) {
  const file = relative(process.cwd(), testFilePath)
  if (testExecError != null && testResults.every(({ status }) => status !== 'failed')) return [file]
  return testResults.flatMap(({ status, fullName, failureMessages }) => {
    if (status !== 'failed') return []
    const isTimeout = failureMessages.some((message) => message.includes('Exceeded timeout of'))
    return `${file}: ${fullName}${isTimeout ? TIMED_OUT : ''}`
  })
}
