/** An API server on the loopback address of this namespace, reached from the loopback addresses of others, byte for byte. */

import { connect, createServer } from 'node:net'
import { joinBoth } from '@clarion/lab/instruments/join-both'
import type { Lifetime } from '@clarion/lab/machine/lifetime'
import { nodeProgram, start } from '@clarion/lab/machine/processes'
import type { Host } from '@clarion/lab/network/topology'
import { pathInLab } from '@clarion/lab/path-in-lab'

const FORWARD = pathInLab('instruments/forward.ts')

/** On these hosts, 127.0.0.1:PORT leads to 127.0.0.1:PORT here from now on; `socket` is a path for the connection between them. */
export async function makeReachable(port: number, hosts: readonly Host[], socket: string, lifetime: Lifetime): Promise<void> {
  const open = new Set<() => void>()
  const server = createServer({ allowHalfOpen: true }, (near) => {
    const far = connect({ port, host: '127.0.0.1', allowHalfOpen: true })
    const end = () => near.destroy()
    open.add(end)
    near.on('close', () => open.delete(end))
    joinBoth(near, far)
  })
  await new Promise<void>((resolve) => server.listen(socket, resolve))
  lifetime.onEnd(() => {
    server.close()
    for (const end of open) end()
  })
  for (const host of hosts) {
    const program = start({ name: `forward ${host.name}`, host, ...nodeProgram(FORWARD, [String(port), socket]) }, lifetime)
    await program.log.message('forwarding', { within: 10_000 })
  }
}
