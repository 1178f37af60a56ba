/** Which test files of a lane belong to which suite. */
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../../scripts/tools.ts'

/**
 * - `quick` is `npm test`. In the lane `kubernetes` it is the part that `.ci/run --release` has.
 * - `normal` is the command of a lane.
 * - `rest` is the part of `normal` that `quick` omits or shortens.
 * - `slow` is what `normal` omits or shortens.
 */
export type Suite = 'quick' | 'normal' | 'rest' | 'slow'

/** A test reads these variables to choose its size. */
export const SUITE_ENV: Readonly<Record<Suite, NodeJS.ProcessEnv>> = {
  quick: { CLARION_QUICK: '1' },
  normal: {},
  rest: {},
  slow: { CLARION_LONG: '1' },
}

/** `npm test` has one failover on real sockets. A release gets four clusters with kubelets. */
export const QUICK_FILES = [
  'test/lan/failover.test.ts',
  'test/kubernetes/quick-start.test.ts',
  'test/kubernetes/upgrade-by-helm.test.ts',
  'test/kubernetes/node-failure.test.ts',
  'test/kubernetes/from-metallb.test.ts',
]

/** Each of these lanes is a folder of test/. All other test files are the lane `unit`. */
const FOLDER_LANES = ['lan', 'apiserver', 'images', 'servers', 'kubernetes']

export const laneOf = (path: string): string => FOLDER_LANES.find((name) => path.startsWith(`test/${name}/`)) ?? 'unit'

/** These unit tests listen on further loopback addresses, or run Linux's programs. */
const UNIT_ON_LINUX = [
  'packages/cli/src/commands/completion.',
  'packages/cli/src/commands/ui/server.',
  'packages/cli/src/output/end-at-fault.',
  'packages/kube/src/client/kubeconfig/authenticate.',
  'packages/memberlist-ts/src/net/sockets.',
  'packages/memberlist-ts/src/net/transport.',
  'packages/program/src/files/tar.',
  'packages/program/src/http/endpoints.',
  'packages/speaker/src/main/proxy/checks.',
  'test/unit/image/',
]

export const canRunHere = ({ path, lane }: TestFile): boolean =>
  process.platform === 'linux' || (lane === 'unit' && !UNIT_ON_LINUX.some((start) => path.startsWith(start)))

export interface TestFile {
  readonly path: string
  readonly lane: string
  readonly suites: Readonly<Record<Suite, boolean>>
}

/** A file that chooses its size runs in each suite that gives it another size. */
export function classifyFile(path: string, source: string): TestFile {
  const lane = laneOf(path)
  const isSlow = path.endsWith('.slow.test.ts')
  const hasShortForm = /env\.CLARION_QUICK|modelSuite\(/.test(source)
  const hasLongForm = /env\.CLARION_LONG|modelSuite\(/.test(source)
  const quick = lane === 'unit' ? !isSlow || hasShortForm : QUICK_FILES.includes(path)
  const normal = lane === 'unit' || lane === 'kubernetes' || !isSlow
  return { path, lane, suites: { quick, normal, rest: normal && (!quick || hasShortForm), slow: !normal || hasLongForm } }
}

export const findTestFiles = (): readonly TestFile[] =>
  globSync(['packages/**/*.test.ts', 'test/**/*.test.ts'], { cwd: ROOT, exclude: (path) => path.endsWith('node_modules') })
    .sort()
    .map((path) => classifyFile(path, readFileSync(join(ROOT, path), 'utf8')))

export const findQuickUnitTests = (): readonly string[] =>
  findTestFiles().flatMap((file) => (file.lane === 'unit' && file.suites.quick && canRunHere(file) ? file.path : []))
