/** An API server on the loopback address of this namespace, reached from the loopback addresses of others, byte for byte. */

import { relayPort } from '@clarion/lab/instruments/instruments'
import type { Lifetime } from '@clarion/lab/machine/lifetime'
import { nodeProgram, start } from '@clarion/lab/machine/processes'
import type { Host } from '@clarion/lab/network/topology'
import { pathInLab } from '@clarion/lab/path-in-lab'

const FORWARD = pathInLab('instruments/forward.ts')

/** On these hosts, 127.0.0.1:PORT leads to 127.0.0.1:PORT here from now on; `socket` is a path for the connection between them. */
export async function makeReachable(port: number, hosts: readonly Host[], socket: string, lifetime: Lifetime): Promise<void> {
  // The relay is a program of its own, because a test blocks its process while it runs kubectl or ip, for seconds on a busy machine.
  await relayPort({ name: `relay to port ${port}` }, socket, port, lifetime)
  for (const host of hosts) {
    const program = start({ name: `forward ${host.name}`, host, ...nodeProgram(FORWARD, [String(port), socket]) }, lifetime)
    await program.log.message('forwarding', { within: 30_000 })
  }
}
