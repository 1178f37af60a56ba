/** Decodes the Secret in which Helm stores a release. Only that shows whether MetalLB is a subchart, and which values it gets. */
import { gunzipSync } from 'node:zlib'
import { at, isPlainObject, mergePatch, type PlainObject, textAt } from '@clarion/kinds'
import { parseDocument } from 'yaml'
import * as z from 'zod'
import { type AnyObject, nameOf } from '../installed/objects.ts'

export interface HelmRelease {
  readonly revision: number
  readonly chart: { readonly name: string; readonly version: string }
  /**
   * The path of subchart names from the release's chart to MetalLB, and so the prefix of its values. It is empty without a
   * parent.
   */
  readonly dependency: readonly string[]
  /** The values that Clarion's chart would get. The defaults of the chart that it replaces are not among them. */
  readonly values: unknown
  /** The objects that a parent chart or its other dependencies render, as Kind/name. */
  readonly ofParent: ReadonlySet<string>
}

const MAX_UNZIPPED_BYTES = 64 * 2 ** 20

const values = z.custom<PlainObject>(isPlainObject).nullish()
const chartMetadata = z.object({
  name: z.string(),
  version: z.string(),
  dependencies: z.array(z.object({ name: z.string() })).nullish(),
})
const record = z.object({
  version: z.int(),
  chart: z.object({ metadata: chartMetadata, values }),
  config: values,
  manifest: z.string(),
})

/**
 * Returns undefined unless the Secret has a readable release with this workload. Errors are dropped, as they may quote a
 * password.
 */
export function viewHelmRelease(secret: unknown, workload: AnyObject): HelmRelease | undefined {
  try {
    // The data is base64-encoded twice: by Helm, and by the Secret.
    const gzipped = Buffer.from(atob(textAt(secret, 'data', 'release') ?? ''), 'base64')
    const text = gunzipSync(gzipped, { maxOutputLength: MAX_UNZIPPED_BYTES }).toString()
    return viewRecord(record.parse(JSON.parse(text)), workload)
  } catch {
    return undefined
  }
}

function viewRecord({ version, chart, config, manifest }: z.output<typeof record>, workload: AnyObject): HelmRelease | undefined {
  const rendered = manifest.split(/^---$/m).map(viewDocument)
  // Without Helm's comments, only the workload's label can show that MetalLB is the top chart, whose path is empty.
  const dependency =
    rendered.find(({ name }) => name === nameOf(workload))?.charts ?? (isRenderedBy(chart.metadata, workload) ? [] : undefined)
  if (dependency === undefined) return undefined
  const ofParent = rendered.filter(({ charts }) => charts !== undefined && dependency.some((key, i) => charts[i] !== key))
  // A parent chart stays, so its default values still apply. Those of MetalLB's own chart go away with that chart.
  const defaults = dependency.length > 0 ? chart.values : undefined
  return {
    revision: version,
    chart: chart.metadata,
    dependency,
    values: at(mergePatch(defaults ?? {}, config ?? {}), ...dependency),
    ofParent: new Set(ofParent.map(({ name }) => name)),
  }
}

/**
 * Whether the release's top chart has rendered the workload, judged by the label helm.sh/chart. The label proves nothing if the
 * chart has a dependency of its own name, because a parent often copies the name and version of its subchart.
 */
function isRenderedBy({ name, version, dependencies }: z.output<typeof chartMetadata>, { metadata }: AnyObject): boolean {
  const label = `${name}-${version.replace('+', '_')}`
  return metadata.labels['helm.sh/chart'] === label && !dependencies?.some((dependency) => dependency.name === name)
}

/**
 * Returns an object's Kind/name, and the path of subcharts that rendered it. That comes from Helm's comment
 * `# Source: parent/charts/metallb/templates/speaker.yaml`, and is undefined if a post-renderer has removed the comment.
 */
function viewDocument(text: string): { readonly name: string; readonly charts: readonly string[] | undefined } {
  const document = parseDocument(text)
  const folder = /^# Source: (\S+?)\/templates\//m.exec(text)?.[1]
  return { name: `${document.get('kind')}/${document.getIn(['metadata', 'name'])}`, charts: folder?.split('/charts/').slice(1) }
}
