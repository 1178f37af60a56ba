/** `clarion plan` compares an installation with the manifest. The command line carries the parts that it compares. */
import { join } from 'node:path'
import { parseAllDocuments } from 'yaml'
import { ROOT } from '../tools.ts'
import { renderManifest } from './manifests.ts'

export const BASE_OBJECTS = join(ROOT, 'packages/cli/src/commands/plan/migration/installed/base.generated.ts')

/** The plan needs only the names and labels of other kinds. */
const COMPARED_KINDS = [
  'Deployment',
  'DaemonSet',
  'ConfigMap',
  'RoleBinding',
  'ClusterRoleBinding',
  'ValidatingWebhookConfiguration',
]

export function renderBaseObjects(): string {
  const objects = parseAllDocuments(renderManifest()).map((document) => {
    const { apiVersion, kind, metadata, ...content } = document.toJS()
    const { name, namespace, labels } = metadata
    return { apiVersion, kind, metadata: { name, namespace, labels }, ...(COMPARED_KINDS.includes(kind) ? content : {}) }
  })
  return `// Made from kustomize/base by \`npm run generate\`; edit there.
// biome-ignore format: each object takes one line
export const BASE_OBJECTS: readonly unknown[] = [
${objects.map((one) => `  ${JSON.stringify(one)},\n`).join('')}]
`
}
