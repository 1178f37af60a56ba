import { once } from 'node:events'
import { readFile } from 'node:fs/promises'
import { Worker } from 'node:worker_threads'
import { expect, test } from '@jest/globals'
import { describeFatal, StartRefused } from './error-of.ts'

test('a refusal is one line', async () => {
  expect(describeFatal(new StartRefused('a folder has no webhooks'))).toBe('a folder has no webhooks')
  expect(await readFile('/no/such/tls.crt').catch(describeFatal)).toMatch(/^ENOENT.*tls.crt'$/)
})

test('so is a folder in place of a file, a mistyped URL, and a missing addon in a worker', async () => {
  expect(await readFile('/').catch(describeFatal)).toMatch(/^EISDIR.*read$/)
  expect(
    await Promise.resolve('https://host:port')
      .then((text) => new URL(text))
      .catch(describeFatal),
  ).toBe('Invalid URL')
  const source = 'throw Object.assign(new Error("no addon"), { code: "ADDON_MISSING" })'
  const [error] = await once(new Worker(source, { eval: true }), 'error')
  expect(describeFatal(error)).toBe('no addon')
})

test('a bug has its stack, also one of a worker', async () => {
  expect(describeFatal(new Error('bug'))).toMatch(/bug\n.*error-of.test.ts/)
  const [error] = await once(new Worker('(function answer(link) { return link.name })()', { eval: true }), 'error')
  expect(describeFatal(error)).toMatch(/TypeError.*\n +at answer/)
})
