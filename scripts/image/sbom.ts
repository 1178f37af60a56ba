/**
 * The bill of materials of an image, in CycloneDX 1.6 (ECMA-424): Node, the npm packages in the bundles, the distribution's libraries.
 * Without the time and the serial number that the format allows, so that the same parts make the same image.
 */
import type { BundledPackage } from '../bundled-packages.ts'
import type { Architecture } from './architecture.ts'
import type { DebianPackage, Distribution, Library } from './libraries.ts'

export interface SbomOf {
  readonly version: string
  readonly architecture: Architecture
  /** `24.24.0` */
  readonly node: string
  readonly packages: readonly BundledPackage[]
  readonly libraries: readonly Library[]
  readonly distribution: Distribution
}

export function sbom({ version, architecture, node, packages, libraries, distribution }: SbomOf): object {
  const debian = new Map(libraries.flatMap(({ debian: one }) => (one === undefined ? [] : [[one.name, one] as const])))
  return {
    bomFormat: 'CycloneDX',
    specVersion: '1.6',
    version: 1,
    metadata: { component: { 'bom-ref': 'clarion', type: 'container', name: 'clarion', version, ...licensed('Apache-2.0') } },
    components: [
      // Scanners match Node only by its CPE, and a library only together with its distribution.
      { ...component('application', 'node', node, `pkg:generic/node@${node}`, 'MIT'), cpe: nodeCpe(node) },
      { 'bom-ref': 'distribution', type: 'operating-system', name: distribution.id, version: distribution.version },
      ...packages.map((one) => component('library', one.name, one.version, npmUrl(one), one.license)),
      ...Array.from(debian.values(), (one) => debianComponent(one, architecture, distribution)),
    ],
  }
}

const nodeCpe = (version: string): string => `cpe:2.3:a:nodejs:node.js:${version}:*:*:*:*:*:*:*`

/** Grype reads the source package from the URL, and Trivy from its own properties. */
function debianComponent({ name, version, source }: DebianPackage, { name: arch }: Architecture, of: Distribution): object {
  const distro = of.version === undefined ? of.id : `${of.id}-${of.version}`
  const qualifiers = new URLSearchParams({ arch, distro, upstream: `${source.name}@${source.version}` })
  const purl = `pkg:deb/${of.id}/${encodeURIComponent(name)}@${encodeURIComponent(version)}?${qualifiers}`
  const properties = [
    { name: 'aquasecurity:trivy:SrcName', value: source.name },
    { name: 'aquasecurity:trivy:SrcVersion', value: source.version },
  ]
  return { ...component('library', name, version, purl, undefined), properties }
}

/** A scope's `@` is escaped, its slash is not (package-url, npm). */
const npmUrl = ({ name, version }: BundledPackage): string => `pkg:npm/${name.replace('@', '%40')}@${version}`

const component = (type: string, name: string, version: string, purl: string, license: string | undefined) => ({
  'bom-ref': purl,
  type,
  name,
  version,
  purl,
  ...licensed(license),
})

const licensed = (license: string | undefined) =>
  license === undefined || license === 'NOASSERTION' ? {} : { licenses: [{ expression: license }] }
