/** Sends ARP and ICMP echo requests as frames of its own on the links of this machine: the kernel's neighbour table may be old. */
import { networkInterfaces } from 'node:os'
import { type Ip, ipBytes, isDrop, type Mac, parseIp, parseMac } from '@clarion/inet'
import { ARP_REPLY, ARP_REQUEST, decodeArpFrame, decodeEcho, encodeArpFrame, encodeEcho } from '@clarion/l2'
import { openPacketSocket, type PacketSocket, watchLinks } from '@clarion/link/net'
import { type CountingLinks, countingLinks, DEFAULT_EXCLUDE, type FrameMatch, isInSubnet, type Link } from '@clarion/link/rules'
import { decodeEthernet, ETHERNET_HEADER, ETHERTYPE_ARP, ETHERTYPE_IPV4, encodeEthernet } from '@clarion/link/wire'
import { isUnread, type Reading } from '../cluster/reading.ts'

const LISTEN_MS = 1_000
const ASK_TIMES = 2
const MOST_ARP_ROUNDS = 4

export interface Asking {
  readonly etherType: number
  /** Other frames are filtered out. */
  readonly match?: FrameMatch | undefined
  /** The request on a link. */
  readonly frames: (link: Link) => readonly Uint8Array[]
  readonly onFrame: (frame: Uint8Array, link: Link) => void
}

/** Sends the request on every link that has a carrier, and listens for a second. Returns the links, or why the sockets could not be opened. */
export async function askOnLinks(links: readonly Link[], asking: Asking): Promise<Reading<readonly string[]>> {
  const { etherType, match, frames, onFrame } = asking
  const sockets: { readonly link: Link; readonly socket: PacketSocket }[] = []
  try {
    for (const link of links.filter(({ carrier }) => carrier)) {
      const socket = openPacketSocket(link, {
        etherType,
        onFrame: ({ bytes }) => onFrame(bytes, link),
        onDrop() {},
        onClosed() {},
      })
      socket.match(match)
      sockets.push({ link, socket })
    }
    for (let i = 0; i < ASK_TIMES; i++) {
      for (const { link, socket } of sockets) for (const frame of frames(link)) socket.send(frame)
      await new Promise((resolve) => setTimeout(resolve, LISTEN_MS / ASK_TIMES))
    }
    return sockets.map(({ link }) => link.name)
  } catch (error) {
    return { failure: error instanceof Error ? error.message : String(error) }
  } finally {
    for (const { socket } of sockets) socket.close()
  }
}

/** The machines that answered for one address on one link. */
export interface ArpAnswer {
  readonly address: Ip
  readonly link: string
  readonly macs: ReadonlySet<Mac>
}

/** The links that may announce; undefined if they cannot be listed. `named` has the interfaces that advertisements name. */
export async function announcingLinks(named: ReadonlySet<string>): Promise<CountingLinks | undefined> {
  const end = new AbortController()
  try {
    return await new Promise<CountingLinks>((resolve, reject) => {
      const onChange = (links: ReadonlyMap<number, Link>) => resolve(countingLinks(links.values(), DEFAULT_EXCLUDE, named))
      watchLinks({ onChange, onFault: reject, signal: end.signal })
    })
  } catch {
    return undefined
  } finally {
    end.abort()
  }
}

/** A busy node answers late, so a silent address is asked for again, unless this machine itself answers for it. */
export async function askArp(
  addresses: readonly Ip[],
  all: readonly Link[],
  isOwn: (ip: Ip) => boolean,
  ask = askOnLinks,
): Promise<Reading<readonly ArpAnswer[]>> {
  // A host on another LAN, such as a laptop's Wi-Fi, may have the same IP, and no client would meet it.
  const listAsked = (link: Link) => addresses.filter((ip) => isInSubnet(link, ip) || !all.some((one) => isInSubnet(one, ip)))
  const links = all.filter((link) => link.carrier && listAsked(link).length > 0)
  if (addresses.length > 0 && links.length === 0)
    return { failure: 'no interface of this machine has a carrier and may announce' }
  const answers = links.flatMap((link) => listAsked(link).map((address) => ({ address, link: link.name, macs: new Set<Mac>() })))
  let open = addresses
  for (let round = 0; round < MOST_ARP_ROUNDS && open.length > 0; round++) {
    const asked = await ask(links, {
      etherType: ETHERTYPE_ARP,
      frames: (link) => listAsked(link).flatMap((ip) => (open.includes(ip) ? [question(ip, link.mac)] : [])),
      onFrame(bytes, { name }) {
        const frame = decodeArpFrame(bytes)
        if (isDrop(frame) || frame.arp.op !== ARP_REPLY) return
        answers.find(({ address, link }) => address === frame.arp.senderIp && link === name)?.macs.add(frame.arp.senderMac)
      },
    })
    if (isUnread(asked)) return asked
    open = open.filter((ip) => !isOwn(ip) && !answers.some(({ address, macs }) => address === ip && macs.size > 0))
  }
  return answers
}

const BROADCAST = parseMac('ff:ff:ff:ff:ff:ff')
const NOBODY = parseMac('00:00:00:00:00:00')
const NO_IP = parseIp('0.0.0.0')

/** A probe: it claims no address, so it changes no table (RFC 5227 §2.1.1). */
function question(targetIp: Ip, senderMac: Mac): Uint8Array {
  if (BROADCAST === undefined || NOBODY === undefined || NO_IP === undefined) throw new Error('these are addresses')
  return encodeArpFrame({
    destination: BROADCAST,
    arp: { op: ARP_REQUEST, senderMac, senderIp: NO_IP, targetMac: NOBODY, targetIp },
  })
}

export interface EchoAnswers {
  readonly asked: readonly Ip[]
  readonly answered: ReadonlySet<Ip>
}

const SOURCE_AT = ETHERNET_HEADER + 12 // RFC 791

/** Sent to the MAC that answered ARP for the address, so that it reaches the announcing node. */
export async function askEcho(arp: readonly ArpAnswer[], links: readonly Link[]): Promise<Reading<EchoAnswers>> {
  const asked = [...new Set(arp.flatMap(({ address, macs }) => (macs.size > 0 ? address : [])))]
  const answered = new Set<Ip>()
  if (asked.length === 0) return { asked, answered }
  const sources = new Map(links.map(({ name }) => [name, ownAddress(name)]))
  const from = links.filter(({ name }) => sources.get(name) !== undefined)
  if (from.length === 0) return { failure: 'no interface that may announce has an IPv4 address to ask from' }
  const id = process.pid & 0xffff
  let sequence = 0
  const told = await askOnLinks(from, {
    etherType: ETHERTYPE_IPV4,
    match: { offsets: [SOURCE_AT], width: 4, set: asked.map(ipBytes) },
    frames({ name, mac }) {
      const source = sources.get(name)
      if (source === undefined) return []
      sequence++
      return arp.flatMap(({ address: destination, link, macs }) =>
        Array.from(link === name ? macs : [], (to) => {
          const payload = encodeEcho({ kind: 'request', source, destination, id, sequence })
          return encodeEthernet({ destination: to, source: mac, etherType: ETHERTYPE_IPV4, payload })
        }),
      )
    },
    onFrame(bytes) {
      const frame = decodeEthernet(bytes)
      const echo = isDrop(frame) ? frame : decodeEcho(frame.payload)
      if (!isDrop(echo) && echo.kind === 'reply' && echo.id === id) answered.add(echo.source)
    },
  })
  return 'failure' in told ? told : { asked, answered }
}

function ownAddress(link: string): Ip | undefined {
  const own = networkInterfaces()[link]?.find(({ family }) => family === 'IPv4')
  return own && parseIp(own.address)
}
