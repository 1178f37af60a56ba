/** The generators of files in the repository. Later ones read the output of earlier ones. */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { crdFiles } from '../../packages/kinds/src/crd/crd-object.ts'
import { ROOT } from '../tools.ts'
import { BASE_OBJECTS, renderBaseObjects } from './base-objects.ts'
import { CHART, chartFiles } from './chart/render-chart.ts'
import { PICTURE, renderDashboard } from './dashboard/render-dashboard.ts'
import { renderManifests } from './manifests.ts'
import { OUTAGES, renderOutages } from './outages.ts'
import { REFERENCE, renderReference } from './reference/render-reference.ts'

interface Generator {
  readonly about: string
  /** Texts by path from the root. */
  readonly files: () => ReadonlyMap<string, string>
  /** No other files lie there. */
  readonly folder?: string
}

const CRDS = 'packages/kinds/crds'

export const GENERATORS: ReadonlyMap<string, Generator> = new Map<string, Generator>([
  ['crds', { about: `${CRDS}, from packages/kinds/src`, files: () => within(join(ROOT, CRDS), crdFiles()), folder: CRDS }],
  [
    'manifests',
    {
      about: 'manifests and the base of clarion plan, from kustomize and the CRDs',
      files: () => within('', new Map([...renderManifests(), [BASE_OBJECTS, renderBaseObjects()]])),
    },
  ],
  ['chart', { about: 'parts of charts/clarion, from kustomize/base', files: () => within(CHART, chartFiles()) }],
  [
    'reference',
    {
      about: 'parts of docs/reference, from the code and scripts/generate/reference',
      files: () => within(REFERENCE, renderReference()),
    },
  ],
  [
    'dashboard',
    { about: 'docs/dashboard.svg, from dashboards', files: () => within('', new Map([[PICTURE, renderDashboard()]])) },
  ],
  ['outages', { about: 'docs/outages.svg, from bench/results', files: () => within('', new Map([[OUTAGES, renderOutages()]])) }],
])

const within = (folder: string, files: ReadonlyMap<string, string>): ReadonlyMap<string, string> =>
  new Map([...files].map(([name, text]) => [relative(ROOT, join(folder, name)), text]))

export interface Stale {
  readonly path: string
  /** Undefined: no generator writes it. */
  readonly text: string | undefined
}

/** Files that are missing, outdated, or foreign. */
export function staleFiles({ files, folder }: Generator): readonly Stale[] {
  const fresh = files()
  const there = folder === undefined ? [] : readdirSync(join(ROOT, folder)).map((name) => join(folder, name))
  return [
    ...[...fresh].flatMap(([path, text]) => (textOf(path) === text ? [] : [{ path, text }])),
    ...there.flatMap((path) => (fresh.has(path) ? [] : [{ path, text: undefined }])),
  ]
}

function textOf(path: string): string | undefined {
  const full = join(ROOT, path)
  return existsSync(full) ? readFileSync(full, 'utf8') : undefined
}

export function writeGenerated({ path, text }: Stale): void {
  const full = join(ROOT, path)
  if (text === undefined) {
    rmSync(full)
    return
  }
  mkdirSync(dirname(full), { recursive: true })
  writeFileSync(full, text)
}
