/** The manifests: the files that a kustomization names, one after another, with their comments. */
import { readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'yaml'
import { ROOT } from '../tools.ts'
import { applyPatch, type Patch } from './patches.ts'

const MANIFEST_FILE = join(ROOT, 'manifests', 'clarion.yaml')
/** These overlays have a manifest too, for those who install without kustomize. */
const OVERLAYS = ['marking', 'monitors', 'prometheus']

const header = (overlay: string) =>
  overlay === 'monitors'
    ? '# An addition to Clarion for the Prometheus operator. Made from kustomize/monitors by `npm run generate`; edit there.\n'
    : `# Clarion, to be applied as it is. Made from kustomize/${overlay} and packages/kinds/crds by \`npm run generate\`; edit there.\n`

const render = (overlay: string): string => header(overlay) + textsOf(join(ROOT, 'kustomize', overlay), []).join('---\n')

export const renderManifest = (): string => render('base')

/** By their files. */
export const renderManifests = (): ReadonlyMap<string, string> =>
  new Map([
    [MANIFEST_FILE, renderManifest()],
    ...OVERLAYS.map((overlay) => [join(ROOT, 'manifests', `clarion-${overlay}.yaml`), render(overlay)] as const),
  ])

/** The output of `kubectl kustomize`, for kustomizations that only name files, folders and patches. A component also patches the texts `before` it. */
function textsOf(folder: string, before: readonly string[]): readonly string[] {
  const {
    apiVersion: _,
    kind: __,
    resources = [],
    components = [],
    patches = [],
    configurations: ___, // for overlays that change names
    ...transformers
  } = parse(readFileSync(join(folder, 'kustomization.yaml'), 'utf8'))
  const unknown = Object.keys(transformers)
  if (unknown.length > 0)
    throw new Error(`${folder}/kustomization.yaml: only resources, components and patches are understood here, not ${unknown}`)
  const readResource = (name: string) => {
    const path = join(folder, name)
    return statSync(path).isDirectory() ? textsOf(path, []) : [readFileSync(path, 'utf8')]
  }
  let texts: readonly string[] = [...before, ...resources.flatMap(readResource)]
  for (const name of components) texts = textsOf(join(folder, name), texts)
  for (const patch of patches as readonly Patch[]) texts = texts.map((text) => applyPatch(text, patch, folder))
  return texts
}
