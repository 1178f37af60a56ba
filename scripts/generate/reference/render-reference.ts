/**
 * Writes the pages of docs/reference that have tables from the code. Their prose is in pages/, where each line `{{name}}` stands for
 * such a table. The other pages of that folder are written by hand.
 */
import { readdirSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { CONTROLLER_FLAGS as CONTROLLER } from '../../../packages/controller/src/flags.ts'
import { controllerMetrics } from '../../../packages/controller/src/metrics.ts'
import { COMMON_FLAGS } from '../../../packages/program/src/process/common-flags.ts'
import type { Flag } from '../../../packages/program/src/process/flags.ts'
import { SPEAKER_FLAGS as SPEAKER } from '../../../packages/speaker/src/flags.ts'
import { speakerMetrics } from '../../../packages/speaker/src/main/metrics.ts'
import { ROOT } from '../../tools.ts'
import { annotationTables } from './annotations.ts'
import { faultTable } from './faults.ts'
import { fieldTables } from './fields.ts'
import { reasonTables } from './reasons.ts'
import { code, type Row, sentence, table } from './table.ts'
import { valueTables } from './values-table.ts'

export const REFERENCE = join(ROOT, 'docs', 'reference')
const TEMPLATES = join(import.meta.dirname, 'pages')
/** Links in the tables' sources start at docs/, as citations in all other code do. */
const LINK_FROM_DOCS = /\]\((?=[\w/-]+\.md)/g

type Flags = Readonly<Record<string, Flag<unknown>>>
type Tables = Readonly<Record<string, string>>

/** The pages by their file names. */
export function renderReference(): ReadonlyMap<string, string> {
  const tables: Tables = {
    ...annotationTables(),
    ...reasonTables(),
    ...fieldTables(),
    ...flagTables(),
    ...metricTables(),
    faults: faultTable(),
    values: valueTables(readFileSync(join(ROOT, 'charts', 'clarion', 'values.yaml'), 'utf8')),
  }
  return new Map(readdirSync(TEMPLATES).map((template) => [basename(template, '.tpl'), renderPage(template, tables)]))
}

function renderPage(template: string, tables: Tables): string {
  const notice = `<!-- \`npm run generate\` writes this page from the code and from scripts/generate/reference/pages/${template}. -->`
  const page = readFileSync(join(TEMPLATES, template), 'utf8').replace(/^\{\{(.+)\}\}$/gm, (_, name: string) => {
    const text = tables[name]
    if (text === undefined) throw new Error(`the reference has no table "${name}"`)
    return text.replaceAll(LINK_FROM_DOCS, '](../')
  })
  return `${notice}\n\n${page}`
}

function flagTables(): Tables {
  const own = (flags: Flags): Flags => Object.fromEntries(Object.entries(flags).filter(([name]) => !(name in COMMON_FLAGS)))
  const all: Flags = { ...COMMON_FLAGS, ...CONTROLLER, ...SPEAKER }
  const ignored = Object.entries(all).flatMap(([name, { env, onlyEnv, noEffect }]) =>
    noEffect === undefined ? [] : [[onlyEnv ? '' : code(`--${name}`), code(env ?? ''), noEffect]],
  )
  return {
    'common flags': flagTable(COMMON_FLAGS),
    'controller flags': flagTable(own(CONTROLLER)),
    'speaker flags': flagTable(own(SPEAKER)),
    'ignored flags': table(['flag', 'variable', 'reason'], ignored),
  }
}

const flagTable = (flags: Flags): string =>
  table(
    ['flag', 'variable', 'default', 'meaning'],
    Object.entries(flags)
      .filter(([, { noEffect }]) => noEffect === undefined)
      .map(([name, flag]) => [code(`--${name}`), code(flag.env ?? ''), showDefault(flag.default), flag.about]),
  )

function showDefault(value: unknown): string {
  if (value === undefined || value === '' || (Array.isArray(value) && value.length === 0)) return ''
  if (typeof value === 'object' && value !== null && 'at' in value) return code(String(value.at))
  return code(String(value))
}

function metricTables(): Tables {
  const [controller = [], speaker = []] = [controllerMetrics(''), speakerMetrics('', '')].map(({ registry }) =>
    registry
      .getMetricsAsArray()
      .filter(({ name }) => /^(metallb|clarion)_/.test(name))
      .map((metric): Row => {
        const labels: readonly string[] = Reflect.get(metric, 'labelNames')
        return [code(metric.name), labels.map(code).join(', '), sentence(metric.help)]
      }),
  )
  const isCommon = ([name]: Row): boolean => [controller, speaker].every((rows) => rows.some(([other]) => other === name))
  const tableOf = (rows: readonly Row[]): string => table(['metric', 'labels', 'meaning'], rows)
  return {
    'common metrics': tableOf(controller.filter(isCommon)),
    'controller metrics': tableOf(controller.filter((row) => !isCommon(row))),
    'speaker metrics': tableOf(speaker.filter((row) => !isCommon(row))),
  }
}
