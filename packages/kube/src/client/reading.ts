import type { Readable } from 'node:stream'
import { StringDecoder } from 'node:string_decoder'
import { constants, gunzipSync } from 'node:zlib'
import { messageOf } from '@clarion/program/error-of'
import { type ApiFailure, noAnswer } from './failure.ts'

/** The body of a response. If all of it has arrived, HTTP/1.1 sets `complete`, and HTTP/2 ends without an `rstCode`. */
export type Body = Readable & { readonly complete?: boolean; readonly rstCode?: number }

/** How a response has ended: completely, or with a failure. */
export type AnswerEnd = { readonly ok: true } | ApiFailure

const BROKE_OFF = noAnswer('Unreachable', 'the answer broke off')

/** The limit of a decompressed response. It is four times the size of an unpaginated list of 5,000 Nodes. */
const MAX_UNPACKED_BYTES = 256 * 2 ** 20

type Text = { readonly ok: true; readonly text: string } | ApiFailure

/** Reads a whole response as text. One that breaks off is a failure, even if most of it came. Never rejects. */
export async function readText(answer: Body, encoding?: string): Promise<Text> {
  const chunks: Buffer[] = []
  const end = await readChunks(answer, (chunk) => chunks.push(chunk))
  const bytes = Buffer.concat(chunks)
  for (const chunk of chunks) freeBuffer(chunk)
  if (!end.ok) return end
  return encoding === 'gzip' ? unpackText(bytes) : { ok: true, text: bytes.toString() }
}

export function unpackText(packed: Buffer, maxOutputLength = MAX_UNPACKED_BYTES): Text {
  try {
    // The last four bytes state the size (RFC 1952 §2.3.1). One block of that size leaves no holes in the heap.
    const statedSize = packed.readUInt32LE(packed.length - 4)
    const chunkSize = Math.min(statedSize, maxOutputLength) + constants.Z_DEFAULT_CHUNK
    const bytes = gunzipSync(packed, { chunkSize, maxOutputLength })
    const text = bytes.toString()
    if (bytes.buffer.byteLength === chunkSize) freeBuffer(Buffer.from(bytes.buffer))
    return { ok: true, text }
  } catch (error) {
    return noAnswer('NotAnswered', `the answer cannot be unpacked: ${messageOf(error)}`)
  }
}

/** Calls `onLine` for each complete line of a streamed response. Never rejects. */
export function readLines(answer: Body, onLine: (text: string) => void): Promise<AnswerEnd> {
  const lines = new Lines()
  const decoder = new StringDecoder('utf8')
  return readChunks(answer, (chunk) => {
    const completeLines = lines.feed(decoder.write(chunk))
    freeBuffer(chunk)
    for (const text of completeLines) onLine(text)
  })
}

function readChunks(answer: Body, onChunk: (bytes: Buffer) => void): Promise<AnswerEnd> {
  if (answer.destroyed) return Promise.resolve(BROKE_OFF)
  const isComplete = () => answer.complete ?? (answer.readableEnded && !answer.rstCode)
  return new Promise((resolve) => {
    answer.on('data', onChunk)
    answer.on('error', (error) => resolve(noAnswer('Unreachable', messageOf(error))))
    answer.on('close', () => resolve(isComplete() ? { ok: true } : BROKE_OFF))
  })
}

/**
 * Frees a chunk's memory at once, unless it shares its ArrayBuffer with other data. A server sends chunks of two kilobytes. If
 * thousands of them wait for the garbage collector, they fragment the heap, and the process keeps that memory.
 */
function freeBuffer({ buffer, byteLength }: Buffer): void {
  if (buffer instanceof ArrayBuffer && buffer.byteLength === byteLength) buffer.transfer(0)
}

/** Joins pieces of text and splits them at line ends. */
export class Lines {
  #partialLine: string[] = []

  /** Returns the non-empty lines that `chunk` completes. */
  feed(chunk: string): readonly string[] {
    const end = chunk.indexOf('\n')
    if (end < 0) {
      this.#partialLine.push(chunk) // joined once, at its end: a long line comes in many pieces
      return []
    }
    const lines = chunk.split('\n')
    lines[0] = [...this.#partialLine, lines[0]].join('')
    const rest = lines.pop() ?? ''
    this.#partialLine = rest === '' ? [] : [rest]
    return lines.filter((line) => line !== '')
  }
}
