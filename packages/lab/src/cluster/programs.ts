/** Clarion's own programs on a LAN: the bundles, as processes, on a folder of manifests. */
import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Lifetime } from '../machine/lifetime.ts'
import { nodeProgram, type Program, start } from '../machine/processes.ts'
import type { Host } from '../network/topology.ts'
import { NAMESPACE, SPEAKER_LABELS } from './manifests.ts'

/** The bundles of this working tree. In the packaged demo this file is itself a part of dist/demo. */
export const DIST = join(import.meta.dirname, import.meta.filename.endsWith('.ts') ? '../../../../dist' : '..')

/**
 * A command prefix that gives a program its own scheduler group with a high weight (autogroup in sched(7)), if that is allowed. A
 * real node has its own CPUs, so other work on this machine should not starve it.
 */
export const OWN_CPU_SHARE = ['setsid', 'sh', '-c', '{ echo -10 >/proc/self/autogroup; } 2>/dev/null; exec "$@"', 'sh']

export interface Programs {
  /** The folder of manifests, which stands in for the API server. */
  readonly folder: string
  /** Writes or overwrites a manifest file. */
  write(name: string, text: string): void
  /** Starts a controller in the host's network namespace. `dist` selects the bundles of another release. */
  controller(host: Pick<Host, 'ns'>, args?: readonly string[], dist?: string): Program
  /**
   * Starts the host's speaker. The modules in `preload` are imported first, so that a test can inject faults into the process.
   */
  speaker(host: Pick<Host, 'name' | 'ns' | 'ip'>, args?: readonly string[], preload?: readonly string[], dist?: string): Program
}

/** Makes a temporary folder that contains the empty folder `cluster`. */
export function makeHome(): string {
  const home = mkdtempSync(join(tmpdir(), 'clarion-lab-'))
  mkdirSync(join(home, 'cluster'))
  return home
}

export function openPrograms(lifetime: Lifetime, home: string = makeHome()): Programs {
  lifetime.onEnd(() => rmSync(home, { recursive: true, force: true }))
  const folder = join(home, 'cluster')
  const env = { METALLB_NAMESPACE: NAMESPACE }
  const common = ['--cluster', `folder:${folder}`]
  return {
    folder,
    write(name, text) {
      writeFileSync(join(home, name), text)
      renameSync(join(home, name), join(folder, name)) // atomic, so no program reads half a file
    },
    controller: (host, args = [], dist = DIST) =>
      start({ name: 'controller', host, ...nodeProgram(join(dist, 'controller.mjs'), [...common, ...args]), env }, lifetime),
    speaker(host, args = [], preload = [], dist = DIST) {
      const nodeArgs = ['--node-name', host.name, '--ml-bindaddr', host.ip, '--ml-labels', SPEAKER_LABELS]
      const { command, args: words } = nodeProgram(join(dist, 'speaker.mjs'), [...common, ...nodeArgs, ...args])
      const imports = preload.flatMap((module) => ['--import', module])
      return start(
        { name: `speaker ${host.name}`, host, inside: OWN_CPU_SHARE, command, args: [...imports, ...words], env },
        lifetime,
      )
    },
  }
}
