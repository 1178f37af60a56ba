/**
 * Reports an unexpected error, such as a full disk, and exits with 2. Node's own handler would print a source line of the bundle,
 * thousands of characters long, and exit with 1, which means that a command has found a problem.
 */
export function endAtFault(
  error: NodeJS.ErrnoException,
  stderr: { write(text: string): unknown },
  exit: (code: 2) => void,
): void {
  stderr.write(`clarion: ${error.code === undefined ? (error.stack ?? error.message) : error.message}\n`)
  exit(2)
}
