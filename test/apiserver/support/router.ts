/** A real router for the dashboard and the page. */

import { bgpAdvertisement, peerWithBfd } from '@clarion/lab/bgp/objects'
import { startRouter } from '@clarion/lab/bgp/routers'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import type { Program } from '@clarion/lab/machine/processes'
import type { Host } from '@clarion/lab/network/topology'
import type { Stage } from './stage.ts'

const BFD_MS = 1_000

/** Starts BIRD on the host, and creates the objects that send it the addresses of the pool. */
export async function addRouter({ lane, lifetime }: Stage, host: Host, nodes: readonly Host[], pool: string): Promise<Program> {
  const sessions = nodes.map(
    ({ ip }) => `protocol bgp { local as 64500; neighbor ${ip} as 64512; passive; bfd; ipv4 { import all; export none; }; }`,
  )
  const { program } = await startRouter('bird', host, ['protocol device {}', 'protocol bfd {}', ...sessions].join('\n'), lifetime)
  for (const object of [...peerWithBfd(BFD_MS, { peerAddress: host.ip }), bgpAdvertisement({ ipAddressPools: [pool] })])
    await lane.admin(
      'POST',
      `/apis/${object.apiVersion}/namespaces/${NAMESPACE}/${object.kind.toLowerCase()}s`,
      JSON.parse(JSON.stringify(object)),
    )
  return program
}
