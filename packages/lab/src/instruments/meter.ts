/**
 * `meter.ts ADDRESS PORT RATE` sends RATE datagrams a second to a UDP echo, whether answers come or not. The input line `lap`
 * prints the result since the last lap, after a second for late answers. The line `stop` or SIGTERM does the same, and ends it.
 *
 * It prints {msg: sending}, {msg: answerer, node, at} whenever another node answers, and {msg: result, lap, ...MeterResult}.
 */
import { createSocket } from 'node:dgram'
import { isIPv6 } from 'node:net'
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import { unreadDatagrams } from '../judges/unread-datagrams.ts'
import { epoch } from './epoch.ts'
import { MeterCount } from './meter-count.ts'

const LATE_MS = 1_000
const [address = '', port, rate] = process.argv.slice(2)
const interval = 1_000 / Number(rate)
let lap = 0
let count = new MeterCount()
/** The count of each unfinished lap. A datagram carries its lap's number, because its answer may arrive in the next lap. */
const counts = new Map([[lap, count]])
const print = (line: object) => void process.stdout.write(`${JSON.stringify(line)}\n`)

const socket = createSocket({ type: isIPv6(address) ? 'udp6' : 'udp4', recvBufferSize: 1 << 22 })
socket.on('message', (datagram) => {
  const at = epoch()
  const [lapNumber, seq, node = ''] = datagram.toString().split(' ')
  if (counts.get(Number(lapNumber))?.answered(Number(seq), node, at)) print({ msg: 'answerer', node, at })
})

/** Sends everything that is due by now, so that a late timer delays packets but leaves none out. */
function sendDue() {
  for (const due = (performance.now() - begun) / interval; sent < due; sent++) {
    socket.send(`${lap} ${count.sent(epoch())}`, Number(port), address, () => {}) // unsent packets are lost: no answer will come
  }
}

/** Prints the result of a lap as soon as late answers have come. */
async function conclude(lapNumber: number) {
  await sleep(LATE_MS)
  const unread = unreadDatagrams()
  print({ msg: 'result', lap: lapNumber, ...counts.get(lapNumber)?.result(), unread: unread - unreadBefore })
  unreadBefore = unread
  counts.delete(lapNumber)
}

function nextLap() {
  void conclude(lap)
  lap++
  count = new MeterCount()
  counts.set(lap, count)
}

async function stop() {
  clearInterval(ticking)
  sendDue()
  await conclude(lap)
  socket.close()
  commands.close()
}

let unreadBefore = unreadDatagrams()
let sent = 0
const begun = performance.now()
const ticking = setInterval(sendDue, Math.max(1, Math.floor(interval)))
sendDue()
const commands = createInterface(process.stdin)
commands.on('line', (line) => {
  if (line === 'lap') nextLap()
  if (line === 'stop') void stop()
})
process.once('SIGTERM', () => void stop())
print({ msg: 'sending', at: epoch() })
