/** Runs test files on a real clock, each in a process of its own. They mostly wait, so several run side by side. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import type { Surroundings } from '@clarion/lab/network/privileges'
import { ROOT, TOOL_ENV } from '../../scripts/tools.ts'
import { addTallies, collectTally, type Tally } from './tally.ts'
import { readTimes, saveTimes, sortLongestFirst } from './times.ts'

export interface RunOptions extends Surroundings {
  /** So many files run at a time. */
  readonly jobs: number
  /** A file that fails runs once more, alone, because its neighbours may have taken the CPU. The second result counts. */
  readonly retries: boolean
  readonly print: (text: string) => void
}

/** These files would disturb the timing of their neighbours, or be disturbed by them. */
const ALONE = [
  'test/lan/link.test.ts', // It keeps the kernel's lock for links busy, which all namespaces share.
  'test/apiserver/api-ip/keepalived.slow.test.ts', // It starts API servers with a raised priority, and overloads all cores.
  'test/apiserver/webhooks/webhook.test.ts', // Its burst of 200 pools needs an API server that answers the webhook's list within 3 s.
  'test/apiserver/announcing/lan.slow.test.ts', // It bounds the gaps between ARP answers, which grow while a speaker waits for a core.
]

const NODE_TEST = [
  '--disable-warning=ExperimentalWarning',
  `--import=${new URL('compile-cache.mjs', import.meta.url)}`,
  '--test',
  '--test-reporter=./test/lanes/node-reporter.mjs',
]
/** This ends a file that hangs outside of its tests, where their timeouts do not apply. A run of histories gets its minutes too. */
const LONGEST_FILE_MS = (30 + Number(process.env.HISTORY_MINUTES ?? 0)) * 60_000
/** A set-up that fails can leave programs running, and then its file never ends. */
const LONGEST_SILENCE_AFTER_FAILURE_MS = 120_000

export async function runFiles(files: readonly string[], options: RunOptions): Promise<Tally> {
  const tallies = new Map<string, Tally>()
  const jobs = Math.min(options.jobs, files.length)
  const besideOthers = files.filter((file) => !ALONE.includes(file))
  const queue = sortLongestFirst(besideOthers, readTimes(options.env)).values()
  const runQueue = async () => {
    for (const file of queue) tallies.set(file, await runFile(file, { ...options, jobs }))
  }
  await Promise.all(Array.from({ length: jobs }, runQueue))
  for (const file of files) if (ALONE.includes(file)) tallies.set(file, await runFile(file, { ...options, jobs: 1 }))
  for (const [file, first] of tallies) {
    if (first.failures.length === 0 || !options.retries) continue
    options.print(`${file} failed, and runs again alone\n`)
    const second = await runFile(file, { ...options, jobs: 1 })
    tallies.set(file, { ...second, retried: second.failures.length === 0 ? first.failures : [] })
  }
  return addTallies([...tallies.values()])
}

/** The output of a file that runs beside others is printed at its end, in one piece. */
function runFile(file: string, { words, env, jobs, print }: RunOptions): Promise<Tally> {
  return collectTally(file, async (tallyEnv) => {
    const started = performance.now()
    const [command = '', ...args] = [...words, process.execPath, ...NODE_TEST, file]
    const child = spawn(command, args, {
      cwd: ROOT,
      env: { ...TOOL_ENV, PATH: `${TOOL_ENV.PATH}:/usr/sbin:/sbin`, ...env, ...tallyEnv },
      stdio: ['ignore', 'pipe', 'pipe'],
      timeout: LONGEST_FILE_MS,
    })
    const held: string[] = []
    let watchdog: NodeJS.Timeout | undefined
    const onOutput = (piece: string) => {
      if (piece.includes('✗ before or after')) watchdog ??= setTimeout(() => child.kill(), LONGEST_SILENCE_AFTER_FAILURE_MS)
      watchdog?.refresh()
      if (jobs > 1) held.push(piece)
      else print(piece)
    }
    for (const stream of [child.stdout, child.stderr]) stream.setEncoding('utf8').on('data', onOutput)
    const [code] = await once(child, 'close')
    clearTimeout(watchdog)
    const seconds = Math.round((performance.now() - started) / 1_000)
    print(`${held.join('')}${code === 0 ? 'PASS' : 'FAIL'} ${file} (${seconds} s)\n`)
    if (code === 0) saveTimes({ [file]: seconds }, env)
    return code ?? 1
  })
}
