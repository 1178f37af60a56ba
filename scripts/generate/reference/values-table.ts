/** Every value of the chart with its default, and the comment above it in values.yaml. */
import { isMap, isScalar, type Pair, parseDocument, type YAMLMap } from 'yaml'
import { alertRules, valueKeyOf } from '../chart/alerts.ts'
import { code, type Row, table } from './table.ts'

export interface ValueRow {
  readonly path: string
  /** As JSON. */
  readonly default: string
  readonly about: string
}

/** Every probe and every alert has these fields, so the page describes them once. Each other value needs a comment. */
const PROBE_FIELD = /Probe\.(port|\w+Threshold|\w+Seconds)$/
const ALERT_FIELD = /prometheusRule\.(\w+)\.(?:enabled|labels\.severity)$/

const SECTIONS = ['controller', 'speaker', 'prometheus']
const GENERAL = 'General values'
const SHARED = 'Values of both components'

/** One table for the general values, one for those that both components share, one for each of the large sections, and the keys of the alerts. */
export function valueTables(text: string): string {
  const values = valueRows(text)
  const ownRows = values.filter(({ path, about }) => about !== '' || !(PROBE_FIELD.test(path) || ALERT_FIELD.test(path)))
  const twins = [...Map.groupBy(ownRows, (row) => JSON.stringify([findArea(row), row.default, row.about])).values()]
  const sections = Map.groupBy(twins, findHeading)
  const tables = [GENERAL, SHARED, ...SECTIONS.map((section) => `Values under ${section}`)].map(
    (heading) => `## ${heading}\n\n${table(['value', 'default', 'meaning'], (sections.get(heading) ?? []).map(describeValue))}`,
  )
  return [...tables, describeAlerts(values)].join('\n\n')
}

const findSection = ({ path }: ValueRow): string | undefined => SECTIONS.find((name) => path.startsWith(`${name}.`))

/** The controller and the speaker count as one area, so that their common values stand once. */
const findArea = (row: ValueRow): string | undefined => findSection(row)?.replace('speaker', 'controller')

function findHeading(twins: readonly ValueRow[]): string {
  const [section, otherSection] = new Set(twins.map(findSection))
  if (otherSection !== undefined) return SHARED
  return section === undefined ? GENERAL : `Values under ${section}`
}

/** Values of one area share a row if they have the same default and meaning. */
function describeValue(twins: readonly ValueRow[]): Row {
  const [first] = twins
  if (!first?.about) throw new Error(`write a comment above ${first?.path} in values.yaml`)
  return [twins.map(({ path }) => code(path)).join(', '), code(first.default), first.about]
}

function describeAlerts(values: readonly ValueRow[]): string {
  const keys = new Set(values.flatMap(({ path }) => ALERT_FIELD.exec(path)?.[1] ?? []))
  return [
    'Turn an alert off with `prometheus.prometheusRule.KEY.enabled: false`, and set its severity with `KEY.labels.severity`, or in its `thresholds`.',
    `The keys are ${[...keys].map(linkAlert).join(', ')}.`,
  ].join('\n')
}

function linkAlert(key: string): string {
  const alert = alertRules()
    .map((rule) => String(rule.alert))
    .find((name) => valueKeyOf(name) === key)
  if (alert === undefined) throw new Error(`no alert has the key ${key} of values.yaml`)
  return `[${code(key)}](monitoring.md#${alert.replace(/\d+Percent$/, '').toLowerCase()})`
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
