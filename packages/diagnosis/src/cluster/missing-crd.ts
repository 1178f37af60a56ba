import type { WatchedKind } from '@clarion/kinds'
import type { InstalledProgram } from './installation.ts'

/** MetalLB has these CRDs since 0.13. Earlier versions read a ConfigMap. */
const KINDS_OF_METALLB: readonly WatchedKind[] = ['IPAddressPool', 'L2Advertisement']

/**
 * Returns the fix for a missing CRD. It depends on what runs: Clarion's manifest brings the CRDs, but also replaces MetalLB's
 * pods.
 */
export function adviseOnMissingCrd(kind: WatchedKind, programs: readonly Pick<InstalledProgram, 'isClarion'>[] = []): string {
  if (programs.length === 0)
    return 'if MetalLB runs here, follow docs/from-metallb.md; otherwise install Clarion with its CRDs (docs/install.md)'
  if (programs.every(({ isClarion }) => isClarion))
    return 'restore the CRDs with the manifest, kustomization or chart that installed Clarion'
  if (programs.some(({ isClarion }) => isClarion))
    return 'pods of both MetalLB and Clarion run here, so finish the migration or the way back first (docs/from-metallb.md)'
  if (KINDS_OF_METALLB.includes(kind))
    return "MetalLB runs here, and Clarion's manifest would replace it and find no pool; if its pools are in a ConfigMap, begin with `clarion convert` (docs/reference/other-load-balancers.md#migrate-from-another-load-balancer)"
  return 'MetalLB runs here instead of Clarion; if you want to migrate, `clarion plan` prints the steps'
}
