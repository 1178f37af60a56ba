/** The steps that `.ci/run --full` has beyond `--release`, and what each of them runs. */
import { findTestFiles, type Suite } from '../lanes/suites.ts'
import { MUTANTS } from '../mutants/mutants.ts'

export interface Step {
  /** The test files and programs that it starts. It also exercises what they import. */
  readonly entries: readonly string[]
  /** The folders and files that it reads without an import. */
  readonly reads: readonly string[]
}

/** This word in `reads` stands for the commands and examples in the README and the manual. */
export const MANUAL = 'the manual'

const PROGRAMS = ['controller/src/main.ts', 'speaker/src/main.ts', 'speaker/src/worker.ts', 'cli/src/main.ts']
const INSTALLATION = ['charts', 'manifests', 'kustomize', 'dashboards', 'packages/ui', 'bin', 'Dockerfile', MANUAL]
const SCENARIOS = ['test/scenarios']

const simulated = (...entries: readonly string[]): Step => ({ entries, reads: SCENARIOS })

const onBuiltPrograms = (entries: readonly string[], reads: readonly string[] = []): Step => ({
  entries: [...entries, 'scripts/build.ts', ...PROGRAMS.map((path) => `packages/${path}`)],
  reads: [...SCENARIOS, ...reads],
})

export function listSteps(): Readonly<Record<string, Step>> {
  const testFiles = findTestFiles()
  const filesOf = (lane: string, suite: Suite): readonly string[] =>
    testFiles.flatMap((file) => (file.lane === lane && file.suites[suite] ? file.path : []))
  const patterns = MUTANTS.flatMap(({ tests }) => tests).map((pattern) => new RegExp(pattern))
  const testsOfMutants = testFiles.flatMap(({ path }) => (patterns.some((pattern) => pattern.test(path)) ? path : []))
  const histories = simulated('test/chaos/main.ts')

  return {
    'planted bugs': onBuiltPrograms(['test/mutants/main.ts', ...testsOfMutants]),
    'unit, slow': simulated(...filesOf('unit', 'slow')),
    'lan, slow': onBuiltPrograms(filesOf('lan', 'slow')),
    'servers, slow': onBuiltPrograms(filesOf('servers', 'slow')),
    'images, slow': onBuiltPrograms(filesOf('images', 'slow'), INSTALLATION),
    'apiserver, slow': onBuiltPrograms(filesOf('apiserver', 'slow'), INSTALLATION),
    'API server, oldest': onBuiltPrograms(filesOf('apiserver', 'normal'), [...INSTALLATION, 'test/stored']),
    fuzzing: simulated('test/fuzz/main.ts', 'test/fuzz/targets.ts'),
    search: simulated('test/sim/explore/main.ts'),
    'histories, unwell': histories,
    'histories, no address': histories,
    'histories, 8 nodes': histories,
    'histories, 17 nodes': histories,
    'outages, more': simulated('test/outages/main.ts'),
    chaos: onBuiltPrograms(['test/chaos/main.ts']),
    'Kubernetes, the rest': onBuiltPrograms(filesOf('kubernetes', 'rest'), INSTALLATION),
  }
}
