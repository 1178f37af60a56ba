/** The part of a simulated machine's kernel that answers ARP and NDP. */
import { familyOf, type Ip, isDrop } from '@clarion/inet'
import { decodeArpFrame, decodeNdpFrame, encodeArpFrame, encodeNdpFrame, solicitedNodeGroup } from '@clarion/l2'
import type { MemoryPort } from '@clarion/link'
import { ETHERTYPE_ARP, ETHERTYPE_IPV6 } from '@clarion/link/wire'

const ARP_REQUEST = 1
const ARP_REPLY = 2

/** Makes a port answer for the addresses, by broadcast and by unicast. The result ends that, as if the machine were switched off. */
export function answerFor(port: MemoryPort, addresses: readonly Ip[]): () => void {
  const { link } = port
  const quiet = { onDrop: () => {}, onClosed: () => {} }
  const arp = port.openInKernel(link, {
    ...quiet,
    etherType: ETHERTYPE_ARP,
    onFrame({ bytes }) {
      const frame = decodeArpFrame(bytes)
      if (isDrop(frame)) return
      const { op, senderIp, senderMac, targetIp } = frame.arp
      if (op !== ARP_REQUEST || senderIp === targetIp || !addresses.includes(targetIp)) return
      const reply = { op: ARP_REPLY, senderMac: link.mac, senderIp: targetIp, targetMac: senderMac, targetIp: senderIp } as const
      arp.send(encodeArpFrame({ destination: senderMac, arp: reply }))
    },
  })
  const ndp = port.openInKernel(link, {
    ...quiet,
    etherType: ETHERTYPE_IPV6,
    onFrame({ bytes }) {
      const query = decodeNdpFrame(bytes)
      if (isDrop(query) || query.kind !== 'solicitation' || !addresses.includes(query.target)) return
      const { target, source, sourceMac } = query
      const from = { sourceMac: link.mac, linkMac: link.mac, source: target, target }
      const flags = { router: false, solicited: true, override: true }
      ndp.send(encodeNdpFrame({ kind: 'advertisement', ...from, ...flags, destination: source, destinationMac: sourceMac }))
    },
  })
  for (const address of addresses) if (familyOf(address) === 'ipv6') ndp.join(solicitedNodeGroup(address).mac)
  return () => {
    arp.close()
    ndp.close()
  }
}
