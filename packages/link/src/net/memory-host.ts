import type { Link } from '../rules/link.ts'
import type { OpenLinkCounters } from './link-counters.ts'
import { LinkFault } from './link-fault.ts'
import type { MemoryPort } from './memory-port.ts'
import type { OpenPacketSocket } from './packet-socket.ts'
import type { WatchLinks } from './watch-links.ts'

/** A simulated host, whose sockets and links in memory replace those of the kernel. */
export interface MemoryHost {
  readonly openPacketSocket: OpenPacketSocket
  /** Reports the links at once, and again after every change. */
  readonly watchLinks: WatchLinks
  readonly openLinkCounters: OpenLinkCounters
}

/** Creates a host with these ports, which may be on different LANs. Their links need different indexes. */
export function memoryHost(ports: readonly MemoryPort[]): MemoryHost {
  const links = new Map<number, Link>(ports.map(({ link }) => [link.index, link]))
  const listeners = new Set<() => void>()
  for (const port of ports) {
    port.setHostPorts(ports)
    const { index } = port.link
    port.onChange((link) => {
      if (link === undefined) links.delete(index)
      else links.set(index, link)
      for (const notify of [...listeners]) notify()
    })
  }
  return {
    openPacketSocket(link, options) {
      const port = ports.find((candidate) => candidate.link.index === link.index)
      if (port === undefined)
        throw new LinkFault('LINK_GONE', `There is no ${link.name} (index ${link.index}) any more.`, 'ENODEV')
      return port.open(link, options)
    },
    watchLinks({ onChange, signal }) {
      if (signal.aborted) return
      const notify = () => onChange(new Map(links))
      listeners.add(notify)
      signal.addEventListener('abort', () => listeners.delete(notify), { once: true })
      notify()
    },
    openLinkCounters: () => ({
      received: (index) => (links.has(index) ? ports.find(({ link }) => link.index === index)?.received() : undefined),
      close() {},
    }),
  }
}
