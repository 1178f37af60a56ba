import { once } from 'node:events'
import { readFile } from 'node:fs/promises'
import { Worker } from 'node:worker_threads'
import { expect, test } from '@jest/globals'
import { describeFatal, StartRefused } from './error-of.ts'

test('a refusal is one line', async () => {
  expect(describeFatal(new StartRefused('a folder has no webhooks'))).toBe('a folder has no webhooks')
  expect(await readFile('/no/such/tls.crt').catch(describeFatal)).toMatch(/^ENOENT.*tls.crt'$/)
})

test('a bug has its stack, also one of a worker', async () => {
  expect(describeFatal(new Error('bug'))).toMatch(/bug\n.*error-of.test.ts/)
  const [error] = await once(new Worker('(function answer(link) { return link.name })()', { eval: true }), 'error')
  expect(describeFatal(error)).toMatch(/TypeError.*\n +at answer/)
})
