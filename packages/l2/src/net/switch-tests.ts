/**
 * Sends and receives the frames that show whether a link's switch answers ARP from a cache. switch-cache.ts in @clarion/heartbeat explains
 * the three tests (greeting, decoy and anonymous), schedules them, and draws the conclusions.
 *
 * - greeting: another speaker's ARP request to the speakers' multicast group. If it arrives, no switch keeps requests back.
 * - decoy: a request for a living node, sent to a MAC that nobody has. Only a cache answers it.
 * - anonymous: a request to that node from 0.0.0.0. An answer shows that no filter drops this form.
 */
import { familyOf, type Ip, isDrop, type Mac, macBytes } from '@clarion/inet'
import { type Clock, ETHERTYPE_ARP, type Link, type OpenPacketSocket, type PacketSocket } from '@clarion/link'
import { canProbe } from '@clarion/link/rules'
import { decodeArpFrame } from '../wire/index.ts'
import { type Answer, openNeighbour } from './neighbour.ts'

/** The destination of a decoy. No kernel accepts a frame to this MAC, which is reserved for documentation (RFC 9542 §2.1.4). */
const UNUSED_MAC = '00:00:5e:00:53:ff' as Mac
const ANSWERS_WITHIN_MS = { decoy: 100, anonymous: 1_000 } as const

export interface SwitchTestOptions {
  readonly open: OpenPacketSocket
  readonly clock: Clock
  /** The speakers' multicast MAC. Greetings go there, because other hosts need not see them. */
  readonly group: Mac
  /** Called when a greeting has arrived or a test request was answered. `mac` belongs to the node that greeted or was asked for. */
  readonly onPassed: (test: 'greeting' | 'decoy' | 'anonymous', mac: Mac) => void
  readonly onClosed: (why: string) => void
}

export class SwitchTests {
  readonly #options: SwitchTestOptions
  readonly #greetings: PacketSocket
  /** Closes the socket of the running test request. It does nothing if there is none. */
  #endRequest = (): void => {}

  constructor(link: Link, options: SwitchTestOptions) {
    const { open, group, onPassed, onClosed } = options
    this.#options = options
    this.#greetings = open(link, {
      etherType: ETHERTYPE_ARP,
      onFrame({ bytes }) {
        const frame = decodeArpFrame(bytes)
        if (!isDrop(frame) && frame.destination === group) onPassed('greeting', frame.arp.senderMac)
      },
      onDrop() {}, // Drops are not counted, because the responder's socket may count the same frames.
      onClosed,
    })
    this.#greetings.join(group)
    this.#greetings.match({ offsets: [0], width: 4, set: [macBytes(group).subarray(0, 4)] })
  }

  /** Sends one test request for the node with this IP and MAC, and ends the previous one. */
  request(test: 'decoy' | 'anonymous', link: Link, ip: Ip, mac: Mac): void {
    const { open, clock, onPassed, onClosed } = this.#options
    this.#endRequest()
    if (familyOf(ip) !== 'ipv4' || !canProbe(link, ip)) return
    const isAnonymous = test === 'anonymous'
    let hasPassed = false
    const onAnswer = (answer: Answer): void => {
      // A cache only names the node's MAC. An anonymous request must be answered by the node itself, as the Ethernet source shows.
      if (hasPassed || (isAnonymous ? answer.source : answer.mac) !== mac) return
      hasPassed = true
      onPassed(test, mac)
    }
    const neighbour = openNeighbour(link, ip, { open, isAnonymous, onAnswer, onClosed })
    const cancel = clock.after(ANSWERS_WITHIN_MS[test], () => this.#endRequest())
    this.#endRequest = () => {
      this.#endRequest = () => {}
      cancel()
      neighbour.close()
    }
    neighbour.ask(link, isAnonymous ? mac : UNUSED_MAC)
  }

  /** Ends the running test. Call it before a probe of a node, whose answer would be mistaken for the answer to the test. */
  abort = (): void => this.#endRequest()

  close(): void {
    this.#endRequest()
    this.#greetings.close()
  }
}
