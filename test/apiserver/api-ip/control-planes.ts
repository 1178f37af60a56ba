/** Three nodes with a real API server each, and a client that measures the outages of their IP. */
import { join } from 'node:path'
import { OWN_CPU_SHARE } from '@clarion/lab/cluster/programs'
import { epoch } from '@clarion/lab/instruments/epoch'
import { eventually } from '@clarion/lab/machine/eventually'
import type { Lifetime } from '@clarion/lab/machine/lifetime'
import { nodeProgram, type Program, start } from '@clarion/lab/machine/processes'
import type { Requirement } from '@clarion/lab/machine/requirements'
import type { Host, Lan } from '@clarion/lab/network/topology'
import type { ApiServer } from '../support/apiserver.ts'

export const PAGE = 'docs/reference/api-server-ip.md'
export const CURL: Requirement = { command: 'curl', apt: 'curl' }
export const SETTLES_WITHIN_MS = 180_000
/** So many connections in a row must work. While a third of them fails, that happens by chance once in 190,000 times. */
const CALM_KNOCKS = 30
const KNOCK_EVERY_MS = 100

export interface ControlPlanes {
  serverOn(node: Host): Program
  /** Starts the API servers of these nodes, and resolves when they are ready. */
  startServers(nodes: readonly Host[], flags?: readonly string[]): Promise<void>
}

/** Each node must reach an etcd at `server.etcdPort` of its own loopback address. */
export async function openControlPlanes(server: ApiServer, lan: Lan, lifetime: Lifetime): Promise<ControlPlanes> {
  const servers = new Map<Host, Program>()
  const isReady = async (host: Host): Promise<boolean> => {
    const args = ['-sfk', '--max-time', '10', '--oauth2-bearer', server.token('viewer'), 'https://127.0.0.1:6443/readyz']
    return (await start({ name: 'curl', host, command: 'curl', args }, lifetime).ended) === 'ended with code 0'
  }
  const planes: ControlPlanes = {
    serverOn(node) {
      const program = servers.get(node)
      if (program === undefined) throw new Error(`${node.name} has no API server`)
      return program
    },
    async startServers(nodes, flags) {
      for (const node of nodes) servers.set(node, server.startOn(node, flags))
      for (const node of nodes) await eventually(`the API server of ${node.name}`, () => isReady(node), SETTLES_WITHIN_MS, 500)
    },
  }
  await planes.startServers(lan.nodes)
  return planes
}

export interface Outage {
  /** The time from the first failed connection to the end of the last one's turn. */
  readonly seconds: number
  /** The share of the connections that failed in this time. */
  readonly share: number
}

/** Counts the new connections that fail during `fault`, and afterwards until all work again. */
export async function measureOutage(
  { url, token }: { readonly url: string; readonly token: string },
  client: Host,
  lifetime: Lifetime,
  fault: () => Promise<unknown>,
): Promise<Outage> {
  const knocker = start(
    { name: 'client', host: client, inside: OWN_CPU_SHARE, ...nodeProgram(join(import.meta.dirname, 'knock.ts'), [url, token]) },
    lifetime,
  )
  const awaitCalm = (): Promise<unknown> => {
    const began = epoch()
    let inRow = 0
    return knocker.log.waitFor(
      ({ fields }) => {
        inRow = fields.isAnswered && Number(fields.at) >= began ? inRow + 1 : 0
        return inRow === CALM_KNOCKS
      },
      { what: `${CALM_KNOCKS} answers of ${url} in a row`, within: SETTLES_WITHIN_MS },
    )
  }
  try {
    await awaitCalm()
    const since = knocker.log.mark()
    await fault()
    await awaitCalm()
    const knocks = knocker.log.lines.slice(since).map(({ fields }) => fields)
    const failed = knocks.filter(({ isAnswered }) => !isAnswered).map(({ at }) => Number(at))
    if (failed.length === 0) return { seconds: 0, share: 0 }
    const [first, last] = [Math.min(...failed), Math.max(...failed)]
    const meanwhile = knocks.filter(({ at }) => Number(at) >= first && Number(at) <= last)
    return { seconds: (last - first + KNOCK_EVERY_MS) / 1_000, share: failed.length / meanwhile.length }
  } finally {
    await knocker.kill()
  }
}

/** The faults that both recipes must survive. */
export const DEATHS = ['power lost', 'server killed', 'server hangs'] as const
export type Death = (typeof DEATHS)[number]
