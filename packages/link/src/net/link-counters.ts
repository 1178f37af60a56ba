import { closeSync, openSync, readSync } from 'node:fs'
import { loadNative } from './native.ts'

/** The kernel's counters of frames of any type: they show whether anything arrives. */
export interface LinkCounters {
  /** Frames received since the link was made; undefined when there is no such link. Costs some ten microseconds. */
  received(linkIndex: number): number | undefined
  close(): void
}

/** Its memory twin: `memoryHost`. */
export type OpenLinkCounters = () => LinkCounters

/** The kernel writes this file without the RTNL lock, which RTM_GETLINK would wait for. A line begins with `name: bytes packets`. */
const COUNTERS = '/proc/self/net/dev'
/** The kernel makes only the lines that are read, and a node's NICs mostly stand before the hundreds of links of its pods. */
const PIECE_BYTES = 2_048

export const openLinkCounters: OpenLinkCounters = () => {
  const { ifname } = loadNative()
  const piece = Buffer.alloc(PIECE_BYTES)
  return {
    received(linkIndex) {
      try {
        const start = `${ifname(linkIndex)}:`
        const line = readLines(COUNTERS, piece).find((line) => line.startsWith(start))
        return line === undefined ? undefined : Number(line.slice(start.length).trim().split(/ +/, 2)[1])
      } catch {
        return undefined
      }
    },
    close() {},
  }
}

function* readLines(path: string, piece: Buffer): Generator<string> {
  const file = openSync(path, 'r')
  try {
    let rest = ''
    for (let length = readSync(file, piece); length > 0; length = readSync(file, piece)) {
      const lines = (rest + piece.toString('latin1', 0, length)).split('\n')
      rest = lines.pop() ?? ''
      for (const line of lines) yield line.trimStart()
    }
  } finally {
    closeSync(file)
  }
}
