/** A simulated client, which polls addresses by ARP and records which MAC claims each. */
import type { Mac } from '@clarion/inet'
import type { MemoryLan } from '@clarion/link/net'
import type { Clock } from '@clarion/program'
import { aLink } from '../../../link/src/testing/links.ts'
import { ARP_ETHERTYPE, claimIn, question } from '../instruments/arp-frame.ts'
import type { Claim } from '../judges/history.ts'

/** An ARP record, with the name of the LAN on which it was heard. */
export interface Heard extends Claim {
  readonly lan: string
}

export interface SimClient {
  readonly ip: string
  readonly mac: Mac
  readonly heard: readonly Heard[]
  ask(address: string): void
}

/** Sends requests for each of `addresses()` every so many milliseconds. */
export function simClient(options: {
  readonly lans: ReadonlyMap<string, MemoryLan>
  readonly mac: Mac
  readonly ip: string
  readonly clock: Clock
  readonly everyMs: number
  readonly addresses: () => Iterable<string>
  /** A real clock in ms. With it, the first answer to each request records how long the speaker computed. */
  readonly stopwatch?: (() => number) | undefined
}): SimClient {
  const { lans, mac, ip, clock, everyMs, addresses, stopwatch } = options
  const heard: Heard[] = []
  const askedAt = new Map<string, number>()
  const timingOf = ({ kind, ip: address }: Omit<Claim, 'at'>) => {
    const since = kind === 'answer' ? askedAt.get(address) : undefined
    askedAt.delete(address)
    return since === undefined || stopwatch === undefined ? {} : { micros: Math.round((stopwatch() - since) * 1_000) }
  }
  const sockets = Array.from(lans, ([lan, { attach }]) => {
    const port = attach(linkOf(1, 'client', mac))
    return port.open(port.link, {
      etherType: ARP_ETHERTYPE,
      onFrame({ bytes }) {
        const claim = claimIn(bytes)
        if (claim !== undefined) heard.push({ ...claim, lan, at: clock.now(), ...timingOf(claim) })
      },
      onDrop: () => {},
      onClosed: () => {},
    })
  })
  const ask = (address: string) => {
    if (stopwatch !== undefined) askedAt.set(address, stopwatch())
    for (const socket of sockets) socket.send(question(address, { mac, ip }))
  }
  const askAll = () => {
    for (const address of addresses()) ask(address)
    clock.after(everyMs, askAll)
  }
  clock.after(everyMs, askAll)
  return { ip, mac, heard, ask }
}

/** A normal Ethernet link. */
export const linkOf = (index: number, name: string, mac: Mac) => aLink({ index, name, mac })
