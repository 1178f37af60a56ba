import type { Drop, StreamDrop } from './drop.ts'
import { MAX_STREAM_BODY, MAX_STREAM_PLAIN } from './limits.ts'
import { ACK, COMPRESS, ERR, PING, PUSH_PULL, USER } from './message-type.ts'
import { MsgpackReader } from './msgpack-reader.ts'
import { readPushPullHeader, withinLimits } from './push-pull.ts'
import { readUserHeader } from './user.ts'

/** How far an incomplete plaintext push/pull has been scanned. The scan resumes there when more bytes have arrived. */
export interface StreamPlace {
  readonly at: number
  readonly nodesLeft: number
  readonly userStateLen: number
}

export type StreamEnd =
  | { readonly end: number }
  /** At least `atLeast` bytes are needed. */
  | { readonly more: true; readonly atLeast: number; readonly resume: StreamPlace | undefined }
  | Drop<StreamDrop>

/**
 * Finds the end of the plaintext message that begins at `start`. A stream has no end marker, so the end follows from msgpack and
 * the announced counts. Pass the last result's `resume` back, so that a large push/pull is scanned only once.
 */
export function findStreamEnd(b: Uint8Array, start: number, resume?: StreamPlace): StreamEnd {
  const scan = scanMessage(b, start, resume)
  if ('drop' in scan) return scan
  const earliestEnd = 'end' in scan ? scan.end : scan.atLeast
  return earliestEnd - start > MAX_STREAM_PLAIN ? { drop: 'gossip-stream-too-long' } : scan
}

function scanMessage(b: Uint8Array, start: number, resume: StreamPlace | undefined): StreamEnd {
  if (resume !== undefined) return skipNodes(new MsgpackReader(b, resume.at), resume)
  const r = new MsgpackReader(b, start + 1)
  switch (b[start]) {
    case undefined:
      return { more: true, atLeast: start + 1, resume: undefined }
    case PING:
    case ACK:
    case ERR:
    case COMPRESS:
      r.skipStruct()
      return resultOfFault(r) ?? { end: r.at }
    case USER: {
      const length = readUserHeader(r)
      if (r.fault === undefined && (length < 0 || length > MAX_STREAM_BODY)) return { drop: 'gossip-stream-count-out-of-range' }
      return resultOfFault(r) ?? bytesUpTo(b, r.at + length)
    }
    case PUSH_PULL: {
      const header = readPushPullHeader(r)
      if (r.fault === undefined && !withinLimits(header)) return { drop: 'gossip-stream-count-out-of-range' }
      return resultOfFault(r) ?? skipNodes(r, { at: r.at, nodesLeft: header.Nodes, userStateLen: header.UserStateLen })
    }
    default:
      return { end: start + 1 } // an unknown type, which the decoder refuses by this byte alone
  }
}

function skipNodes(r: MsgpackReader, place: StreamPlace): StreamEnd {
  const { userStateLen } = place
  let { at, nodesLeft } = place
  for (; nodesLeft > 0; nodesLeft--) {
    r.skipStruct()
    // Every node behind this one takes at least a byte.
    const stop = resultOfFault(r, nodesLeft - 1 + userStateLen, { at, nodesLeft, userStateLen })
    if (stop !== undefined) return stop
    at = r.at
  }
  return bytesUpTo(r.bytes, at + userStateLen, { at, nodesLeft, userStateLen })
}

/** Turns the reader's fault, if any, into a drop or a wait. At least `behind` bytes are known to follow the missing ones. */
function resultOfFault(r: MsgpackReader, behind = 0, resume?: StreamPlace): StreamEnd | undefined {
  if (r.fault === undefined) return undefined
  return r.fault === 'gossip-msgpack-truncated' ? { more: true, atLeast: r.needed + behind, resume } : { drop: r.fault }
}

function bytesUpTo(b: Uint8Array, end: number, resume?: StreamPlace): StreamEnd {
  return end <= b.length ? { end } : { more: true, atLeast: end, resume }
}
