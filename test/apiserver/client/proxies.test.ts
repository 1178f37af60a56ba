/** Proxies that are quicker or slower than Node expects. */
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { ClientRequest } from 'node:http'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { Worker } from 'node:worker_threads'
import { connectApi } from '@clarion/kube'
import { selfSigned } from '../../../packages/program/src/metrics/self-signed.ts'

/** A server and a proxy that answer while the test's own thread stands still. */
const IN_THREAD = `const { parentPort, workerData: { pair, tunnels } } = require('node:worker_threads')
  const server = require('node:https').createServer(pair, (_, answer) => answer.end('{}')).listen(0)
  const proxy = require('node:net').createServer(require(tunnels).serveTunnel)
  proxy.listen(0, () => parentPort.postMessage([server.address().port, proxy.address().port]))`

async function connectThrough(context: TestContext, proxyUrl: string, port: number) {
  const folder = mkdtempSync(join(tmpdir(), 'clarion-proxies-'))
  context.after(() => rmSync(folder, { recursive: true }))
  const kubeconfig = join(folder, 'config')
  const cluster = { server: `https://127.0.0.1:${port}`, 'insecure-skip-tls-verify': true, 'proxy-url': proxyUrl }
  writeFileSync(
    kubeconfig,
    JSON.stringify({ clusters: [{ name: 'c', cluster }], contexts: [{ name: 'c', context: { cluster: 'c' } }] }),
  )
  const client = await connectApi({ kubeconfig, context: 'c', env: {}, userAgent: 'test' })
  context.after(() => client.close())
  return client
}

for (const scheme of ['http', 'socks5']) {
  test(`${scheme}: a tunnel is used although the server's handshake arrives before the request has its socket`, async (context) => {
    const workerData = { pair: selfSigned('localhost', Date.now()), tunnels: join(import.meta.dirname, 'tunnels.ts') }
    const thread = new Worker(IN_THREAD, { eval: true, workerData })
    context.after(() => thread.terminate())
    const [[serverPort, proxyPort]] = await once(thread, 'message')
    const { onSocket } = ClientRequest.prototype
    context.mock.method(ClientRequest.prototype, 'onSocket', function (this: ClientRequest, ...given: [Socket]) {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 300) // A busy machine takes the CPU away here.
      onSocket.apply(this, given)
    })
    const client = await connectThrough(context, `${scheme}://127.0.0.1:${proxyPort}`, serverPort)
    assert.deepEqual(await client.request({ method: 'GET', path: '/' }), { ok: true, body: {} })
  })

  test(`${scheme}: a proxy is found at an IPv6 address`, async (context) => {
    const workerData = { pair: selfSigned('localhost', Date.now()), tunnels: join(import.meta.dirname, 'tunnels.ts') }
    const thread = new Worker(IN_THREAD, { eval: true, workerData })
    context.after(() => thread.terminate())
    const [[serverPort, proxyPort]] = await once(thread, 'message')
    const client = await connectThrough(context, `${scheme}://[::1]:${proxyPort}`, serverPort)
    assert.deepEqual(await client.request({ method: 'GET', path: '/' }), { ok: true, body: {} })
  })

  test(`${scheme}: a request ends at its own time limit although the proxy is silent`, async (context) => {
    const proxy = createServer((socket) => context.after(() => socket.destroy())).listen(0, '127.0.0.1')
    context.after(() => proxy.close())
    await once(proxy, 'listening')
    const client = await connectThrough(context, `${scheme}://127.0.0.1:${(proxy.address() as AddressInfo).port}`, 1)
    const answer = await client.request({ method: 'GET', path: '/', within: () => 500 })
    assert.equal(answer.ok || answer.message, 'nothing was heard for too long')
  })
}
