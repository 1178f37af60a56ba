/** The gossip secret and its keys. It comes from the mounted file, as in MetalLB; without one, from the Secret of our namespace. */
import { hash } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Cluster, ClusterFacts } from '@clarion/cluster'
import type { Clock, Log } from '@clarion/program'
import { deriveGossipKey } from 'memberlist-ts/wire'
import type { ToWorker } from '../protocol.ts'

/** How often the mounted file is read: a kubelet renews it within two minutes. */
const LOOK_MS = 10_000
/** On a new cluster the controller creates the Secret when its pod has started. */
const USUAL_WAIT_MS = 60_000
const AES_128_BYTES = 16

/** The key of Clarion's speakers, and of MetalLB 0.14 to 0.16.1. An empty secret has none, which means no encryption. */
export const gossipKey = (secret: Uint8Array): Uint8Array | undefined => deriveGossipKey(secret)

/**
 * Tells the worker which keys gossip accepts. MetalLB since 0.16.2 uses the hash of the secret, and MetalLB 0.13 only its first 16 bytes.
 * Two secrets may begin alike, so that short key counts only while a pod of MetalLB exists. Heartbeats accept neither.
 */
export class GossipKeys {
  readonly #send: (message: ToWorker) => void
  #secret: Uint8Array | undefined
  #hasMetalLB = false
  /** The short keys that the worker has, also those of former secrets, by their text. */
  readonly #shortKeys = new Map<string, Uint8Array>()

  constructor(send: (message: ToWorker) => void) {
    this.#send = send
  }

  get newest(): Uint8Array | undefined {
    return this.#secret && gossipKey(this.#secret)
  }

  get hasMetalLB(): boolean {
    return this.#hasMetalLB
  }

  setSecret(secret: Uint8Array): void {
    if (secret.length === 0) return
    this.#secret = secret
    this.#sendKeys()
  }

  setMetalLB(hasMetalLB: boolean): void {
    if (hasMetalLB === this.#hasMetalLB) return
    this.#hasMetalLB = hasMetalLB
    this.#sendKeys()
  }

  #sendKeys(): void {
    const secretKey = this.newest
    if (this.#secret === undefined || secretKey === undefined) return
    const hashed = new Uint8Array(hash('sha256', this.#secret, 'buffer'))
    if (this.#hasMetalLB) {
      const short = secretKey.slice(0, AES_128_BYTES)
      this.#shortKeys.set(short.join(), short)
      this.#send({ type: 'key', secretKey, aliases: [hashed, short], revoked: [] })
    } else {
      this.#send({ type: 'key', secretKey, aliases: [hashed], revoked: [...this.#shortKeys.values()] })
      this.#shortKeys.clear()
    }
  }
}

/** The bytes of `secretkey` in the mounted folder; undefined if there is none, as in an optional volume. */
export async function readSecret(folder: string): Promise<Uint8Array | undefined> {
  return readFile(join(folder, 'secretkey')).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return undefined
    throw error
  })
}

export interface KeySource {
  /** The folder of the mounted Secret; empty: none. */
  readonly folder: string
  readonly cluster: { readonly facts: Pick<ClusterFacts, 'gossipSecret'>; readonly onChange: Cluster['onChange'] }
  readonly clock: Clock
  readonly log: Log
  /** False: only heartbeats are signed with it, and nothing waits for it. */
  readonly hasGossip: boolean
}

/**
 * Resolves with the secret. A speaker that was given a folder is meant to have one and waits for it: on a new cluster the controller makes the
 * Secret while speakers start, and one that joined without would be alone. It then listens to the cluster until it resolves.
 */
export async function findGossipSecret(source: KeySource): Promise<Uint8Array | undefined> {
  const { folder, cluster, log, hasGossip } = source
  const there = (folder === '' ? undefined : await readSecret(folder)) ?? cluster.facts.gossipSecret
  const secret = there ?? (hasGossip && folder !== '' ? await awaitSecret(source) : undefined)
  if (secret?.length) return secret
  if (hasGossip) log.warn('gossip is not encrypted: no secret was found', { op: 'memberDiscovery' })
  return undefined
}

export interface SecretWatch {
  readonly folder: string
  /** The known one. */
  readonly secret: Uint8Array
  readonly clock: Clock
  readonly stop: AbortSignal
  readonly onSecret: (secret: Uint8Array) => void
}

/** Reports each new secret in the mounted file from now on. A missing, empty or unreadable file changes nothing. */
export function watchGossipSecret({ folder, secret, clock, stop, onSecret }: SecretWatch): void {
  let last = secret
  const look = async () => {
    const now = await readSecret(folder).catch(() => undefined)
    if (stop.aborted) return
    if (now?.length && Buffer.compare(now, last) !== 0) {
      last = now
      onSecret(now)
    }
    cancel = clock.after(LOOK_MS, look)
  }
  let cancel = clock.after(LOOK_MS, look)
  stop.addEventListener('abort', () => cancel(), { once: true })
}

/** Reports when the Secret is missing, and when it is back. The controller then creates it: it may not look for itself. */
export function reportMissingSecret(
  { folder, cluster }: Pick<KeySource, 'folder' | 'cluster'>,
  report: (isMissing: boolean) => void,
): void {
  const isMeantToHaveKey = folder !== '' || cluster.facts.gossipSecret !== undefined
  if (!isMeantToHaveKey) return
  let wasMissing = false
  const compare = () => {
    const isMissing = cluster.facts.gossipSecret === undefined
    if (isMissing !== wasMissing) report(isMissing)
    wasMissing = isMissing
  }
  compare()
  cluster.onChange(compare)
}

function awaitSecret({ folder, cluster, clock, log }: KeySource): Promise<Uint8Array> {
  const fields = { op: 'memberDiscovery', folder }
  log.info('waiting for the gossip secret', fields)
  const cancelWarning = clock.after(USUAL_WAIT_MS, () => log.warn('still waiting for the gossip secret', fields))
  return new Promise((resolve) => {
    const stop = cluster.onChange(() => {
      const { gossipSecret } = cluster.facts
      if (gossipSecret === undefined) return
      stop()
      cancelWarning()
      resolve(gossipSecret)
    })
  })
}
