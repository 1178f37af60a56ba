/** kubectl and helm for the tests: those on the PATH if they are new enough, and otherwise conda-forge's, in the cache. */
import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { cacheFolder } from '@clarion/lab/machine/cache-folder'
import { installFromConda } from '@clarion/lab/machine/conda'

const TOOLS = {
  kubectl: { oldest: '1.34', conda: 'kubernetes-client', versionArgs: ['version', '--client'] },
  helm: { oldest: '4.2', conda: 'kubernetes-helm', versionArgs: ['version', '--short'] },
} as const

export type ToolName = keyof typeof TOOLS
export const TOOL_NAMES: readonly ToolName[] = ['kubectl', 'helm']

const found = new Map<ToolName, string | undefined>()

/** Installs what is missing. Returns one sentence if kubectl or helm is not available. */
export function whyNoKubectl(): string | undefined {
  const missing = TOOL_NAMES.filter((name) => findTool(name) === undefined).map(
    (name) => `${name} ${TOOLS[name].oldest} or later`,
  )
  return missing.length === 0 ? undefined : `It needs ${missing.join(' and ')} on the PATH, or micromamba to install them.`
}

export function toolPath(name: ToolName): string {
  const path = findTool(name)
  if (path === undefined) throw new Error(whyNoKubectl())
  return path
}

function findTool(name: ToolName): string | undefined {
  if (!found.has(name)) found.set(name, findOnPath(name) ?? install(name))
  return found.get(name)
}

function findOnPath(name: ToolName): string | undefined {
  const path = spawnSync('sh', ['-c', `command -v ${name}`], { encoding: 'utf8' }).stdout?.trim()
  if (!path) return undefined
  const { stdout } = spawnSync(path, TOOLS[name].versionArgs, {
    encoding: 'utf8',
    env: { ...process.env, KUBECONFIG: '/dev/null' },
  })
  const [, version = '0'] = /\bv(\d+\.\d+)/.exec(stdout ?? '') ?? []
  return version.localeCompare(TOOLS[name].oldest, 'en', { numeric: true }) >= 0 ? path : undefined
}

function install(name: ToolName): string | undefined {
  const { oldest, conda } = TOOLS[name]
  const folder = installFromConda(
    { prefix: cacheFolder(name, oldest), packages: [`${conda}=${oldest}`], programs: [name] },
    console.error,
  )
  return folder && join(folder, name)
}

if (import.meta.main) for (const name of TOOL_NAMES) console.log(toolPath(name))
