import { spawnSync } from 'node:child_process'
import { installDebianPackages } from './apt.mjs'
import { SYSTEM_ENV, succeeds } from './run.ts'

/** A program of the system that the lab needs, and its Debian package. */
export interface Requirement {
  readonly command: string
  readonly apt: string
  /** A text in the program's --help, to tell it from another program of the same name. */
  readonly says?: string
}

export const LAB_NEEDS: readonly Requirement[] = [
  { command: 'ip', apt: 'iproute2' },
  { command: 'nft', apt: 'nftables' },
  { command: 'unshare', apt: 'util-linux' },
  { command: 'setpriv', apt: 'util-linux' },
]

/** Independent tools for checking the network, for the tests only. */
export const JUDGES: readonly Requirement[] = [
  { command: 'arping', apt: 'arping', says: 'ARPing ' }, // iputils' has other options
  { command: 'tcpdump', apt: 'tcpdump' },
  { command: 'ping', apt: 'iputils-ping' },
]

export const TSHARK: Requirement = { command: 'tshark', apt: 'tshark' }
export const SHELLCHECK: Requirement = { command: 'shellcheck', apt: 'shellcheck' }
export const GOBGP: Requirement = { command: 'gobgpd', apt: 'gobgpd' }
export const OPENBGPD: Requirement = { command: 'bgpctl', apt: 'openbgpd' }
export const IPVSADM: Requirement = { command: 'ipvsadm', apt: 'ipvsadm' }
export const OPEN_VSWITCH: Requirement = { command: 'ovs-vsctl', apt: 'openvswitch-switch' }

/** The operations on the machine that `ensure` needs. A test can replace them. */
export interface TestMachine {
  has(command: string): boolean
  /** The output of `command --help`. */
  helpOf(command: string): string
  isRoot(): boolean
  /** Installs Debian packages. On failure it returns the end of apt-get's output. */
  install(packages: readonly string[]): string | undefined
}

/** Ensures that the programs exist; installs them if apt-get and root are available. Returns one sentence if they are not available. */
export function ensure(
  needs: readonly Requirement[],
  progress: (line: string) => void,
  machine: TestMachine = thisMachine,
): string | undefined {
  const isThere = ({ command, says }: Requirement) =>
    machine.has(command) && (says === undefined || machine.helpOf(command).includes(says))
  const missing = needs.filter((need) => !isThere(need))
  if (missing.length === 0) return undefined
  const packages = [...new Set(missing.map((need) => need.apt))]
  const names = missing.map(({ command }) => (machine.has(command) ? `${command} (another program has this name)` : command))
  const message = `Missing on this machine: ${names.join(', ')} (Debian: apt-get install ${packages.join(' ')}).`
  const wouldReplace = missing.some(({ command }) => machine.has(command))
  if (wouldReplace || !machine.isRoot() || !machine.has('apt-get')) return message
  progress(`Installing ${packages.join(', ')} …`)
  const failure = machine.install(packages)
  if (failure !== undefined) return `${message} Installing them failed: ${failure}`
  return missing.every(isThere) ? undefined : message
}

export const thisMachine: TestMachine = {
  has: (command) => succeeds('sh', ['-c', `command -v ${command}`]),
  helpOf(command) {
    const { stdout, stderr } = spawnSync(command, ['--help'], { encoding: 'utf8', env: SYSTEM_ENV, timeout: 10_000 })
    return `${stdout}${stderr}`
  },
  isRoot: () => process.getuid?.() === 0,
  install: installDebianPackages,
}
