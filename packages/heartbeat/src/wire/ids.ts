/** The ids of clusters, nodes and boots: 8 bytes on the wire, 16 hexadecimal digits in values. */
import { HEX, u32 } from '@clarion/inet'

/** Writes an id as 8 bytes. Its digits must be lower case, as they are in ids from `idAt` and from Node's digests. */
export function putId(b: Uint8Array, at: number, id: string): void {
  for (let i = 0; i < 8; i++) b[at + i] = (digitAt(id, 2 * i) << 4) | digitAt(id, 2 * i + 1)
}

/** Returns the value of a hexadecimal digit. 0x30 is the code of '0', and 0x57 is that of 'a' minus 10. */
function digitAt(id: string, i: number): number {
  const code = id.charCodeAt(i)
  return code < 0x3a ? code - 0x30 : code - 0x57
}

/** The size of a cache of id strings, because each heartbeat names the same up to 32 nodes. A new id evicts the one in its slot. */
const ID_SLOTS = 4_096
/** Slot n has its id's bytes as two 32-bit words at 2n and 2n + 1 here, and its string at n in `ids`. */
const idKeys = new Uint32Array(2 * ID_SLOTS)
const ids = new Array<string | undefined>(ID_SLOTS)

export function idAt(b: Uint8Array, at: number): string {
  const [high, low] = [u32(b, at), u32(b, at + 4)]
  const slot = low & (ID_SLOTS - 1) // Ids are hashes or random, so their low bits are spread evenly.
  const known = ids[slot]
  if (known !== undefined && idKeys[2 * slot] === high && idKeys[2 * slot + 1] === low) return known
  idKeys[2 * slot] = high
  idKeys[2 * slot + 1] = low
  const id = Array.from(b.subarray(at, at + 8), (byte) => HEX[byte]).join('') // V8 compares strings built with `+` on a slow path.
  ids[slot] = id
  return id
}
