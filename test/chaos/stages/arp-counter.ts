/** Counts the ARP frames of each port, as a switch with ARP inspection does. Speakers do not cause the frames from and to clients. */
import { macAt, u16 } from '@clarion/inet'
import { ETHERTYPE_ARP } from '@clarion/link/wire'
import { CLIENTS, hostCard } from '../network.ts'

const UNCOUNTED = new Set([...CLIENTS, 'laptop'].map((host) => hostCard(host).mac))

export class ArpCounter {
  readonly #sentAt = new Map<string, readonly number[]>()
  #lastFrame: Uint8Array | undefined
  #peak = 0

  /** The switch shows a broadcast once for each receiver. */
  count(port: string, frame: Uint8Array, now: number): void {
    if (frame === this.#lastFrame || u16(frame, 12) !== ETHERTYPE_ARP) return
    this.#lastFrame = frame
    if (UNCOUNTED.has(port) || UNCOUNTED.has(macAt(frame, 0))) return
    const times = [...(this.#sentAt.get(port) ?? []).filter((at) => now - at < 1_000), now]
    this.#sentAt.set(port, times)
    this.#peak = Math.max(this.#peak, times.length)
  }

  takePeak(): number {
    const peak = this.#peak
    this.#peak = 0
    return peak
  }
}
