/** Imitates how the API server defaults and validates the IP families of a Service when its manifest is applied. */

import type { ClusterFacts } from '@clarion/cluster'
import type { FamilyPolicy, ServiceKey, ServiceView } from '@clarion/core'
import type { Family } from '@clarion/inet'
import type { Fits, MisfitsOf, V1Service } from '@clarion/kinds'
import * as z from 'zod'

/** The ipFamilyPolicy and ipFamilies of a manifest as written, before any defaults. */
export interface WrittenFamilies {
  readonly policy: FamilyPolicy | undefined
  readonly families: readonly Family[]
}

const service = z.object({
  apiVersion: z.literal('v1'),
  kind: z.literal('Service'),
  metadata: z.object({ name: z.string(), namespace: z.string().default('default') }),
  spec: z.object({
    ipFamilyPolicy: z.enum(['SingleStack', 'PreferDualStack', 'RequireDualStack']).optional(),
    ipFamilies: z.array(z.enum(['IPv4', 'IPv6'])).default([]),
  }),
})

export function writtenFamilies(objects: readonly unknown[]): ReadonlyMap<ServiceKey, WrittenFamilies> {
  return new Map(
    objects.flatMap((object): readonly [ServiceKey, WrittenFamilies][] => {
      const result = service.safeParse(object)
      if (!result.success) return []
      const { metadata, spec } = result.data
      const families = spec.ipFamilies.map((family): Family => (family === 'IPv6' ? 'ipv6' : 'ipv4'))
      return [[`${metadata.namespace}/${metadata.name}`, { policy: spec.ipFamilyPolicy, families }]]
    }),
  )
}

type Families = Pick<ServiceView, 'familyPolicy' | 'primaryFamily' | 'clusterFamilies'>

/**
 * Returns the families of cluster IPs, the default one first. The list is empty without ServiceCIDRs, as before Kubernetes 1.33.
 */
export function familiesOfCluster({ serviceCidrs }: ClusterFacts): readonly Family[] {
  return serviceCidrs?.get('kubernetes')?.map(({ family }) => family) ?? []
}

/**
 * Returns the families of a new Service. The first is the one in its manifest, or else the cluster's default. Unless it is
 * SingleStack, it also gets the other family if the cluster has that.
 */
export function newFamilies(
  manifest: Families,
  written: WrittenFamilies | undefined,
  availableFamilies: readonly Family[],
): Partial<Families> {
  if (availableFamilies[0] === undefined) return {}
  const primaryFamily = written?.families[0] ?? availableFamilies[0]
  const second = manifest.familyPolicy === 'SingleStack' ? [] : availableFamilies.filter((family) => family !== primaryFamily)
  return { primaryFamily, clusterFamilies: [primaryFamily, ...second] }
}

/** Returns the families of an edited Service. A new policy can add or remove its second family, but the first never changes. */
export function editedFamilies(existing: Families, written: WrittenFamilies | undefined, isDualStack: boolean): Families {
  const { primaryFamily, clusterFamilies } = existing
  const familyPolicy = written?.policy ?? existing.familyPolicy
  if (familyPolicy === existing.familyPolicy || clusterFamilies.length === 0)
    return { familyPolicy, primaryFamily, clusterFamilies }
  if (familyPolicy === 'SingleStack') return { familyPolicy, primaryFamily, clusterFamilies: [primaryFamily] }
  const second: Family = primaryFamily === 'ipv4' ? 'ipv6' : 'ipv4'
  const becomesDualStack = familyPolicy === 'RequireDualStack' || isDualStack || written?.families.length === 2
  return { familyPolicy, primaryFamily, clusterFamilies: becomesDualStack ? [primaryFamily, second] : clusterFamilies }
}

/** Whether the manifest would change the first family of an existing Service, which the API server refuses. */
export function refusesFamilies(existing: Families, written: WrittenFamilies | undefined): boolean {
  const [first] = written?.families ?? []
  return first !== undefined && existing.clusterFamilies.length > 0 && first !== existing.primaryFamily
}

/** Fails to compile if the schema disagrees with Kubernetes' type of a Service. */
export type Misfits = [Fits<MisfitsOf<typeof service, V1Service>>]
