/**
 * `heartbeat-gaps.ts INTERFACE` records the longest silence of each speaker, as heard on this host. Any heartbeat frame ends a
 * silence, even a unicast one. Each line of input prints {msg: gaps, lap, gaps: {MAC: Gap}, lateMs}, and resets the records.
 * `lateMs` is the worst delay of an idle timer here. If it is long, the machine lacked CPU time.
 *
 *     0             6        12          14                  20         22
 *     | destination | source | ethertype | version … length | interval | …
 */
import { createInterface } from 'node:readline'
import { openPacketSocket } from '@clarion/link/net'
import { mac } from '../../../inet/src/testing/addresses.ts'
import { linkNamed } from './arp-port.ts'
import { epoch } from './epoch.ts'
import type { HeartbeatGap } from './instruments.ts'

const HEARTBEATS = 0x88b5
const GROUP = '03:43:4c:41:00:01'
const SOURCE_OFFSET = 6
const INTERVAL_OFFSET = 20
const link = linkNamed(process.argv[2] ?? 'eth0')
const print = (line: object) => void process.stdout.write(`${JSON.stringify(line)}\n`)

const lastAt = new Map<string, { readonly at: number; readonly intervalMs: number }>()
const gaps = new Map<string, HeartbeatGap>()

/** Records the silence from a speaker's last frame until `at`, if it is the longest so far. */
function recordSilence(speaker: string, at: number): void {
  const last = lastAt.get(speaker)
  if (last === undefined) return
  const intervals = (at - last.at) / last.intervalMs
  if (intervals > (gaps.get(speaker)?.intervals ?? 0)) gaps.set(speaker, { intervals, from: last.at })
}

const socket = openPacketSocket(link, {
  etherType: HEARTBEATS,
  maxAgeMs: 60_000, // the kernel's timestamp counts
  onFrame({ bytes, ageMicros }) {
    const at = epoch() - ageMicros / 1_000
    const frame = Buffer.from(bytes)
    const speaker = frame.toString('hex', SOURCE_OFFSET, SOURCE_OFFSET + 6).replace(/..(?!$)/g, '$&:')
    recordSilence(speaker, at)
    lastAt.set(speaker, { at, intervalMs: frame.readUInt16BE(INTERVAL_OFFSET) })
  },
  onDrop(why, count) {
    if (why !== 'frame-sent-by-us') process.stderr.write(`${count} frames unread: ${why}\n`)
  },
  onClosed(why) {
    process.stderr.write(`${link.name}: ${why}\n`)
    process.exitCode = 1
  },
})
socket.join(mac(GROUP))
const TICK_MS = 20
let lateMs = 0
let tickAt = performance.now()
setInterval(() => {
  const now = performance.now()
  lateMs = Math.max(lateMs, now - tickAt - TICK_MS)
  tickAt = now
}, TICK_MS)

let lap = 0
createInterface(process.stdin).on('line', () => {
  socket.receive()
  for (const speaker of lastAt.keys()) recordSilence(speaker, epoch())
  print({ msg: 'gaps', lap: lap++, gaps: Object.fromEntries(gaps), lateMs })
  gaps.clear()
  lateMs = 0
})
print({ msg: 'listening' })
