import { join } from 'node:path'
import type { LanCluster } from '@clarion/lab/cluster/lan-cluster'
import type { AnswerTimes } from '@clarion/lab/instruments/instruments'
import { nodeProgram, start } from '@clarion/lab/machine/processes'

const PATIENCE = { within: 10_000 }

export interface Requests {
  /** A second, for both addresses together. */
  readonly rate: number
  readonly ipv4: string
  readonly ipv6: string
}

export interface FamilyTimes {
  readonly arp: AnswerTimes
  readonly ndp: AnswerTimes
}

/** Requests come steadily from now on, each from another client. The returned function ends them. */
export async function askFromMany(
  { lan, lifetime }: LanCluster,
  { rate, ipv4, ipv6 }: Requests,
): Promise<() => Promise<FamilyTimes>> {
  const program = nodeProgram(join(import.meta.dirname, 'client.ts'), ['eth0', `${rate}`, ipv4, ipv6])
  const client = start({ name: 'client', host: lan.client, urgent: true, ...program }, lifetime)
  await client.log.message('asking', PATIENCE)
  return async () => {
    client.tell('stop')
    const { arp, ndp } = (await client.log.message('result', PATIENCE)).fields
    await client.ended
    const unread = client.complaints.lines[0]
    if (unread !== undefined) throw new Error(`the client is no witness: ${unread.text}`)
    if (isTimes(arp) && isTimes(ndp)) return { arp, ndp }
    throw new Error('the answer times cannot be read')
  }
}

/** The client is ours and prints its own type. */
const isTimes = (of: unknown): of is AnswerTimes => typeof of === 'object' && of !== null && 'asked' in of
