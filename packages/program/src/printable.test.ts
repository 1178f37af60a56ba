import { expect, test } from '@jest/globals'
import fc from 'fast-check'
import { createLog } from './log/log.ts'
import { forTerminal, printable } from './printable.ts'

const anyText = fc.string({ unit: 'binary-ascii' }).map((text) => `${text}\u009b`)

test('a printable text is one short line without control characters', () => {
  expect(printable('x\u001b[2J\nall is well', 8)).toBe('x\\u001b[2J\\u000aal…')
  fc.assert(fc.property(anyText, (text) => !/\p{Cc}/u.test(printable(text, 20))))
})

test('a terminal gets line breaks and our colours, and nothing else that it obeys', () => {
  const text = '\u001b[31mred\u001b[39m\n\u001b]0;title\u0007\r'
  expect(forTerminal(text, true)).toBe('\u001b[31mred\u001b[39m\n\\u001b]0;title\\u0007\\u000d')
  expect(forTerminal(text, false)).not.toContain('\u001b')
})

test('JSON keeps its value', () => {
  fc.assert(fc.property(anyText, (text) => JSON.parse(forTerminal(JSON.stringify(text), true)) === text))
})

test.each(['202e', '2066', '200f', '061c', '200b', '2028', 'feff'])('U+%s is escaped in events, terminals and logs', (hex) => {
  const text = `a${String.fromCharCode(Number.parseInt(hex, 16))}b`
  const lines: string[] = []
  createLog('test', 'info', Date.now, (line) => lines.push(line)).info('seen', { text })
  for (const written of [printable(text, 20), forTerminal(text, true), lines.join()]) expect(written).toContain(`a\\u${hex}b`)
  expect(JSON.parse(lines.join()).text).toBe(text)
})
