import { forTerminal } from '@clarion/program/printable'
import { type CreateNodeOptions, Document, type DocumentOptions, type ToStringOptions, visit } from 'yaml'

/**
 * Serializes a value as YAML, and escapes what a terminal would obey. All output is escaped in the end, but YAML reads an escape only
 * between double quotes, so a backup would otherwise change such a text.
 */
export function writeYaml(value: unknown, options: DocumentOptions & CreateNodeOptions & ToStringOptions): string {
  const document = new Document(value, options)
  visit(document, {
    Scalar(_, scalar) {
      if (typeof scalar.value === 'string' && forTerminal(scalar.value, false) !== scalar.value) scalar.type = 'QUOTE_DOUBLE'
    },
  })
  return forTerminal(document.toString(options), false)
}
