import { byteString, bytesOf, type NodeName } from '../wire/index.ts'

const encoder = new TextEncoder()
const decoder = new TextDecoder()

/** Converts a name to its form on the wire: a string with one character for each UTF-8 byte. */
export function encodeName(text: string): NodeName {
  return byteString(encoder.encode(text))
}

/** Converts a name from the wire back to text. Invalid UTF-8 becomes replacement characters. */
export function decodeName(name: NodeName): string {
  return /[\x80-\xff]/.test(name) ? decoder.decode(bytesOf(name)) : name
}

const LONGEST_IN_LOG = 120

/** Makes a peer's text safe for a log line: it escapes control characters and limits the length. */
export function printable(text: string): string {
  const escaped = text.replace(/\p{C}/gu, (c) => `\\u{${c.codePointAt(0)?.toString(16)}}`)
  return escaped.length > LONGEST_IN_LOG ? `${escaped.slice(0, LONGEST_IN_LOG)}…` : escaped
}
