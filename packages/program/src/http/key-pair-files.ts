/** A certificate with its key in files of a folder, tls.crt and tls.key, as in a mounted Secret, which can change. */
import { createPrivateKey, X509Certificate } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Clock } from '../clock.ts'
import { StartRefused } from '../error-of.ts'

export interface KeyPair {
  /** PEM, both. */
  readonly cert: string
  readonly key: string
}

export interface FollowOptions {
  readonly folder: string
  /** The pair that is in use already; without one the files are read at once. */
  readonly first?: KeyPair | undefined
  readonly clock: Clock
  readonly changed: (pair: KeyPair) => void
  /** Why there is no usable pair; once for each sentence in a row. The pair in use stays. */
  readonly onFault: (why: string) => void
}

const LOOK_AGAIN_MS = 5_000

/** Rejects with a sentence if the two are missing, or do not belong together. */
export async function readKeyPair(folder: string): Promise<KeyPair> {
  const cert = await readFile(join(folder, 'tls.crt'), 'utf8') // one after the other: if both are missing, the first is named
  const key = await readFile(join(folder, 'tls.key'), 'utf8')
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

/** Reports each new pair; the returned function ends it. */
export function followKeyPair({ folder, first, clock, changed, onFault }: FollowOptions): () => void {
  let last = first
  let said: string | undefined
  let ended = false
  const look = async () => {
    const trouble = await take().catch((error: unknown) => (error instanceof Error ? error.message : String(error)))
    if (ended) return
    if (trouble !== undefined && trouble !== said) onFault(`${folder}: ${trouble}`)
    said = trouble
    cancel = clock.after(LOOK_AGAIN_MS, () => void look())
  }
  const take = async (): Promise<undefined> => {
    const now = await readKeyPair(folder)
    if (ended || (now.cert === last?.cert && now.key === last.key)) return
    changed(now)
    last = now
  }
  let cancel = first === undefined ? () => {} : clock.after(LOOK_AGAIN_MS, () => void look())
  if (first === undefined) void look()
  return () => {
    ended = true
    cancel()
  }
}
