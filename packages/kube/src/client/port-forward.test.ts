/** A program's health port behind a WebSocket that frames it as the kubelet does. */
import { once } from 'node:events'
import { type AddressInfo, connect } from 'node:net'
import { PassThrough, Readable } from 'node:stream'
import { serveHealth, systemClock } from '@clarion/program'
import { afterEach, expect, test } from '@jest/globals'
import { WebSocketServer } from 'ws'
import { forwardedGet, openForwarded, type PodPort, readJsonLines } from './port-forward.ts'

let close = async (): Promise<void> => {}
afterEach(() => close())

async function openPod(body: unknown, error?: string) {
  const health = serveHealth(
    '127.0.0.1',
    0,
    () => [],
    systemClock,
    () => {},
    { '/page': () => ({ status: 200, body }) },
  )
  const port = await health.listening
  const kubelet = new WebSocketServer({ host: '127.0.0.1', port: 0 }).on('connection', (socket) => {
    const send = (channel: number, bytes: Buffer) => socket.send(Buffer.concat([Buffer.of(channel), bytes]))
    for (const channel of [0, 1]) send(channel, Buffer.of(port & 255, port >> 8))
    if (error !== undefined) return send(1, Buffer.from(error))
    const inner = connect(port, '127.0.0.1').on('error', () => {})
    inner.on('data', (bytes: Buffer) => send(0, bytes)).on('close', () => socket.close())
    socket.on('message', (bytes: Buffer) => inner.write(bytes.subarray(1))).on('close', () => inner.destroy())
  })
  await once(kubelet, 'listening')
  close = () => health.close().then(() => kubelet.close())
  const url = `ws://127.0.0.1:${(kubelet.address() as AddressInfo).port}`
  const pod: PodPort = {
    client: { dialling: async () => ({ url, headers: {}, tls: {}, proxy: undefined }) },
    namespace: 'n',
    pod: 'p',
    port,
  }
  return { pod, health }
}

async function openStream() {
  const [source, end] = [new PassThrough(), new AbortController()]
  const { pod, health } = await openPod(source)
  source.write('1\n[2,')
  const answer = await openForwarded(pod)('/page', end.signal)
  if (!answer.ok) throw new Error(answer.message)
  const lines = readJsonLines(answer.body)
  expect((await lines.next()).value).toBe(1)
  return { source, end, health, lines }
}

test('reads a whole answer', async () => {
  const { pod } = await openPod({ a: 1 })
  expect(await forwardedGet({ ...pod, path: '/page', within: 5_000 })).toEqual({ ok: true, status: 200, body: { a: 1 } })
})

test('passes on the error of the kubelet', async () => {
  const { pod } = await openPod({}, 'connection refused')
  expect(await forwardedGet({ ...pod, path: '/page', within: 5_000 })).toMatchObject({ ok: false, message: 'connection refused' })
})

test('yields lines as they come, and the signal ends the stream at its source', async () => {
  const { source, end, lines } = await openStream()
  source.write('3]\n')
  expect((await lines.next()).value).toEqual([2, 3])
  end.abort()
  await new Promise((resolve) => source.on('close', resolve))
})

test('a stream that breaks off ends without its half line', async () => {
  const { health, lines } = await openStream()
  await health.close()
  expect((await lines.next()).done).toBe(true)
})

test('refuses a line without end', async () => {
  const body = Readable.from(new Array(9).fill(Buffer.alloc(1024 * 1024, 'x')))
  await expect(readJsonLines(body).next()).rejects.toThrow('too long')
})
