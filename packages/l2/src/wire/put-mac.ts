import { MAC_LENGTH, type Mac } from '@clarion/inet'

/** Writes a MAC's six bytes at the offset. It allocates no array, because every ARP answer has four MACs. */
export function putMac(b: Uint8Array, offset: number, mac: Mac): void {
  for (let i = 0; i < MAC_LENGTH; i++) {
    b[offset + i] = (nibble(mac.charCodeAt(3 * i)) << 4) | nibble(mac.charCodeAt(3 * i + 1))
  }
}

/** Returns the value of a hex digit's character code. A `Mac` has only lower-case digits. */
function nibble(code: number): number {
  return code > 57 /* '9' */ ? code - 87 : code - 48
}
