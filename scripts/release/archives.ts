/** The archives of the charts and of the npm packages. Their bytes depend neither on the time nor on the umask of a checkout. */
import { spawnSync } from 'node:child_process'
import { globSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { gzipSync } from 'node:zlib'
import { type TarEntry, tar, VERSION } from '@clarion/program'
import { parse, stringify } from 'yaml'
import { ROOT } from '../tools.ts'
import { type ImageName, withImageInValues } from './image-name.ts'

const OWNER_EXECUTES = 0o100

/** The paths in the archive begin with `top`. `replaced` has other texts for some paths of the folder. */
function packFolder(folder: string, top: string, replaced: ReadonlyMap<string, string> = new Map()): Buffer {
  const files = globSync('**/*', { cwd: folder, withFileTypes: true }).filter((entry) => entry.isFile())
  const entries = files.map(({ parentPath, name }): TarEntry => {
    const file = join(parentPath, name)
    const mode = statSync(file).mode & OWNER_EXECUTES ? 0o755 : 0o644
    const path = relative(folder, file)
    return { kind: 'file', path: join(top, path), mode, bytes: Buffer.from(replaced.get(path) ?? readFileSync(file)) }
  })
  return gzipSync(tar(entries))
}

/** Flux uninstalls a release whose chart changes its name, so a release of MetalLB needs the chart under MetalLB's name. */
export const CHART_NAMES = ['clarion', 'metallb'] as const
export type ChartName = (typeof CHART_NAMES)[number]

export interface PackedChart {
  readonly name: ChartName
  /** The content of Chart.yaml. */
  readonly metadata: object
  readonly archive: Buffer
}

export function packChart(name: ChartName, image: ImageName, manual?: string): PackedChart {
  const chart = join(ROOT, 'charts', 'clarion')
  const read = (path: string) => readFileSync(join(chart, path), 'utf8')
  const metadata: object = { ...parse(read('Chart.yaml')), name, ...(manual && { home: manual }) }
  const replaced = new Map([['Chart.yaml', stringify(metadata)]])
  for (const path of ['values.yaml', 'templates/_defaults.tpl']) replaced.set(path, withImageInValues(read(path), image, VERSION))
  return { name, metadata, archive: packFolder(chart, name, replaced) }
}

/** npm chooses the files. They are packed again because npm keeps their modes. */
export function packNpmPackage(folder: string, ...options: readonly string[]): Buffer {
  const scratch = mkdtempSync(join(tmpdir(), 'clarion-pack-'))
  try {
    run(folder, 'npm', 'pack', '--silent', ...options, '--pack-destination', scratch)
    run(scratch, 'tar', '--extract', '--gzip', '--file', ...readdirSync(scratch))
    return packFolder(join(scratch, 'package'), 'package')
  } finally {
    rmSync(scratch, { recursive: true })
  }
}

function run(folder: string, command: string, ...args: readonly string[]): void {
  const { status, stdout, stderr, error } = spawnSync(command, args, { cwd: folder, encoding: 'utf8' })
  if (status !== 0) throw new Error(`${command} ${args.join(' ')} in ${folder}: ${error?.message ?? (stdout + stderr).trim()}`)
}
