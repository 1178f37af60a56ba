/**
 * Lets two speakers recognize each other when nothing but ARP or NDP has ever passed between them. Requests that probe whether another
 * speaker answers for an address carry six bytes in a field that hosts ignore: an HMAC of the sender's cluster, node and MAC under the
 * gossip key.
 */
import { createHmac } from 'node:crypto'
import { type Mac, macAt } from '@clarion/inet'
import { type Clock, createLimit } from '@clarion/program'

/** Limits the checks of signatures, because any host can send one, and each check costs an HMAC for each candidate. */
const CHECKS_PER_SECOND = 20

export class Signatures {
  /** The newest gossip key, and below it the newest cluster id. Former ones are not accepted. */
  secretKey: Uint8Array | undefined
  cluster: string | undefined
  readonly #clock: Clock
  readonly #limit = createLimit(CHECKS_PER_SECOND, CHECKS_PER_SECOND)

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Returns the signature for a node's probes from this MAC. It has the form of a locally administered MAC. */
  sign(node: string, mac: Mac): Mac {
    const code = createHmac('sha256', this.secretKey ?? '')
      .update(`clarion request ${this.cluster ?? ''} ${node} ${mac}`)
      .digest()
    return macAt(code.fill(0x02, 0, 1), 0)
  }

  /** Returns the candidate that has made this signature for this MAC. Returns undefined if none has, or if the rate limit is reached. */
  findSigner(signature: Mac, mac: Mac, candidates: readonly string[]): string | undefined {
    if (this.#limit('', this.#clock.now()) === undefined) return undefined
    return candidates.find((node) => this.sign(node, mac) === signature)
  }
}
