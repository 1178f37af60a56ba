/** The folder in which a page's commands run, as the cluster's administrator. */
import { spawn } from 'node:child_process'
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Lifetime } from '@clarion/lab/machine/lifetime'
import { SYSTEM_ENV } from '@clarion/lab/machine/run'
import { TOOL_NAMES, toolPath } from '../apiserver/kubernetes/kubectl.ts'

const ROOT = join(import.meta.dirname, '..', '..')
/** Folders that a page may use as if it ran in the root of the repository. */
const BESIDE = ['manifests', 'kustomize', 'charts']

const WITHIN_MS = 60_000
/** For `clarion doctor`: without the right to raw sockets it sends no ARP and no ping into the network of this machine. */
const WITHOUT_RAW = process.getuid?.() === 0 ? 'setpriv --bounding-set -net_raw --inh-caps -net_raw --' : ''

export interface PageFolder {
  write(file: string, text: string): void
  /** Both outputs together, and the exit code. */
  run(script: string): Promise<{ readonly printed: string; readonly code: number | null }>
}

interface ShellOptions {
  /** The commands run in this network namespace. */
  readonly ns?: string
  readonly withinMs?: number
}

/** `kubeconfig`: of the administrator. As after an installation, its context has no namespace. */
export function openPageFolder(
  kubeconfig: string,
  lifetime: Lifetime,
  { ns, withinMs = WITHIN_MS }: ShellOptions = {},
): PageFolder {
  const home = mkdtempSync(join(tmpdir(), 'clarion-handbook-'))
  lifetime.onEnd(() => rmSync(home, { recursive: true, force: true }))
  const [folder, bin] = [join(home, 'page'), join(home, 'bin')]
  for (const one of [folder, bin]) mkdirSync(one)
  for (const name of BESIDE) symlinkSync(join(ROOT, name), join(folder, name))
  mkdirSync(join(folder, 'release'))
  symlinkSync(join(ROOT, 'manifests'), join(folder, 'release', 'manifests')) // they differ in the name of the image
  const config = join(home, 'kubeconfig')
  writeFileSync(config, readFileSync(kubeconfig, 'utf8').replace(/, namespace: [\w-]+/, ''))
  for (const name of ['clarion', 'kubectl-clarion']) {
    const program = `'${process.execPath}' '${join(ROOT, 'dist', 'clarion.mjs')}' "$@"`
    writeFileSync(join(bin, name), `#!/bin/sh\n[ "$1" != doctor ] || exec ${WITHOUT_RAW} ${program}\nexec ${program}\n`)
    chmodSync(join(bin, name), 0o755)
  }
  for (const name of TOOL_NAMES) symlinkSync(toolPath(name), join(bin, name))
  const env = { ...SYSTEM_ENV, PATH: `${bin}:${SYSTEM_ENV.PATH}`, HOME: home, KUBECONFIG: config, NO_COLOR: '1' }
  const inside = ns === undefined ? [] : ['ip', 'netns', 'exec', ns]
  return {
    write: (file, text) => writeFileSync(join(folder, file), text),
    run: (script) =>
      new Promise((resolve, reject) => {
        const bash = spawn(
          'timeout',
          [`${withinMs / 1_000}`, ...inside, 'bash', '--norc', '-e', '-u', '-o', 'pipefail', '-c', `exec 2>&1\n${script}`],
          {
            cwd: folder,
            env,
          },
        )
        let printed = ''
        bash.stdout.setEncoding('utf8').on('data', (piece: string) => {
          printed += piece
        })
        bash.on('error', reject)
        bash.on('close', (code) => resolve({ printed, code }))
      }),
  }
}
