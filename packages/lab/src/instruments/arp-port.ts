import { readFileSync } from 'node:fs'
import { networkInterfaces } from 'node:os'
import { parseMac } from '@clarion/inet'
import { openPacketSocket } from '@clarion/link/net'
import type { Link } from '@clarion/link/rules'
import { aLink } from '../../../link/src/testing/links.ts'
import type { ArpRecord } from '../judges/history.ts'
import { ARP_ETHERTYPE, claimIn, question } from './arp-frame.ts'
import { epoch } from './epoch.ts'

/** Receives and sends ARP on one interface. */
export interface ArpPort {
  /** Sends a request for the address, and returns the time (milliseconds since the epoch). */
  ask(ip: string): number
  /** Sends a raw frame, which may be malformed or have a false sender. */
  throw(frame: Uint8Array): void
  close(): void
}

const attribute = (name: string, file: string) => readFileSync(`/sys/class/net/${name}/${file}`, 'utf8').trim()

/** The interface of this name, in this network namespace. */
export function linkNamed(name: string): Link {
  const mac = parseMac(attribute(name, 'address'))
  if (mac === undefined) throw new Error(`${name} has no MAC`)
  return aLink({ index: Number(attribute(name, 'ifindex')), name, mac, mtu: Number(attribute(name, 'mtu')) })
}

/** Opens the interface for ARP. `onClaim` gets each foreign frame's sender IP and MAC, with the kernel's timestamp. */
export function openArpPort(name: string, onClaim: (claim: ArpRecord) => void): ArpPort {
  const link = linkNamed(name)
  const { mac } = link
  const ip = networkInterfaces()[name]?.find((address) => address.family === 'IPv4')?.address
  if (ip === undefined) throw new Error(`${name} has no IPv4 address`)
  const socket = openPacketSocket(link, {
    etherType: ARP_ETHERTYPE,
    maxAgeMs: 60_000, // late reading does no harm here: the kernel's timestamp counts
    onFrame({ bytes, ageMicros }) {
      const at = epoch() - ageMicros / 1_000
      const claim = claimIn(bytes)
      if (claim !== undefined) onClaim({ at, ...claim })
    },
    onDrop(why, count) {
      // Missed frames make the records incomplete. A line on stderr tells the parent process so.
      if (why !== 'frame-sent-by-us') process.stderr.write(`${count} frames unread: ${why}\n`)
    },
    onClosed(why) {
      process.stderr.write(`${name}: ${why}\n`)
      process.exitCode = 1
    },
  })
  return {
    ask(target) {
      const at = epoch()
      socket.send(question(target, { mac, ip }))
      return at
    },
    throw: (frame) => void socket.send(frame),
    close: () => socket.close(),
  }
}
