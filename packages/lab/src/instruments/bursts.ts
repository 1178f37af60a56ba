/**
 * `bursts.ts INTERFACE MAC…`: keeps the queue before each machine, of 10 Mbit/s, at a random length of up to 100 ms. Prints {msg: sending}
 * first.
 */
import { openPacketSocket } from '@clarion/link/net'
import { encodeEthernet } from '@clarion/link/wire'
import { mac } from '../../../inet/src/testing/addresses.ts'
import { linkNamed } from './arp-port.ts'

const EXPERIMENTAL = 0x88b6 // IEEE 802: the second local experimental EtherType; no program reads it
const BYTES = 1_500
const FRAME_MS = ((BYTES + 14) * 8) / 10_000
const EVERY = 50 // ms
const MAX_MS = 100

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

function delay(machine: string): void {
  const payload = new Uint8Array(BYTES)
  const frame = encodeEthernet({ destination: mac(machine), source: link.mac, etherType: EXPERIMENTAL, payload })
  let emptyAt = 0
  setInterval(() => {
    const now = performance.now()
    emptyAt = Math.max(emptyAt, now)
    for (const wanted = now + Math.random() * MAX_MS; emptyAt + FRAME_MS < wanted; emptyAt += FRAME_MS) socket.send(frame)
  }, EVERY)
}

for (const machine of machines) delay(machine)
console.log(JSON.stringify({ msg: 'sending' }))
