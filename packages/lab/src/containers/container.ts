/** Containers as a kubelet starts them, by runc: read-only, without new privileges, with only the named capabilities. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Lifetime } from '../machine/lifetime.ts'
import { type Program, start } from '../machine/processes.ts'
import { ensure } from '../machine/requirements.ts'
import { run, succeeds } from '../machine/run.ts'
import { isRunning, namespaceName } from '../network/leftovers.ts'
import { findPrivileges } from '../network/privileges.ts'
import type { Host } from '../network/topology.ts'
import { defaultSeccomp } from './seccomp.ts'
import type { UnpackedImage } from './unpack-image.ts'

export interface ContainerOptions {
  /** The name must be unique among the running containers. */
  readonly name: string
  /** The host whose network namespace the container joins. */
  readonly host: Pick<Host, 'ns'>
  readonly image: UnpackedImage
  /** As in a pod: `[/speaker, --port=…]`. */
  readonly command: readonly string[]
  readonly env?: Readonly<Record<string, string>>
  /** `runAsUser`; default: the image's. */
  readonly user?: { readonly uid: number; readonly gid: number }
  /** `capabilities.add`, after `drop: [ALL]`. */
  readonly capabilities: readonly string[]
  /** The only writable mount: `source` on this machine, and `destination` in the container. */
  readonly folder: { readonly source: string; readonly destination: string }
}

export interface Container extends Program {
  /**
   * Returns the pid of the containerized program, once that has written a line. `pid` belongs to runc, which forwards signals.
   */
  inside(): number
}

/** runc's state folder. All runs share it, so that a later run finds the containers of a killed one. */
const STATES = join(tmpdir(), 'clarion-lab-containers')
const runc = (...args: readonly string[]) => ['--root', STATES, ...args]
const remove = (id: string) => succeeds('runc', runc('delete', '--force', id))

/** Why no container can be started here, in one sentence; undefined if one can. */
export function whyNoContainers(): string | undefined {
  const missing = ensure([{ command: 'runc', apt: 'runc' }], (line) => console.error(line))
  if (missing !== undefined) return missing
  return findPrivileges().kind === 'root' ? undefined : 'Containers need root: a user namespace of our own has one user only.'
}

/** Removes the containers of dead runs. Call it before building a LAN, whose clean-up skips namespaces that have processes. */
export function removeContainersLeftBy(prefix: string): void {
  mkdirSync(STATES, { recursive: true, mode: 0o700 })
  const ours = new RegExp(`^${prefix}-(\\d+)-`)
  for (const id of run('runc', runc('list', '--quiet')).split('\n')) {
    const pid = ours.exec(id)?.[1]
    if (pid !== undefined && !isRunning(Number(pid))) remove(id)
  }
}

/** Starts a container with runc in the foreground. It is removed when the lifetime ends. */
export function startContainer(prefix: string, options: ContainerOptions, lifetime: Lifetime): Container {
  const id = namespaceName(prefix, options.name)
  const bundle = mkdtempSync(join(tmpdir(), 'clarion-lab-bundle-'))
  lifetime.onEnd(() => rmSync(bundle, { recursive: true, force: true }))
  mkdirSync(STATES, { recursive: true, mode: 0o700 })
  writeFileSync(join(bundle, 'config.json'), JSON.stringify(configOf(options)))
  const pidFile = join(bundle, 'pid')
  const forget = lifetime.onEnd(() => remove(id))
  const args = runc('run', '--bundle', bundle, '--pid-file', pidFile, id)
  const program = start({ name: options.name, command: 'runc', args }, lifetime)
  const inside = () => Number(readFileSync(pidFile, 'utf8'))
  const ended = program.ended.finally(forget)
  return {
    ...program,
    ended,
    inside,
    kill() {
      process.kill(inside(), 'SIGKILL')
      return ended
    },
  }
}

const READ_ONLY = ['nosuid', 'noexec', 'ro']

/** A config.json of OCI runtime-spec 1.0.2, like containerd's for a pod with readOnlyRootFilesystem and allowPrivilegeEscalation: false. */
function configOf({ host, image, command, env, user, capabilities, folder }: ContainerOptions): object {
  const seccomp = defaultSeccomp(capabilities)
  return {
    ociVersion: '1.0.2',
    root: { path: image.rootfs, readonly: true },
    process: {
      args: command,
      cwd: '/',
      env: [...image.env, ...Object.entries(env ?? {}).map(([name, value]) => `${name}=${value}`)],
      user: user ?? image.user,
      noNewPrivileges: true,
      // Root needs a capability in all three sets. Any other user loses them at exec, whatever is set here.
      capabilities: { bounding: capabilities, effective: capabilities, permitted: capabilities },
    },
    mounts: [
      { destination: '/proc', type: 'proc', source: 'proc' },
      { destination: '/dev', type: 'tmpfs', source: 'tmpfs', options: ['nosuid', 'strictatime', 'mode=755', 'ro'] },
      { destination: '/sys', type: 'sysfs', source: 'sysfs', options: READ_ONLY },
      { destination: folder.destination, type: 'bind', source: folder.source, options: ['bind', 'rw', 'nosuid'] },
    ],
    linux: {
      namespaces: [
        ...['pid', 'mount', 'ipc', 'uts'].map((type) => ({ type })),
        { type: 'network', path: `/run/netns/${host.ns}` },
      ],
      readonlyPaths: ['/proc/bus', '/proc/fs', '/proc/irq', '/proc/sys', '/proc/sysrq-trigger'],
      // A string is the reason why this machine has no profile. The container then runs without seccomp.
      ...(typeof seccomp === 'string' ? {} : { seccomp }),
    },
  }
}
