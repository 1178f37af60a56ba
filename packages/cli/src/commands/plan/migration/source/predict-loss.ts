/** Predicts the effect that the deletion of objects has on Services. */
import type { ConfigObjects } from '@clarion/core'
import type { Reason } from '@clarion/diagnosis'
import type { PlanReport } from '../../report.ts'
import type { AnyObject } from '../installed/objects.ts'

const DELETED: Reason = {
  why: 'ObjectsDeleted',
  message: 'the migration would delete configuration that the Service needs',
  remedy: 'protect these objects first, as described below',
}

/** The namespace takes all objects with it. */
export function removeLost({ pools, l2Advertisements, bgp }: ConfigObjects, lost: readonly AnyObject[]): ConfigObjects {
  const remove = <T extends { readonly name: string }>(kind: string, objects: readonly T[]) =>
    objects.filter(
      ({ name }) => !lost.some((one) => one.kind === 'Namespace' || (one.kind === kind && one.metadata.name === name)),
    )
  return {
    pools: remove('IPAddressPool', pools),
    l2Advertisements: remove('L2Advertisement', l2Advertisements),
    bgp: bgp && { ...bgp, advertisements: remove('BGPAdvertisement', bgp.advertisements), peers: remove('BGPPeer', bgp.peers) },
  }
}

/** Adds the Services that only the loss would harm. Their usual fixes, such as confirming a release of IPs, would be wrong here. */
export function countLoss(safe: PlanReport, lossy: PlanReport): PlanReport {
  if (!safe.judged) return safe
  const harmedAnyway = new Set(safe.changes.flatMap(({ service, problem }) => (problem === null ? [] : service)))
  const harmed = lossy.changes.filter(({ service, problem }) => problem !== null && !harmedAnyway.has(service))
  const names = new Set(harmed.map(({ service }) => service))
  const changes = [
    ...harmed.map((one) => ({ ...one, no: DELETED })),
    ...safe.changes.filter(({ service }) => !names.has(service)),
  ]
  return { ...safe, changes, unchanged: safe.unchanged + safe.changes.length - changes.length }
}
