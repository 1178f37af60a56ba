import { once } from 'node:events'
import { type IncomingMessage, type RequestOptions, request } from 'node:http'
import { afterEach, beforeEach, expect, test } from '@jest/globals'
import { type PageServer, type Site, servePage } from './server.ts'

const SITE: Site = {
  listServices: () => ({ title: '', rows: [], page: 1, count: 0, all: 0, namespaces: [], pools: [], states: [] }),
  files: new Map([['', { type: 'text/html', text: 'the page' }]]),
  follow: (page) => page.end(),
  find: (title) => ({ title, rows: [], more: 0 }),
  describe: () => Promise.reject(new Error('a bug')),
}

let server: PageServer
beforeEach(async () => {
  server = await servePage(0, SITE)
})
afterEach(() => server.close())

async function ask(path: string, options: RequestOptions = {}): Promise<IncomingMessage> {
  const [response] = await once(request(new URL(path, server.address), { agent: false, ...options }).end(), 'response')
  return response.resume()
}

test.each<[string, RequestOptions, number]>([
  ['', {}, 200],
  ['events', { method: 'HEAD' }, 200],
  ['find?q=%', {}, 200],
  ['', { headers: { host: 'localhost:8080' } }, 200],
  ['', { headers: { 'sec-fetch-site': 'cross-site' } }, 200],
  ['find', { headers: { 'sec-fetch-site': 'cross-site' } }, 403],
  ['events', { headers: { 'sec-fetch-site': 'same-site' } }, 403],
  ['/', {}, 404],
  [`/${'0'.repeat(32)}/find`, {}, 404],
  ['constructor', {}, 404],
  ['find', { method: 'POST' }, 405],
  ['', { headers: { host: 'localhost.example.com' } }, 421],
  ['details?page=2', {}, 404],
  ['details?service=a/b', {}, 500],
])('%j with %j is answered with %d, and with the protecting headers', async (path, options, status) => {
  const { statusCode, headers } = await ask(path, options)
  expect(statusCode).toBe(status)
  expect(headers['content-security-policy']).toMatch(/^default-src 'none';/)
  expect(headers).toMatchObject({ 'referrer-policy': 'no-referrer', 'cache-control': 'no-store' })
})

test('listens on no other address than 127.0.0.1', async () => {
  await expect(ask('', { hostname: '127.0.0.2' })).rejects.toMatchObject({ code: 'ECONNREFUSED' })
})

test('a port in use is refused with a sentence', async () => {
  await expect(servePage(Number(new URL(server.address).port), SITE)).rejects.toThrow('another program uses it')
})
