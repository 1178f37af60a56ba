/**
 * `connections.ts ADDRESS PORT RATE HELD` is a TCP client for an echo server. It opens RATE short connections a second, and also keeps
 * HELD long connections busy. On the line `stop` or on SIGTERM it waits for late answers, and prints the result.
 *
 * It prints {msg: sending}, then {msg: held, why} whenever a long connection breaks, and last {msg: result,
 * ...ConnectionsResult}.
 */
import { connect, type Socket } from 'node:net'
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'

export interface ConnectionsResult {
  readonly opened: number
  readonly answered: number
  /** The number of failed connections for each reason, such as ECONNRESET. */
  readonly failed: Readonly<Record<string, number>>
  /** Connections that took about a second or more, which suggests a retransmission. */
  readonly slow: number
  /** How often a long connection broke and was opened again. */
  readonly heldLost: number
}

const ANSWER_TIMEOUT_MS = 5_000
const SLOW_MS = 900
const HELD_EVERY_MS = 50
const [host = '', port, rate, heldCount = 1] = process.argv.slice(2)
const print = (line: object) => void process.stdout.write(`${JSON.stringify(line)}\n`)

let [opened, answered, slow, heldLost] = [0, 0, 0, 0]
let stopped = false
const failed: Record<string, number> = {}
const open = new Set<Promise<void>>()

const countFailure = (why: string) => {
  failed[why] = (failed[why] ?? 0) + 1
}

/** Sends one word and waits for its echo. Resolves with the reason of a failure, or with undefined. */
function exchange(socket: Socket): Promise<string | undefined> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => resolve('no answer'), ANSWER_TIMEOUT_MS)
    const settle = (why?: string) => {
      clearTimeout(timer)
      resolve(why)
    }
    socket.once('data', () => settle())
    socket.once('error', (error: NodeJS.ErrnoException) => settle(error.code ?? error.message))
    socket.once('close', () => settle('closed'))
    socket.write('word\n')
  })
}

async function runShortConnection(): Promise<void> {
  opened++
  const begun = performance.now()
  const socket = connect({ host, port: Number(port) })
  const why = await exchange(socket)
  socket.destroy()
  if (why !== undefined) return countFailure(why)
  answered++
  if (performance.now() - begun > SLOW_MS) slow++
}

async function runLongConnection(): Promise<void> {
  while (!stopped) {
    const socket = connect({ host, port: Number(port) })
    let why: string | undefined
    while (!stopped && why === undefined) {
      why = await exchange(socket)
      // Removes the listeners that `exchange` has left, which would pile up on this long-lived socket.
      socket
        .removeAllListeners('error')
        .removeAllListeners('close')
        .on('error', () => {})
      await sleep(HELD_EVERY_MS)
    }
    socket.destroy()
    if (why === undefined) return
    heldLost++
    print({ msg: 'held', why })
  }
}

const begun = performance.now()
const ticking = setInterval(() => {
  for (const due = ((performance.now() - begun) * Number(rate)) / 1_000; opened < due; ) {
    const connection = runShortConnection().finally(() => open.delete(connection))
    open.add(connection)
  }
}, 5)

const held = Array.from({ length: Number(heldCount) }, runLongConnection)
async function stop(): Promise<void> {
  if (stopped) return
  stopped = true
  clearInterval(ticking)
  await Promise.all([...open, ...held])
  print({ msg: 'result', opened, answered, failed, slow, heldLost } satisfies { msg: string } & ConnectionsResult)
  process.exit(0)
}
createInterface(process.stdin).on('line', (line) => line === 'stop' && void stop())
process.once('SIGTERM', () => void stop())
print({ msg: 'sending' })
