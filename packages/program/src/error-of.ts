/** Returns an error's code, such as ENOENT. It does not use `instanceof Error`, which fails for an error from another V8 context. */
export function codeOf(error: unknown): string | undefined {
  return typeof error === 'object' && error !== null && 'code' in error && typeof error.code === 'string' ? error.code : undefined
}

/** Whether a file does not exist, rather than being unreadable. */
export function isAbsence(error: unknown): boolean {
  const code = codeOf(error)
  return code === 'ENOENT' || code === 'ENOTDIR'
}

/**
 * Returns the message of any thrown value. For an AggregateError, as from a host name with several IPs, it joins the inner
 * messages.
 */
export function messageOf(error: unknown): string {
  const causes = typeof error === 'object' && error !== null && 'errors' in error ? error.errors : undefined
  if (Array.isArray(causes) && causes.length > 0) return causes.map(messageOf).join(', ')
  return typeof error === 'object' && error !== null && 'message' in error ? String(error.message) : String(error)
}

/** A program cannot start with these flags or files. The message is one sentence for the operator. */
export class StartRefused extends Error {}

/**
 * The codes of errors that are no bugs: a folder in place of a file, a mistyped URL, and the faults of @clarion/link. They are
 * matched by code, because an error from a worker thread loses its class.
 */
const REFUSAL_CODES: readonly unknown[] = ['EISDIR', 'ERR_INVALID_URL', 'ADDON_MISSING', 'ADDON_UNUSABLE', 'SOCKET_REFUSED']

/**
 * Formats the error that ends a program: just the message for a StartRefused, a file error or one of REFUSAL_CODES, and the stack
 * for a bug.
 */
export function describeFatal(error: unknown): string {
  if (typeof error !== 'object' || error === null) return String(error)
  const isRefusal =
    error instanceof StartRefused || ('syscall' in error && 'path' in error) || REFUSAL_CODES.includes(codeOf(error))
  return !isRefusal && 'stack' in error ? String(error.stack) : messageOf(error)
}
