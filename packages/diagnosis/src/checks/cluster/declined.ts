/** Finds the IPs of pools that the controller passes over, because another machine has answered for them. */

import type { Evidence } from '../../evidence/evidence.ts'
import { timeText } from '../../words/times.ts'
import { type Finding, warning } from '../finding.ts'

/** Each is a warning until it is excluded, because a Service gets it when the pool is full, or after a day if the machine is off then. */
export function findDeclinedIps({ allocation: { isBlind, declined } }: Evidence): readonly Finding[] {
  if (isBlind) return []
  return declined.map(({ claim, pool, cooldown }) => {
    const message = `another machine (${cooldown.declinedTo}) has answered for this IP of pool ${pool?.name}, so it is passed over until ${timeText(cooldown.until)}`
    const remedy =
      'exclude it by an AddressReservation with mode: Exclude (docs/pools.md#exclude-an-ip), or take it out of the pool'
    return { ...warning(message, remedy), name: claim.address, is: 'address', state: 'declined' }
  })
}
