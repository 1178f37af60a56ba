/**
 * `scripted-peer.ts SCRIPT [COUNT]`: a BGP peer of AS 64502 that misbehaves, or reports what it hears. It listens on all addresses of its
 * namespace, and prints lines of JSON.
 */
import { once } from 'node:events'
import { createServer, type Socket } from 'node:net'
import { ROUTER_OPEN } from '../../../bgp/src/testing/memory-router.ts'
import { readUpdate } from '../../../bgp/src/testing/read-update.ts'
import { FAULTY_VECTORS, VECTORS } from '../../../bgp/src/testing/vectors.ts'
import { decodeMessage, encodeMessage, type Message, MessageReader } from '../../../bgp/src/wire/message.ts'
import { epoch } from '../instruments/epoch.ts'
import { dice } from '../sim/dice.ts'

const [script = '', count] = process.argv.slice(2)
const KEEPALIVE = encodeMessage({ type: 'keepalive' })
/** An OPEN and a KEEPALIVE, which together establish the session. */
const GREETING = Buffer.concat([encodeMessage({ ...ROUTER_OPEN, as: 64_502, holdSeconds: 90 }), KEEPALIVE])
const REFRESH = encodeMessage({ type: 'routeRefresh', family: 'ipv4' })
const print = (msg: string, fields: object = {}) => console.log(JSON.stringify({ msg, ...fields }))
const random = dice(1)
const below = (limit: number) => Math.floor(random() * limit)
/** The script's progress across connections. It counts messages or connections, depending on the script. */
let done = 0

function onMessage(socket: Socket, handle: (message: Message) => void): void {
  const reader = new MessageReader()
  socket.on('data', (bytes: Buffer) => {
    for (const message of reader.read(bytes)) if ('type' in message) handle(message)
  })
}

/**
 * Sends the bytes and then a second OPEN. If the session has survived the bytes, the speaker refuses that OPEN with NOTIFICATION
 * 5/3 (unexpected message in Established).
 */
function sendAndProbe(socket: Socket, bytes: readonly Uint8Array[], fields: object): void {
  onMessage(socket, (m) => m.type === 'notification' && print('answer', { ...fields, answer: `${m.code}/${m.subcode}` }))
  socket.end(Buffer.concat([...bytes, GREETING]))
}

/** Returns a test vector with one random byte replaced. Of the 16-byte marker, only the last byte can be hit. */
function mutateMessage(): Uint8Array {
  const bytes = Uint8Array.from(VECTORS[below(VECTORS.length)]?.bytes ?? [])
  bytes[15 + below(bytes.length - 15)] = below(256)
  return bytes
}

const SCRIPTS: Readonly<Record<string, (socket: Socket) => void>> = {
  listen(socket) {
    socket.write(GREETING)
    onMessage(socket, (message) => {
      if (message.type === 'keepalive') socket.write(KEEPALIVE)
      if (message.type === 'update') print('update', { at: epoch(), from: socket.remoteAddress, ...readUpdate(message) })
    })
  },
  faulty(socket) {
    const { meaning, bytes = KEEPALIVE, isOpen } = FAULTY_VECTORS[done++ % FAULTY_VECTORS.length] ?? {}
    sendAndProbe(socket, isOpen ? [bytes] : [GREETING, bytes], { meaning })
  },
  /**
   * Sends mutated messages. A connection ends with the first that is no valid UPDATE, because the speaker may stop reading there.
   */
  fuzz(socket) {
    if (done >= Number(count)) return print('done')
    const messages = [mutateMessage()]
    while ('announced' in decodeMessage(messages.at(-1) ?? KEEPALIVE)) messages.push(mutateMessage())
    done += messages.length
    // Byte 18 is the message type. A mutated OPEN (type 1) takes the place of the greeting.
    sendAndProbe(socket, messages[0]?.[18] === 1 ? messages : [GREETING, ...messages], {})
  },
  /** Sends COUNT routes on the first connection, each in its own UPDATE. */
  flood(socket) {
    const update =
      VECTORS.find(({ meaning }) => meaning === 'UPDATE announces 198.51.100.7/32 via 192.0.2.102')?.bytes ?? KEEPALIVE
    if (done++ > 0) return
    const table = Buffer.alloc(update.length * Number(count), update)
    // Each UPDATE ends with its /32 prefix, which is overwritten with 10.0.0.1, 10.0.0.2 and so on.
    for (let i = 1; i <= Number(count); i++) table.writeUInt32BE(0x0a00_0000 + i, i * update.length - 4)
    sendAndProbe(socket, [GREETING, table], {})
  },
  /** Sends COUNT route refreshes and reads nothing, so that the speaker's send buffer fills. */
  deaf(socket) {
    socket.setNoDelay().write(GREETING)
    const asking = setInterval(() => {
      socket.write(REFRESH)
      if (++done < Number(count)) return
      clearInterval(asking)
      print('done')
    }, 2)
  },
}

const server = createServer((socket) => SCRIPTS[script]?.(socket.on('error', () => {})))
await once(server.listen(179, '0.0.0.0'), 'listening')
print('listening')
