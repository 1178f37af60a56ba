const CHUNK_BYTES = 4096 // each byte becomes an argument of one call, and their number is limited

/** Bytes as a string of one character (0..255) per byte: a key for a Map, comparable with ===. */
export function byteString(b: Uint8Array): string {
  let s = ''
  // Converts in chunks. Appending single characters would turn a hostile name of megabytes into millions of string pieces.
  for (let at = 0; at < b.length; at += CHUNK_BYTES)
    s += Reflect.apply(String.fromCharCode, null, b.subarray(at, at + CHUNK_BYTES))
  return s
}

/** Reverses `byteString`. A character above 255 keeps only its low eight bits. */
export function bytesOf(s: string): Uint8Array {
  const b = new Uint8Array(s.length)
  for (let i = 0; i < s.length; i++) b[i] = s.charCodeAt(i)
  return b
}
