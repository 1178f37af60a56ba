import type { Readable } from 'node:stream'
import { StringDecoder } from 'node:string_decoder'
import { constants, gunzipSync } from 'node:zlib'
import { messageOf } from '@clarion/program/error-of'
import { type ApiFailure, noAnswer } from './failure.ts'

/** The body of an answer. HTTP/1.1 tells by `complete` that all of it came, HTTP/2 by a stream that was not reset. */
export type Body = Readable & { readonly complete?: boolean; readonly rstCode?: number }

/** Why an answer is over: it ended, or failed. */
export type AnswerEnd = { readonly ok: true } | ApiFailure

const BROKE_OFF = noAnswer('Unreachable', 'the answer broke off')

/** Four times a list of 5,000 Nodes in one piece. */
const MAX_UNPACKED_BYTES = 256 * 2 ** 20

type Text = { readonly ok: true; readonly text: string } | ApiFailure

/** The whole text of an answer. An answer that breaks off is a failure, even if most of it came. Never rejects. */
export async function readText(answer: Body, encoding?: string): Promise<Text> {
  const pieces: Buffer[] = []
  const end = await read(answer, (piece) => pieces.push(piece))
  const bytes = Buffer.concat(pieces)
  for (const piece of pieces) giveBack(piece)
  if (!end.ok) return end
  return encoding === 'gzip' ? unpackText(bytes) : { ok: true, text: bytes.toString() }
}

export function unpackText(packed: Buffer, maxOutputLength = MAX_UNPACKED_BYTES): Text {
  try {
    // The last four bytes state the size (RFC 1952 §2.3.1). One block of that size leaves no holes in the heap.
    const stated = packed.readUInt32LE(packed.length - 4)
    const chunkSize = Math.min(stated, maxOutputLength) + constants.Z_DEFAULT_CHUNK
    const bytes = gunzipSync(packed, { chunkSize, maxOutputLength })
    const text = bytes.toString()
    if (bytes.buffer.byteLength === chunkSize) giveBack(Buffer.from(bytes.buffer))
    return { ok: true, text }
  } catch (error) {
    return noAnswer('NotAnswered', `the answer cannot be unpacked: ${messageOf(error)}`)
  }
}

/** Each complete line of a streamed answer. Never rejects. */
export function readLines(answer: Body, line: (text: string) => void): Promise<AnswerEnd> {
  const lines = new Lines()
  const decoder = new StringDecoder('utf8')
  return read(answer, (piece) => {
    const whole = lines.feed(decoder.write(piece))
    giveBack(piece)
    for (const text of whole) line(text)
  })
}

function read(answer: Body, piece: (bytes: Buffer) => void): Promise<AnswerEnd> {
  if (answer.destroyed) return Promise.resolve(BROKE_OFF)
  const isComplete = () => answer.complete ?? (answer.readableEnded && !answer.rstCode)
  return new Promise((resolve) => {
    answer.on('data', piece)
    answer.on('error', (error) => resolve(noAnswer('Unreachable', messageOf(error))))
    answer.on('close', () => resolve(isComplete() ? { ok: true } : BROKE_OFF))
  })
}

/**
 * Frees the memory of a piece at once, if nothing else is in it, and does not wait for the collector. A server sends pieces of two
 * kilobytes; thousands of them that are freed late leave holes in the heap, which the process keeps.
 */
function giveBack({ buffer, byteLength }: Buffer): void {
  if (buffer instanceof ArrayBuffer && buffer.byteLength === byteLength) buffer.transfer(0)
}

/** Joins pieces of text and splits them at line ends. */
export class Lines {
  #rest: string[] = []

  /** The lines that `piece` completes, without empty ones. */
  feed(piece: string): readonly string[] {
    const end = piece.indexOf('\n')
    if (end < 0) {
      this.#rest.push(piece) // joined once, at its end: a long line comes in many pieces
      return []
    }
    const lines = piece.split('\n')
    lines[0] = [...this.#rest, lines[0]].join('')
    const rest = lines.pop() ?? ''
    this.#rest = rest === '' ? [] : [rest]
    return lines.filter((line) => line !== '')
  }
}
