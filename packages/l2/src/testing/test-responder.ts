import type { Ip } from '@clarion/inet'
import { virtualClock } from 'memberlist-ts'
import { createResponder, type ResponderOptions } from '../net/responder.ts'
import type { Foreign } from '../rules/foreign.ts'
import { fakeSockets } from './fake-sockets.ts'

/** A responder on fake sockets, with all its reports. */
export function testResponder(over: Partial<ResponderOptions> = {}) {
  const clock = virtualClock()
  const sockets = fakeSockets()
  const drops = new Map<string, number>()
  const answered: [Ip, string][] = []
  const announced: [at: number, Ip, string][] = []
  const foreign: Foreign[] = []
  const faults: [string, string][] = []
  const responder = createResponder({
    open: sockets.open,
    clock,
    onDrop: (why, count) => drops.set(why, (drops.get(why) ?? 0) + count),
    onAnswered: (address, link) => answered.push([address, link]),
    onAnnounced: (address, link) => announced.push([clock.now(), address, link]),
    onForeign: (lanClaim) => foreign.push(lanClaim),
    onFault: (link, why) => faults.push([link, why]),
    ...over,
  })
  return { responder, clock, sockets, drops, answered, announced, foreign, faults }
}
