/**
 * The fixes that both the controller and the commands recommend. Events, conditions and `doctor` take their words from here, so that
 * none of them advises a step that another withholds as harmful.
 */
import type { HoldCause } from '../addresses/decision.ts'
import { CILIUM_IPAM } from './cilium.ts'

/**
 * Says to create the first pool. A pool that lacks the present IPs takes them from their Services. But no single step keeps them: the order
 * depends on the former load balancer, and those of K3s' ServiceLB are the nodes' own.
 */
export const firstPoolRemedy = (where: string): string =>
  `if Services must keep the IPs of another load balancer, follow docs/reference/other-load-balancers.md. Otherwise create an IPAddressPool and an advertisement in ${where}. Put no IP of a node into a pool`

/** The annotation, on the namespace of the pools, with which an operator confirms a held release. */
export const CONFIRM_RELEASE = 'clarion.dev/confirm-release'

export const confirmCommand = (namespace: string, token: string): string =>
  `kubectl annotate namespace ${namespace} ${CONFIRM_RELEASE}=${token} --overwrite`

/** A hold protects the IP only while the pools lack it. Once they have it again, a refused request counts as it does for any Service. */
export const UNDO_UNMET_REQUEST = 'undo or correct the request first, or it may cost the IP when the configuration is restored'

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
const CILIUM_IN_WORDS = 'Cilium’s address management (LB IPAM)'

/** Says how to end the fight with another program, which is named by its field manager, over the status of a Service. */
export function overwriterRemedy(manager: string): string {
  if (manager === CILIUM_IPAM.manager) return CILIUM_IPAM.remedy
  // The class of a Service cannot be edited.
  return `if ${manager} should serve the Service, recreate the Service with that program’s spec.loadBalancerClass. Otherwise disable it for this Service`
}

/** The message of the event StatusOverwritten. */
export function overwrittenMessage(manager: string, what: string): string {
  const who = manager === CILIUM_IPAM.manager ? CILIUM_IN_WORDS : manager
  return `${who} replaces ${what}${OVERWRITES}${overwriterRemedy(manager)}`
}

/** Returns the program that an event StatusOverwritten of any release blames for the addresses. */
export function readOverwriter(message: string): string | undefined {
  const [who, remedy] = message.split(` replaces the addresses${OVERWRITES}`)
  if (remedy === undefined) return undefined
  return who === CILIUM_IN_WORDS ? CILIUM_IPAM.manager : who
}
