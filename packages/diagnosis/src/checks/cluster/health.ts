/**
 * Reports the health checks that each speaker runs on its own node. Once the IPs have left an unhealthy node all connections
 * work, so a test of connections would not show the fault.
 */
import { type BootWait, believedWaits, bgpWords, describeHealth, type HealthReason, isBootWait } from '@clarion/core'
import type { Evidence } from '../../evidence/evidence.ts'
import { type Finding, note, problem, warning } from '../finding.ts'

const STATES: Readonly<Record<Exclude<HealthReason, BootWait>, string>> = {
  Isolated: 'isolated',
  ForwardingOff: 'forwarding off',
  ProxyUnhealthy: 'proxy unhealthy',
  ClusterViewStale: 'no API server',
}

/**
 * Reports a problem if a failed health check makes the node the last choice for IPs. Any other failure may be intended, as when
 * kube-proxy is being replaced, so it is a warning. Waits after a boot are left to `findWaitingSpeakers`.
 */
export function findUnhealthyNodes({ health }: Evidence): readonly Finding[] {
  return [...health].flatMap(([name, verdict]): readonly Finding[] => {
    const { reason: why, effect } = verdict
    if (isBootWait(why)) return []
    const { message, remedy } = describeHealth(verdict)
    const finding = effect === 'RanksLast' ? problem(message, remedy) : warning(message, remedy)
    return [{ ...finding, name, is: 'node', state: STATES[why], why }]
  })
}

/**
 * Finds the speakers that delay their announcements, for example after a boot. The wait for Cilium's agent is a warning, because
 * it has no deadline. The other waits end by themselves, and are notes.
 */
export function findWaitingSpeakers({ connection: { facts }, health }: Evidence): readonly Finding[] {
  const afterBoot = [...health].flatMap(([name, { reason }]) => (isBootWait(reason) ? [[name, reason] as const] : []))
  // `believedWaits` adds the running speakers that report a wait for the pod network.
  return [...afterBoot, ...believedWaits(facts)].map(([name, why]): Finding => {
    const { message, remedy } = bgpWords(why)
    const finding = why === 'WaitsForCNIAgent' ? warning(message, remedy) : note(message)
    return { ...finding, name, is: 'node', state: 'waiting', why }
  })
}
