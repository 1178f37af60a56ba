/**
 * Merges the tests of a dual-stack Service's two IPs. The worse one counts. But many laptops have an IPv6 address and no route to
 * the IPv6 pool, so a failure beside a working IP counts only if there is a sign of a route.
 */
import { familyOf, type Ip } from '@clarion/inet'
import { findOwnIpInSubnet } from './find-cause.ts'
import { isAccepted, isOpen, lacksReply, type Trial } from './trial.ts'

/** Whether this machine should reach the IP: a port answered, the IP is in its subnet, or it reaches the node by that family. */
function hasSignOfRoute({ address, ports, own, node, reachesNode, inSubnet }: Trial): boolean {
  if (ports.some(isOpen) || findOwnIpInSubnet(own, address) !== undefined) return true
  const reachesByFamily = reachesNode && node !== undefined && familyOf(node.ip) === familyOf(address)
  return reachesByFamily && (inSubnet === true || familyOf(address) === 'ipv4')
}

/** Rates a trial: the higher number is reported. The signs are the bits of that number, so each outweighs all later ones. */
function rateTrouble(trial: Trial): number {
  const { ports } = trial
  const signs = [hasSignOfRoute(trial), !ports.some(isOpen), !ports.every(isAccepted), ports.some(lacksReply)]
  return signs.reduce((sum, isSeen) => 2 * sum + Number(isSeen), 0)
}

function describeOther(trial: Trial | undefined): NonNullable<Trial['other']>['is'] {
  if (trial === undefined) return 'untested'
  if (hasSignOfRoute(trial)) return trial.failure === undefined ? 'working' : 'failing'
  return trial.ports.every(({ result }) => result === 'unreachable') ? 'untested' : 'unanswered'
}

/** Returns the worse trial, with the result of the other IP in `other`. `second` is undefined if only one IP was tried. */
export function joinFamilies(ips: readonly Ip[], first: Trial, second: Trial | undefined): Trial {
  const [worse, better] = second && rateTrouble(second) > rateTrouble(first) ? [second, first] : [first, second]
  const address = ips.find((ip) => familyOf(ip) !== familyOf(worse.address))
  if (address === undefined) return worse
  const is = describeOther(better)
  const untested = `${nameFamily(address)} was not tested, because this machine has no route to those IPs.`
  const unproven = is === 'untested' ? [untested, ...worse.unproven] : worse.unproven
  return { ...worse, other: { address, is }, unproven, reachesNode: worse.reachesNode || better?.reachesNode === true }
}

export const nameFamily = (ip: Ip): string => (familyOf(ip) === 'ipv6' ? 'IPv6' : 'IPv4')
