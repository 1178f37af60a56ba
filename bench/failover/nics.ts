import { NODE_OFFSET } from '@clarion/heartbeat'
import { ipBatch } from '@clarion/lab/machine/run'
import { loadNative, type OpenPacketSocket, openPacketSocket } from '@clarion/link/net'
import type { Link } from '@clarion/link/rules'
import { ETHERNET_HEADER } from '@clarion/link/wire'
import { mac } from '../../packages/inet/src/testing/addresses.ts'

/** Further cards on the same cable, each as if it were of another machine. */
export function cards(cable: Link, count: number): readonly Link[] {
  const made = Array.from({ length: count }, (_, i) => ({
    name: `node${i}`,
    mac: mac(`02:00:00:01:00:${i.toString(16).padStart(2, '0')}`),
  }))
  ipBatch(
    undefined,
    made.flatMap((card) => [
      `link add link ${cable.name} name ${card.name} address ${card.mac} type macvlan mode private`,
      `link set ${card.name} up`,
    ]),
  )
  return made.map((card) => ({ ...cable, ...card, index: loadNative().ifindex(card.name) }))
}

/** Sockets that get heartbeats to the group only from these nodes: one process cannot read for a hundred cards. */
export function hearingOnly(nodes: readonly string[]): OpenPacketSocket {
  const words = nodes.map((node) => Number.parseInt(node.slice(0, 8), 16))
  return (link, options) => {
    const socket = openPacketSocket(link, options)
    socket.filterGroups({ offset: ETHERNET_HEADER + NODE_OFFSET, words })
    return socket
  }
}
