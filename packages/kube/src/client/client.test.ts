import { once } from 'node:events'
import { createServer, type Server } from 'node:http'
import type { Socket } from 'node:net'
import { gzipSync } from 'node:zlib'
import { expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import { ApiClient, type ClientOptions } from './client.ts'

async function clientOf(server: Server, more: Partial<ClientOptions> = {}): Promise<ApiClient> {
  await once(server, 'listening')
  const address = server.address()
  const port = typeof address === 'object' ? address?.port : undefined
  const credentials = { read: async () => ({ headers: {}, tls: {} }), forget() {} }
  const connection = { server: new URL(`http://127.0.0.1:${port}`), credentials, namespace: undefined }
  return new ApiClient({ connection, clock: virtualClock(), wallNow: () => 0, userAgent: 'test', ...more })
}

test('a read on an idle connection that the server closes at this moment is sent again, a write is not', async () => {
  const closing = new WeakSet<Socket>()
  const server = createServer(({ socket }, answer) => {
    if (closing.has(socket)) socket.destroy()
    else answer.end('{}')
    closing.add(socket)
  }).listen(0, '127.0.0.1')
  const client = await clientOf(server)
  try {
    const answers = []
    for (const method of ['GET', 'POST', 'GET', 'GET'] as const) {
      answers.push(await client.request({ method, path: '/' }))
      await new Promise(setImmediate) // then the connection is idle
    }
    expect(answers).toMatchObject([{ ok: true }, { ok: false, reason: 'Unreachable' }, { ok: true }, { ok: true }])
  } finally {
    client.close()
    server.close()
  }
})

test('after a server error the next request has a new connection: a load balancer may lead it to another server', async () => {
  const broken = new Set<Socket>()
  const server = createServer(({ socket }, answer) => {
    if (broken.size === 0) broken.add(socket)
    answer.writeHead(broken.has(socket) ? 500 : 200).end('{}')
  }).listen(0, '127.0.0.1')
  const client = await clientOf(server)
  try {
    const answers = []
    for (const method of ['POST', 'GET'] as const) {
      answers.push(await client.request({ method, path: '/' }))
      await new Promise(setImmediate) // then the connection is idle
    }
    expect(answers).toMatchObject([{ status: 500 }, { ok: true }])
  } finally {
    client.close()
    server.close()
  }
})

test('a write that waits because the server pushed back ends with the client', async () => {
  const server = createServer((_, answer) => void answer.writeHead(429, { 'retry-after': '5' }).end()).listen(0, '127.0.0.1')
  const client = await clientOf(server)
  try {
    const write = () => client.request({ method: 'POST', path: '/', body: {} })
    expect(await write()).toMatchObject({ status: 429, retryAfter: 5_000 })
    const waiting = write()
    client.close()
    expect(await waiting).toMatchObject({ reason: 'TimedOut' })
    expect(await write()).toMatchObject({ reason: 'TimedOut' })
  } finally {
    server.close()
  }
})

test('a read asks for gzip, and the first answer after an outage is reported', async () => {
  const server = createServer(({ url, headers, socket }, answer) => {
    if (url === '/away') socket.destroy()
    else answer.writeHead(200, { 'content-encoding': 'gzip' }).end(gzipSync(`"${headers['accept-encoding']}"`))
  }).listen(0, '127.0.0.1')
  const client = await clientOf(server)
  try {
    const { returned } = client
    await client.request({ method: 'GET', path: '/away' })
    expect(returned.aborted).toBe(false)
    expect(await client.sibling().request({ method: 'GET', path: '/' })).toEqual({ ok: true, body: 'gzip' })
    expect([returned.aborted, client.returned.aborted]).toEqual([true, false])
  } finally {
    client.close()
    server.close()
  }
})

/** The server answers 429 while `isBusy`. Each pause passes at once, and the ten seconds of a write never do. */
async function atBusyServer(
  isBusy: () => boolean,
  act: (client: ApiClient, now: () => number, idle: (ms: number) => void) => Promise<void>,
): Promise<void> {
  let now = 0
  const server = createServer((_, answer) => {
    answer.writeHead(isBusy() ? 429 : 200, { 'retry-after': '1' }).end('{}')
  }).listen(0, '127.0.0.1')
  const after = (ms: number, run: () => void) => {
    if (ms === 10_000) return () => {}
    now += ms
    setImmediate(run)
    return () => {}
  }
  const client = await clientOf(server, { waitsIfBusy: true, clock: { ...virtualClock(), now: () => now, after } })
  try {
    await act(
      client,
      () => now,
      (ms) => {
        now += ms
      },
    )
  } finally {
    client.close()
    server.close()
  }
}

test.each(['GET', 'POST'] as const)('a command repeats a %s that gets a 429', async (method) => {
  let requests = 0
  await atBusyServer(
    () => requests++ < 3,
    async (client, now) => {
      expect(await client.request({ method, path: '/' })).toMatchObject({ ok: true })
      expect(now()).toBeGreaterThanOrEqual(3_000)
    },
  )
})

test('a 429 is retried again long after a command has given up', async () => {
  let refusals = Infinity
  await atBusyServer(
    () => refusals-- > 0,
    async (client, _, idle) => {
      expect(await client.request({ method: 'GET', path: '/' })).toMatchObject({ status: 429 })
      idle(60_000)
      refusals = 1
      expect(await client.request({ method: 'GET', path: '/' })).toMatchObject({ ok: true })
    },
  )
})

test('all requests of a command share 30 s at a busy server, and an answer renews that time', async () => {
  let refusals = Infinity
  await atBusyServer(
    () => refusals-- > 0,
    async (client, now) => {
      const ask = () => client.request({ method: 'GET', path: '/' })
      for (let i = 0; i < 4; i++)
        expect(await ask()).toMatchObject({ status: 429, message: 'the server stays too busy (HTTP 429)' })
      expect(now()).toBeGreaterThan(25_000)
      expect(now()).toBeLessThanOrEqual(30_000)
      for (refusals of [0, 5]) expect(await ask()).toMatchObject({ ok: true })
    },
  )
})
