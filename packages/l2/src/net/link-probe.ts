/**
 * Finds out whether a link carries frames, and whether its gateway answers. It runs while no other speaker is heard there:
 *
 *     probe.askGateway(eth0.index)    → onGateway(2, 5017.3)   the next hop of the default route has answered
 *     probe.countFrames(eth0.index)   → onArrival(2, 5000)     some frame has arrived since the count before
 *
 * It also asks the kernels of nodes whose speaker is silent. switch-tests.ts has the frames that show which form of that request the link needs.
 */

import { familyOf, type Ip, type Mac } from '@clarion/inet'
import type { Clock, LinkCounters, OpenPacketSocket } from '@clarion/link/net'
import { canAsk, findGatewayToAsk, type Link } from '@clarion/link/rules'
import { type Answer, type Neighbour, openNeighbour } from './neighbour.ts'
import { type SwitchTestOptions, SwitchTests } from './switch-tests.ts'

/** After a gateway has answered, only that one gets requests. After so many without an answer, all get them, to find its new place. */
const UNANSWERED = 2
/** The socket for a node is closed so long after the last request. */
const IDLE_MS = 5_000

export interface LinkProbeOptions {
  readonly open: OpenPacketSocket
  readonly counters: LinkCounters
  readonly clock: Clock
  /** By the link's index; `at`: the time of the answer. */
  readonly onGateway: (linkIndex: number, at: number) => void
  /** `at`: the earliest possible time of the frame. */
  readonly onArrival: (linkIndex: number, at: number) => void
  /** `source`: the Ethernet source of the answer. */
  readonly onNode: (linkIndex: number, ip: Ip, source: Mac, at: number) => void
  readonly group: SwitchTestOptions['group']
  readonly onSwitchTest: (linkIndex: number, ...passed: Parameters<SwitchTestOptions['onPassed']>) => void
  readonly onFault: (link: string, why: string) => void
}

export interface LinkProbe {
  /** The links to check. Each new one costs some milliseconds at its first call only. */
  setLinks(links: readonly Link[]): void
  /** It costs some ten microseconds. */
  countFrames(linkIndex: number): void
  askGateway(linkIndex: number): void
  /** The link has no address from which to ask this gateway, and the gateway has answered the dummy address. */
  answersDummy(linkIndex: number, gateway: Ip): boolean
  /** Sends the ARP request for the gateway to the group. */
  greet(linkIndex: number): void
  testSwitch(linkIndex: number, test: 'decoy' | 'anonymous', ip: Ip, mac: Mac): void
  /** `isAnonymous`: the request has 0.0.0.0 as its sender. */
  askNode(linkIndex: number, ip: Ip, mac: Mac, isAnonymous?: boolean): void
  close(): void
}

interface Probed {
  link: Link
  /** undefined: the link has no gateway. */
  gateway: Neighbour | undefined
  readonly nodes: Map<Ip, { readonly neighbour: Neighbour; readonly cancelIdle: () => void }>
  gatewayMac: Mac | undefined
  unanswered: number
  received: number | undefined
  lookedAt: number
  readonly tests: SwitchTests
}

export function createLinkProbe(options: LinkProbeOptions): LinkProbe {
  const { open, counters, clock, onGateway, onArrival, onNode, onSwitchTest, onFault } = options
  const probed = new Map<number, Probed>()

  const fail = (link: Link, why: unknown): void => {
    stop(link.index)
    onFault(link.name, why instanceof Error ? why.message : String(why))
  }
  const listen = (link: Link, ip: Ip, hear: (answer: Answer, at: number) => void, isAnonymous = false): Neighbour =>
    openNeighbour(link, ip, {
      open,
      isAnonymous,
      onAnswer: (answer, ageMs) => hear(answer, clock.now() - ageMs),
      onClosed: (why) => fail(link, why),
    })
  const hearGateway = (index: number, mac: Mac, at: number): void => {
    const asked = probed.get(index)
    if (asked === undefined) return
    asked.gatewayMac = mac
    asked.unanswered = 0
    onGateway(index, at)
  }
  const start = (link: Link) => {
    try {
      const gateway = findGatewayToAsk(link)
      const asked: Probed = {
        link,
        gateway: undefined,
        nodes: new Map(),
        gatewayMac: undefined,
        unanswered: 0,
        received: counters.received(link.index),
        lookedAt: clock.now(),
        tests: new SwitchTests(link, {
          ...options,
          onPassed: (...passed) => onSwitchTest(link.index, ...passed),
          onClosed: (why) => fail(link, why),
        }),
      }
      probed.set(link.index, asked)
      asked.gateway = gateway && listen(link, gateway, ({ mac }, at) => hearGateway(link.index, mac, at))
    } catch (error) {
      fail(link, error)
    }
  }
  const stop = (index: number) => {
    const asked = probed.get(index)
    if (asked === undefined) return
    probed.delete(index)
    asked.gateway?.close()
    asked.tests.close()
    for (const ip of asked.nodes.keys()) closeNode(asked, ip)
  }

  return {
    setLinks(links) {
      const next = new Map(links.map((link) => [link.index, link]))
      for (const [index, { link }] of probed) {
        const now = next.get(index)
        if (now?.mac !== link.mac || !asksAlike(now, link)) stop(index)
      }
      for (const link of links) {
        const known = probed.get(link.index)
        if (known === undefined) start(link)
        else known.link = link
      }
    },
    countFrames(index) {
      const asked = probed.get(index)
      if (asked === undefined) return
      const { lookedAt } = asked
      const received = counters.received(index)
      if (received !== undefined && asked.received !== undefined && received > asked.received) onArrival(index, lookedAt)
      asked.received = received
      asked.lookedAt = clock.now()
    },
    askGateway(index) {
      const asked = probed.get(index)
      asked?.gateway?.ask(asked.link, asked.unanswered++ < UNANSWERED ? asked.gatewayMac : undefined)
    },
    answersDummy(index, gateway) {
      const asked = probed.get(index)
      return asked?.gatewayMac !== undefined && findGatewayToAsk(asked.link) === gateway && !canAsk(asked.link, gateway)
    },
    greet(index) {
      const asked = probed.get(index)
      const gateway = asked && findGatewayToAsk(asked.link)
      if (gateway !== undefined && familyOf(gateway) === 'ipv4') asked?.gateway?.ask(asked.link, options.group)
    },
    testSwitch(index, test, ip, mac) {
      const asked = probed.get(index)
      if (asked === undefined) return
      try {
        asked.tests.request(test, asked.link, ip, mac)
      } catch (error) {
        fail(asked.link, error)
      }
    },
    askNode(index, ip, mac, isAnonymous) {
      const asked = probed.get(index)
      if (asked === undefined || !canAsk(asked.link, ip)) return
      const { link, nodes, tests } = asked
      tests.abort()
      try {
        const neighbour =
          nodes.get(ip)?.neighbour ?? listen(link, ip, ({ source }, at) => onNode(index, ip, source, at), isAnonymous)
        nodes.get(ip)?.cancelIdle()
        nodes.set(ip, { neighbour, cancelIdle: clock.after(IDLE_MS, () => closeNode(asked, ip)) })
        neighbour.ask(link, mac)
      } catch (error) {
        fail(link, error)
      }
    },
    close() {
      for (const index of [...probed.keys()]) stop(index)
    },
  }
}

/** Both links ask the same gateway, and both or neither have an address for that. */
function asksAlike(one: Link, other: Link): boolean {
  const gateway = findGatewayToAsk(one)
  return gateway === findGatewayToAsk(other) && (gateway === undefined || canAsk(one, gateway) === canAsk(other, gateway))
}

function closeNode({ nodes }: Probed, ip: Ip): void {
  nodes.get(ip)?.cancelIdle()
  nodes.get(ip)?.neighbour.close()
  nodes.delete(ip)
}
