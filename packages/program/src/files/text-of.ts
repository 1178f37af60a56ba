/**
 * Decodes a file as UTF-8, or as the UTF-16 that PowerShell writes, and drops a byte-order mark. Without a mark, a zero byte in
 * the first character reveals UTF-16, because YAML and JSON begin with an ASCII character.
 */
export function decodeText(bytes: Uint8Array): string {
  const [first, second] = bytes
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return new TextDecoder('utf-16le').decode(bytes)
  if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0)) return new TextDecoder('utf-16be').decode(bytes)
  return new TextDecoder().decode(bytes)
}
