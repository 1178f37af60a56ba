/** The picture of outages in docs/performance.md: the results of `npm run bench -- failover`, a bar for each contender. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../tools.ts'

export const OUTAGES = 'docs/outages.svg'
const RESULTS = 'bench/results/failover.md'
/** Rows of the results, the same fault for each. */
const CONTENDERS: readonly (readonly [row: string, name: string])[] = [
  ['uplink', 'Clarion'],
  ['uplink-keepalived-fast', 'keepalived, fastest stable'],
  ['uplink-keepalived', 'keepalived, defaults'],
  ['uplink-metallb', 'MetalLB'],
]

interface Outage {
  readonly name: string
  /** The median; undefined: it was not measured. */
  readonly seconds: number | undefined
}

function readOutages(results: string): readonly Outage[] {
  return CONTENDERS.map(([row, name]) => {
    const line = results.split('\n').find((text) => text.startsWith(`| \`${row}\` |`))
    const [, seconds] = /first datagram p50 ([\d.]+) s/.exec(line ?? '') ?? []
    return { name, seconds: seconds === undefined ? undefined : Number(seconds) }
  })
}

export function renderOutages(): string {
  const path = join(ROOT, RESULTS)
  return drawOutages(readOutages(existsSync(path) ? readFileSync(path, 'utf8') : ''))
}

const [WIDTH, LEFT, RIGHT, ROW, HEAD] = [640, 190, 90, 26, 30]

function drawOutages(outages: readonly Outage[]): string {
  const longest = Math.max(1, ...outages.map(({ seconds = 0 }) => seconds))
  const bars = outages.map(({ name, seconds }, i) => {
    const y = HEAD + i * ROW
    const width = Math.round(((seconds ?? 0) / longest) * (WIDTH - LEFT - RIGHT))
    const said = seconds === undefined ? 'not measured' : `${seconds.toFixed(seconds < 1 ? 2 : 1)} s`
    const bar =
      seconds === undefined ? '' : `<rect class="${i === 0 ? 'ours' : 'bar'}" x="${LEFT}" y="${y}" width="${width}" height="16"/>`
    return `<text x="${LEFT - 8}" y="${y + 12}" text-anchor="end">${name}</text>${bar}<text x="${LEFT + width + 6}" y="${y + 12}">${said}</text>`
  })
  const height = HEAD + outages.length * ROW
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${height}" width="${WIDTH}" font-family="sans-serif" font-size="13">
<title>Time without an answer after the uplink of a node is cut</title>
<style>text{fill:#24292f}.bar{fill:#8c959f}.ours{fill:#1a7f5a}@media(prefers-color-scheme:dark){text{fill:#e6edf3}.bar{fill:#6e7681}.ours{fill:#3fb98a}}</style>
<text x="0" y="14" font-weight="bold">Time without an answer after the uplink of a node is cut (median)</text>
${bars.join('\n')}
</svg>
`
}
