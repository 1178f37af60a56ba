import { expect, test } from '@jest/globals'
import { assertShellCheckPasses, HAS_SHELLCHECK } from './shellcheck.ts'

const testWithShellCheck = HAS_SHELLCHECK ? test : test.skip

testWithShellCheck('ShellCheck judges the steps of migrations (Debian: apt-get install shellcheck)', () => {
  assertShellCheckPasses(['kubectl delete pod "$1"'])
  expect(() => assertShellCheckPasses(['true', 'kubectl delete pod $1'])).toThrow('SC2086')
})
