import { believedWaits, bgpWords } from '@clarion/core'
import type { Evidence } from '../../evidence/evidence.ts'
import { type Finding, note, warning } from '../finding.ts'

/** Only the wait for Cilium's agent has no deadline, so the others are no reason to act. */
export function findWaitingSpeakers({ connection: { facts } }: Evidence): readonly Finding[] {
  return Array.from(believedWaits(facts), ([name, why]): Finding => {
    const { message, remedy } = bgpWords(why)
    const finding = why === 'WaitsForCNIAgent' ? warning(message, remedy) : note(message)
    return { ...finding, name, is: 'node', state: 'waiting', why }
  })
}
