/** Reads tls.crt and tls.key from a folder, such as a mounted Secret, and reloads them when they are renewed. */
import { createPrivateKey, X509Certificate } from 'node:crypto'
import { join } from 'node:path'
import type { Clock } from '../clock.ts'
import { StartRefused } from '../error-of.ts'
import { readText } from '../files/text-of.ts'

/** A certificate and its private key, both as PEM. */
export interface KeyPair {
  readonly cert: string
  readonly key: string
}

export interface FollowOptions {
  readonly folder: string
  /** The pair that is in use already; without one the files are read at once. */
  readonly first?: KeyPair | undefined
  readonly clock: Clock
  readonly changed: (pair: KeyPair) => void
  /** Called when the files are unusable, but not again for the same error. The last good pair stays in use. */
  readonly onFault: (why: string) => void
}

const POLL_INTERVAL_MS = 5_000

/** Reads the pair. Rejects if a file is missing, or if the key does not belong to the certificate. */
export async function readKeyPair(folder: string): Promise<KeyPair> {
  // The reads are sequential, so that the error always names the same file if both are missing.
  const cert = await readText(join(folder, 'tls.crt'))
  const key = await readText(join(folder, 'tls.key'))
  try {
    if (!new X509Certificate(cert).checkPrivateKey(createPrivateKey(key)))
      throw new Error('the key belongs to another certificate')
  } catch (error) {
    throw new StartRefused(
      `tls.crt and tls.key are not a certificate with its key: ${error instanceof Error ? error.message : error}`,
    )
  }
  return { cert, key }
}

/** Polls the files, and calls `changed` with each new pair. Returns a function that stops the polling. */
export function followKeyPair({ folder, first, clock, changed, onFault }: FollowOptions): () => void {
  let pairInUse = first
  let lastFault: string | undefined
  let isStopped = false
  const poll = async () => {
    const fault = await reloadPair().catch((error: unknown) => (error instanceof Error ? error.message : String(error)))
    if (isStopped) return
    if (fault !== undefined && fault !== lastFault) onFault(`${folder}: ${fault}`)
    lastFault = fault
    cancel = clock.after(POLL_INTERVAL_MS, () => void poll())
  }
  const reloadPair = async (): Promise<undefined> => {
    const pair = await readKeyPair(folder)
    if (isStopped || (pair.cert === pairInUse?.cert && pair.key === pairInUse.key)) return
    changed(pair)
    pairInUse = pair
  }
  let cancel = first === undefined ? () => {} : clock.after(POLL_INTERVAL_MS, () => void poll())
  if (first === undefined) void poll()
  return () => {
    isStopped = true
    cancel()
  }
}
