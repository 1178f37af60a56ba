/** The exit code that a shell gives to a program that SIGPIPE ended; Node ignores that signal, and Windows has none. */
const SIGPIPE_EXIT_CODE = 141

/** Exits quietly when the reader of a pipe has gone, as in `clarion pools | head -1`. */
export function endWithReader(stream: NodeJS.EventEmitter, exit: (code: number) => void): void {
  stream.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPIPE') throw error
    exit(SIGPIPE_EXIT_CODE)
  })
}
