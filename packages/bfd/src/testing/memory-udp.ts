import type { Clock } from '@clarion/link'
import type { OpenUdp } from '../net/udp.ts'

export interface Datagram {
  readonly from: string
  readonly to: string
  readonly port: number
  readonly bytes: Uint8Array
}

/** UDP between all sockets that the result opens. A datagram takes a millisecond, and has no TTL. */
export function memoryUdp(clock: Clock, passes: (datagram: Datagram) => boolean = () => true): OpenUdp {
  const bound = new Map<string, Parameters<OpenUdp>[2]>()
  return ({ local }, ownPort, onPacket) => {
    const key = `${local} ${ownPort}`
    if (bound.has(key)) throw Object.assign(new Error('bind: address already in use'), { code: 'EADDRINUSE' })
    bound.set(key, onPacket)
    return {
      send(bytes, to, port) {
        if (passes({ from: local, to, port, bytes })) clock.after(1, () => bound.get(`${to} ${port}`)?.(bytes, local))
        return true
      },
      requireTtl() {},
      drain() {},
      close: () => void bound.delete(key),
    }
  }
}
