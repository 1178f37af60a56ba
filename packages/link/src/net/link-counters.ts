import { closeSync, openSync, readSync } from 'node:fs'
import { loadNative } from './native.ts'

/** The kernel's counters of frames of any type: they show whether anything arrives. */
export interface LinkCounters {
  /** Returns how many frames the link has ever received, or undefined if it does not exist. A call takes tens of microseconds. */
  received(linkIndex: number): number | undefined
  close(): void
}

/** Opens the kernel's counters, or the simulated ones of `memoryHost`. */
export type OpenLinkCounters = () => LinkCounters

/** The kernel writes this file without the RTNL lock, which RTM_GETLINK would wait for. A line begins with `name: bytes packets`. */
const COUNTERS_PATH = '/proc/self/net/dev'
/**
 * The file is read in small chunks, up to the wanted line. The kernel generates only the lines that are read, and a node's NICs
 * usually come before the hundreds of links of its pods.
 */
const CHUNK_BYTES = 2_048

export const openLinkCounters: OpenLinkCounters = () => {
  const { ifname } = loadNative()
  const chunk = Buffer.alloc(CHUNK_BYTES)
  return {
    received(linkIndex) {
      try {
        const start = `${ifname(linkIndex)}:`
        const line = readLines(COUNTERS_PATH, chunk).find((line) => line.startsWith(start))
        return line === undefined ? undefined : Number(line.slice(start.length).trim().split(/ +/, 2)[1])
      } catch {
        return undefined
      }
    },
    close() {},
  }
}

function* readLines(path: string, chunk: Buffer): Generator<string> {
  const file = openSync(path, 'r')
  try {
    let partialLine = ''
    for (let length = readSync(file, chunk); length > 0; length = readSync(file, chunk)) {
      const lines = (partialLine + chunk.toString('latin1', 0, length)).split('\n')
      partialLine = lines.pop() ?? ''
      for (const line of lines) yield line.trimStart()
    }
  } finally {
    closeSync(file)
  }
}
