import { stringify } from 'yaml'
import type { PlainObject } from '../plain.ts'
import { type Column, type ConversionWebhook, DEFINITIONS, type Definition, type Version } from './definitions.ts'
import { structuralSchema } from './structural.ts'

/** The CustomResourceDefinition of a kind, as it is applied. */
export function crdObject({ group, kind, plural, scope, hasStatusSubresource, versions, conversion }: Definition): PlainObject {
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.${group}` },
    spec: {
      group,
      names: { kind, listKind: `${kind}List`, plural, singular: kind.toLowerCase() },
      scope,
      versions: versions.map((version) => versionObject(version, hasStatusSubresource)),
      ...(conversion === undefined ? {} : { conversion: conversionObject(conversion) }),
    },
  }
}

/** Builds `spec.conversion` without a caBundle. The controller writes that, and applying the CRD again must not overwrite it. */
function conversionObject({ namespace, service, path }: ConversionWebhook): PlainObject {
  const clientConfig = { service: { namespace, name: service, path } }
  return { strategy: 'Webhook', webhook: { clientConfig, conversionReviewVersions: ['v1', 'v1beta1'] } }
}

function versionObject({ name, schema, columns, stored, deprecated }: Version, hasStatusSubresource: boolean): PlainObject {
  return {
    name,
    served: true,
    storage: stored,
    ...(deprecated === undefined ? {} : { deprecated: true, deprecationWarning: deprecated }),
    ...(hasStatusSubresource ? { subresources: { status: {} } } : {}),
    ...(columns.length === 0 ? {} : { additionalPrinterColumns: columns.map(columnObject) }),
    schema: { openAPIV3Schema: structuralSchema(schema) },
  }
}

function columnObject({ name, type, jsonPath, priority }: Column): PlainObject {
  return { name, type, jsonPath, ...(priority === undefined ? {} : { priority }) }
}

const HEADER = '# Generated from packages/kinds/src by `npm run generate`; edit there.\n'

/** Returns the YAML of each CRD, by file name. */
export function crdFiles(): ReadonlyMap<string, string> {
  return new Map(
    DEFINITIONS.map((definition) => [
      `${definition.plural}.${definition.group}.yaml`,
      HEADER + stringify(crdObject(definition), { lineWidth: 120, aliasDuplicateObjects: false }),
    ]),
  )
}
