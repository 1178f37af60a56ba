import { readFileSync } from 'node:fs'
import { networkInterfaces } from 'node:os'
import { type Ip, isDrop, parseIp, parseMac } from '@clarion/inet'
import { ndpProbe } from '@clarion/l2/rules'
import { decodeNdpFrame, encodeNdpFrame } from '@clarion/l2/wire'
import { openPacketSocket } from '@clarion/link/net'
import { ETHERTYPE_IPV6 } from '@clarion/link/wire'
import { aLink } from '../../../link/src/testing/links.ts'
import type { ArpPort } from './arp-port.ts'
import { epoch } from './epoch.ts'

/** The IPv6 counterpart of `openArpPort`: sends neighbour solicitations, and reports the solicited advertisements. */
export function openNdpPort(name: string, onAnswer: (ip: string, at: number) => void): Pick<ArpPort, 'ask' | 'close'> {
  const attribute = (file: string) => readFileSync(`/sys/class/net/${name}/${file}`, 'utf8').trim()
  const mac = parseMac(attribute('address'))
  const source = parseIp(
    networkInterfaces()[name]?.find(({ family, scopeid }) => family === 'IPv6' && scopeid === 0)?.address ?? '',
  )
  if (mac === undefined || source === undefined) throw new Error(`${name} has no MAC or no IPv6 address`)
  const link = aLink({ index: Number(attribute('ifindex')), name, mac, mtu: Number(attribute('mtu')) })
  /** The caller's spelling of each requested address. `onAnswer` gets that, because IPv6 has several spellings. */
  const asked = new Map<Ip, string>()
  const socket = openPacketSocket(link, {
    etherType: ETHERTYPE_IPV6,
    maxAgeMs: 60_000,
    onFrame({ bytes, ageMicros }) {
      const at = epoch() - ageMicros / 1_000
      const frame = decodeNdpFrame(bytes)
      if (!isDrop(frame) && frame.kind === 'advertisement' && frame.solicited)
        onAnswer(asked.get(frame.target) ?? frame.target, at)
    },
    onDrop(why, count) {
      if (why !== 'frame-sent-by-us') process.stderr.write(`${count} frames unread: ${why}\n`)
    },
    onClosed(why) {
      process.stderr.write(`${name}: ${why}\n`)
      process.exitCode = 1
    },
  })
  return {
    ask(text) {
      const target = parseIp(text)
      if (target === undefined) throw new Error(`no address: ${text}`)
      asked.set(target, text)
      const frame = encodeNdpFrame({ ...ndpProbe(target, mac), source, linkMac: mac })
      const at = epoch()
      socket.send(frame)
      return at
    },
    close: () => socket.close(),
  }
}
