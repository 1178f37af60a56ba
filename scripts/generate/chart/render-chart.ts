/** The part of the chart that is made from kustomize/base and the CRDs, so that it follows them; the rest is written by hand. */
import { join } from 'node:path'
import { parseAllDocuments, stringify } from 'yaml'
import { at, isPlainObject, type PlainObject, textAt } from '../../../packages/kinds/src/plain.ts'
import { ROOT } from '../../tools.ts'
import { renderManifest } from '../manifests.ts'
import { alertsTemplate } from './alerts.ts'
import { defaultsTemplate } from './defaults.ts'
import { renamed, withMetadata } from './names.ts'
import { KINDS_OF_VALUES, storedVersion, valuesSchema } from './values-schema.ts'

export const CHART = join(ROOT, 'charts', 'clarion')

/** As helm reads it, for which `yes` is true. */
const YAML = { version: '1.1', lineWidth: 0 } as const
const HEADER = '{{- /* Made from kustomize/base by `npm run generate`; edit there. */ -}}\n'
const FROM_VALUES = '{{- /* Made from values.yaml by `npm run generate`; edit there. */ -}}\n'
const CRD = 'CustomResourceDefinition'
const WEBHOOK_KINDS = ['Service', 'ValidatingWebhookConfiguration', 'Secret']
/** The installer creates the namespace; the others have templates of their own, which chart-render.test.ts compares with the base. */
const BY_HAND = ['Namespace', 'ServiceAccount', 'Deployment', 'DaemonSet']
const LINKS = 'metallb-excludel2'

/** Files of the chart by their path in it. */
export function chartFiles(): ReadonlyMap<string, string> {
  const objects = parseAllDocuments(renderManifest()).map((document) => {
    const object: unknown = document.toJS()
    if (!isPlainObject(object)) throw new Error('kustomize/base holds something that is no object')
    return object
  })
  const crds = objects.filter(({ kind }) => kind === CRD)
  const roles = objects.filter(
    ({ apiVersion, kind }) => String(apiVersion).startsWith('rbac.') || String(kind).includes('AdmissionPolicy'),
  )
  const webhooks = objects.filter(({ kind }) => WEBHOOK_KINDS.includes(String(kind)))
  const links = objects.filter((one) => textAt(one, 'metadata', 'name') === LINKS)
  const homeless = objects.filter(
    (one) => ![crds, roles, webhooks, links].some((those) => those.includes(one)) && !BY_HAND.includes(String(one.kind)),
  )
  if (homeless.length > 0) throw new Error(`where in the chart does ${homeless.map(({ kind }) => kind)} belong?`)
  const schema = valuesSchema(crds)
  return new Map([
    ['templates/crds.yaml', templateFile(crds.map(kept), conditionOfCrd)],
    ['templates/rbac.yaml', templateFile(roles.map(labelled), conditionOfRole)],
    ['templates/webhooks.yaml', templateFile(webhooks.map(labelled), () => 'include "clarion.webhooks" .')],
    ['templates/_base.tpl', HEADER + links.map(listOfLinks).join('') + kindsOf(crds)],
    ['templates/_alerts.tpl', `${HEADER}{{- define "clarion.alerts" -}}\n${alertsTemplate()}{{- end }}\n`],
    ['templates/_defaults.tpl', FROM_VALUES + defaultsTemplate(join(CHART, 'values.yaml'), schema)],
    ['values.schema.json', `${JSON.stringify(schema, undefined, 2)}\n`],
  ])
}

/** One file of templates. Objects with the same condition share one `if`. */
function templateFile(objects: readonly PlainObject[], conditionOf: (object: PlainObject) => string): string {
  const blocks = [...Map.groupBy(objects, conditionOf)].map(
    ([condition, those]) =>
      `{{- if ${condition} }}\n${those.map((one) => `---\n${whereAnswered(template(one))}${narrowToPasswords(one)}`).join('')}{{- end }}\n`,
  )
  return `${HEADER}{{- include "clarion.complete" . }}\n${blocks.join('')}`
}

const conditionOfCrd = (crd: PlainObject): string =>
  textAt(crd, 'spec', 'group') === 'clarion.dev' ? 'or .Values.crds.enabled .Values.crds.clarion' : '.Values.crds.enabled'

/** Roles and bindings that only some releases need, by their names in the base. */
const ROLE_NEEDS: Readonly<Record<string, string>> = {
  'metallb-system:speaker': '.Values.speaker.enabled',
  'pod-lister': '.Values.speaker.enabled',
  'clarion-ask-speakers': '.Values.speaker.enabled',
  'clarion-bgp': '.Values.speaker.enabled (not .Values.bgp.ignore)',
  // A rule with an empty list of names would permit every Secret.
  'clarion-bgp-passwords': '.Values.speaker.enabled (not .Values.bgp.ignore) (ne (include "clarion.passwordSecrets" .) "[]")',
}

function conditionOfRole(role: PlainObject): string {
  const needs = ROLE_NEEDS[textAt(role, 'metadata', 'name') ?? '']
  return needs === undefined ? '.Values.rbac.create' : `and .Values.rbac.create ${needs}`
}

/** These lines continue the only rule of the Role for BGP passwords. */
const narrowToPasswords = (object: PlainObject): string =>
  object.kind === 'Role' && textAt(object, 'metadata', 'name') === 'clarion-bgp-passwords'
    ? '    {{- with include "clarion.passwordSecrets" . }}\n    resourceNames: {{ . }}\n    {{- end }}\n'
    : ''

/** Uninstalling a release deletes no pool. */
const kept = (crd: PlainObject): PlainObject => withMetadata(crd, { annotations: { 'helm.sh/resource-policy': 'keep' } })

/** Without a webhook there is no conversion. */
const whereAnswered = (crd: string): string =>
  crd.replace(/^ {2}conversion:\n(?: {4}.*\n)+/m, (block) => `{{- if include "clarion.webhooks" . }}\n${block}{{- end }}\n`)

const LABELS = 'clarion.labels'

/** Its labels become those of the release; other labels that neither MetalLB nor we use as selectors stay. */
function labelled(object: PlainObject): PlainObject {
  const { app: _, component, 'app.kubernetes.io/name': __, ...rest } = labelsOf(object)
  return withMetadata(object, { labels: { [LABELS]: component ?? '', ...without(rest, 'app.kubernetes.io/component') } })
}

const labelsOf = (object: PlainObject): Readonly<Record<string, string>> => {
  const labels = at(object, 'metadata', 'labels')
  return isPlainObject(labels) ? Object.fromEntries(Object.entries(labels).map(([key, value]) => [key, String(value)])) : {}
}

const without = <T>(record: Readonly<Record<string, T>>, key: string): Readonly<Record<string, T>> =>
  Object.fromEntries(Object.entries(record).filter(([name]) => name !== key))

function template(object: PlainObject): string {
  const text = stringify(selecting(renamed(object)), YAML)
  return text
    .replaceAll(/\{\{(?! (include|\.Release))/g, '{{ "{{" }}')
    .replaceAll(/^( *)clarion\.labels: "?([a-z]*)"?$/gm, (_, indent: string, component: string) =>
      [`{{- include "${LABELS}" (list . "${component}") | nindent ${indent.length} }}`].join(''),
    )
    .replaceAll(/^( *)clarion\.selector: ([a-z]+)$/gm, (_, indent: string, component: string) =>
      [`{{- include "clarion.selector" (list . "${component}") | nindent ${indent.length} }}`].join(''),
    )
}

/** A Service selects the pods of this release; the values decide whether a webhook refuses while no pod answers. */
function selecting(object: PlainObject): PlainObject {
  const component = textAt(object, 'spec', 'selector', 'component')
  if (object.kind === 'Service' && component !== undefined && isPlainObject(object.spec)) {
    return { ...object, spec: { ...object.spec, selector: { 'clarion.selector': component } } }
  }
  if (!Array.isArray(object.webhooks)) return object
  const webhooks = object.webhooks.map((one) =>
    at(one, 'failurePolicy') === 'Ignore' ? one : { ...one, failurePolicy: '{{ include "clarion.failurePolicy" . }}' },
  )
  return { ...object, webhooks }
}

const listOfLinks = (object: PlainObject): string =>
  `{{- define "clarion.base.excludel2" -}}\n${textAt(object, 'data', 'excludel2.yaml')}{{- end }}\n`

/** Kinds of configuration, by the value that has their objects. */
function kindsOf(crds: readonly PlainObject[]): string {
  const kinds = Object.entries(KINDS_OF_VALUES).map(([key, kind]) => {
    const crd = crds.find((one) => textAt(one, 'spec', 'names', 'kind') === kind)
    const apiVersion = `${textAt(crd, 'spec', 'group')}/${textAt(storedVersion(crd), 'name')}`
    return [key, { apiVersion, kind, namespaced: textAt(crd, 'spec', 'scope') === 'Namespaced' }]
  })
  return `{{- define "clarion.kinds" -}}\n${stringify(Object.fromEntries(kinds), YAML)}{{- end }}\n`
}
