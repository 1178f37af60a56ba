/** A cgroup for a machine and all that runs on it, with cgroup v1 or v2. */
import { existsSync, globSync, mkdirSync, readdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Lifetime } from '@clarion/lab/machine/lifetime'

const MOUNTS = '/sys/fs/cgroup'
const REMOVED_WITHIN = 5_000 // ms; killed processes take a moment to disappear
const PAUSE = 20 // ms
/** A machine has CPUs of its own: so many times the share of everything else here. */
const OWN_CPU_SHARE = 10

export interface Cgroup {
  /** Its path in each hierarchy. */
  readonly path: string
  /** A process that writes its number into all of them is in it, with its children. */
  readonly files: readonly string[]
  /** Bytes of its processes, without caches. */
  memory(): number
  /** The ids of its processes, with those of containers. */
  listProcesses(): readonly number[]
  /** Throws if the kubelet runs no such pod. */
  findPod(uid: string): PodCgroup
  /** Suspends all of its processes. */
  freeze(): void
  thaw(): void
}

export interface PodCgroup {
  /** The CPU time of its processes, also of those that have ended. */
  cpuMs(): number
  listProcesses(): readonly number[]
}

/** The two versions of cgroups differ in these parts. */
interface Version {
  whyUnusable(): string | undefined
  /** The folder of each hierarchy. */
  listRoots(): readonly string[]
  /** Makes a cgroup, and returns the folders that its processes enter. */
  make(name: string): readonly string[]
  readMemory(name: string): number
  readCpuMs(name: string): number
  setFrozen(name: string, isFrozen: boolean): void
}

const read = (path: string): string => readFileSync(join(MOUNTS, path), 'utf8')
const write = (path: string, value: string | number): void => writeFileSync(join(MOUNTS, path), String(value))
const exists = (path: string): boolean => existsSync(join(MOUNTS, path))
const listHierarchies = (): readonly string[] => readdirSync(MOUNTS).filter((name) => exists(`${name}/cgroup.procs`))
const listControllers = (): readonly string[] => read('cgroup.controllers').trim().split(' ')

function whyLacking(needed: readonly string[], present: readonly string[]): string | undefined {
  const missing = needed.filter((name) => !present.includes(name))
  return missing.length === 0 ? undefined : `Kubelets need cgroups, and ${MOUNTS} lacks ${missing.join(', ')}.`
}

const V1: Version = {
  whyUnusable: () => whyLacking(['cpu', 'cpuset', 'devices', 'freezer', 'memory', 'pids', 'systemd'], listHierarchies()),
  listRoots: () => listHierarchies().map((hierarchy) => join(MOUNTS, hierarchy)),
  make(name) {
    // The hierarchy `unified` controls nothing, and only runc makes cgroups there.
    const folders = listHierarchies().flatMap((hierarchy) => (hierarchy === 'unified' ? [] : join(MOUNTS, hierarchy, name)))
    for (const folder of folders) mkdirSync(folder, { recursive: true })
    // They are empty at first, and no process may enter then.
    for (const file of ['cpuset.cpus', 'cpuset.mems']) write(`cpuset/${name}/${file}`, read(`cpuset/${file}`))
    write(`cpu/${name}/cpu.shares`, OWN_CPU_SHARE * 1_024)
    return folders
  },
  readMemory: (name) => Number(/^total_rss (\d+)$/m.exec(read(`memory/${name}/memory.stat`))?.[1]),
  readCpuMs: (name) => Number(read(`cpuacct/${name}/cpuacct.usage`)) / 1e6,
  setFrozen: (name, isFrozen) => write(`freezer/${name}/freezer.state`, isFrozen ? 'FROZEN' : 'THAWED'),
}

/** A cgroup that passes controllers on to its children may have no processes itself, unless it is the kernel's root. */
const V2: Version = {
  whyUnusable() {
    const isOccupiedContainer = exists('cgroup.type') && read('cgroup.procs') !== ''
    if (isOccupiedContainer) return 'Kubelets need the cgroups of the host: start this container with --cgroupns=host.'
    return whyLacking(['cpu', 'memory', 'pids'], listControllers())
  },
  listRoots: () => [MOUNTS],
  make(name) {
    const besidePods = join(MOUNTS, name, 'system')
    mkdirSync(besidePods, { recursive: true })
    const enabled = listControllers().map((controller) => `+${controller}`)
    for (const parent of ['.', name]) write(`${parent}/cgroup.subtree_control`, enabled.join(' '))
    write(`${name}/cpu.weight`, OWN_CPU_SHARE * 100)
    return [besidePods]
  },
  readMemory: (name) => Number(/^anon (\d+)$/m.exec(read(`${name}/memory.stat`))?.[1]),
  readCpuMs: (name) => Number(/^usage_usec (\d+)$/m.exec(read(`${name}/cpu.stat`))?.[1]) / 1e3,
  setFrozen: (name, isFrozen) => write(`${name}/cgroup.freeze`, Number(isFrozen)),
}

const VERSION = exists('cgroup.controllers') ? V2 : V1
const PROCESSES_ROOT = join(MOUNTS, VERSION === V1 ? 'pids' : '')

/** Why there are none here, in one sentence; undefined if there are. */
export const whyNoCgroups = (): string | undefined => (exists('.') ? VERSION.whyUnusable() : 'This kernel has no cgroups.')

export function makeCgroup(name: string, lifetime: Lifetime): Cgroup {
  const thaw = (): void => VERSION.setFrozen(name, false)
  lifetime.onEnd(() => {
    thaw()
    removeCgroups((other) => other === name)
  })
  return {
    path: `/${name}`,
    files: VERSION.make(name).map((folder) => join(folder, 'cgroup.procs')),
    memory: () => VERSION.readMemory(name),
    listProcesses: () => listProcesses(name),
    findPod: (uid) => findPod(name, uid),
    freeze: () => VERSION.setFrozen(name, true),
    thaw,
  }
}

function listProcesses(name: string): readonly number[] {
  const readIds = (file: string): readonly string[] => readFileSync(file, 'utf8').match(/[1-9]\d*/g) ?? []
  return globSync(join(PROCESSES_ROOT, name, '**', 'cgroup.procs'))
    .flatMap(readIds)
    .map(Number)
}

function findPod(machine: string, uid: string): PodCgroup {
  const [name] = globSync(`${machine}/**/pod${uid}`, { cwd: PROCESSES_ROOT })
  if (name === undefined) throw new Error(`${machine} has no cgroup for the pod ${uid}`)
  return { cpuMs: () => VERSION.readCpuMs(name), listProcesses: () => listProcesses(name) }
}

export function removeCgroups(isChosen: (name: string) => boolean): void {
  for (const root of VERSION.listRoots()) for (const name of readdirSync(root)) if (isChosen(name)) remove(join(root, name))
}

function remove(folder: string): void {
  if (!existsSync(folder)) return
  for (const entry of readdirSync(folder, { withFileTypes: true })) if (entry.isDirectory()) remove(join(folder, entry.name))
  const deadline = performance.now() + REMOVED_WITHIN
  for (;;) {
    try {
      rmdirSync(folder)
      return
    } catch (refused) {
      if (performance.now() > deadline) throw refused
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, PAUSE)
    }
  }
}
