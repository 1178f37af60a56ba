/**
 * Finds out which machines answer ARP for an IP. It sends its own requests, because the kernel's neighbour table may be stale.
 */
import { BROADCAST_MAC, familyOf, type Ip, ipFromInt, ipToInt, isDrop, type Mac } from '@clarion/inet'
import { ARP_REPLY, ARP_REQUEST, decodeArpFrame, encodeArpFrame } from '@clarion/l2'
import { openPacketSocket, type PacketSocket, watchLinks } from '@clarion/link/net'
import { type CountingLinks, countingLinks, DEFAULT_EXCLUDE, isInSubnet, type Link } from '@clarion/link/rules'
import { ETHERTYPE_ARP } from '@clarion/link/wire'
import { isUnread, type Reading } from '../cluster/reading.ts'

const LISTEN_MS = 1_000
const SENDS_PER_ROUND = 2
const MAX_ARP_ROUNDS = 4
/**
 * A machine counts as an ARP proxy if it answers for this many unrelated IPs ("controls"). One would not do, because a node
 * answers for its own IP.
 */
const PROXY_CONTROL_COUNT = 2
const NEARBY_ADDRESSES = 255
const UNKNOWN_MAC = '00:00:00:00:00:00' as Mac

export interface Asking {
  /** Returns the request frames to send on a link. */
  readonly frames: (link: Link) => readonly Uint8Array[]
  readonly onFrame: (frame: Uint8Array, link: Link) => void
}

/**
 * Sends the request on each of the links that has a carrier, and listens for a second. Returns their names, or why opening a
 * socket or sending failed.
 */
export async function askOnLinks(links: readonly Link[], asking: Asking): Promise<Reading<readonly string[]>> {
  const { frames, onFrame } = asking
  const sockets: { readonly link: Link; readonly socket: PacketSocket }[] = []
  try {
    for (const link of links.filter(({ carrier }) => carrier)) {
      const socket = openPacketSocket(link, {
        etherType: ETHERTYPE_ARP,
        onFrame: ({ bytes }) => onFrame(bytes, link),
        onDrop() {},
        onClosed() {},
      })
      sockets.push({ link, socket })
    }
    for (let i = 0; i < SENDS_PER_ROUND; i++) {
      for (const { link, socket } of sockets) for (const frame of frames(link)) socket.send(frame)
      await new Promise((resolve) => setTimeout(resolve, LISTEN_MS / SENDS_PER_ROUND))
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
  /** The machines with proxy ARP, which answer for unrelated IPs too. They are not in `macs`. */
  readonly proxies?: readonly Mac[]
}

export interface KnownAddresses {
  /** This machine's own speaker answers for the address. */
  readonly isOwn: (ip: Ip) => boolean
  readonly ofNodes: readonly Ip[]
  readonly ofServices: ReadonlySet<Ip>
}

/**
 * Lists this machine's links that may announce, or returns undefined on a failure. `named` has the interfaces in advertisements.
 */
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

/**
 * Collects the ARP replies for the IPs. A busy node answers late, so an unanswered request is repeated, unless this machine's own
 * speaker has the IP.
 */
export async function askArp(
  addresses: readonly Ip[],
  allLinks: readonly Link[],
  known: KnownAddresses,
  ask = askOnLinks,
): Promise<Reading<readonly ArpAnswer[]>> {
  // If some link has the IP's subnet, the other links are skipped. A host on another LAN, such as a laptop's Wi-Fi, may have the
  // same IP, and would look like a conflict.
  const isAskedOn = (link: Link, ip: Ip) => isInSubnet(link, ip) || !allLinks.some((other) => isInSubnet(other, ip))
  const listTargets = (link: Link) => addresses.filter((ip) => isAskedOn(link, ip) && chooseSource(link, ip) !== undefined)
  const links = allLinks.filter((link) => link.carrier && listTargets(link).length > 0)
  if (addresses.length > 0 && links.length === 0)
    return { failure: 'no interface of this machine has a carrier, may announce, and has another IPv4 address to ask from' }
  const answers = links.flatMap((link) =>
    listTargets(link).map((address) => ({ address, link: link.name, macs: new Set<Mac>() })),
  )
  let unanswered = answers.map(({ address }) => address)
  for (let round = 0; round < MAX_ARP_ROUNDS && unanswered.length > 0; round++) {
    const asked = await ask(links, {
      frames: (link) =>
        listTargets(link).flatMap((ip) => (unanswered.includes(ip) ? encodeRequest(link, ip, BROADCAST_MAC) : [])),
      onFrame(bytes, { name }) {
        const frame = decodeArpFrame(bytes)
        if (isDrop(frame) || frame.arp.op !== ARP_REPLY) return
        answers.find(({ address, link }) => address === frame.arp.senderIp && link === name)?.macs.add(frame.arp.senderMac)
      },
    })
    if (isUnread(asked)) return asked
    unanswered = unanswered.filter(
      (ip) => !known.isOwn(ip) && !answers.some(({ address, macs }) => address === ip && macs.size > 0),
    )
  }
  return separateProxies(answers, links, known, ask)
}

/**
 * Moves routers with proxy ARP from `macs` to `proxies`, where several machines answered for one IP. Unlike a machine with a
 * conflicting IP, a proxy also answers for IPs that it cannot have.
 */
async function separateProxies(
  answers: readonly ArpAnswer[],
  links: readonly Link[],
  known: KnownAddresses,
  ask: typeof askOnLinks,
): Promise<readonly ArpAnswer[]> {
  const countAnswerers = (address: Ip, machines: number) => machines + Number(known.isOwn(address))
  const contested = answers.filter(({ address, macs }) => countAnswerers(address, macs.size) > 1)
  if (contested.length === 0) return answers
  const controlReplies = new Set<string>()
  await ask(links, {
    frames: (link) =>
      contested
        .filter((answer) => answer.link === link.name)
        .flatMap(({ address, macs }) =>
          chooseControls(link, address, known).flatMap((ip) => [...macs].flatMap((mac) => encodeRequest(link, ip, mac))),
        ),
    onFrame(bytes) {
      const frame = decodeArpFrame(bytes)
      if (!isDrop(frame) && frame.arp.op === ARP_REPLY) controlReplies.add(`${frame.arp.senderMac} ${frame.arp.senderIp}`)
    },
  })
  return answers.map((answer) => {
    const link = links.find(({ name }) => name === answer.link)
    const controls = link ? chooseControls(link, answer.address, known) : []
    const isProxy = (mac: Mac) => controls.filter((ip) => controlReplies.has(`${mac} ${ip}`)).length === PROXY_CONTROL_COUNT
    const { proxies = [], hosts = [] } = Object.groupBy(answer.macs, (mac) => (isProxy(mac) ? 'proxies' : 'hosts'))
    // If only proxies have answered, they stay in `macs`, or the IP would look unanswered.
    return countAnswerers(answer.address, hosts.length) === 0 ? answer : { ...answer, macs: new Set(hosts), proxies }
  })
}

/**
 * Chooses IPs for which a proxy would answer as for `address`: those of nodes in its subnet, or else nearby ones without a
 * Service.
 */
function chooseControls(link: Link, address: Ip, { ofNodes, ofServices }: KnownAddresses): readonly Ip[] {
  const nodes = isInSubnet(link, address) ? ofNodes.filter((ip) => familyOf(ip) === 'ipv4' && isInSubnet(link, ip)) : []
  // XOR with 1 to 255 gives the other IPs of the /24, beginning with those in the smallest common subnet.
  const nearby = Array.from({ length: NEARBY_ADDRESSES }, (_, i) => ipFromInt(ipToInt(address) ^ BigInt(i + 1), 'ipv4'))
  const isUnrelated = (ip: Ip) => ip !== address && !ofServices.has(ip) && !link.addresses.some((own) => own.ip === ip)
  return [...new Set([...nodes, ...nearby])].filter(isUnrelated).slice(0, PROXY_CONTROL_COUNT)
}

/** Chooses the sender as the kernel would. A request from the target itself would be an announcement. */
function chooseSource(link: Link, target: Ip): Ip | undefined {
  const own = link.addresses.filter(({ ip }) => familyOf(ip) === 'ipv4' && ip !== target)
  return (own.find((address) => isInSubnet({ ...link, addresses: [address] }, target)) ?? own[0])?.ip
}

/**
 * Encodes an ordinary ARP request, or none if the link has no IP to send from. A request from 0.0.0.0 would mean "I am about to
 * take this address" (RFC 5227), and dhcpcd gives up its address after two.
 */
function encodeRequest(link: Link, targetIp: Ip, destination: Mac): readonly Uint8Array[] {
  const senderIp = chooseSource(link, targetIp)
  if (senderIp === undefined) return []
  return [
    encodeArpFrame({ destination, arp: { op: ARP_REQUEST, senderMac: link.mac, senderIp, targetMac: UNKNOWN_MAC, targetIp } }),
  ]
}
