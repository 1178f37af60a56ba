/** For each address on standard input, tries a new connection to its echo every 10 ms, and prints {msg: answered, address, at} for the first echo. */
import { setMaxListeners } from 'node:events'
import { connect } from 'node:net'
import { createInterface } from 'node:readline'
import { epoch } from '@clarion/lab/instruments/epoch'

const ECHO_PORT = 7
const EVERY_MS = 10
const MAX_ATTEMPTS = 1_000

function knock(address: string): void {
  const over = new AbortController()
  setMaxListeners(0, over.signal)
  const onEcho = () => {
    if (!over.signal.aborted) console.log(JSON.stringify({ msg: 'answered', address, at: epoch() }))
    over.abort()
  }
  let attempts = 0
  const timer = setInterval(() => {
    if (++attempts > MAX_ATTEMPTS) return over.abort()
    const socket = connect({ host: address, port: ECHO_PORT, signal: over.signal })
    socket.on('error', () => {}).once('data', onEcho)
    socket.write('word\n')
  }, EVERY_MS)
  over.signal.addEventListener('abort', () => clearInterval(timer))
}

createInterface(process.stdin).on('line', knock)
