/**
 * `npm run bench [NAME…] [-- OPTION…]`: each file of this folder is a program that measures one thing beside its baseline; all, or those
 * named. With `--save`, its output replaces bench/results/NAME.md. The words after `failover`, `bgp` and `connections` are their rows;
 * these run only by name.
 */

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { ROOT } from '../scripts/tools.ts'
import { measuredOn } from './results/measured-on.ts'
import { SAVE_VARIABLE, saveIfAsked } from './results/save.ts'

process.env[SAVE_VARIABLE] = String(process.argv.includes('--save'))
const given = process.argv.slice(2).filter((word) => word !== '--save')
/** They store their results themselves, row by row. */
const ALONE = ['failover', 'bgp', 'connections', 'year']
/** These options have a file of results of their own. */
const VARIANTS: Readonly<Record<string, readonly string[]>> = {
  cluster: ['--shapes', '--edits', '--assigning', '--commands', '--metallb'],
  growth: ['--profile'],
  idle: ['--metallb'],
}
const first = ALONE.includes(given[0] ?? '') ? 1 : given.findIndex((word) => word.startsWith('-'))
const wanted = first < 0 ? given : given.slice(0, first)
const options = first < 0 ? [] : given.slice(first)
const files = readdirSync(join(ROOT, 'bench')).filter((file) => file.endsWith('.ts') && file !== 'main.ts')
const names = files.map((file) => file.replace(/\.ts$/, '')).sort()
if (given.includes('--help')) {
  console.log('Usage: npm run bench -- [NAME…] [OPTION…] [--save]\n')
  console.log(`${names.map((name) => `  ${name}`).join('\n')}\n`)
  console.log(
    `Without a name, all but ${ALONE.join(', ')} run. The first lines of bench/NAME.ts describe a benchmark and its options.`,
  )
  console.log('With --save, the figures replace the published ones in bench/results.')
  process.exit()
}
const unknown = wanted.filter((name) => !names.includes(name))
if (unknown.length > 0) throw new Error(`no measurement is called ${unknown.join(', ')}; there are ${names.join(', ')}`)

let failed = 0
for (const name of wanted.length > 0 ? wanted : names.filter((name) => !ALONE.includes(name))) {
  console.log(`\n== ${name}`)
  const { code, printed } = await measure(name)
  if (code !== 0) failed++
  else if (!ALONE.includes(name) && !printed.startsWith('skipped')) keep(name, printed)
}
process.exitCode = failed === 0 ? 0 : 1

/** Shows the program's output, and returns it. */
async function measure(name: string): Promise<{ readonly code: number | null; readonly printed: string }> {
  const words = ['--disable-warning=ExperimentalWarning', '--expose-gc', join(ROOT, 'bench', `${name}.ts`), ...options]
  const child = spawn(process.execPath, words, { stdio: ['inherit', 'pipe', 'inherit'] })
  let printed = ''
  child.stdout.setEncoding('utf8').on('data', (piece: string) => {
    printed += piece
    process.stdout.write(piece)
  })
  const [code]: readonly (number | null)[] = await once(child, 'close')
  return { code: code ?? 1, printed: stripVTControlCharacters(printed) }
}

function keep(name: string, printed: string): void {
  const command = ['npm run bench --', name, ...options].join(' ')
  const output = printed.replace(/^\n+/, '').trimEnd() // The heading of a table may begin with an empty cell.
  const text = `# ${name}\n\n\`${command}\`, ${measuredOn()}\n\n\`\`\`text\n${output}\n\`\`\`\n`
  const variant = VARIANTS[name]?.find((word) => options.includes(word))
  const file = `${name}${variant?.slice(1) ?? ''}.md`
  saveIfAsked(join(ROOT, 'bench', 'results', file), text)
}
