/**
 * `stall-watch.ts` records when this machine keeps programs from running, as JSON lines {msg: stall, from, until, pid}. A program stalls
 * while one of its threads waits for a core. A stall without a pid has delayed this program too, as a paused virtual machine does.
 * A program that computes, sleeps, or is stopped by a signal does not stall.
 *
 * The input line `follow PID` adds a program. The line `flush N` prints all stalls so far, and then {msg: flushed, n}.
 */
import { readdirSync, readFileSync } from 'node:fs'
import { createInterface } from 'node:readline'
import { epoch } from './epoch.ts'

const SAMPLE_EVERY_MS = 50
const MIN_STALL_MS = 10

/** For each thread, the milliseconds that it has waited for a core since its start. */
type Waits = ReadonlyMap<string, number>

const print = (line: object): void => void process.stdout.write(`${JSON.stringify(line)}\n`)
const followed = new Map<number, Waits>()
let sampledAt = epoch()

/** Returns undefined if the program or one of its threads has just ended. */
function readWaits(pid: number): Waits | undefined {
  const readWait = (thread: string): number =>
    Number(readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'utf8').split(' ')[1]) / 1e6
  try {
    return new Map(readdirSync(`/proc/${pid}/task`).map((thread) => [thread, readWait(thread)]))
  } catch {
    return undefined
  }
}

/** The kernel counts a wait when it ends, so the stall lies before the sample that shows it. */
function sample(): void {
  const until = epoch()
  const dueAt = sampledAt + SAMPLE_EVERY_MS
  if (until - dueAt >= MIN_STALL_MS) print({ msg: 'stall', from: dueAt, until })
  sampledAt = until
  for (const [pid, before] of followed) {
    const waits = readWaits(pid)
    if (waits === undefined) continue
    followed.set(pid, waits)
    const ms = Math.max(...Array.from(waits, ([thread, waited]) => waited - (before.get(thread) ?? waited)))
    if (ms >= MIN_STALL_MS) print({ msg: 'stall', from: until - ms, until, pid })
  }
}

setInterval(sample, SAMPLE_EVERY_MS)
createInterface(process.stdin).on('line', (line) => {
  const [command, number] = line.split(' ')
  if (command === 'follow') followed.set(Number(number), readWaits(Number(number)) ?? new Map())
  if (command !== 'flush') return
  sample()
  print({ msg: 'flushed', n: Number(number) })
})
print({ msg: 'watching' })
