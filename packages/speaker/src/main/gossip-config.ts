/**
 * Reads `/etc/metallb/memberlist/config.json` (ConfigMap metallb-memberlist-config), whose gossip settings replace the LAN or WAN profile.
 */
import { parseDuration } from '@clarion/core'
import { type Log, readText } from '@clarion/program'
import { StartRefused } from '@clarion/program/error-of'
import { type Config, lanConfig } from 'memberlist-ts'
import * as z from 'zod'

const duration = z.string().transform((text, context) => {
  const ms = parseDuration(text)
  if (ms !== undefined && ms >= 0) return ms
  context.addIssue(`${JSON.stringify(text)} is not a duration such as 500ms or 1m30s`)
  return z.NEVER
})
const count = z.int().min(1) // with 0 no message is sent, or every member is dead at once

const SETTINGS = z
  .object({
    TCPTimeout: duration,
    IndirectChecks: z.int().min(0),
    RetransmitMult: count,
    SuspicionMult: count,
    SuspicionMaxTimeoutMult: count,
    PushPullInterval: duration,
    ProbeTimeout: duration,
    ProbeInterval: duration,
    DisableTcpPings: z.boolean(),
    AwarenessMaxMultiplier: count,
    GossipNodes: count,
    GossipInterval: duration,
    GossipToTheDeadTime: duration,
    GossipVerifyIncoming: z.boolean(),
    GossipVerifyOutgoing: z.boolean(),
    EnableCompression: z.boolean(),
    HandoffQueueDepth: count,
    UDPBufferSize: z.int().min(512).max(65_507),
    QueueCheckInterval: duration,
  })
  .partial()

/**
 * Returns the file's settings, or undefined if there is no file. Throws StartRefused for an invalid value. Missing settings get
 * memberlist's LAN defaults, whereas MetalLB uses 0 for a missing number, and stops for a missing duration.
 */
export async function readGossipConfig(path: string, log: Log): Promise<Config | undefined> {
  const text = await readText(path).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return undefined
    throw error
  })
  if (text === undefined) return undefined
  const read = SETTINGS.loose().safeParse(parseJson(text, path))
  if (!read.success) throw new StartRefused(`${path}: ${z.prettifyError(read.error)}`)
  const settings = Object.entries(read.data).filter(([key]) => key in SETTINGS.shape)
  const unknown = Object.keys(read.data).filter((key) => !(key in SETTINGS.shape))
  if (unknown.length > 0) log.warn('unknown gossip settings', { file: path, keys: unknown })
  return { ...lanConfig(), ...Object.fromEntries(settings.map(([key, value]) => [nameInConfig(key), value])) }
}

function parseJson(text: string, path: string): unknown {
  try {
    return JSON.parse(text)
  } catch (error) {
    throw new StartRefused(`${path}: ${error instanceof Error ? error.message : error}`, { cause: error })
  }
}

/** Converts a key of the file to memberlist-ts's name: `TCPTimeout` becomes `tcpTimeout`, and `GossipNodes` becomes `gossipNodes`. */
const nameInConfig = (key: string): string => key.replace(/^(TCP|UDP|.)/, (start) => start.toLowerCase())
