/**
 * `bursts.ts INTERFACE MAC…` causes jitter. It sends junk frames to each machine, whose switch port must be limited to 10 Mbit/s,
 * so that the port's queue has a random length of up to 100 ms. It prints {msg: sending} first.
 */
import { openPacketSocket } from '@clarion/link/net'
import { encodeEthernet } from '@clarion/link/wire'
import { mac } from '../../../inet/src/testing/addresses.ts'
import { linkNamed } from './arp-port.ts'

const EXPERIMENTAL = 0x88b6 // IEEE 802: the second local experimental EtherType; no program reads it
const BYTES = 1_500
const FRAME_MS = ((BYTES + 14) * 8) / 10_000
const REFILL_EVERY_MS = 50
const MAX_QUEUE_MS = 100

const [name = 'eth0', ...machines] = process.argv.slice(2)
const link = linkNamed(name)
const socket = openPacketSocket(link, {
  etherType: EXPERIMENTAL,
  maxAgeMs: 1_000,
  onFrame() {},
  onDrop() {},
  onClosed(why) {
    throw new Error(why)
  },
})

function keepQueueFilled(machine: string): void {
  const payload = new Uint8Array(BYTES)
  const frame = encodeEthernet({ destination: mac(machine), source: link.mac, etherType: EXPERIMENTAL, payload })
  let emptyAt = 0
  setInterval(() => {
    const now = performance.now()
    emptyAt = Math.max(emptyAt, now)
    for (const wanted = now + Math.random() * MAX_QUEUE_MS; emptyAt + FRAME_MS < wanted; emptyAt += FRAME_MS) socket.send(frame)
  }, REFILL_EVERY_MS)
}

for (const machine of machines) keepQueueFilled(machine)
console.log(JSON.stringify({ msg: 'sending' }))
