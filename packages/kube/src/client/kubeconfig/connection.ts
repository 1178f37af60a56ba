import type { Agent } from 'node:http'

/** The address of an API server, and the credentials for its requests. */
export interface Connection {
  readonly server: URL
  readonly credentials: Source<Credentials>
  /** The namespace of the kubeconfig's context, or of our pod. */
  readonly namespace: string | undefined
  /** The name of the kubeconfig's context. A pod has none. */
  readonly context?: string
}

export interface Credentials {
  /** Authorization and impersonation. */
  readonly headers: Readonly<Record<string, string | readonly string[]>>
  readonly tls: Tls
  /** Opens connections through a proxy. */
  readonly proxy?: Agent | undefined
}

/** The TLS settings of a connection. `ca`, `cert` and `key` are PEM. Without `ca`, Node's default CAs are trusted. */
export interface Tls {
  readonly ca?: string
  readonly cert?: string
  readonly key?: string
  /** The name in the server's certificate, if it differs from the URL's host. */
  readonly servername?: string
  readonly rejectUnauthorized?: boolean
}

/** A cached value that may change, such as a token. `read` rejects only if it has no earlier value to fall back on. */
export interface Source<T> {
  read(): Promise<T>
  /** Drops the cached value, as after the server has refused it. The next `read` fetches a new one. */
  forget(): void
  /** A `read` may wait for a person who logs in. */
  readonly mayPrompt?: boolean | undefined
}

/** How long `rotating` caches a value. That is short enough, because tokens and CAs rotate hourly or less often. */
const CACHE_TTL_MS = 10_000

/** Caches the result of `fetch` for CACHE_TTL_MS. If a later fetch fails, the cached value stays in use. */
export function rotating<T>(fetch: () => Promise<T>, now: () => number): Source<T> {
  let cached: { readonly value: T; readonly at: number } | undefined
  let pendingFetch: Promise<T> | undefined
  const renew = async (): Promise<T> => {
    try {
      cached = { value: await fetch(), at: now() }
    } catch (error) {
      if (cached === undefined) throw error
    } finally {
      pendingFetch = undefined
    }
    return cached.value
  }
  return {
    async read() {
      if (cached !== undefined && now() - cached.at < CACHE_TTL_MS) return cached.value
      pendingFetch ??= renew()
      return pendingFetch
    },
    forget() {
      cached = undefined
    },
  }
}
