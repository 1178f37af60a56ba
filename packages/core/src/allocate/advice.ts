/**
 * The fixes that both the controller and the commands recommend. Events, conditions and `doctor` take their words from here, so that
 * none of them advises a step that another withholds as harmful.
 */
import type { HoldCause } from '../addresses/decision.ts'
import { CILIUM_IPAM } from './cilium.ts'

/** Says to create the first pool. It warns of the present IPs, because a pool that lacks them takes them from their Services. */
export const firstPoolRemedy = (where: string): string =>
  `create an IPAddressPool in ${where}. If Services already have IPs, put those into it, and then stop any other load balancer that serves them`

/** How to end a release hold so that its Services keep their IPs. */
export const KEEP_HELD_IPS: Readonly<Record<HoldCause, string>> = {
  NoPoolYet: firstPoolRemedy('Clarion’s namespace'),
  NoPools: 'restore the deleted pools',
  OutsidePools: 'undo the change of pools, reservations or labels',
}

/** How a pool stops waiting for NetBox. `removal` says how to remove its annotation. */
export const withoutNetBoxRemedy = (removal: string): string =>
  `If no other cluster uses the range, go on without NetBox: ${removal}`

const OVERWRITES = ' in the status whenever they are written: '

/** Says how to end the fight with another program, which is named by its field manager, over the status of a Service. */
export function overwriterRemedy(manager: string): string {
  if (manager === CILIUM_IPAM.manager) return CILIUM_IPAM.remedy
  // The class of a Service cannot be edited.
  return `if ${manager} should serve the Service, recreate the Service with that program’s spec.loadBalancerClass. Otherwise disable it for this Service`
}

/** The message of the event StatusOverwritten. */
export function overwrittenMessage(manager: string, what: string): string {
  const who = manager === CILIUM_IPAM.manager ? 'Cilium’s address management (LB IPAM)' : manager
  return `${who} replaces ${what}${OVERWRITES}${overwriterRemedy(manager)}`
}

/** Returns the program that an event StatusOverwritten of any release blames for the addresses. */
export function readOverwriter(message: string): string | undefined {
  const [who, remedy] = message.split(` replaces the addresses${OVERWRITES}`)
  if (remedy === undefined) return undefined
  return remedy === CILIUM_IPAM.remedy ? CILIUM_IPAM.manager : who
}
