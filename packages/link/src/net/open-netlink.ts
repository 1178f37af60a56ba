import { getSystemErrorName } from 'node:util'
import { defaultRoutesFilter } from '../wire/bpf.ts'
import { readMessages } from './batch.ts'
import { errnoOf, LinkFault } from './link-fault.ts'
import { AF_NETLINK, NETLINK_ROUTE, SO_RCVBUF, SOCK_RAW, SOL_SOCKET } from './linux.ts'
import { loadNative, type NativeSocket } from './native.ts'
import { netlinkAddress } from './sockaddr.ts'

export interface NetlinkHandlers {
  onDatagram(bytes: Uint8Array): void
  onError(errno: string): void
}

export interface Netlink {
  /** Sends a request to the kernel. Returns false if it could not be queued. */
  send(bytes: Uint8Array): boolean
  close(): void
}

export type OpenNetlink = (groups: number, handlers: NetlinkHandlers) => Netlink

/** The largest datagram of a dump, netlink(7). */
const MAX_DATAGRAM_BYTES = 32_768
const RECEIVE_BUFFER_BYTES = 1 << 20
/** The relay thread (native/relay.c) passes an errno on as a message of this length. */
const ERRNO_BYTES = 4

/**
 * Opens a netlink socket that receives the events of `groups`, such as RTMGRP_LINK. Route events pass only for default routes.
 * With another `protocol` it serves for dumps. Throws LinkFault ADDON_MISSING, ADDON_UNUSABLE or SOCKET_REFUSED.
 */
export function openNetlink(groups: number, { onDatagram, onError }: NetlinkHandlers, protocol: number = NETLINK_ROUTE): Netlink {
  const { Socket } = loadNative()
  let native: NativeSocket | undefined
  try {
    native = new Socket(AF_NETLINK, SOCK_RAW, protocol)
    native.setOption(SOL_SOCKET, SO_RCVBUF, RECEIVE_BUFFER_BYTES)
    native.attachFilter(defaultRoutesFilter())
    native.bind(netlinkAddress(groups)) // before any request, so that no event is missed in between
    native.relayNetlink()
  } catch (error) {
    native?.close()
    const errno = errnoOf(error)
    throw new LinkFault('SOCKET_REFUSED', `Links cannot be watched: no netlink socket (${errno}).`, errno)
  }
  const socket = native
  const close = readMessages(socket, MAX_DATAGRAM_BYTES, {
    onMessage({ bytes }) {
      if (bytes.length === ERRNO_BYTES) onError(getSystemErrorName(-Buffer.from(bytes).readInt32LE()))
      else onDatagram(bytes)
    },
    onUnmatched() {},
    onError,
  })
  return {
    send(bytes) {
      try {
        return socket.send(bytes)
      } catch {
        return false
      }
    },
    close,
  }
}
