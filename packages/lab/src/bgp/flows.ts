/**
 * `flows.ts ADDRESS PORT`: sends 1,000 datagrams a second to an echo, from 64 ports so that a router spreads them over its next hops. After
 * a line of input it goes on briefly, waits for late answers, and prints the result.
 */
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { setTimeout as sleep } from 'node:timers/promises'

export interface Flows {
  readonly sent: number
  readonly lost: number
  /** The time between the first lost datagram and the last. */
  readonly lossMs: number
  readonly answersByNode: Readonly<Record<string, number>>
}

const MARGIN_MS = 300
const [address, port] = process.argv.slice(2)
const unansweredSentAt = new Map<number, number>()
const answersByNode: Record<string, number> = {}
const sockets = Array.from({ length: 64 }, () =>
  createSocket('udp4', (datagram) => {
    const [number, node = ''] = datagram.toString().split(' ')
    if (unansweredSentAt.delete(Number(number))) answersByNode[node] = (answersByNode[node] ?? 0) + 1
  }),
)

let sent = 0
const begun = performance.now()
const sending = setInterval(() => {
  // One datagram is due for each elapsed millisecond, so a late timer catches up.
  for (const now = performance.now(); sent < now - begun; sent++) {
    unansweredSentAt.set(sent, now)
    sockets[sent % sockets.length]?.send(String(sent), Number(port), address, () => {})
  }
}, 1)

await sleep(MARGIN_MS)
console.log(JSON.stringify({ msg: 'sending' }))
await once(process.stdin, 'data')
await sleep(MARGIN_MS)
clearInterval(sending)
await sleep(MARGIN_MS)
const lostAt = [...unansweredSentAt.values()]
const flows: Flows = { sent, lost: lostAt.length, lossMs: (lostAt.at(-1) ?? 0) - (lostAt[0] ?? 0), answersByNode }
console.log(JSON.stringify({ msg: 'result', flows }))
