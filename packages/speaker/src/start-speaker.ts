/**
 * Starts the two halves of a speaker, and joins them. Only this file turns flags into their options. The program (speaker.ts) and the
 * simulation both begin here, and differ only in their host.
 */
import { networkInterfaces } from 'node:os'
import { familyOf } from '@clarion/inet'
import { VERSION } from '@clarion/program'
import { type Config, lanConfig, wanConfig } from 'memberlist-ts'
import type { SpeakerFlags } from './flags.ts'
import type { NodeChecks } from './main/health/checks.ts'
import { createObserved } from './main/l2/observed.ts'
import { createMainThread, type MainThread, type MainThreadOptions } from './main/main-thread.ts'
import { OwnersPage } from './main/owners/owners-page.ts'
import { createState, type State } from './main/state.ts'
import type { HeartbeatOptions, WorkerOptions } from './protocol.ts'
import { rank } from './rank.ts'

const INTERVAL_MS = { fast: 100, steady: 200, fastest: 25 }

type Given = 'namespace' | 'cluster' | 'clock' | 'log' | 'metrics' | 'proxyChecks' | 'keep'

export interface SpeakerHost<Pattern> extends Pick<MainThreadOptions, Given> {
  readonly wallNow: () => number
  readonly nodeChecks?: Omit<NodeChecks, 'family'> | undefined
  /** These two are the contents of the files that `--exclude-l2` and `--ml-config` name. */
  readonly exclude: readonly Pattern[]
  readonly gossipConfig?: Config | undefined
  /** Returns the function that sends to the worker. The worker may report before it returns. */
  startWorker(options: WorkerOptions<Pattern>, onReport: MainThread['receive']): MainThreadOptions['send']
}

export interface Speaker extends Omit<MainThread, 'receive' | 'leave' | 'left' | 'end'> {
  readonly state: State
  readonly owners: OwnersPage
  /** Hands the addresses over, and then deletes this node's reports. */
  stop(): Promise<void>
}

export function startSpeaker<Pattern>(flags: SpeakerFlags, host: SpeakerHost<Pattern>): Speaker {
  const { cluster, clock, log, wallNow, exclude, nodeChecks } = host
  const [node, address] = [flags['node-name'], flags['ml-bindaddr']]
  const config = host.gossipConfig ?? (flags['ml-wan-config'] ? wanConfig() : lanConfig())
  const gossip = address && hasGossip(flags) ? { bindAddress: address, bindPort: flags['ml-bindport'], config } : undefined
  const heartbeats = flags['fast-failure-detection'] ? heartbeatOptions(flags) : undefined
  const isKubernetes = flags.cluster.at === 'api'
  const observed = createObserved(wallNow)
  const main = createMainThread({
    ...host,
    node,
    ownAddresses: gossip && boundAddresses(gossip.bindAddress),
    join: flags.join,
    standsIn: heartbeats?.standsIn,
    lbClass: flags['lb-class'] || undefined,
    ignoreExcludeLB: flags['ignore-exclude-lb'],
    bgp: flags.bgp,
    reportsLostNodes: flags['report-lost-nodes'],
    proxyChecks: isKubernetes && flags['wait-for-proxy'] ? host.proxyChecks : undefined,
    nodeChecks: isKubernetes && nodeChecks ? { ...nodeChecks, family: address ? familyOf(address) : 'ipv4' } : undefined,
    rank,
    observed,
    send: (message) => send(message),
  })
  const shown = { ...main, node, version: VERSION, gossip: gossip !== undefined, observed, wallNow, clock }
  const owners = new OwnersPage(shown)
  const send = host.startWorker({ node, gossip, exclude, heartbeats, refreshMs: 1_000 * flags['announce-every'] }, (message) => {
    main.receive(message)
    if (message.type === 'verdict' && message.verdict === 'lost') cluster.checkConnection?.() // The API server may have run there.
    if (message.type !== 'sessions') owners.take(message)
  })
  const stop = async (): Promise<void> => {
    log.info('stopping', { op: 'shutdown' })
    await main.leave()
    await main.left
    await main.end()
  }
  return { ...main, state: createState(shown), owners, stop }
}

/** Gossip needs an address to bind, and a way to find the others. */
export const hasGossip = (flags: SpeakerFlags): boolean =>
  flags['ml-bindaddr'] !== undefined && (flags['ml-labels'] !== '' || flags.join.length > 0)

const heartbeatOptions = (flags: SpeakerFlags): HeartbeatOptions => ({
  intervalMs: INTERVAL_MS[flags['failover-profile']],
  returnAfterMs: 1_000 * flags['failover-return-after'],
  standsIn: flags['stand-in-during-updates'],
  movesWhenUnhealthy: flags['move-when-unhealthy'],
  staysOnCordon: !flags['move-on-cordon'],
  reportsLostNodes: flags['report-lost-nodes'],
})

/** A wildcard means every address of this host. */
function boundAddresses(bindAddress: string): readonly string[] {
  if (bindAddress !== '0.0.0.0' && bindAddress !== '::') return [bindAddress]
  return Object.values(networkInterfaces()).flatMap((those) => (those ?? []).map(({ address }) => address))
}
