/** The parts of the package raw-socket that Clarion uses; it has no types of its own. */
declare module 'raw-socket' {
  import type { EventEmitter } from 'node:events'

  export interface Socket extends EventEmitter<{ message: [bytes: Buffer, source: string]; error: [error: Error | undefined] }> {
    /** If the kernel refuses the packet, `after` gets an error with the text of the errno. */
    send(bytes: Buffer, offset: number, length: number, address: string, after: (error: Error | null) => void): this
    close(): this
  }

  const rawSocket: {
    /** If the kernel refuses the socket, this throws an error with the text of the errno. */
    createSocket(options: { readonly addressFamily: number; readonly protocol: number }): Socket
    readonly AddressFamily: { readonly IPv4: number; readonly IPv6: number }
    readonly Protocol: { readonly ICMP: number; readonly ICMPv6: number }
  }
  export default rawSocket
}
