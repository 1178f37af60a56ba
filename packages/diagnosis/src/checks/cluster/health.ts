/** Shows the speakers' verdicts on their own nodes. After a move all connections work, so nothing else would show its cause. */
import { type BootWait, believedWaits, bgpWords, describeHealth, type HealthReason, isBootWait } from '@clarion/core'
import type { Evidence } from '../../evidence/evidence.ts'
import { type Finding, note, problem, warning } from '../finding.ts'

const STATES: Readonly<Record<Exclude<HealthReason, BootWait>, string>> = {
  Isolated: 'isolated',
  ForwardingOff: 'forwarding off',
  ProxyUnhealthy: 'proxy unhealthy',
  ClusterViewStale: 'no API server',
}

/** A failed check that moves nothing may be intended, as when kube-proxy is being replaced, so it is only a warning. */
export function findUnhealthyNodes({ health }: Evidence): readonly Finding[] {
  return [...health].flatMap(([name, verdict]): readonly Finding[] => {
    const { reason: why, effect } = verdict
    if (isBootWait(why)) return []
    const { message, remedy } = describeHealth(verdict)
    return [{ ...(effect === 'RanksLast' ? problem : warning)(message, remedy), name, is: 'node', state: STATES[why], why }]
  })
}

/** Only the wait for Cilium's agent has no deadline, so the others are no reason to act. */
export function findWaitingSpeakers({ connection: { facts }, health }: Evidence): readonly Finding[] {
  const afterBoot = [...health].flatMap(([name, { reason }]) => (isBootWait(reason) ? [[name, reason] as const] : []))
  return [...afterBoot, ...believedWaits(facts)].map(([name, why]): Finding => {
    const { message, remedy } = bgpWords(why)
    const finding = why === 'WaitsForCNIAgent' ? warning(message, remedy) : note(message)
    return { ...finding, name, is: 'node', state: 'waiting', why }
  })
}
