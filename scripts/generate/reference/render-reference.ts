/** docs/reference.md: flags, variables and values, from the code that reads them. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { CONTROLLER_FLAGS as CONTROLLER } from '../../../packages/controller/src/flags.ts'
import { COMMON_FLAGS } from '../../../packages/program/src/process/common-flags.ts'
import type { Flag } from '../../../packages/program/src/process/flags.ts'
import { SPEAKER_FLAGS as SPEAKER } from '../../../packages/speaker/src/flags.ts'
import { ROOT } from '../../tools.ts'
import { valueRows } from './values-table.ts'

export const REFERENCE_PAGE = join(ROOT, 'docs', 'reference.md')

type Flags = Readonly<Record<string, Flag<unknown>>>

const table = (head: readonly string[], rows: readonly (readonly string[])[]): string =>
  [head, head.map(() => '---'), ...rows]
    .map((cells) => `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |\n`)
    .join('')

const code = (text: string): string => (text === '' ? '' : `\`${text}\``)

function shown(value: unknown): string {
  if (value === undefined || value === '' || (Array.isArray(value) && value.length === 0)) return ''
  if (typeof value === 'object' && value !== null && 'at' in value) return code(String(value.at))
  return code(String(value))
}

const flagRows = (flags: Flags) =>
  Object.entries(flags)
    .filter(([, { noEffect }]) => noEffect === undefined)
    .map(([name, flag]) => [code(`--${name}`), code(flag.env ?? ''), shown(flag.default), flag.about])

const silentRows = (flags: Flags) =>
  Object.entries(flags).flatMap(([name, { env, onlyEnv, noEffect }]) =>
    noEffect === undefined ? [] : [[onlyEnv ? '' : code(`--${name}`), code(env ?? ''), noEffect]],
  )

/** The flags of one program alone. */
const own = (flags: Flags): Flags => Object.fromEntries(Object.entries(flags).filter(([name]) => !(name in COMMON_FLAGS)))

export function renderReference(): string {
  const values = valueRows(readFileSync(join(ROOT, 'charts', 'clarion', 'values.yaml'), 'utf8'))
  const head = ['flag', 'variable', 'default', 'meaning']
  return `# Reference

All flags, environment variables and chart values. [Monitoring](monitoring.md#metrics) lists the metrics, and \`clarion --help\` the options of
the command line. \`npm run generate\` writes this page from the code.

## Flags of both programs

A flag takes precedence over its variable. An empty variable counts as not set. \`-flag\` works like \`--flag\`.

${table(head, flagRows(COMMON_FLAGS))}
## Flags of the controller

${table(head, flagRows(own(CONTROLLER)))}
## Flags of the speaker

${table(head, flagRows(own(SPEAKER)))}
## Flags without effect

Manifests of MetalLB can contain these flags and variables. Both programs accept them, and write a warning to the log.

${table(['flag', 'variable', 'reason'], silentRows({ ...COMMON_FLAGS, ...CONTROLLER, ...SPEAKER }))}
## Values of the chart

Names and defaults are those of MetalLB's chart. Objects such as \`affinity\` have the format of Kubernetes.

${table(
  ['value', 'default', 'meaning'],
  values.map(({ path, default: value, about }) => [code(path), code(value), about]),
)}`
}
