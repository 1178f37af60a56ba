/** Every value of the chart with its default, and the comment above it in values.yaml. */
import { isMap, isScalar, type Pair, parseDocument, type YAMLMap } from 'yaml'
import { alertRules, valueKeyOf } from '../chart/alerts.ts'
import { code, table } from './table.ts'

export interface ValueRow {
  readonly path: string
  /** As JSON. */
  readonly default: string
  readonly about: string
}

/** Each of the four probes has these fields, so values.yaml does not repeat their comments. */
const PROBE_FIELDS: Readonly<Record<string, string>> = {
  port: 'The port of the probe. Both probes of a program must use the same one.',
  failureThreshold: 'The number of failures in a row after which the probe counts as failed.',
  initialDelaySeconds: 'The seconds before the first probe.',
  periodSeconds: 'The seconds between two probes.',
  successThreshold: 'The number of successes in a row after which the probe counts as passed again.',
  timeoutSeconds: 'The seconds after which one probe fails.',
}

const SECTIONS = ['controller', 'speaker', 'prometheus']

/** One table for the general values, and one for each of the large sections. */
export function valueTables(text: string): string {
  const sectionOf = ({ path }: ValueRow): string | undefined => SECTIONS.find((section) => path.startsWith(`${section}.`))
  const sections = Map.groupBy(valueRows(text), sectionOf)
  return [undefined, ...SECTIONS]
    .map((section) => {
      const rows = (sections.get(section) ?? []).map(({ path, default: value, about }) => [
        code(path),
        code(value),
        about || describeRepeated(path),
      ])
      const heading = section === undefined ? 'General values' : `Values under ${section}`
      return `## ${heading}\n\n${table(['value', 'default', 'meaning'], rows)}`
    })
    .join('\n\n')
}

/** Describes a field of a probe or of an alert. Every other value needs a comment. */
function describeRepeated(path: string): string {
  const ofProbe = PROBE_FIELDS[/Probe\.(\w+)$/.exec(path)?.[1] ?? '']
  if (ofProbe !== undefined) return ofProbe
  const [, key, field] = /prometheusRule\.(\w+)\.(enabled|labels\.severity)$/.exec(path) ?? []
  const alert = alertRules()
    .map((rule) => String(rule.alert))
    .find((name) => valueKeyOf(name) === key)
    ?.replace(/\d+Percent$/, '')
  if (alert === undefined) throw new Error(`write a comment above ${path} in values.yaml`)
  const link = `[${alert}](monitoring.md#${alert.toLowerCase()})`
  return field === 'enabled' ? `Include the alert ${link}.` : `The severity of ${alert}.`
}

export function valueRows(text: string): readonly ValueRow[] {
  const { contents } = parseDocument(text)
  return isMap(contents) ? rowsOf(text, contents, '') : []
}

function rowsOf(text: string, map: YAMLMap, below: string): readonly ValueRow[] {
  return map.items.flatMap((pair) => {
    const path = `${below}${String(isScalar(pair.key) ? pair.key.value : pair.key)}`
    const about = commentAbove(text, pair)
    const { value } = pair
    if (isMap(value) && value.items.length > 0) {
      const rows = rowsOf(text, value, `${path}.`)
      return about === '' ? rows : [{ path, default: '', about }, ...rows]
    }
    return [{ path, default: JSON.stringify(toJs(value)), about }]
  })
}

/** The comment lines directly above a key. The parser would give them to the key before it if that one has no value. */
function commentAbove(text: string, { key }: Pair): string {
  const above = text
    .slice(0, isScalar(key) ? key.range?.[0] : 0)
    .split('\n')
    .slice(0, -1)
  const start = above.findLastIndex((line) => !/^ *# \S/.test(line)) + 1
  return above
    .slice(start)
    .map((line) => line.replace(/^ *# /, ''))
    .join(' ')
}

const toJs = (value: unknown): unknown =>
  typeof value === 'object' && value !== null && 'toJSON' in value && typeof value.toJSON === 'function' ? value.toJSON() : value
