import { once } from 'node:events'
import { createServer, type RequestListener } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, test } from '@jest/globals'
import { proxyChecks } from './checks.ts'

const NODE_ADDRESS = '127.0.0.2'

/** Returns the results of both checks at a proxy that listens only on the node's address. */
async function check(answer: RequestListener, families?: readonly ('ipv4' | 'ipv6')[]): Promise<readonly boolean[]> {
  const server = createServer(answer).listen(0, NODE_ADDRESS)
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  const checks = proxyChecks(NODE_ADDRESS, port)
  return Promise.all([checks.isSynced(families), checks.hasLocalEndpoint(port)]).finally(() => server.close())
}

// The fields are those of pkg/proxy/healthcheck in Kubernetes 1.36.
test.each([
  [200, '{"healthy":true,"status":{"IPv4":{"healthy":true}}}', [true, true]],
  [200, '{"healthy":true}', [false, true]],
  [200, '{"lastUpdated":"2026-05-01T10:00:00Z"}', [true, true]],
  [200, 'ok', [true, true]],
  [503, '{"healthy":true,"nodeEligible":false,"status":{"IPv4":{"healthy":true}}}', [true, false]],
  [503, '{"localEndpoints":0}', [false, false]],
])('status %d with %s', async (status, body, passed) => {
  expect(await check((_, response) => response.writeHead(status).end(body))).toEqual(passed)
})

test.each([
  [undefined, true],
  [['ipv6'], false],
  [['ipv4', 'ipv6'], false],
] as const)('a proxy whose IPv6 fails serves the families %j: %s', async (families, serves) => {
  const body = '{"healthy":false,"status":{"IPv4":{"healthy":true},"IPv6":{"healthy":false}}}'
  expect(await check((_, response) => response.writeHead(503).end(body), families)).toEqual([serves, false])
})

test('an answer that never ends fails the checks', async () => {
  expect(await check((_, response) => response.write('{'))).toEqual([false, false])
})

test('a proxy that comes back on another address is found again', async () => {
  const server = createServer((_, response) => response.end('ok')).listen(0, NODE_ADDRESS)
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  const checks = proxyChecks(NODE_ADDRESS, port)
  const before = await checks.isSynced()
  await once(server.close(), 'close')
  await once(server.listen(port, '127.0.0.1'), 'listening')
  const after = [await checks.isSynced(), await checks.isSynced()]
  server.close()
  expect([before, after]).toEqual([true, [false, true]])
})
