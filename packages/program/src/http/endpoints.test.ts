import { once } from 'node:events'
import { request } from 'node:http'
import { connect } from 'node:net'
import { afterEach, describe, expect, test } from '@jest/globals'
import { systemClock } from '../clock.ts'
import { type HttpEndpoint, serveHealth, serveMetrics } from './endpoints.ts'

const open: HttpEndpoint[] = []
afterEach(async () => {
  await Promise.all(open.splice(0).map((e) => e.close()))
})
const keep = (e: HttpEndpoint): HttpEndpoint => {
  open.push(e)
  return e
}
const get = async (port: number, path: string) => {
  const response = await fetch(`http://127.0.0.1:${port}${path}`)
  return [response.status, await response.text()]
}
const never = (why: string) => {
  throw new Error(why)
}

describe('endpoints', () => {
  test('alive at once, ready when no reason is left', async () => {
    let missing = ['NotSynced', 'NotJoined']
    const port = await keep(serveHealth('127.0.0.1', 0, () => missing, systemClock, never)).listening
    expect(await get(port, '/healthz')).toEqual([200, 'ok\n'])
    expect(await get(port, '/readyz')).toEqual([503, 'NotSynced\nNotJoined\n'])
    missing = []
    expect(await get(port, '/readyz')).toEqual([200, 'ok\n'])
    expect(await get(port, '/readyz?verbose')).toEqual([200, 'ok\n'])
    expect(await get(port, '/other')).toEqual([404, ''])
  })

  test('a program that needs a restart fails both probes', async () => {
    const [readiness, liveness] = [() => [], () => ['WorkerSilent']]
    const port = await keep(serveHealth('127.0.0.1', 0, readiness, systemClock, never, {}, liveness)).listening
    for (const path of ['/healthz', '/readyz']) expect(await get(port, path)).toEqual([503, 'WorkerSilent\n'])
  })

  test('pages of the program are made for each request, and read only', async () => {
    const pages = {
      '/state': (query: URLSearchParams) => ({ status: 200, body: { asked: query.get('for') } }),
      '/later': async () => ({ status: 200, body: 1 }),
      '/broken': () => Promise.reject(new Error('no')),
    }
    const port = await keep(serveHealth('127.0.0.1', 0, () => [], systemClock, never, pages)).listening
    expect(await get(port, '/state?for=web')).toEqual([200, '{"asked":"web"}\n'])
    expect(await get(port, '/later')).toEqual([200, '1\n'])
    expect(await get(port, '/broken')).toEqual([500, '{"error":"Error: no"}\n'])
    expect(await get(port, '/healthz')).toEqual([200, 'ok\n'])
    for (const path of ['/constructor', '//', '/state/']) expect(await get(port, path)).toEqual([404, ''])
    expect((await fetch(`http://127.0.0.1:${port}/state`, { method: 'POST' })).status).toBe(404)
  })

  test('pages are not for a name that a web page has pointed at the loopback address', async () => {
    const pages = { '/state': () => ({ status: 200, body: 1 }) }
    const port = await keep(serveHealth('127.0.0.1', 0, () => [], systemClock, never, pages)).listening
    const statusOf = async (path: string) => {
      const asked = request({ host: '127.0.0.1', port, path, headers: { host: 'localhost.example.org' }, agent: false }).end()
      return (await once(asked, 'response'))[0].resume().statusCode
    }
    expect([await statusOf('/state'), await statusOf('/healthz')]).toEqual([403, 200])
  })

  test('idle connections displace neither a probe nor the connection of another client', async () => {
    const port = await keep(serveHealth('127.0.0.1', 0, () => [], systemClock, never)).listening
    const from = (localAddress: string) =>
      connect({ host: '127.0.0.1', port, localAddress })
        .on('error', () => {})
        .resume()
    const other = from('127.0.0.3')
    await once(other, 'connect')
    const idle = Array.from({ length: 100 }, () => from('127.0.0.2'))
    await Promise.all(idle.map((socket) => once(socket, 'connect')))
    expect(await get(port, '/healthz')).toEqual([200, 'ok\n'])
    other.write('GET /healthz HTTP/1.0\r\n\r\n')
    expect(String(await once(other, 'data'))).toContain('200 OK')
  })

  test('metrics are rendered for each request', async () => {
    const port = await keep(serveMetrics('127.0.0.1', 0, async () => 'a 1\n', systemClock, never)).listening
    for (const path of ['/metrics', '/metrics?', '/metrics?name[]=up']) expect(await get(port, path)).toEqual([200, 'a 1\n'])
  })

  test('a port in use is waited for', async () => {
    const first = serveHealth('127.0.0.1', 0, () => [], systemClock, never)
    const port = await first.listening
    const timers: (() => void)[] = []
    const clock = {
      now: () => 0,
      after: (_: number, run: () => void) => {
        timers.push(run)
        return () => {}
      },
    }
    const refused = Promise.withResolvers<string>()
    const second = keep(serveHealth('127.0.0.1', port, () => [], clock, refused.resolve))
    expect(await refused.promise).toContain('EADDRINUSE')
    await first.close()
    timers[0]?.()
    expect(await second.listening).toBe(port)
  })
})
