import { expect, test } from '@jest/globals'
import { script } from './script.ts'

test('each paragraph becomes one line, without its comments and empty values', () => {
  const commands = script`
    # greet NAME
    greet() (
      case $1 in *)
        echo "$1"
        ${''}
      ;; esac
    )

    greet ${42}`
  expect(commands).toEqual(['greet() (case $1 in *) echo "$1";; esac)', 'greet 42'])
})

test('a value is not taken for layout', () => {
  const word = "'a\n\n  # b <value 0> $&'"
  expect(script`echo ${word}`).toEqual([`echo ${word}`])
})
