/** The system's code for an error, such as ENOENT. (Not by `instanceof`: an error may come from another realm.) */
export function codeOf(error: unknown): string | undefined {
  return typeof error === 'object' && error !== null && 'code' in error && typeof error.code === 'string' ? error.code : undefined
}

/** Whether a file does not exist, rather than being unreadable. */
export function isAbsence(error: unknown): boolean {
  const code = codeOf(error)
  return code === 'ENOENT' || code === 'ENOTDIR'
}

/** The error for a name with several addresses has no message of its own, only one for each address. */
export function messageOf(error: unknown): string {
  const causes = typeof error === 'object' && error !== null && 'errors' in error ? error.errors : undefined
  if (Array.isArray(causes) && causes.length > 0) return causes.map(messageOf).join(', ')
  return typeof error === 'object' && error !== null && 'message' in error ? String(error.message) : String(error)
}

/** A program cannot start with these flags or files. The message is one sentence for the operator. */
export class StartRefused extends Error {}

/** A folder in place of a file, a mistyped URL, and the faults of @clarion/link. An error from a worker keeps its code, but not its class. */
const REFUSAL_CODES: readonly unknown[] = ['EISDIR', 'ERR_INVALID_URL', 'ADDON_MISSING', 'ADDON_UNUSABLE', 'SOCKET_REFUSED']

/** A refusal is one sentence, also one of the operating system about a file. Any other error is a bug, whose report needs the stack. */
export function describeFatal(error: unknown): string {
  if (typeof error !== 'object' || error === null) return String(error)
  const isRefusal =
    error instanceof StartRefused || ('syscall' in error && 'path' in error) || REFUSAL_CODES.includes(codeOf(error))
  return !isRefusal && 'stack' in error ? String(error.stack) : messageOf(error)
}
