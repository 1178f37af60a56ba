/** A login plugin (`exec`) as kubectl runs it: it gets the request, its messages go to a person, and a person at a terminal can answer. */
import { type ChildProcess, spawn } from 'node:child_process'
import { readFile } from 'node:fs/promises'
import { Readable } from 'node:stream'
import { at, isPlainObject, textAt } from '@clarion/kinds'
import { codeOf } from '@clarion/program/error-of'
import type { KubeconfigCluster, LoginPlugin } from './read-kubeconfig.ts'

/** A plugin that may prompt has no limit. One that may not can still send a person to the browser. */
const LOGIN_WITHIN_MS = { unattended: 30_000, atTerminal: 300_000 }

/** Node starts a batch file only through a shell, which would reinterpret the arguments. */
const FOR_BATCH_FILES = 'a .cmd or .bat file needs "command: cmd" in the kubeconfig, with /c and its name as the first args'

export interface PreparedPlugin {
  /** `exec` for client-node. */
  readonly exec: object
  /** Starts the plugin; replaces client-node's `spawn`. */
  readonly start: (command: string, args: readonly string[]) => ChildProcess
  /** Why there are no credentials: a sentence without the plugin's arguments and output, which may be secret. */
  readonly fault: (error: unknown) => unknown
}

/** `hasTerminal`: a person can answer. */
export async function preparePlugin(
  plugin: LoginPlugin,
  cluster: KubeconfigCluster,
  env: NodeJS.ProcessEnv,
  hasTerminal: boolean,
  platform: NodeJS.Platform = process.platform,
): Promise<PreparedPlugin> {
  const { apiVersion, command, args, interactiveMode, installHint } = plugin
  const named = `the login plugin ${command}`
  const isWindows = platform === 'win32'
  if (isWindows && /\.(cmd|bat)$/i.test(command)) throw new Error(`${named} cannot be started: ${FOR_BATCH_FILES}`)
  const isMissing = isWindows ? `is not installed as an .exe (${FOR_BATCH_FILES})` : 'is not installed'
  const interactive = hasTerminal && interactiveMode !== 'Never'
  if (interactiveMode === 'Always' && !interactive) throw new Error(`${named} needs a terminal`)
  const spec = { interactive, ...(plugin.provideClusterInfo ? { cluster: await clusterInfo(cluster) } : {}) }
  const surroundings = {
    ...env,
    ...Object.fromEntries((plugin.env ?? []).map(({ name, value }) => [name, value])),
    KUBERNETES_EXEC_INFO: JSON.stringify({ apiVersion, kind: 'ExecCredential', spec }),
  }
  const withinMs = hasTerminal ? LOGIN_WITHIN_MS.atTerminal : LOGIN_WITHIN_MS.unattended
  let child: ChildProcess | undefined
  return {
    exec: { command, args: args ?? [] },
    start(command, args) {
      child = spawn(command, args, {
        env: surroundings,
        stdio: [interactive ? 'inherit' : 'ignore', 'pipe', 'inherit'],
        ...(interactive ? {} : { signal: AbortSignal.timeout(withinMs) }),
      })
      return Object.assign(child, { stderr: Readable.from([]) }) // client-node does not show it
    },
    fault(error) {
      const code = codeOf(error)
      const isStarted = child?.pid !== undefined
      if (code === 'ABORT_ERR') return new Error(`${named} did not end within ${withinMs / 1_000} s`)
      if (child === undefined || (isStarted && code !== undefined)) return error // of a certificate's file, for example
      if (code === 'ENOENT') return new Error(`${named} ${isMissing}${installHint ? `: ${installHint}` : ''}`)
      if (!isStarted) return new Error(`${named} cannot be started: ${code}`)
      if (child.exitCode !== 0) return new Error(`${named} ended with ${child.signalCode ?? `exit code ${child.exitCode}`}`)
      return new Error(`${named} wrote no ExecCredential`)
    },
  }
}

/** `spec.cluster` of an ExecCredential. */
async function clusterInfo(cluster: KubeconfigCluster): Promise<object> {
  const { 'certificate-authority': file, 'certificate-authority-data': data, extensions, ...rest } = cluster
  const config = extensions?.find((extension) => textAt(extension, 'name') === 'client.authentication.k8s.io/exec')
  return {
    ...rest,
    'certificate-authority-data': data ?? (file && (await readFile(file, 'base64'))),
    config: isPlainObject(config) ? at(config, 'extension') : undefined,
  }
}
