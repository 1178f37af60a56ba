/**
 * Runs a kubeconfig's `exec` credential plugin as kubectl does: with KUBERNETES_EXEC_INFO, our stderr, and at a terminal our
 * stdin.
 */
import { type ChildProcess, spawn } from 'node:child_process'
import { readFile } from 'node:fs/promises'
import { Readable } from 'node:stream'
import { at, isPlainObject, textAt } from '@clarion/kinds'
import { codeOf } from '@clarion/program/error-of'
import type { KubeconfigCluster, LoginPlugin } from './read-kubeconfig.ts'

/**
 * The timeouts of a plugin that is not allowed to prompt. At a terminal it gets more time, because it can still open a browser.
 * An interactive plugin has no timeout.
 */
const LOGIN_TIMEOUT_MS = { unattended: 30_000, atTerminal: 300_000 }

/** Node starts a batch file only through a shell, which would reinterpret the arguments. */
const BATCH_FILE_HINT = 'a .cmd or .bat file needs "command: cmd" in the kubeconfig, with /c and its name as the first args'

export interface PreparedPlugin {
  /** The plugin's command and arguments, which client-node gets as the `exec` field of the kubeconfig's user. */
  readonly exec: object
  /** Starts the plugin; replaces client-node's `spawn`. */
  readonly start: (command: string, args: readonly string[]) => ChildProcess
  /** Turns client-node's error into one without the plugin's arguments and output, which may be secret. */
  readonly fault: (error: unknown) => unknown
}

/** Prepares the plugin for client-node to start. `hasTerminal` says whether a person can answer its prompts. */
export async function preparePlugin(
  plugin: LoginPlugin,
  cluster: KubeconfigCluster,
  env: NodeJS.ProcessEnv,
  hasTerminal: boolean,
  platform: NodeJS.Platform = process.platform,
): Promise<PreparedPlugin> {
  const { apiVersion, command, args, interactiveMode, installHint } = plugin
  const subject = `the login plugin ${command}`
  const isWindows = platform === 'win32'
  if (isWindows && /\.(cmd|bat)$/i.test(command)) throw new Error(`${subject} cannot be started: ${BATCH_FILE_HINT}`)
  const notInstalledText = isWindows ? `is not installed as an .exe (${BATCH_FILE_HINT})` : 'is not installed'
  const interactive = hasTerminal && interactiveMode !== 'Never'
  if (interactiveMode === 'Always' && !interactive) throw new Error(`${subject} needs a terminal`)
  const spec = { interactive, ...(plugin.provideClusterInfo ? { cluster: await clusterInfo(cluster) } : {}) }
  const pluginEnv = {
    ...env,
    ...Object.fromEntries((plugin.env ?? []).map(({ name, value }) => [name, value])),
    KUBERNETES_EXEC_INFO: JSON.stringify({ apiVersion, kind: 'ExecCredential', spec }),
  }
  const timeoutMs = hasTerminal ? LOGIN_TIMEOUT_MS.atTerminal : LOGIN_TIMEOUT_MS.unattended
  let child: ChildProcess | undefined
  return {
    exec: { command, args: args ?? [] },
    start(command, args) {
      child = spawn(command, args, {
        env: pluginEnv,
        stdio: [interactive ? 'inherit' : 'ignore', 'pipe', 'inherit'],
        ...(interactive ? {} : { signal: AbortSignal.timeout(timeoutMs) }),
      })
      // client-node expects a stderr stream, but uses it only for the error after a failure, which would hide prompts. So the
      // plugin writes to our stderr, and client-node gets an empty stream.
      return Object.assign(child, { stderr: Readable.from([]) })
    },
    fault(error) {
      const code = codeOf(error)
      const isStarted = child?.pid !== undefined
      if (code === 'ABORT_ERR') return new Error(`${subject} did not end within ${timeoutMs / 1_000} s`)
      // Pass on an error that is not the plugin's, such as a missing certificate file.
      if (child === undefined || (isStarted && code !== undefined)) return error
      if (code === 'ENOENT') return new Error(`${subject} ${notInstalledText}${installHint ? `: ${installHint}` : ''}`)
      if (!isStarted) return new Error(`${subject} cannot be started: ${code}`)
      if (child.exitCode !== 0) return new Error(`${subject} ended with ${child.signalCode ?? `exit code ${child.exitCode}`}`)
      return new Error(`${subject} wrote no ExecCredential`)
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
