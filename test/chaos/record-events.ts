/**
 * Records the events of a timeline (timeline.ts) during a simulated play. Verdicts, takeovers and stops come from the speakers' logs, terms
 * from their heartbeats, and announcements and answers from what the clients receive.
 */
import { decodeHeartbeat, type Hold } from '@clarion/heartbeat'
import { isDrop, macAt, u16 } from '@clarion/inet'
import { ROUND_INTERVAL_MS } from '@clarion/l2/rules'
import { ETHERNET_HEADER } from '@clarion/link/wire'
import { type Facts, waitOf } from './history.ts'
import { allCards, type Card, ETHERTYPE_HEARTBEAT, lanInterface } from './network.ts'
import type { HeardClaim } from './stages/host.ts'
import { openMemoryStage } from './stages/memory.ts'
import type { Stage } from './stages/stage.ts'
import type { Recording, TimelineEvent } from './timeline.ts'

const SHOWN_MESSAGES: Readonly<Record<string, string>> = {
  announcing: 'takes',
  'took over': 'takes over',
  'standing in': 'stands in',
  'stand-in ended': 'ends its stand-in',
  withdrawn: 'stops',
}

/** A repetition may be this late, because it waits for room in the ARP budget. */
const REPETITION_SLACK_MS = 500

/** An announcement and its repetitions, as one client has received them. */
interface Series extends TimelineEvent {
  until: number
}

export class EventRecorder {
  readonly #waits: number[] = []
  readonly #logged: TimelineEvent[] = []
  readonly #terms: TimelineEvent[] = []
  readonly #answers: TimelineEvent[] = []
  readonly #announcements: Series[] = []
  /** The last term of each hold and the last MAC in each client's cache, so that only changes are recorded. */
  readonly #states = new Map<string, string>()
  /** The switch shows a frame once for each port. */
  readonly #seen = new WeakSet<Uint8Array>()
  #cards: ReadonlyMap<string, Card> = new Map()
  #lan = ''
  #now = (): number => 0

  /** Opens the stage on which the history is to be played. */
  open = async (setting: Facts): Promise<Stage> => {
    const stage = await openMemoryStage(setting, false, { onLog: this.#readLog, onFrame: this.#readFrame })
    this.#cards = new Map(allCards(setting).map((card) => [card.mac, card]))
    this.#lan = lanInterface(setting)
    this.#now = stage.clock.now
    const takeClaims = (client: string): readonly HeardClaim[] => {
      const claims = stage.takeClaims(client)
      for (const claim of claims) this.#readClaim(client, claim)
      return claims
    }
    return { ...stage, takeClaims }
  }

  get recording(): Recording {
    return { waits: this.#waits, events: [...this.#logged, ...this.#terms, ...this.#answers, ...this.#announcements] }
  }

  #readLog = (source: string, text: string): void => {
    const at = this.#now()
    if (source === '>>' && waitOf(text) !== undefined) this.#waits.push(at)
    const [, message = '', json = '{}'] = /^\w+ (.*?) (\{.*\})$/.exec(text) ?? []
    const fields: Readonly<Record<string, string | undefined>> = JSON.parse(json)
    const { ip, member, state, verdict, because, reason, waitedFor } = fields
    if (message in SHOWN_MESSAGES) {
      const causes = [because ?? reason, waitedFor && `waited for ${waitedFor}`].filter(Boolean).join(', ')
      this.#logged.push({ at, who: source, what: `${SHOWN_MESSAGES[message]} (${causes})`, address: ip })
    }
    if (fields.interface !== this.#lan) return
    // The other verdicts only say why a member is not lost yet, and mostly last for moments.
    if (state === 'Lost' || state === 'InGrace') this.#logged.push({ at, who: source, what: `${member} is ${state}` })
    if (verdict === 'back' || verdict === 'paused') this.#logged.push({ at, who: source, what: `${member} is back` })
  }

  #readFrame = (frame: Uint8Array): void => {
    if (u16(frame, 12) !== ETHERTYPE_HEARTBEAT || this.#seen.has(frame)) return
    this.#seen.add(frame)
    const mac = macAt(frame, 6)
    if (this.#cards.get(mac)?.network !== 'lan') return
    for (const { address, term, stopped } of readHolds(frame.subarray(ETHERNET_HEADER)))
      if (this.#changes(`${mac} ${address}`, stopped ? 'none' : String(term)) && !stopped)
        this.#terms.push({ at: this.#now(), who: this.#nameOf(mac), what: `term ${term}`, address })
  }

  /** An answer is recorded only if it tells the client of another MAC, or comes from a stand-in. */
  #readClaim(client: string, { at, address, mac, from, isAnswer }: HeardClaim): void {
    const isNew = this.#changes(`${client} ${address}`, mac)
    if (isAnswer) {
      const named = from === mac ? '' : ` with the MAC of ${this.#nameOf(mac)}`
      if (isNew || from !== mac)
        this.#answers.push({ at, who: client, what: `answered by ${this.#nameOf(from)}${named}`, address })
      return
    }
    const last = this.#announcements.findLast((series) => series.who === client && series.address === address)
    if (last !== undefined && !isNew && at - last.until <= ROUND_INTERVAL_MS + REPETITION_SLACK_MS) last.until = at
    else this.#announcements.push({ at, until: at, who: client, what: `told by ${this.#nameOf(mac)}`, address })
  }

  /** Stores the subject's state, and returns whether it had another one. */
  #changes(subject: string, state: string): boolean {
    const before = this.#states.get(subject)
    this.#states.set(subject, state)
    return state !== before
  }

  #nameOf(mac: string): string {
    const { machine = mac, name } = this.#cards.get(mac) ?? {}
    return name === 'spare' ? `${machine}/spare` : machine
  }
}

/** Returns the sender's own holds in a heartbeat. The recorder has no key, so it passes the frame's own code as the expected one. */
function readHolds(bytes: Uint8Array): readonly Hold[] {
  const cluster = Buffer.from(bytes.subarray(8, 16)).toString('hex')
  const heartbeat = decodeHeartbeat(bytes, cluster, { keys: [undefined], hmac: (_, signed) => bytes.subarray(signed.length) })
  if (isDrop(heartbeat)) throw new Error(`a heartbeat cannot be read: ${heartbeat.drop}`)
  const isRelayed = heartbeat.kind === 'list' && heartbeat.reports.length > 0
  return isRelayed ? [] : heartbeat.holds
}
