import { spawnSync } from 'node:child_process'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'

export const ROOT = join(dirname(fileURLToPath(import.meta.url)), '..')

/** Tools find this Node first on the path. */
export const TOOL_ENV: NodeJS.ProcessEnv = { ...process.env, PATH: `${dirname(process.execPath)}:${process.env.PATH ?? ''}` }

/** ES modules in Jest need the flag, and tests of the heap need the collector. */
export const JEST_FLAGS = '--experimental-vm-modules --expose-gc --disable-warning=ExperimentalWarning'
/** The debugger of an editor attaches itself through NODE_OPTIONS. */
export const JEST_ENV = { NODE_OPTIONS: `${process.env.NODE_OPTIONS ?? ''} ${JEST_FLAGS}` }

/** Runs a tool of node_modules/.bin, and returns its exit code. */
export function runTool(tool: string, args: readonly string[], env: NodeJS.ProcessEnv = {}): number {
  const command = join(ROOT, 'node_modules', '.bin', tool)
  return spawnSync(command, args, { cwd: ROOT, stdio: 'inherit', env: { ...TOOL_ENV, ...env } }).status ?? 1
}

export const jest = (args: readonly string[] = [], env: NodeJS.ProcessEnv = {}): number =>
  runTool('jest', args, { ...JEST_ENV, ...env })

export const types = (): number =>
  runTool('tsc', ['-p', 'tsconfig.pure.json']) || runTool('tsc', ['-p', 'packages/ui']) || runTool('tsc', ['-p', 'tsconfig.json'])

export const lint = (): number => runTool('biome', ['check', '.'])
