/** Decides which frames reach the CPU of the simulated router. */
import { isDrop } from '@clarion/inet'
import { decodeArpFrame, decodeNdpFrame } from '@clarion/l2/wire'
import type { Clock } from '@clarion/program'
import { createRateLimit } from '../../../packages/l2/src/rules/rate-limit.ts'
import type { Facts } from '../history.ts'
import { GATEWAY } from '../network.ts'

const ARP_PER_SECOND = 30
const ARP_AT_ONCE = 10

export function filterOfRouter(setting: Facts, clock: Clock): (frame: Uint8Array) => boolean {
  if (setting.has('router-drops-announcements')) return isRequestToRouter
  if (!setting.has('router-limits-arp')) return () => true
  const limit = createRateLimit(ARP_PER_SECOND, ARP_AT_ONCE)
  return (frame) => isDrop(decodeArpFrame(frame)) || limit.take(clock.now())
}

function isRequestToRouter(frame: Uint8Array): boolean {
  const arp = decodeArpFrame(frame)
  if (!isDrop(arp)) return arp.arp.targetIp === GATEWAY.ipv4
  const ndp = decodeNdpFrame(frame)
  return !isDrop(ndp) && ndp.kind === 'solicitation'
}
