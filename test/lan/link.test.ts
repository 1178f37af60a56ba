/** Packet sockets and the watch of links on a real kernel. */
import { inOwnNamespace } from './link/own-namespace.ts'

await inOwnNamespace(import.meta.filename, async () => {
  await import('./link/packet-socket.ts')
  await import('./link/addon.ts')
  await import('./link/alarm.ts')
  await import('./link/hmac.ts')
  await import('./link/waits.ts')
  await import('./link/watch.ts')
})
