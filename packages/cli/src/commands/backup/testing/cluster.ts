import type { ClusterFacts } from '@clarion/cluster'
import type { ClaimView } from '@clarion/core'
import type { Ip } from '@clarion/inet'
import { followFacts, InstantApi } from '@clarion/lab/sim/api/instant-api'
import { virtualClock } from 'memberlist-ts'
import { ip } from '../../../../../inet/src/testing/addresses.ts'
import { factsAfter } from '../restored-facts.ts'

/** The last byte of the address of each Service in the namespace shop. Those below 100 are of the pool lan, and the others of dmz. */
export type AddressTable = Readonly<Record<string, number | undefined>>

export const at = (n: number): Ip => ip(`192.0.2.${n}`)

export function clusterOf(table: AddressTable, claims: readonly ClaimView[] = []): ClusterFacts {
  const api = new InstantApi(virtualClock())
  for (const [name, n] of Object.entries(table)) {
    const annotations = n === undefined ? {} : { 'metallb.io/ip-allocated-from-pool': n < 100 ? 'lan' : 'dmz' }
    const service = {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name, namespace: 'shop', annotations },
      spec: { type: 'LoadBalancer', ports: [{ port: 80 }] },
      status: { loadBalancer: { ingress: n === undefined ? [] : [{ ip: at(n) }] } },
    }
    api.write(`${name}.yaml`, JSON.stringify(service))
  }
  return { ...factsAfter(followFacts(api.server), [], 0), claims: new Map(claims.map((claim) => [claim.address, claim])) }
}
