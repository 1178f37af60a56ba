/**
 * Opens a TLS connection to an address behind which some servers may be dead: the Service `kubernetes` lists a dead one for half a minute.
 * While no handshake ends, further ones begin, and the first to end wins (as in RFC 8305). So a dead server costs a quarter of a second,
 * and a slow one still gets ten seconds.
 */
import { connect as connectTcp, type Socket } from 'node:net'
import { connect, createSecureContext, type TLSSocket } from 'node:tls'
import type { Clock } from '@clarion/program/clock'
import { codeOf } from '@clarion/program/error-of'
import { type ApiFailure, noAnswer } from './failure.ts'
import type { Tls } from './kubeconfig/connection.ts'
import { hostOf, NOT_SENT, SILENT } from './link.ts'
import { sharedLookup } from './shared-lookup.ts'
import { connectionFault } from './tls-fault.ts'
import { tlsOptionsFor } from './tls-options.ts'

export const CONNECT_WITHIN_MS = 10_000
/** The waits between tries. The last one repeats. */
const STAGGER_MS = [250, 250, 250, 250, 1_000]
/** A node whose API server has crashed refuses at once, and so does a router that finds the node no more. */
const REFUSALS: ReadonlySet<string | undefined> = new Set(['ECONNREFUSED', 'EHOSTUNREACH'])
/** Node gives each address of a name but the last this time. A distant server needs more, so each further try doubles it. */
const FIRST_ADDRESS_WITHIN_MS = 250
const MAX_REFUSALS = 8

export interface Dialled {
  readonly socket: TLSSocket
  /** The connection below TLS, which alone can be reset. */
  readonly tcp: Socket
}

/** Never rejects. */
export function dial(server: URL, tls: Tls, clock: Clock, signal: AbortSignal): Promise<Dialled | ApiFailure> {
  const [host, port] = [hostOf(server), Number(server.port || 443)]
  const { promise, resolve } = Promise.withResolvers<Dialled | ApiFailure>()
  const open = new Set<Socket>()
  let tries = 0
  let refusals = 0
  let cancelNext = (): void => {}
  const trust = tlsOptionsFor(server, tls)
  const options = { host, ...trust, secureContext: createSecureContext(trust), ALPNProtocols: ['h2', 'http/1.1'] }

  const end = (result: Dialled | ApiFailure): void => {
    cancelNext()
    cancelLimit()
    signal.removeEventListener('abort', abort)
    for (const tcp of open) if ('ok' in result || tcp !== result.tcp) tcp.destroy()
    open.clear()
    resolve(result)
  }
  const abort = (): void => end(NOT_SENT)
  const begin = (): void => {
    cancelNext()
    const autoSelectFamilyAttemptTimeout = Math.min(FIRST_ADDRESS_WITHIN_MS * 2 ** tries, CONNECT_WITHIN_MS)
    cancelNext = clock.after(STAGGER_MS[tries++] ?? STAGGER_MS.at(-1) ?? 0, begin)
    const onError = (error: Error): void => {
      if (!open.delete(tcp)) return
      tcp.destroy()
      if (REFUSALS.has(codeOf(error)) && ++refusals < MAX_REFUSALS) begin()
      else if (open.size === 0) end(noAnswer('Unreachable', connectionFault(error)))
    }
    const tcp = connectTcp({ host, port, lookup: sharedLookup, autoSelectFamilyAttemptTimeout, noDelay: true }, () => {
      const socket = connect({ ...options, socket: tcp }, () => end({ socket, tcp })).on('error', onError)
    })
    open.add(tcp.on('error', onError))
  }

  const cancelLimit = clock.after(CONNECT_WITHIN_MS, () => end(noAnswer('TimedOut', SILENT)))
  signal.addEventListener('abort', abort)
  begin()
  return promise
}
