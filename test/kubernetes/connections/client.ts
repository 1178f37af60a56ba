/**
 * `client.ts HELD RATE ADDRESS…` holds HELD connections to the echo at each address, and opens RATE new ones a second. It prints
 * {msg: failed, address, at} for a new connection without an answer, and {msg: broken, address, at, slot} for a held one, which it then
 * opens again. A line of input is answered by {msg: checked} when all earlier attempts have ended and every held connection works.
 */
import { connect, type Socket } from 'node:net'
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import { epoch } from '../../lab/instruments/epoch.ts'

const ECHO_PORT = 7
const NEW_DEADLINE_MS = 1_000
const HELD_DEADLINE_MS = 5_000
const HELD_EVERY_MS = 250
const SOURCE_PORTS = { first: 1_024, count: 64_000 }

const [held, rate, ...addresses] = process.argv.slice(2)
const print = (line: object): void => void process.stdout.write(`${JSON.stringify(line)}\n`)
const attempts = new Set<Promise<void>>()
/** `answeredAt` is the time at which the last answered word was sent. */
const slots = addresses.flatMap((address) => Array.from({ length: Number(held) }, () => ({ address, answeredAt: 0 })))
const socketsTo = new Map<string, number>()

/**
 * Source ports are used in turn, so each attempt is a new flow, like that of another client. A port that the kernel chooses can repeat
 * within seconds, and the node's connection tracking then sends the attempt to the same dead pod as before.
 */
function openSocket(host: string): Socket {
  const opened = socketsTo.get(host) ?? 0
  socketsTo.set(host, opened + 1)
  const localPort = SOURCE_PORTS.first + (opened % SOURCE_PORTS.count)
  return connect({ host, port: ECHO_PORT, localPort }).on('error', () => {}) // `close` follows
}

/** Resolves with whether the echo answered in time. */
function exchangeWord(socket: Socket, deadlineMs: number): Promise<boolean> {
  if (socket.destroyed) return Promise.resolve(false)
  return new Promise((resolve) => {
    const settle = (answer?: unknown) => {
      clearTimeout(timer)
      socket.off('data', settle).off('close', settle)
      resolve(Buffer.isBuffer(answer))
    }
    const timer = setTimeout(settle, deadlineMs)
    socket.on('data', settle).on('close', settle).write('word\n')
  })
}

async function tryConnection(address: string): Promise<void> {
  const at = epoch()
  const socket = openSocket(address)
  if (!(await exchangeWord(socket, NEW_DEADLINE_MS))) print({ msg: 'failed', address, at })
  socket.destroy()
}

async function holdConnection(slot: (typeof slots)[number], index: number): Promise<never> {
  for (;;) {
    const socket = openSocket(slot.address)
    let isEstablished = false
    for (let at = epoch(); await exchangeWord(socket, isEstablished ? HELD_DEADLINE_MS : NEW_DEADLINE_MS); at = epoch()) {
      isEstablished = true
      slot.answeredAt = at
      await sleep(HELD_EVERY_MS)
    }
    socket.destroy()
    if (isEstablished) print({ msg: 'broken', address: slot.address, at: epoch(), slot: index })
    else await sleep(HELD_EVERY_MS)
  }
}

async function checkConnections(): Promise<void> {
  const since = epoch()
  await Promise.all(attempts)
  while (slots.some(({ answeredAt }) => answeredAt < since)) await sleep(HELD_EVERY_MS)
  print({ msg: 'checked' })
}

slots.forEach(holdConnection)
setInterval(() => {
  for (const address of addresses) {
    const attempt = tryConnection(address).finally(() => attempts.delete(attempt))
    attempts.add(attempt)
  }
}, 1_000 / Number(rate))
createInterface(process.stdin).on('line', checkConnections)
