import { forTerminal } from '@clarion/program/printable'
import { expect, test } from '@jest/globals'
import fc from 'fast-check'
import { parse } from 'yaml'
import { writeYaml } from './yaml.ts'

test('YAML keeps its value on the way to a terminal', () => {
  const anyText = fc.string({
    unit: fc.constantFrom('a', '\n', '"', '\\', '\u202e', '\u2028', '\u009b', '\u001b'),
    maxLength: 12,
  })
  fc.assert(
    fc.property(anyText, (text) => {
      const printed = forTerminal(writeYaml({ text }, { version: '1.1', lineWidth: 0 }), false)
      expect(parse(printed)).toEqual({ text })
    }),
  )
})
