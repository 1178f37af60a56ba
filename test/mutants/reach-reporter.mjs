// A reporter for Jest that appends the coverage to a file, one line for each test file. Jest's own reports merge all test files.
import { appendFileSync } from 'node:fs'

export default class ReachReporter {
  onTestFileResult(_, { testFilePath, perfStats, coverage = {} }) {
    const line = { test: testFilePath, ms: perfStats.runtime, files: Object.values(coverage) }
    appendFileSync(process.env.CLARION_REACH_FILE, `${JSON.stringify(line)}\n`)
  }
}
