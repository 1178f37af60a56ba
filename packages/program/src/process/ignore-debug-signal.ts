/**
 * Ignores SIGUSR1, which tracing agents send, and at which Node would open its debugger without authentication. The image
 * disables that before Node starts (scripts/image/start-node.c), and this handler covers a bundle that runs elsewhere.
 * `--inspect` still works.
 */
export function ignoreDebugSignal(): void {
  process.on('SIGUSR1', () => {})
}
