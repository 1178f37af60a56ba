/** The routers of a history as BIRDs. */
import { startRouter } from '@clarion/lab/bgp/routers'
import type { Lifetime } from '@clarion/lab/machine/lifetime'
import type { Facts } from '../history.ts'
import { AS_NUMBERS, lanCard, linkLocalOf } from '../network.ts'
import { bgpRoutersOf, type Router } from '../routers.ts'
import { namespaceOf } from './namespace-network.ts'
import type { Stage } from './stage.ts'

export async function startRouters(setting: Facts, lifetime: Lifetime): Promise<Stage['readPaths']> {
  const start = async (router: Router) => {
    const host = { name: router.name, ns: namespaceOf(router.name) }
    return [router.name, await startRouter('bird', host, configureBird(setting, router), lifetime)] as const
  }
  const birds = new Map(await Promise.all(bgpRoutersOf(setting).map(start)))
  return (router, prefix) =>
    (birds.get(router)?.paths(prefix) ?? []).map(({ nextHop, localPref, asPath }) => ({
      nextHop,
      localPref,
      pathLength: asPath.match(/\d+/g)?.length ?? 0,
    }))
}

function configureBird(setting: Facts, { address, as, isUnnumbered }: Router): string {
  const session = (node: string) => {
    const card = lanCard(setting, node)
    return `protocol bgp ${node} {
      local as ${as}; neighbor ${isUnnumbered ? `${linkLocalOf(card)}%eth0` : card.ips[0]} as ${AS_NUMBERS.nodes};
      direct; passive; error wait time 1, 1;
      ipv4 { import all; export none; extended next hop on; }; ipv6 { import all; export none; };
    }`
  }
  const advertisements = 'protocol radv { interface "eth0" { default lifetime 0; min delay 1; prefix ::/0 { skip; }; }; }'
  return [`router id ${address};`, 'protocol device {}', isUnnumbered ? advertisements : '', ...setting.nodes.map(session)].join(
    '\n',
  )
}
