import type { Socket } from 'node:net'

/** Pipes two sockets into each other. A half-close is passed on, and an error or a full close destroys the other socket. */
export function joinBoth(near: Socket, far: Socket): void {
  for (const [from, to] of [
    [near, far],
    [far, near],
  ] as const) {
    from.pipe(to)
    from.on('error', () => to.destroy())
    from.on('close', () => to.destroy())
  }
}
