import { errnoOf, LinkFault } from './link-fault.ts'
import { AF_PACKET, SOCK_RAW } from './linux.ts'
import { loadNative } from './native.ts'
import { openNetlink } from './open-netlink.ts'

/** Tests whether this process may open a packet socket, and returns the fault if not. The test socket receives nothing. */
export function packetSocketFault(): LinkFault | undefined {
  return faultOf(() => {
    try {
      ;new (loadNative().Socket)(AF_PACKET, SOCK_RAW, 0).close()
    } catch (error) {
      if (error instanceof LinkFault) throw error
      const errno = errnoOf(error)
      throw new LinkFault('SOCKET_REFUSED', `No packet socket: ${errno}.`, errno)
    }
  })
}

/** Tests whether this process may open the netlink socket that lists and watches links, and returns the fault if not. */
export function netlinkFault(): LinkFault | undefined {
  return faultOf(() => openNetlink(0, { onDatagram() {}, onError() {} }).close())
}

function faultOf(open: () => void): LinkFault | undefined {
  try {
    open()
    return undefined
  } catch (error) {
    return error instanceof LinkFault ? error : new LinkFault('SOCKET_REFUSED', String(error))
  }
}
