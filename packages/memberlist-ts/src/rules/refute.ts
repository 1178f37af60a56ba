/**
 * An incarnation is the version number of a node's record, and only that node raises it. A node that is suspected at incarnation 4
 * refutes that by announcing itself alive at 5.
 */
import type { Alive } from '../wire/message.ts'
import { changeScore } from './awareness.ts'
import type { NodeRecord } from './node-table.ts'
import { broadcast } from './send.ts'
import { notice, type Swim, tell } from './swim.ts'

const MAX_INCARNATION = 0xffff_ffff

/** Raises our incarnation, also above `accused`. It stops at the maximum, because after a wrap to 0 no node would believe us. */
export function nextIncarnation(swim: Swim, accused = 0): number {
  if (accused === MAX_INCARNATION) notice(swim, 'IncarnationAtLimit', swim.name)
  swim.incarnation = Math.min(MAX_INCARNATION, Math.max(swim.incarnation + 1, accused + 1))
  return swim.incarnation
}

/** Refutes a wrong message about this node, by broadcasting an alive message with a higher incarnation. */
export function refute(swim: Swim, us: NodeRecord, accused: number): void {
  us.incarnation = nextIncarnation(swim, accused)
  changeScore(swim.awareness, 1)
  broadcast(swim, aliveMessage(us))
  notice(swim, 'Refuted', us.name)
}

/**
 * Reports that another node has declared this one dead. Callers do so even for an outdated message: a node that resumes after a
 * pause first refutes the suspicion, which outdates the dead message behind it. It would otherwise never learn of that death.
 */
export function tellAccused(swim: Swim, us: NodeRecord): void {
  if (!swim.leaving) tell(swim, 'accused', us)
}

export function aliveMessage({ name, addr, port, meta, vsn, incarnation }: NodeRecord): Alive {
  return { type: 'alive', Incarnation: incarnation, Node: name, Addr: addr, Port: port, Meta: meta, Vsn: vsn }
}
