import { macAt, u8 } from '@clarion/inet'
import type { Clock } from '@clarion/program/clock'
import type { Link } from '../rules/link.ts'
import { type MemoryPort, memoryPort } from './memory-port.ts'

/** A simulated LAN for tests, scenarios and the demo without network namespaces: one switch that knows every MAC. */
export interface MemoryLan {
  /** Plugs a link in. */
  attach(link: Link): MemoryPort
}

/** Whether the switch forwards a frame from one link to another: for partitions, deaf ports and filters. */
export type Passes = (from: Link, to: Link, frame: Uint8Array) => boolean

/**
 * Creates a LAN on which frames arrive in the order of sending. Without a clock they arrive at once, and never age. With one,
 * they arrive when it runs its due timers.
 */
export function memoryLan(clock?: Clock, passes: Passes = () => true): MemoryLan {
  const ports = new Set<MemoryPort>()
  const enqueue = createSerialQueue(clock)

  /** Forwards a frame to the port with its destination MAC. Multicast and unknown MACs are flooded to all other ports. */
  const forwardFrame = (from: MemoryPort, frame: Uint8Array) => {
    const to = macAt(frame, 0)
    const toGroup = (u8(frame, 0) & 1) === 1 // IEEE 802 §8.2: the I/G bit
    const others = [...ports].filter((port) => port !== from)
    const owner = toGroup ? undefined : others.find((port) => port.link.mac === to)
    for (const port of owner === undefined ? others : [owner]) if (passes(from.link, port.link, frame)) port.arrive(frame)
  }

  return {
    attach(link) {
      const port = memoryPort(link, {
        now: () => clock?.now() ?? 0,
        transmit: (frame) => enqueue(() => forwardFrame(port, frame)),
      })
      ports.add(port)
      port.onChange((updatedLink) => updatedLink ?? ports.delete(port))
      return port
    },
  }
}

/** Returns a queue that runs tasks one after another and never nested, so that a reply cannot overtake its request. */
function createSerialQueue(clock: Clock | undefined): (run: () => void) => void {
  const queue: (() => void)[] = []
  let running = false
  const runAll = () => {
    running = true
    try {
      for (let run = queue.shift(); run !== undefined; run = queue.shift()) run()
    } finally {
      running = false
    }
  }
  return (run) => {
    queue.push(run)
    if (clock !== undefined) clock.after(0, () => queue.shift()?.())
    else if (!running) runAll()
  }
}
