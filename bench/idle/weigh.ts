/** Measures the CPU time and the memory of several installations at the same time. */
import { setTimeout as sleep } from 'node:timers/promises'
import { exactCpuMs, exactMegabytes } from '@clarion/lab/machine/usage'
import { table } from '../cluster/table.ts'

/** Memory rises and falls with the collections, so its figure is a mean. */
const SAMPLES = 24

/** One program, or all programs of a pod. */
export interface Workload {
  cpuMs(): number
  listProcesses(): readonly number[]
}

export interface Installation {
  readonly name: string
  readonly controller: readonly Workload[]
  readonly speaker: readonly Workload[]
  /** The pods of frr-k8s, which run beside the speakers. */
  readonly frr?: readonly Workload[]
}

type Weight = Record<'cpu' | 'anonymous' | 'resident', number>

export const workloadOf = (program: { readonly pid: number }): Workload => ({
  cpuMs: () => exactCpuMs(program),
  listProcesses: () => [program.pid],
})

/** Returns a table with one column for each installation. */
export async function compare(installations: readonly Installation[], minutes: number): Promise<string> {
  const rowsOf = async (part: 'speaker' | 'frr' | 'controller', title: string): Promise<readonly (readonly string[])[]> => {
    const weights = await Promise.all(installations.map((installation) => weigh(installation[part] ?? [], minutes)))
    if (weights.every((weight) => weight === undefined)) return []
    const cellsOf = (figure: keyof Weight): readonly string[] => weights.map((weight) => weight?.[figure].toFixed(1) ?? '')
    return [
      [`${title}: CPU seconds an hour`, ...cellsOf('cpu')],
      [`${title}: memory without mapped files, MiB`, ...cellsOf('anonymous')],
      [`${title}: RSS, MiB`, ...cellsOf('resident')],
    ]
  }
  const rows = await Promise.all([rowsOf('speaker', 'speaker'), rowsOf('frr', 'frr-k8s'), rowsOf('controller', 'controller')])
  return table([['', ...installations.map(({ name }) => name)], ...rows.flat()])
}

/** Returns the mean of the workloads, or undefined if there is none. */
async function weigh(workloads: readonly Workload[], minutes: number): Promise<Weight | undefined> {
  if (workloads.length === 0) return undefined
  const meanOf = (read: (workload: Workload) => number): number =>
    workloads.reduce((sum, workload) => sum + read(workload), 0) / workloads.length
  const readCpuMs = (): number => meanOf((workload) => workload.cpuMs())
  const [cpuMsBefore, begunAt] = [readCpuMs(), performance.now()]
  const memory = { anonymous: 0, resident: 0 }
  for (let sample = 0; sample < SAMPLES; sample++) {
    await sleep((minutes * 60_000) / SAMPLES)
    memory.anonymous += meanOf((workload) => sumMegabytes(workload, 'RssAnon')) / SAMPLES
    memory.resident += meanOf((workload) => sumMegabytes(workload, 'VmRSS')) / SAMPLES
  }
  return { cpu: (3_600 * (readCpuMs() - cpuMsBefore)) / (performance.now() - begunAt), ...memory }
}

function sumMegabytes(workload: Workload, field: string): number {
  const readMegabytes = (pid: number): number => {
    try {
      return exactMegabytes({ pid }, field) || 0 // A process that is ending shows no memory.
    } catch {
      return 0 // A probe's process has ended since it was listed.
    }
  }
  return workload.listProcesses().reduce((sum, pid) => sum + readMegabytes(pid), 0)
}
