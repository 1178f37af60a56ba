/**
 * The machine of a node: processes, mounts, host name and cgroups of its own, in the network namespace of a host of the LAN. It sees the
 * programs of this machine and writes only into a folder of its own: nothing outside of its namespaces is changed.
 */
import { spawnSync } from 'node:child_process'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Lifetime } from '@clarion/lab/machine/lifetime'
import { type Program, type Start, start } from '@clarion/lab/machine/processes'
import { type Host, setSysctl } from '@clarion/lab/network/topology'
import type { Cgroup } from './cgroups.ts'
import { outputOf } from './output-of.ts'

export interface NodeMachine {
  readonly host: Host
  readonly name: string
  /** The folder of its own files; the same path inside and outside. */
  readonly folder: string
  readonly cgroup: Cgroup
  start(program: Omit<Start, 'host' | 'inside'>): Program
  /** These words run the command that follows them on the machine. */
  readonly inside: readonly string[]
  /** A command, run to its end: returns its output. */
  run(command: string, args: readonly string[]): Promise<string>
  /**
   * Sends SIGTERM to the processes in its cgroup, as a shutdown does. Like containerd's systemd unit, it spares the shims:
   * containerd kills a container whose shim has ended.
   */
  terminateAll(): void
  /** Ends everything on it at once. Its kernel still works (ARP for its own address, forwarding), so the cable must be pulled too. */
  powerOff(): Promise<void>
}

/** Folders of the system that are empty on this machine, and deleted with it. */
const FRESH = ['/run', '/var/lib', '/var/log']
/** Settings that a kubelet would write for all namespaces: it finds the right value, and writes nothing. */
const WANTED: Readonly<Record<string, number>> = { 'vm/overcommit_memory': 1, 'kernel/panic': 10, 'kernel/panic_on_oops': 1 }
const UP_WITHIN = 10_000 // ms

export interface MachineOptions {
  readonly host: Host
  /** The folder of the machine is created below it. */
  readonly home: string
  /** The cgroup of all its programs. */
  readonly cgroup: Cgroup
  /** The program that is its process 1. */
  readonly init: string
}

/** Switches it on; its disk is the same as before. */
export async function startMachine({ host, home, cgroup, init }: MachineOptions, lifetime: Lifetime): Promise<NodeMachine> {
  const { name, ns } = host
  const folder = join(home, name)
  mkdirSync(join(folder, 'wanted'), { recursive: true })
  setSysctl(ns, 'ipv4/ip_forward', 1)
  const enter = cgroup.files.map((file) => `echo $$ > ${file}`)
  const script = [
    'set -e',
    'mount --make-rshared /', // a pod's container sees the mounts that its kubelet makes
    ...FRESH.map((path) => `mount -t tmpfs ${name} ${path}`),
    'mkdir -p /run/lock /var/lib/cni /var/log/containers',
    ...Object.entries(WANTED).map(([key, value]) => bindValue(join(folder, 'wanted'), key, value)),
    ...enter,
    `hostname ${name}`,
    'echo up',
    `exec ${init}`,
  ].join('\n')
  const words = ['--mount', '--uts', '--pid', '--fork', '--kill-child', '--mount-proc', 'sh', '-c', script]
  const shell = start(
    { name: `machine ${name}`, command: 'nsenter', args: [`--net=/run/netns/${ns}`, 'unshare', ...words] },
    lifetime,
  )
  await shell.log.waitFor(({ text }) => text === 'up', { what: 'the machine to be up', within: UP_WITHIN })
  const first = childOf(shell.pid)
  if (first === undefined) throw new Error(`machine ${name} is off`)
  let on = true
  void shell.ended.then(() => {
    on = false
  })
  const inside = ['nsenter', '-t', String(first), '-m', '-u', '-p', '-n', '--'] as const
  return {
    host,
    name,
    folder,
    cgroup,
    inside,
    start: (program) => {
      // It dies with nsenter, which dies with us. Namespaces do not bring a process into cgroups.
      const more = ['setpriv', '--pdeathsig', 'KILL', '--', 'sh', '-c', `${enter.join(';')}; exec "$@"`, 'sh']
      return throughParent(start({ ...program, inside: [...inside, ...more] }, lifetime))
    },
    run: (command, args) => outputOf(inside[0], [...inside.slice(1), command, ...args]),
    terminateAll() {
      const others = cgroup.listProcesses().filter((pid) => pid !== first && !isShim(pid))
      spawnSync('kill', ['-TERM', ...others.map(String)]) // It skips those that have ended meanwhile.
    },
    async powerOff() {
      if (on) process.kill(first, 'SIGKILL')
      await shell.ended
    },
  }
}

function isShim(pid: number): boolean {
  try {
    return readFileSync(`/proc/${pid}/comm`, 'utf8').startsWith('containerd-shim')
  } catch {
    return false // It has ended.
  }
}

/** nsenter forks, and forwards no signal: signals go to its child. */
function throughParent(parent: Program): Program {
  const signal = (name: NodeJS.Signals) => {
    const child = childOf(parent.pid)
    if (child !== undefined) process.kill(child, name)
    if (name === 'SIGCONT') parent.signal(name) // nsenter has stopped with its child, and would never reap it.
  }
  return {
    ...parent,
    signal,
    stop(grace = 5_000) {
      signal('SIGTERM')
      const timer = setTimeout(() => parent.signal('SIGKILL'), grace)
      return parent.ended.finally(() => clearTimeout(timer))
    },
    kill() {
      signal('SIGKILL')
      return parent.ended
    },
  }
}

function childOf(pid: number): number | undefined {
  try {
    const [child] = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ')
    return child === undefined || child === '' ? undefined : Number(child)
  } catch {
    return undefined // it has ended
  }
}

function bindValue(folder: string, key: string, value: number): string {
  const file = join(folder, key.replace('/', '.'))
  writeFileSync(file, `${value}\n`)
  return `mount --bind ${file} /proc/sys/${key}`
}
