/**
 * Checks that Clarion's image runs on the nodes. MetalLB supports more CPU architectures, and a self-built image may have only
 * one.
 */
import type { ClusterConnection } from '@clarion/diagnosis'
import { someOf } from './render.ts'
import type { PlanReport } from './report.ts'

const SUPPORTED_ARCHITECTURES: readonly string[] = ['amd64', 'arm64']

export function checkArchitectures({
  facts,
  installation,
}: Pick<ClusterConnection, 'facts' | 'installation'>): Pick<PlanReport, 'warnings' | 'unchecked'> {
  const programs = installation?.programs ?? []
  const byArchitecture = Map.groupBy(facts.nodes.values(), ({ labels }) => labels.get('kubernetes.io/arch'))
  const warnings: string[] = []
  const unchecked: string[] = []
  for (const [architecture, nodes] of byArchitecture) {
    if (architecture === undefined || SUPPORTED_ARCHITECTURES.includes(architecture)) continue
    const names = nodes.map(({ name }) => name)
    const noImage = `Clarion has no image for the nodes with the architecture ${architecture} (${someOf(names)})`
    // If no pod of the installation runs on these nodes, this is only a note. A warning would fail --strict for ever.
    const areAvoided = programs.length > 0 && !programs.some(({ node }) => names.includes(node))
    if (areAvoided) unchecked.push(`whether the pods stay on other nodes: ${noImage}`)
    else warnings.push(`${noImage}: keep the controller and the speakers off them, with a node affinity on kubernetes.io/arch`)
  }
  const isMixed = SUPPORTED_ARCHITECTURES.every((architecture) => byArchitecture.has(architecture))
  if (isMixed)
    unchecked.push(
      `whether the image fits both architectures of your nodes; if you build it, run npm run release with --arch ${SUPPORTED_ARCHITECTURES.join()}`,
    )
  return { warnings, unchecked }
}
