/** The ids of clusters, nodes and boots: 8 bytes on the wire, 16 hexadecimal digits in values. */
import { HEX, u32 } from '@clarion/inet'

/** Ids come from `idAt` or from Node's own digests: lower-case digits. */
export function putId(b: Uint8Array, at: number, id: string): void {
  for (let i = 0; i < 8; i++) b[at + i] = (digitAt(id, 2 * i) << 4) | digitAt(id, 2 * i + 1)
}

function digitAt(id: string, i: number): number {
  const code = id.charCodeAt(i)
  return code < 0x3a ? code - 0x30 : code - 0x57
}

/** Texts of ids, made once: a heartbeat names up to 32 nodes, always the same. A slot forgets its former id. */
const ID_SLOTS = 4_096
const idKeys = new Uint32Array(2 * ID_SLOTS)
const ids = new Array<string | undefined>(ID_SLOTS)

export function idAt(b: Uint8Array, at: number): string {
  const [high, low] = [u32(b, at), u32(b, at + 4)]
  const slot = low & (ID_SLOTS - 1) // ids are digests, or random
  const known = ids[slot]
  if (known !== undefined && idKeys[2 * slot] === high && idKeys[2 * slot + 1] === low) return known
  idKeys[2 * slot] = high
  idKeys[2 * slot + 1] = low
  const made = Array.from(b.subarray(at, at + 8), (byte) => HEX[byte]).join('') // V8 compares a text from `+` on a slow path.
  ids[slot] = made
  return made
}
