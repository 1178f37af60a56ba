/**
 * Finds the gossip secret, and derives the keys from it. The secret comes from the mounted file, as in MetalLB, or else from the API
 * server.
 */
import { hash } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Cluster, ClusterFacts } from '@clarion/cluster'
import type { Clock, Log } from '@clarion/program'
import { deriveGossipKey } from 'memberlist-ts/wire'
import type { ToWorker } from '../protocol.ts'

/** How often the mounted file is read again. The kubelet updates it within two minutes after the Secret has changed. */
const READ_FILE_EVERY_MS = 10_000
/** A longer wait for the Secret is logged as a warning. Some wait is normal on a new cluster, where the controller must first create it. */
const USUAL_WAIT_MS = 60_000
const AES_128_BYTES = 16

/** Derives the gossip key as Clarion and MetalLB 0.14 to 0.16.1 do. An empty secret gives no key, which means no encryption. */
export const gossipKey = (secret: Uint8Array): Uint8Array | undefined => deriveGossipKey(secret)

/**
 * Tells the worker which keys gossip accepts. MetalLB since 0.16.2 uses the hash of the secret, and MetalLB 0.13 only its first 16 bytes.
 * Two secrets may begin alike, so that short key counts only while a MetalLB speaker may run. Both variants are sent as `aliases` of
 * Clarion's own key, and heartbeats accept neither.
 */
export class GossipKeys {
  readonly #send: (message: ToWorker) => void
  #secret: Uint8Array | undefined
  #hasMetalLB = false
  /** The 16-byte keys that the worker accepts, including those of former secrets. The map's key is the joined bytes. */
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

/** Reads the file `secretkey` in the mounted folder. Returns undefined if the file does not exist, as in an optional volume. */
export async function readSecret(folder: string): Promise<Uint8Array | undefined> {
  return readFile(join(folder, 'secretkey')).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return undefined
    throw error
  })
}

export interface KeySource {
  /** The folder in which the Secret is mounted, or the empty string if it is not mounted. */
  readonly folder: string
  readonly cluster: { readonly facts: Pick<ClusterFacts, 'gossipSecret'>; readonly onChange: Cluster['onChange'] }
  readonly clock: Clock
  readonly log: Log
  /** Whether gossip is on. If it is off, the speaker does not wait for the secret, but still uses one that is there. */
  readonly hasGossip: boolean
}

/**
 * Resolves with the gossip secret, or with undefined if there is none. A speaker with gossip and a mount folder is meant to have a
 * secret, so it watches the cluster until the Secret appears. On a new cluster the controller creates the Secret while the speakers
 * start, and a speaker that joined without the key would be alone.
 */
export async function findGossipSecret(source: KeySource): Promise<Uint8Array | undefined> {
  const { folder, cluster, log, hasGossip } = source
  const present = (folder === '' ? undefined : await readSecret(folder)) ?? cluster.facts.gossipSecret
  const secret = present ?? (hasGossip && folder !== '' ? await awaitSecret(source) : undefined)
  if (secret?.length) return secret
  if (hasGossip) log.warn('gossip is not encrypted: no secret was found', { op: 'memberDiscovery' })
  return undefined
}

export interface SecretWatch {
  readonly folder: string
  /** The secret that the speaker already uses. */
  readonly secret: Uint8Array
  readonly clock: Clock
  readonly stop: AbortSignal
  readonly onSecret: (secret: Uint8Array) => void
}

/** Reports each new secret in the mounted file from now on. A missing, empty or unreadable file changes nothing. */
export function watchGossipSecret({ folder, secret, clock, stop, onSecret }: SecretWatch): void {
  let last = secret
  const readAgain = async () => {
    const current = await readSecret(folder).catch(() => undefined)
    if (stop.aborted) return
    if (current?.length && Buffer.compare(current, last) !== 0) {
      last = current
      onSecret(current)
    }
    cancel = clock.after(READ_FILE_EVERY_MS, readAgain)
  }
  let cancel = clock.after(READ_FILE_EVERY_MS, readAgain)
  stop.addEventListener('abort', () => cancel(), { once: true })
}

/**
 * Calls `report` when the gossip Secret goes missing, and when it is back. The controller needs that report to create the Secret again,
 * because it has no permission to read the Secret itself.
 */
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
