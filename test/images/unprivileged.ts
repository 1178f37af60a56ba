/** A user without privileges, with a home of its own: no environment of this repository reaches it. */
import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { chownSync, existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import type { Start } from '@clarion/lab/machine/processes'
import { TOOL_ENV } from '../../scripts/tools.ts'

const NOBODY = 65534
const isRoot = process.getuid?.() === 0

/** A network of its own, in which it has NET_RAW: one card with the address of node n1. */
const OWN_NETWORK = [
  'ip link add lan0 type veth peer name lan1',
  'ip link set lan0 up',
  'ip link set lan1 up',
  'ip address add 192.0.2.11/24 dev lan0',
  'exec "$@"',
].join(' && ')
const UNSHARE = ['unshare', '--user', '--map-root-user', '--net', '--']

export interface Unprivileged {
  readonly home: string
  emptyFolder(name: string): string
  /** Gives it a file or folder of its home. */
  own(path: string): void
  /** Its standard output, or a failure with all its output. */
  run(cwd: string, command: string, ...args: readonly string[]): string
  /** The words that start a program as this user. */
  readonly start: Pick<Start, 'inside' | 'env'>
  /** The same with a network card; undefined if this kernel gives no namespaces to users. */
  readonly startOnLan: Pick<Start, 'inside' | 'env'> | undefined
  end(): void
}

/** The assembler, the linker and readelf come with the compiler. */
export const IN_README = ['node', 'npm', 'npx', 'cc', 'c++', 'as', 'ld', 'readelf']
const ON_EVERY_LINUX =
  'sh cat chrt dirname env gzip ldd mkdir mount mv nsenter readlink rm sed setpriv setsid sleep tar true uname unshare'.split(' ')

/** Returns a folder with links to those of the programs that this machine has. */
function linkPrograms(names: readonly string[], folder: string): string {
  mkdirSync(folder)
  const places = TOOL_ENV.PATH?.split(delimiter) ?? []
  for (const name of names) {
    const path = places.map((place) => join(place, name)).find(existsSync)
    if (path !== undefined) symlinkSync(path, join(folder, name))
  }
  return folder
}

/** With `programs`, its PATH has only these and those of every Linux. */
export function unprivileged(programs?: readonly string[]): Unprivileged {
  const home = mkdtempSync(join(tmpdir(), 'clarion-user-'))
  const own = (path: string) => {
    if (isRoot) execFileSync('chown', ['-R', `${NOBODY}:${NOBODY}`, path])
  }
  own(home)
  const user = isRoot ? { uid: NOBODY, gid: NOBODY } : {}
  const PATH = programs === undefined ? TOOL_ENV.PATH : linkPrograms([...programs, ...ON_EVERY_LINUX], join(home, 'programs'))
  /** The sources of packages and the trusted authorities: settings of this machine, not of its user. */
  const network = Object.entries(process.env).filter(([name]) => /^(https?_proxy|no_proxy|.*CERT.*|.*_CA_.*)$/i.test(name))
  const registry = execFileSync('npm', ['config', 'get', 'registry'], { encoding: 'utf8' }).trim()
  const env = { ...Object.fromEntries(network), npm_config_registry: registry, HOME: home, PATH }
  const as = isRoot ? ['setpriv', `--reuid=${NOBODY}`, `--regid=${NOBODY}`, '--clear-groups', '--pdeathsig=KILL', '--'] : []
  const [unshare = '', ...words] = UNSHARE
  const hasNetworks = spawnSync(unshare, [...words, 'true'], { env, ...user }).status === 0

  return {
    home,
    own,
    emptyFolder(name) {
      const folder = join(home, name)
      mkdirSync(folder)
      if (isRoot) chownSync(folder, NOBODY, NOBODY)
      return folder
    },
    run(cwd, command, ...args) {
      const { status, stdout, stderr, error } = spawnSync(command, args, { cwd, env, encoding: 'utf8', ...user })
      assert.equal(status, 0, `${command} ${args.join(' ')}: ${error?.message ?? ''}${stdout}${stderr}`)
      return stdout
    },
    start: { inside: as, env },
    startOnLan: hasNetworks ? { inside: [...as, ...UNSHARE, 'sh', '-c', OWN_NETWORK, 'sh'], env } : undefined,
    end: () => rmSync(home, { recursive: true, force: true }),
  }
}
