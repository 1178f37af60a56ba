/** Real servers on the loopback interface. */
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { createServer as createHttp } from 'node:http'
import { type AddressInfo, createServer, type Server } from 'node:net'
import { createServer as createTls } from 'node:tls'
import type { Ip } from '@clarion/inet'
import { expect, test } from '@jest/globals'
import type { ServicePort } from '../cluster/service-objects.ts'
import { chooseRequest, exchange } from './exchange.ts'
import type { Reply } from './read-reply.ts'

const HERE = '127.0.0.1' as Ip
const PORT: ServicePort = { name: '', protocol: 'TCP', port: 9000, targetPort: 9000 }

test.each<[Partial<ServicePort>, string | undefined]>([
  [{ port: 80 }, 'http'],
  [{ port: 443, name: 'tcp' }, 'tls'],
  [{ port: 443, name: 'http-alt' }, 'http'],
  [{ name: 'dns-over-tls' }, 'tls'],
  [{ name: 'pihole-dns-udp', protocol: 'UDP' }, 'dns'],
  [{ name: 'dns-metrics' }, 'none'],
  [{ name: 'http' }, 'none'],
  [{ name: 'http', port: 8080 }, 'http'],
  [{ name: 'http', port: 443 }, 'tls'],
  [{ name: 'http', appProtocol: 'http' }, 'http'],
  [{ name: 'ssh', port: 443 }, 'none'],
  [{ name: 'submission-tls', port: 587 }, 'none'],
  [{ name: 'webrtc' }, 'none'],
  [{ appProtocol: 'kubernetes.io/ws' }, 'http'],
  [{ appProtocol: 'HTTPS', name: 'http' }, 'tls'],
  [{ appProtocol: 'mqtt', name: 'http', port: 80 }, 'none'],
  [{ port: 443, protocol: 'UDP' }, undefined],
  [{ port: 53, protocol: 'SCTP' }, undefined],
])('the port %j gets the request %s', (port, request) => expect(chooseRequest({ ...PORT, ...port })).toBe(request))

const echo = () => createServer((socket) => socket.pipe(socket))
const saying = (text: string) => () => createServer((socket) => socket.resume().end(text, 'latin1'))
const mute = () => createServer({ allowHalfOpen: true }, (socket) => socket.resume().unref())
const rude = () => createServer((socket) => socket.resetAndDestroy())

test.each<[string, () => Server, string, Reply]>([
  ['a web server', () => createHttp((_, answer) => answer.writeHead(404).end()), 'http', 'replied'],
  ['a TLS server, which can only send an alert', createTls, 'https', 'replied'],
  ['an echo of the query', echo, 'dns', 'wrong protocol'],
  ['a web server behind a TLS port', createHttp, 'https', 'plain HTTP'],
  ['SSH behind a TLS port', saying('SSH-2.0-x'), 'https', 'wrong protocol'],
  ['a TLS alert on a web port', saying('\x15\x03\x01\0\x02\x02F'), 'http', 'wrong protocol'],
  [
    'Go’s TLS server on a web port',
    saying('HTTP/1.0 400\r\n\r\nClient sent an HTTP request to an HTTPS server.'),
    'http',
    'wrong protocol',
  ],
  ['gRPC on a web port', saying('\0\0\x06\x04\0\0'), 'http', 'replied'],
  ['a short reply', saying('no'), 'dns', 'wrong protocol'],
  ['an echo, which would return any data', echo, '', 'acknowledged'],
  ['a banner', () => createServer((socket) => socket.end('220')), '', 'replied'],
  ['a mute web server', mute, 'http', 'silent'],
  ['a server that keeps its side open', mute, '', process.platform === 'linux' ? 'acknowledged' : 'unknown'],
  ['a web server that hangs up', rude, 'http', 'hung up'],
  ['another server that hangs up', rude, '', 'acknowledged'],
])('%s', async (_, create, name, reply) => {
  const server = create().on('connection', (socket) => socket.on('error', () => {}))
  await once(server.listen(0, HERE), 'listening')
  const seen = await exchange(
    HERE,
    (server.address() as AddressInfo).port,
    { ...PORT, appProtocol: name },
    create === mute ? 300 : 10_000,
  )
  server.close()
  expect(seen).toEqual({ result: 'accepted', reply })
})

test('a lost DNS query is repeated, and a closed port refuses', async () => {
  const server = createSocket('udp4').bind(0, HERE)
  await once(server, 'listening')
  server.once('message', () => server.on('message', (query, from) => server.send(query.fill(0x85, 2, 4), from.port, HERE)))
  const { port } = server.address()
  const ask = () => exchange(HERE, port, { ...PORT, protocol: 'UDP' }, 10_000)
  expect(await ask().finally(() => server.close())).toEqual({ result: 'accepted', reply: 'replied', dnsCode: 'REFUSED' })
  expect(await ask()).toEqual({ result: 'refused' })
})

test('a DNS reply by TCP may come apart from its length', async () => {
  const server = createServer({ noDelay: true }, (socket) =>
    socket.once('data', () => socket.write(Buffer.of(0, 12), () => setTimeout(() => socket.end('c1a08003', 'hex'), 20))),
  )
  await once(server.listen(0, HERE), 'listening')
  const seen = await exchange(HERE, (server.address() as AddressInfo).port, { ...PORT, name: 'dns' })
  server.close()
  expect(seen).toEqual({ result: 'accepted', reply: 'replied', dnsCode: 'NXDOMAIN' })
})
