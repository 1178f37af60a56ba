import { connect } from 'node:net'
import type { ProbeAnswer } from '@clarion/core'

export type ProbePort = (host: string, port: number, withinMs: number) => Promise<ProbeAnswer>

/** These errors suggest that the node is gone. All others, even a lack of file descriptors, count as refusals, which mark no pod. */
const SIGNS_OF_ABSENCE: readonly unknown[] = ['EHOSTUNREACH', 'EHOSTDOWN', 'ENETUNREACH', 'ETIMEDOUT']

/** Opens a TCP connection, and closes it without a byte. The node's kernel answers, however busy its programs are. */
export const probePort: ProbePort = (host, port, withinMs) =>
  new Promise((resolve) => {
    const socket = connect({ host, port, timeout: withinMs })
    const end = (answer: ProbeAnswer) => {
      socket.destroy()
      resolve(answer)
    }
    socket.on('connect', () => end('accepted'))
    socket.on('error', ({ code }: NodeJS.ErrnoException) => end(SIGNS_OF_ABSENCE.includes(code) ? 'silent' : 'refused'))
    // After a pause of this process, timers run before the answers that have arrived meanwhile are read.
    socket.on('timeout', () => setImmediate(end, 'silent'))
  })
