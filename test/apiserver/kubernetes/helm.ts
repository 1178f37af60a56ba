/** helm, as an operator runs it: with a home of its own, so that no setting of this machine applies. */
import { spawn } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Lifetime } from '@clarion/lab/machine/lifetime'
import { SYSTEM_ENV } from '@clarion/lab/machine/run'
import { VERSION } from '@clarion/program'
import { type Document, parseAllDocuments, stringify } from 'yaml'
import { isPlainObject, type PlainObject } from '../../../packages/kinds/src/plain.ts'
import { type ChartName, packChart } from '../../../scripts/release/archives.ts'
import { imageName } from '../../../scripts/release/image-name.ts'
import { toolPath } from './kubectl.ts'

const WITHIN_MS = 120_000

export interface HelmAnswer {
  readonly code: number | null
  readonly out: string
  readonly said: string
}

export interface Helm {
  /** `helm COMMAND RELEASE CHART -f values …`, in metallb-system. */
  run(command: string, release: string, values?: PlainObject, more?: readonly string[]): Promise<HelmAnswer>
  /** The rendered text; rejects with helm's message. */
  template(release: string, values?: PlainObject, more?: readonly string[]): Promise<readonly PlainObject[]>
}

/** Returns the file of a chart as a release packs it, which differs from the folder in name and image. */
export function writeChart(name: ChartName, lifetime: Lifetime, image = 'registry.example/clarion'): string {
  const folder = mkdtempSync(join(tmpdir(), 'clarion-chart-'))
  lifetime.onEnd(() => rmSync(folder, { recursive: true, force: true }))
  const file = join(folder, `${name}-${VERSION}.tgz`)
  writeFileSync(file, packChart(name, imageName(image, VERSION)).archive)
  return file
}

/** Without a kubeconfig it can only render. Default: Clarion's chart. */
export function openHelm(
  namespace: string,
  lifetime: Lifetime,
  kubeconfig = '/dev/null',
  chartAt = writeChart('clarion', lifetime),
): Helm {
  const home = mkdtempSync(join(tmpdir(), 'clarion-helm-'))
  lifetime.onEnd(() => rmSync(home, { recursive: true, force: true }))
  let files = 0
  const env = { ...SYSTEM_ENV, HOME: home, KUBECONFIG: kubeconfig }
  const run: Helm['run'] = (command, release, values, more = []) => {
    const chart = ['install', 'upgrade', 'template'].includes(command) ? [chartAt] : []
    const args = [command, release, ...chart, '--namespace', namespace, ...more]
    if (values !== undefined) {
      const file = join(home, `values-${files++}.yaml`)
      writeFileSync(file, stringify(values, { version: '1.1' }))
      args.push('--values', file)
    }
    return new Promise((resolve, reject) => {
      const child = spawn(toolPath('helm'), args, { env, timeout: WITHIN_MS })
      const [out, said] = [child.stdout, child.stderr].map((stream) => {
        const pieces: string[] = []
        stream.setEncoding('utf8').on('data', (piece: string) => void pieces.push(piece))
        return pieces
      })
      child.on('error', reject)
      child.on('close', (code) => resolve({ code, out: out?.join('') ?? '', said: said?.join('') ?? '' }))
    })
  }
  return {
    run,
    async template(release, values, more) {
      const { code, out, said } = await run('template', release, values, more)
      if (code !== 0) throw new Error(said)
      return parseAllDocuments(out).flatMap((document: Document) => {
        const object: unknown = document.toJS()
        if (document.errors.length > 0) throw new Error(`helm rendered no YAML: ${document.errors}`)
        return isPlainObject(object) ? [object] : []
      })
    },
  }
}
