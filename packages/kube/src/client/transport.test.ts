import { once } from 'node:events'
import { constants, createSecureServer, type Http2SecureServer, type ServerHttp2Stream } from 'node:http2'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { afterEach, expect, test } from '@jest/globals'
import { type VirtualClock, virtualClock } from 'memberlist-ts'
import { selfSigned } from '../../../program/src/metrics/self-signed.ts'
import { ApiClient } from './client.ts'

const ends: (() => void)[] = []
afterEach(() => {
  for (const end of ends.splice(0)) end()
})

/** An HTTP/2 server behind a relay. The relay stands for the Service `kubernetes`: connections that it freezes stay open. */
async function openStage(maxConcurrentStreams = 100, isPatient = false, mayPrompt = true) {
  const pair = selfSigned('localhost', Date.now())
  const server: Http2SecureServer = createSecureServer(
    { ...pair, allowHTTP1: true, settings: { maxConcurrentStreams } },
    (asked, answer) => {
      if (asked.url.startsWith('/watch')) answer.writeHead(200).write('line\n')
      else if (asked.url.startsWith('/broken')) answer.writeHead(500).end('{}')
      else if (asked.url.startsWith('/webhook')) answer.writeHead(500).end('{"message":"failed calling webhook \\"theirs\\""}')
      else if (asked.url.startsWith('/fail/'))
        answer.writeHead(Number.parseInt(asked.url.slice(6), 10)).end('{"message":"the reason"}')
      else if (asked.url.startsWith('/hang')) server.emit('hangs')
      else answer.writeHead(200, { date: 'Sat, 01 Jan 2000 00:00:00 GMT' }).end(JSON.stringify({ http: asked.httpVersionMajor }))
    },
  ).listen(0, '127.0.0.1')
  const sockets: Socket[] = []
  const stage = { deadTries: 0, isFrozen: false, connections: 0, login: Promise.resolve() }
  const relay = createServer((socket) => {
    sockets.push(socket.on('error', () => {}))
    if (stage.isFrozen || stage.deadTries-- > 0) return
    stage.connections++
    const onwards = connect((server.address() as AddressInfo).port, '127.0.0.1').on('error', () => {})
    sockets.push(socket.pipe(onwards))
    onwards.pipe(socket)
  }).listen(0, '127.0.0.1')
  await Promise.all([once(server, 'listening'), once(relay, 'listening')])
  const clock: VirtualClock = virtualClock()
  const credentials = {
    read: () => stage.login.then(() => ({ headers: {}, tls: { rejectUnauthorized: false } })),
    forget() {},
    mayPrompt,
  }
  const url = new URL(`https://127.0.0.1:${(relay.address() as AddressInfo).port}`)
  const client = new ApiClient({
    connection: { server: url, credentials, namespace: undefined },
    clock,
    wallNow: () => 0,
    userAgent: 'test',
    isPatient,
  })
  ends.push(() => {
    client.close()
    for (const socket of sockets) socket.destroy()
    server.close()
    relay.close()
  })
  return Object.assign(stage, {
    client,
    clock,
    server,
    relay,
    get: (path = '/', within?: () => number) => client.request({ method: 'GET', path, within }),
    freeze() {
      for (const socket of sockets) socket.unpipe().pause()
    },
    /** Resolves when the watch is open. */
    async watch(isLog = false) {
      const { promise, resolve } = Promise.withResolvers<unknown>()
      const end = client.watch({
        path: '/watch',
        idleTimeoutMs: 300_000,
        signal: new AbortController().signal,
        isFinite: isLog,
        opened() {},
        line: resolve,
      })
      await promise
      return { end }
    },
  })
}

test('watches and requests of a client and its siblings share one connection', async () => {
  const stage = await openStage()
  await Promise.all([stage.watch(), stage.watch()])
  const sibling = stage.client.sibling()
  expect(await sibling.request({ method: 'POST', path: '/', body: {} })).toEqual({ ok: true, body: { http: 2 } })
  sibling.close()
  expect(await stage.get()).toMatchObject({ ok: true })
  expect(stage.connections).toBe(1)
})

test('a dead server behind the address costs a quarter of a second', async () => {
  const stage = await openStage()
  stage.deadTries = 2
  const answer = stage.get()
  for (const _ of [1, 2]) {
    await once(stage.relay, 'connection')
    void stage.clock.pass(250)
  }
  expect(await answer).toMatchObject({ ok: true })
})

test('a frozen server loses its watches and open reads to a living one', async () => {
  const stage = await openStage()
  const { end } = await stage.watch()
  stage.freeze()
  const read = stage.get()
  await stage.clock.pass(1_500)
  expect(await end).toMatchObject({ reason: 'Reconnected' })
  expect(await read).toMatchObject({ ok: true })
})

test('a connection that is left is reset, so that its kernel delivers no write later', async () => {
  const stage = await openStage()
  const accepted = once(stage.relay, 'connection')
  await stage.watch()
  const [socket] = await accepted
  const ended = once(socket, 'end')
  await stage.get('/broken')
  await expect(ended).rejects.toThrow('ECONNRESET')
})

test('a lost node causes a ping at once', async () => {
  const stage = await openStage()
  const { end } = await stage.watch()
  stage.freeze()
  stage.client.ping()
  await stage.clock.pass(450)
  expect(await end).toMatchObject({ reason: 'Reconnected' })
})

test('without a living server the watches fail after six seconds', async () => {
  const stage = await openStage()
  const { end } = await stage.watch()
  stage.freeze()
  stage.isFrozen = true
  await stage.clock.pass(6_100)
  expect(await end).toMatchObject({ reason: 'ServerSilent' })
})

test('a request without an answer moves the watches, although the server answers pings', async () => {
  const stage = await openStage()
  const { end } = await stage.watch()
  const answer = stage.get('/hang', () => 950)
  await once(stage.server, 'hangs')
  await stage.clock.pass(950)
  expect(await answer).toMatchObject({ reason: 'TimedOut' })
  expect(await end).toMatchObject({ reason: 'Reconnected' })
})

test('servers that all fail are left less and less often', async () => {
  const stage = await openStage()
  for (let i = 0; i < 60; i++) {
    expect(await stage.get('/broken')).toMatchObject({ status: 500 })
    await stage.clock.pass(1_000)
  }
  expect(stage.connections).toBe(7)
})

test('a request for which the server has no stream left goes by HTTP/1.1', async () => {
  const stage = await openStage(2)
  await stage.watch()
  await stage.watch()
  expect(await stage.get()).toEqual({ ok: true, body: { http: 1 } })
})

test('a watch that the server resets has failed, and one that it ends has not', async () => {
  const stage = await openStage()
  const streams: ServerHttp2Stream[] = []
  stage.server.on('stream', (stream) => streams.push(stream))
  const [reset, ended] = [await stage.watch(), await stage.watch()]
  streams[0]?.on('error', () => {}).destroy(new Error('reset'))
  streams[1]?.end()
  expect([await reset.end, await ended.end]).toMatchObject([{ ok: false }, { ok: true }])
})

test('a log is read to its end although the log of another pod fails', async () => {
  const stage = await openStage()
  const opened = once(stage.server, 'stream')
  const { end } = await stage.watch(true)
  await stage.get('/broken')
  ;(await opened)[0].end()
  expect(await end).toEqual({ ok: true })
})

test('the time of the server counts where our clock is far from it', async () => {
  const stage = await openStage()
  await stage.get()
  await stage.clock.pass(500)
  expect(stage.client.serverNow()).toBe(Date.UTC(2000, 0, 1) + 500)
})

/** Resolves with the server's side of the next request to /hang, which the test answers. */
const nextStream = async ({ server }: { server: Http2SecureServer }): Promise<ServerHttp2Stream> =>
  (await once(server, 'stream'))[0].on('error', () => {})

test.each([
  ['a refused stream', (stream: ServerHttp2Stream) => stream.close(constants.NGHTTP2_REFUSED_STREAM)],
  ['a GOAWAY before its stream', (stream: ServerHttp2Stream) => stream.session?.goaway(0, (stream.id ?? 0) - 2)],
])('a write is repeated after %s, and the watches go on', async (_, refuse) => {
  const stage = await openStage()
  const watched = nextStream(stage)
  const { end } = await stage.watch()
  const write = stage.client.request({ method: 'POST', path: '/hang', body: {} })
  refuse(await nextStream(stage))
  const again = await nextStream(stage)
  again.respond({ ':status': 200 })
  again.end('{}')
  expect(await write).toEqual({ ok: true, body: {} })
  ;(await watched).end()
  expect(await end).toEqual({ ok: true })
})

test('a write that the server may have processed is not repeated', async () => {
  const stage = await openStage()
  const write = stage.client.request({ method: 'POST', path: '/hang', body: {} })
  ;(await nextStream(stage)).session?.destroy(new Error('crash'))
  expect([await write, stage.connections]).toMatchObject([{ ok: false }, 1])
})

test('a watch that has outlived a GOAWAY stays while its server answers, and ends when that freezes', async () => {
  const stage = await openStage()
  const watched = nextStream(stage)
  const { end } = await stage.watch()
  const { session } = await watched
  session?.goaway()
  while (stage.connections === 1) await stage.get()
  const probed = session && once(session, 'remoteSettings')
  await stage.clock.pass(1_100)
  await probed
  expect(await Promise.race([end, stage.get()])).toEqual({ ok: true, body: { http: 2 } })
  stage.freeze()
  await stage.clock.pass(2_000)
  expect(await end).toMatchObject({ ok: false })
})

test('a read that breaks off is repeated', async () => {
  const stage = await openStage()
  const read = stage.get('/hang')
  const first = await nextStream(stage)
  first.respond({ ':status': 200 })
  first.write('{"half', () => first.destroy(new Error('reset')))
  const again = await nextStream(stage)
  again.respond({ ':status': 200 })
  again.end('{}')
  expect(await read).toEqual({ ok: true, body: {} })
})

test('a foreign webhook that fails moves no watch', async () => {
  const stage = await openStage()
  await stage.watch()
  expect(await stage.get('/webhook')).toMatchObject({ status: 500 })
  await stage.get()
  expect(stage.connections).toBe(1)
})

test.each([401, 500])('a watch that gets a %i has the reason', async (status) => {
  const { client } = await openStage()
  const watch = { path: `/fail/${status}`, idleTimeoutMs: 1_000, signal: new AbortController().signal, opened() {}, line() {} }
  expect(await client.watch(watch)).toMatchObject({ status, message: 'the reason' })
})

test('refused credentials are sent less and less often', async () => {
  const stage = await openStage()
  let sent = 0
  stage.server.on('stream', () => sent++)
  for (let i = 0; i < 100; i++) {
    expect(await stage.get('/fail/401')).toMatchObject({ status: 401, message: 'the reason' })
    await stage.clock.pass(100)
  }
  expect(sent).toBe(7)
  await stage.clock.pass(5_000)
  expect(await stage.get()).toMatchObject({ ok: true })
})

test('a patient client keeps a connection that is silent for a while', async () => {
  const stage = await openStage(100, true)
  const { end } = await stage.watch()
  stage.freeze()
  await stage.clock.pass(20_000)
  expect(await Promise.race([end, 'open'])).toBe('open')
})

test.each([
  ['ends at its time limit', false, { reason: 'NoCredentials', message: expect.stringContaining('the login has not finished') }],
  ['of a patient client is sent afterwards', true, { ok: true }],
])('while a person logs in for minutes, a request %s', async (_, isPatient, expected) => {
  const stage = await openStage(100, isPatient)
  const login = Promise.withResolvers<void>()
  stage.login = login.promise
  const answers = Promise.all([stage.get('/', () => 5_000), stage.get()])
  await new Promise(setImmediate)
  await stage.clock.pass(180_000)
  login.resolve()
  expect(await answers).toMatchObject([expected, { ok: true }])
})

test('a pod whose token is read too slowly is not told to look for a prompt', async () => {
  const stage = await openStage(100, false, false)
  stage.login = new Promise(() => {})
  const answer = stage.get('/', () => 5_000)
  await new Promise(setImmediate)
  await stage.clock.pass(5_000)
  expect(await answer).toMatchObject({ reason: 'NoCredentials', message: 'the credentials were not read in time' })
})
