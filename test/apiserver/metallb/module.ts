/**
 * MetalLB itself, from its Go module: its controller and speaker, its manifests, its chart. This repository has no part of it. The programs
 * are built once (two to three minutes on two cores) into a cache outside it, with the versions in the module's own go.sum.
 */

import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { cacheFolder } from '@clarion/lab/machine/cache-folder'
import { isNewerThanTested, TESTED_METALLB } from '../../../packages/cli/src/commands/plan/migration/migration.ts'
import { buildGo, downloadGoModule } from '../support/build-go.ts'

const MODULE = 'go.universe.tf/metallb'
const LOOK_UP_MS = 20_000
export const METALLB_VERSION = `v${TESTED_METALLB}` as const
/** The last version whose gossip key is the one that Clarion's speakers use among themselves. */
export const SAME_KEY_METALLB_VERSION = 'v0.16.1'
/** kubespray installs this version, whose gossip key has 16 bytes. */
export const OLD_METALLB_VERSION = 'v0.13.9'
const SUMS = {
  'v0.16.2': 'h1:RCSAGoZmqcvTg0e56+Okbwz8iTuQVX30JpKX5mYEPUM=',
  [SAME_KEY_METALLB_VERSION]: 'h1:iVtjCslcUFMOEvuNeAyW2ygZxyW+6YjnNcEuCTOZezc=',
  [OLD_METALLB_VERSION]: 'h1:x5OZ0bUxdKc/uKrbr14kAs9QVA/l9dKs9CNI0bu/lnk=',
}
type Version = keyof typeof SUMS

export interface MetalLBModule {
  readonly version: Version
  /** Its files; read-only. */
  readonly source: string
  readonly controller: string
  readonly speaker: string
}

/** Why there is none here; undefined if it exists or can be built. */
export function whyNoMetalLB(): string | undefined {
  return spawnSync('go', ['version']).status === 0
    ? undefined
    : `Go is not installed: MetalLB ${METALLB_VERSION} is built from its module.`
}

/** Rejects with one sentence if it is not available. */
export async function metallbModule(
  progress: (line: string) => void,
  version: Version = METALLB_VERSION,
): Promise<MetalLBModule> {
  const missing = whyNoMetalLB()
  if (missing !== undefined) throw new Error(missing)
  return {
    version,
    source: download(version),
    controller: await buildProgram(version, 'controller', progress),
    speaker: await buildProgram(version, 'speaker', progress),
  }
}

/** Prints a warning if MetalLB has a release that no test has met. Without a network it prints nothing. */
export function warnOfNewerMetalLB(print: (line: string) => void): void {
  const args = ['list', '-m', '-f', '{{.Version}}', `${MODULE}@latest`]
  const { stdout } = spawnSync('go', args, { cwd: '/', encoding: 'utf8', timeout: LOOK_UP_MS })
  const latest = /^v(\d+\.\d+\.\d+)$/m.exec(stdout ?? '')?.[1]
  if (latest !== undefined && isNewerThanTested(latest))
    print(
      `WARNING: MetalLB ${latest} is released, and the tests use ${TESTED_METALLB}. Raise TESTED_METALLB, and add its checksum.`,
    )
}

/** In FRR mode this program serves the metrics of BGP and BFD, and the liveness probe of FRR. */
export const frrExporter = (progress: (line: string) => void): Promise<string> =>
  buildProgram(METALLB_VERSION, 'frr-tools/metrics', progress)

async function buildProgram(version: Version, name: string, progress: (line: string) => void): Promise<string> {
  const output = join(cacheFolder('metallb', version), name)
  const about = `MetalLB's ${name} ${version}`
  await buildGo({ name: about, module: download(version), package: `./${name}`, ldflags: '-s -w', output }, progress)
  return output
}

const download = (version: Version): string => downloadGoModule(`${MODULE}@${version}`, SUMS[version])
