import { Readable } from 'node:stream'
import { expect, test } from '@jest/globals'
import { readStreamText, readText } from './text-of.ts'

const TEXT = 'a: [ä€]\r\n'
const utf16 = Buffer.from(`\ufeff${TEXT}`, 'utf16le')

test.each([
  ['UTF-8', Buffer.from(TEXT)],
  ['UTF-8 with its mark', Buffer.from(`\ufeff${TEXT}`)],
  ['UTF-16, little end first', utf16],
  ['UTF-16, big end first', Buffer.from(utf16).swap16()],
])('%s is read, also in pieces', async (_, bytes) =>
  expect(await readStreamText(Readable.from([bytes.subarray(0, 1), bytes.subarray(1)]))).toBe(TEXT),
)

test('an endless source is refused at the limit', () => expect(readText('/dev/zero')).rejects.toThrow('larger than 16 MiB'))
