/**
 * `client.ts INTERFACE RATE IPV4 IPV6`: so many requests a second, whether or not answers come, in turn by ARP and by neighbour discovery.
 * Each has a sender of its own, to which its answer goes. Begins when both addresses are answered, and prints {msg: asking}; after a line of
 * input it waits for late answers and prints {msg: result, arp, ndp}, each {asked, unanswered, micros: min, p50, p90, p99, max}.
 */
import { once } from 'node:events'
import { setTimeout as sleep } from 'node:timers/promises'
import { type Ip, parseIp } from '@clarion/inet'
import { ndpProbe } from '@clarion/l2/rules'
import { encodeNdpFrame } from '@clarion/l2/wire'
import { question } from '@clarion/lab/instruments/arp-frame'
import { linkNamed } from '@clarion/lab/instruments/arp-port'
import { epoch } from '@clarion/lab/instruments/epoch'
import { summarize } from '@clarion/lab/judges/measure'
import { openPacketSocket } from '@clarion/link/net'
import { ETHERTYPE_ARP, ETHERTYPE_IPV6 } from '@clarion/link/wire'

/** A client asks again after this time (neigh/default/retrans_time_ms): a later answer is none. */
const PATIENCE_MS = 1_000
const FIRST_EVERY_MS = 20
const SENDERS = 65_536

const [name = 'eth0', rate = '1000', ipv4 = '', ipv6 = ''] = process.argv.slice(2)
const link = linkNamed(name)
const { mac } = link
const target = parseIp(ipv6)
if (target === undefined) throw new Error(`${ipv6} is no address`)

interface Protocol {
  readonly etherType: number
  /** The byte that says what a frame is, and its value in answers. */
  readonly answer: readonly [offset: number, value: number]
  /** The last two bytes of the address that an answer goes to. */
  readonly sender: number
  readonly request: (sender: number) => Uint8Array
}

const ARP: Protocol = {
  etherType: ETHERTYPE_ARP,
  answer: [21, 2],
  sender: 40,
  request: (sender) => question(ipv4, { mac, ip: `198.19.${sender >> 8}.${sender & 255}` }), // RFC 2544: for benchmarks
}
const NDP: Protocol = {
  etherType: ETHERTYPE_IPV6,
  answer: [54, 136],
  sender: 52,
  request(sender) {
    const source = `2001:db8:1::1:${sender.toString(16)}` as Ip
    return encodeNdpFrame({ ...ndpProbe(target, mac), source, linkMac: mac })
  },
}

function openAsker({ etherType, answer: [offset, value], sender, request }: Protocol) {
  const open = new Map<number, number>()
  const micros: number[] = []
  let sent = 0
  let before = 0
  const socket = openPacketSocket(link, {
    etherType,
    maxAgeMs: 60_000, // the kernel's time of arrival counts
    onFrame({ bytes, ageMicros }) {
      const key = ((bytes[sender] ?? 0) << 8) | (bytes[sender + 1] ?? 0)
      const at = bytes[offset] === value ? open.get(key) : undefined
      if (at === undefined) return
      const took = epoch() - ageMicros / 1_000 - at
      if (took > PATIENCE_MS) return
      open.delete(key)
      micros.push(took * 1_000)
    },
    onDrop(why, count) {
      if (why !== 'frame-sent-by-us') process.stderr.write(`${count} frames unread: ${why}\n`)
    },
    onClosed(why) {
      throw new Error(why)
    },
  })
  const ask = () => {
    const key = sent++ % SENDERS
    const frame = request(key)
    open.set(key, epoch())
    socket.send(frame)
  }
  return {
    ask,
    async answered() {
      for (; micros.length === 0; await sleep(FIRST_EVERY_MS)) ask()
      open.clear()
      micros.length = 0
      before = sent
    },
    result() {
      const asked = sent - before
      return { asked, unanswered: asked - micros.length, micros: micros.length === 0 ? undefined : summarize(micros) }
    },
    close: socket.close,
  }
}

const askers = [openAsker(ARP), openAsker(NDP)] as const
for (const asker of askers) await asker.answered()
const begun = performance.now()
let sent = 0
const timer = setInterval(() => {
  for (const due = ((performance.now() - begun) / 1_000) * Number(rate); sent < due; sent++) askers[sent % 2 === 0 ? 0 : 1].ask()
}, 1)
console.log(JSON.stringify({ msg: 'asking' }))
await once(process.stdin, 'data')
clearInterval(timer)
await sleep(PATIENCE_MS)
const [arp, ndp] = askers.map((asker) => asker.result())
console.log(JSON.stringify({ msg: 'result', arp, ndp }))
for (const asker of askers) asker.close()
process.stdin.destroy()
