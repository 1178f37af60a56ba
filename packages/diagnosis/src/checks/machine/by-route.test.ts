import { EventEmitter } from 'node:events'
import { type Ip, parseCidr } from '@clarion/inet'
import { describe, expect, test } from '@jest/globals'
import { ip } from '../../../../inet/src/testing/addresses.ts'
import { askByRoute, type RawSocket } from '../../evidence/ask-by-route.ts'
import { checkEchoes, routeFindings } from './route.ts'

const VIP = ip('192.0.2.128')
const SIX = ip('2001:db8::128')
const LOST = ip('2001:db8:1::1')
const subnets = (...texts: readonly string[]) => texts.flatMap((text) => parseCidr(text) ?? [])
const BOTH = subnets('192.0.2.0/24', '2001:db8::/64')
const levels = (...args: Parameters<typeof routeFindings>) => routeFindings(...args).map(({ level }) => level)

describe('findings about routes', () => {
  const told = (answered: readonly Ip[], refused: readonly (readonly [Ip, string])[] = []) => [
    { asked: [VIP], answered: new Set(answered), refused: new Map(refused) },
  ]

  test('an answer is fine, and so is silence, because the service proxy forwards only the ports of a Service', () => {
    expect([told([VIP]), told([])].flatMap((asked) => levels(asked, BOTH))).toEqual(['ok', 'ok'])
    expect(checkEchoes({ byRoute: [...told([VIP]), ...told([]), { failure: 'no NET_RAW' }] })).toMatchObject([
      { level: 'ok', message: '192.0.2.128 answers ICMP echo' },
      { level: 'ok', message: '192.0.2.128 answers no ICMP echo' },
      { level: 'skipped', message: 'ICMP echo cannot be sent from here: no NET_RAW' },
    ])
  })

  test('a silent address outside the subnets of this machine: its packets go to a router', () => {
    const message = (...own: readonly string[]) => routeFindings(told([]), subnets(...own))[0]?.message
    expect(message('198.51.100.0/24')).toMatch(/^192\.0\.2\.128 .* is in no subnet of this machine: its packets go to a router/)
    expect(message('198.51.100.0/24', '192.0.2.0/24')).not.toContain('router')
  })

  test('a request that the kernel does not send is a problem, with its words', () => {
    expect(routeFindings(told([], [[VIP, 'Network is unreachable']]), BOTH)).toMatchObject([
      { level: 'problem', message: 'the kernel sends nothing to 192.0.2.128: Network is unreachable' },
    ])
  })

  test('a machine without IPv6 has no problem: an IPv6 address is skipped', () => {
    const refused = new Map([[SIX, 'Network is unreachable']])
    const asked = [{ asked: [SIX], answered: new Set<Ip>(), refused }]
    expect(levels(asked, subnets('192.0.2.0/24'))).toEqual(['skipped'])
    expect(levels(asked, BOTH)).toEqual(['problem'])
  })

  test('names what was not asked', () => {
    expect(levels([], BOTH)).toEqual(['skipped'])
    expect(levels([{ failure: 'no' }], BOTH)).toEqual(['skipped'])
    expect(routeFindings(told([VIP]), BOTH, 3)[1]?.message).toBe('3 more addresses were not asked')
  })
})

describe('a ping by the kernel’s routing', () => {
  /** Gives each request back as on a loopback link, and a reply from two machines; it has no route to LOST. */
  class Answering extends EventEmitter<{ message: [bytes: Buffer, source: string]; error: [error: Error | undefined] }> {
    closed = false
    send(bytes: Buffer, _offset: number, _length: number, address: string, after: (error: Error | null) => void) {
      this.emit('message', bytes, address)
      if (address === LOST) after(new Error('Network is unreachable'))
      else for (const source of ['2001:db8::7', address]) this.emit('message', Buffer.from([129, ...bytes.subarray(1)]), source)
      return this
    }
    close() {
      this.closed = true
      return this
    }
  }
  const withSockets = (createSocket: RawSocket['createSocket']) => async (): Promise<RawSocket> => ({
    createSocket,
    AddressFamily: { IPv4: 1, IPv6: 2 },
    Protocol: { ICMP: 1, ICMPv6: 58 },
  })

  test('counts replies of asked addresses alone, and closes its socket', async () => {
    const socket = new Answering()
    const load = withSockets(() => socket)
    const refused = new Map([[LOST, 'Network is unreachable']])
    expect(await askByRoute([SIX, LOST], load)).toEqual([{ asked: [SIX, LOST], answered: new Set([SIX]), refused }])
    expect(socket.closed).toBe(true)
  })

  const failure = async (load: () => Promise<RawSocket>) => {
    const [one] = await askByRoute([VIP], load)
    return one !== undefined && 'failure' in one ? one.failure : undefined
  }
  const refusing = (error: Error) => async () => {
    throw error
  }

  test('without the package, its addon or NET_RAW it gives the reason', async () => {
    const missing = Object.assign(new Error("Cannot find module './raw-socket.node'\nRequire stack: …"), {
      code: 'MODULE_NOT_FOUND',
    })
    expect(await failure(refusing(missing))).toBe('the optional package raw-socket is not here')
    const other = new Error(
      "The module 'raw.node'\nwas compiled against a different Node.js version using\nNODE_MODULE_VERSION 137.",
    )
    expect(await failure(refusing(other))).toMatch(/^the addon of raw-socket needs Node 24, and this is \d+\.\d+\.\d+$/)
    expect(await failure(refusing(new Error('libstdc++.so.6:\nno such file')))).toMatch(
      /does not load: libstdc\+\+\.so\.6: no such file$/,
    )
    const denied = withSockets(() => {
      throw new Error('Operation not permitted')
    })
    expect(await failure(denied)).toMatch(/need CAP_NET_RAW/)
  })
})
