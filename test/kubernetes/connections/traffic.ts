/** The connections of a client, and the harm that an action on the cluster does to them. */
import { join } from 'node:path'
import { epoch } from '@clarion/lab/instruments/epoch'
import { eventually } from '@clarion/lab/machine/eventually'
import type { LogLine } from '@clarion/lab/machine/log-lines'
import { nodeProgram, start } from '@clarion/lab/machine/processes'
import type { KubeCluster } from '../cluster.ts'

export const HELD_PER_ADDRESS = 20
export const NEW_PER_SECOND = 20
/** kube-proxy writes its rules once a second at most, and a failure shows a second after the attempt. */
const CALM_MS = 3_000
const CALM_WITHIN_MS = 90_000

export interface Harm {
  /** The number of held connections that broke. */
  readonly broken: number
  /** How often any of them broke. A broken connection is opened again, so it can break several times. */
  readonly breaks: number
  /** How often the most affected held connection broke. */
  readonly breaksEach: number
  /** The number of new connections that failed at the most affected address. */
  readonly failed: number
  /** The number of transfers that did not finish. Only HTTP has them. */
  readonly cut: number
  /** The time from the start of the action to the start of the last new connection that failed, or 0. */
  readonly lastFailureMs: number
  /** The time from the first new connection that failed to the attempt after the last one, or 0. It leaves out how long the action takes to begin. */
  readonly failingMs: number
}

export const NO_HARM: Harm = { broken: 0, breaks: 0, breaksEach: 0, failed: 0, cut: 0, lastFailureMs: 0, failingMs: 0 }

export interface Traffic {
  /** Resolves when no connection has failed or broken for three seconds from now. */
  waitForCalm(): Promise<void>
  /** Waits for calm, runs the action, and counts until its end: at one address, or else at all. */
  measureHarm(act: () => Promise<unknown>, address?: string): Promise<Harm>
  /** The same for each address by itself. */
  measureEach(act: () => Promise<unknown>): Promise<ReadonlyMap<string, Harm>>
  stop(): Promise<unknown>
}

export function startTraffic({ lan, lifetime }: KubeCluster, addresses: readonly string[], held = HELD_PER_ADDRESS): Traffic {
  const program = nodeProgram(join(import.meta.dirname, 'client.ts'), [`${held}`, `${NEW_PER_SECOND}`, ...addresses])
  const { log, tell, kill } = start({ name: 'client', host: lan.client, urgent: true, ...program }, lifetime)
  const checkConnections = () => {
    tell('check')
    return log.message('checked', { within: CALM_WITHIN_MS, since: log.mark() })
  }
  const waitForCalm = async () => {
    await checkConnections()
    await eventually('all connections to work', async () => epoch() - (log.lines.at(-1)?.at ?? 0) > CALM_MS, CALM_WITHIN_MS)
  }
  const watch = async (act: () => Promise<unknown>) => {
    await waitForCalm()
    const [since, startedAt] = [log.mark(), epoch()]
    await act()
    await checkConnections()
    const lines = log.lines.slice(since)
    printCauses(lines)
    const linesOf = (address?: string) => lines.filter(({ fields }) => address === undefined || fields.address === address)
    return (address?: string) => countHarm(linesOf(address), startedAt)
  }
  return {
    waitForCalm,
    measureHarm: async (act, address) => (await watch(act))(address),
    async measureEach(act) {
      const harmAt = await watch(act)
      return new Map(addresses.map((address) => [address, harmAt(address)]))
    },
    stop: kill,
  }
}

/** A count alone does not tell a reset from a silent node. */
function printCauses(lines: readonly LogLine[]): void {
  const explained = lines.filter(({ fields }) => fields.cause !== undefined)
  for (const [what, { length }] of Map.groupBy(explained, ({ fields }) => `${fields.msg} at ${fields.address}: ${fields.cause}`))
    console.error(`  client: ${length} ${what}`)
}

function countHarm(lines: readonly LogLine[], startedAt: number): Harm {
  const { failed = [], broken = [], cut = [] } = Object.groupBy(lines, ({ fields }) => String(fields.msg))
  const breaks = countBy(broken, 'slot')
  const times = failed.map(({ fields }) => Math.round(Number(fields.at) - startedAt))
  return {
    broken: breaks.length,
    breaks: broken.length,
    breaksEach: Math.max(0, ...breaks),
    failed: Math.max(0, ...countBy(failed, 'address')),
    cut: cut.length,
    lastFailureMs: Math.max(0, ...times),
    failingMs: times.length === 0 ? 0 : Math.max(...times) - Math.min(...times) + 1_000 / NEW_PER_SECOND,
  }
}

const countBy = (lines: readonly LogLine[], field: string): readonly number[] =>
  [...Map.groupBy(lines, ({ fields }) => fields[field]).values()].map(({ length }) => length)
