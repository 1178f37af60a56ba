import { spawn, spawnSync } from 'node:child_process'
import { epoch } from '../instruments/epoch.ts'
import type { Host } from '../network/topology.ts'
import type { Lifetime } from './lifetime.ts'
import { LogLines } from './log-lines.ts'
import { SYSTEM_ENV, succeeds } from './run.ts'

/**
 * Lab nodes have no kube-proxy. A speaker would wait for it on a recently booted machine, so tests would depend on the uptime.
 */
const WITHOUT_PROXY = { CLARION_WAIT_FOR_PROXY: 'false' }

export interface Start {
  /** The program's name in error messages. */
  readonly name: string
  /** The host in whose network namespace the program runs. By default it runs in ours. */
  readonly host?: Pick<Host, 'ns'>
  /** A command prefix, such as `unshare …`, for a program that needs more than a network namespace. */
  readonly inside?: readonly string[]
  readonly command: string
  readonly args: readonly string[]
  readonly env?: NodeJS.ProcessEnv
  /** Requests real-time priority, if that is allowed. Use it for meters, and never for the programs that they measure. */
  readonly urgent?: boolean
}

/** A running program. Signals go to its pid, never to a name. */
export interface Program {
  readonly name: string
  readonly pid: number
  /** The lines of stdout. `complaints` has those of stderr. */
  readonly log: LogLines
  readonly complaints: LogLines
  /** Resolves when it has ended: `ended with code 0`, `was killed by SIGKILL`. */
  readonly ended: Promise<string>
  /** Writes a line to the program's stdin. */
  tell(line: string): void
  signal(signal: NodeJS.Signals): void
  /** Sends SIGTERM, and SIGKILL after `grace` milliseconds. Resolves like `ended`. */
  stop(grace?: number): Promise<string>
  /** Sends SIGKILL. Resolves like `ended`. */
  kill(): Promise<string>
}

let mayBeUrgent: boolean | undefined

/** Whether this machine lets meters run with real-time priority. */
export function metersAreUrgent(): boolean {
  mayBeUrgent ??= succeeds('chrt', ['--rr', '50', 'true'])
  return mayBeUrgent
}

/**
 * Prefixes a command for real-time priority. V8's main thread spins while it waits for its GC threads, and at that priority it
 * would starve them: one such program on each core freezes the machine. So Node collects on its main thread, and the policy is
 * round-robin.
 */
function urgently(command: string): readonly string[] {
  if (!metersAreUrgent()) return [command]
  return ['chrt', '--rr', '50', command, ...(command === process.execPath ? ['--single-threaded-gc'] : [])]
}

/**
 * Starts a program. setpriv, ip and chrt each exec the next command, so the pid is the program's own unless `inside` forks. The
 * kernel kills that pid when this process dies.
 */
export function start(
  { name, host, inside: more = [], command, args, env = {}, urgent = false }: Start,
  lifetime: Lifetime,
): Program {
  const inside = host === undefined ? [] : ['ip', 'netns', 'exec', host.ns]
  const words = ['--pdeathsig', 'KILL', '--', ...inside, ...more, ...(urgent ? urgently(command) : [command]), ...args]
  const child = spawn('setpriv', words, { stdio: ['pipe', 'pipe', 'pipe'], env: { ...SYSTEM_ENV, ...WITHOUT_PROXY, ...env } })
  const { pid } = child
  if (pid === undefined) throw new Error(`${name} could not be started: is setpriv (util-linux) there?`)

  const log = new LogLines(name)
  const complaints = new LogLines(name)
  child.stdout.setEncoding('utf8').on('data', (piece: string) => log.feed(piece, epoch()))
  child.stderr.setEncoding('utf8').on('data', (piece: string) => complaints.feed(piece, epoch()))
  child.stdin.on('error', () => {}) // it ended before it had read everything: `ended` reports it

  let hasExited = false
  const forget = lifetime.onEnd(() => {
    if (!hasExited) process.kill(pid, 'SIGKILL')
  })
  const ended = new Promise<string>((resolve) => {
    child.once('exit', () => {
      hasExited = true
    })
    child.once('close', (code, signal) => {
      const how = signal === null ? `ended with code ${code}` : `was killed by ${signal}`
      complaints.end(how)
      const last = complaints.lines
        .slice(-5)
        .map((line) => line.text)
        .join(' | ')
      log.end(last === '' ? how : `${how} (${last})`)
      forget()
      resolve(how)
    })
  })
  const signal = (s: NodeJS.Signals) => void (hasExited || process.kill(pid, s))
  return {
    name,
    pid,
    log,
    complaints,
    ended,
    tell: (line) => void child.stdin.write(`${line}\n`),
    signal,
    stop(grace = 5_000) {
      signal('SIGTERM')
      const timer = setTimeout(() => signal('SIGKILL'), grace)
      return ended.finally(() => clearTimeout(timer))
    },
    kill() {
      signal('SIGKILL')
      return ended
    },
  }
}

/**
 * Awaits a program that refuses to start, and returns how it ended and its message. Throws unless stderr has exactly one line.
 */
export async function refusal(program: Program): Promise<{ readonly how: string; readonly sentence: string }> {
  const how = await program.ended
  const said = program.complaints.lines.map(({ text }) => text)
  const [sentence] = said
  if (sentence === undefined || said.length > 1)
    throw new Error(`${program.name} ${how}, and said: ${said.join('\n') || 'nothing'}`)
  return { how, sentence }
}

/** Suspends a program like a paused machine; returns a function that continues it. */
export function freeze(program: Program): () => void {
  program.signal('SIGSTOP')
  return () => program.signal('SIGCONT')
}

/** Returns the command that runs a TypeScript or JavaScript file with this process's Node. */
export const nodeProgram = (file: string, args: readonly string[]): Pick<Start, 'command' | 'args'> => ({
  command: process.execPath,
  args: ['--disable-warning=ExperimentalWarning', file, ...args],
})

/** Runs a short program in a host's namespace to its end and returns its output and exit code. Blocks. */
export function judge(host: Host, command: string, args: readonly string[]): { readonly output: string; readonly code: number } {
  const { status, stdout, stderr } = spawnSync('ip', ['netns', 'exec', host.ns, command, ...args], {
    encoding: 'utf8',
    env: SYSTEM_ENV,
    timeout: 30_000,
  })
  return { output: `${stdout}${stderr}`, code: status ?? 1 }
}
