/** FRR and BIRD in a network namespace, with their files in a temporary folder. */
import { execFile } from 'node:child_process'
import { chmodSync, existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { OWN_CPU_SHARE } from '../cluster/programs.ts'
import { eventually } from '../machine/eventually.ts'
import type { Lifetime } from '../machine/lifetime.ts'
import { type Program, start } from '../machine/processes.ts'
import { ensure, type Requirement } from '../machine/requirements.ts'
import { run, SYSTEM_ENV } from '../machine/run.ts'
import { findPrivileges } from '../network/privileges.ts'
import type { Host } from '../network/topology.ts'
import { ROUTER } from './routed-lan.ts'

export type RouterKind = 'frr' | 'bird'
type RouterHost = Pick<Host, 'name' | 'ns'>

/** A BGP path as the router shows it. `communities` lists the standard ones first, and then the large ones. */
export interface ShownPath {
  readonly nextHop: string
  readonly asPath: string
  readonly med: number
  readonly localPref: number
  readonly communities: string
}

export interface Router {
  readonly program: Program
  readonly folder: string
  /** Runs commands of vtysh or birdc. */
  command(...lines: readonly string[]): string
  /** Loads a configuration as an operator does: FRR merges it into the running one, and BIRD replaces that. */
  load(config: string): void
  paths(prefix: string): readonly ShownPath[]
  /** The number of BFD sessions that are up. */
  bfdUp(): number
}

const NEEDS: Readonly<Record<RouterKind, Requirement>> = {
  frr: { command: 'vtysh', apt: 'frr' },
  bird: { command: 'bird', apt: 'bird2' },
}
const FRR_DAEMONS = ['zebra', 'bfdd', 'bgpd']

/** Installs the router if it can, or says in one sentence why it cannot run here. */
export function whyNoRouter(kind: RouterKind): string | undefined {
  if (kind === 'frr' && findPrivileges().kind !== 'root') return 'FRR changes to its own user, which needs root.'
  return ensure([NEEDS[kind]], console.error)
}

export function startRouter(kind: RouterKind, host: RouterHost, config: string, lifetime: Lifetime): Promise<Router> {
  const folder = mkdtempSync(join(tmpdir(), `clarion-${kind}-`))
  lifetime.onEnd(() => rmSync(folder, { recursive: true, force: true, maxRetries: 3 }))
  return (kind === 'frr' ? startFrr : startBird)(host, config, folder, lifetime)
}

async function startBird(host: RouterHost, config: string, folder: string, lifetime: Lifetime): Promise<Router> {
  const [file, socket] = [join(folder, 'bird.conf'), join(folder, 'bird.ctl')]
  const write = (text: string): void => writeFileSync(file, `log stderr all;\n${text}`)
  write(config)
  const program = start(
    { name: `BIRD ${host.name}`, host, inside: OWN_CPU_SHARE, command: 'bird', args: ['-f', '-c', file, '-s', socket] },
    lifetime,
  )
  await program.complaints.waitFor(({ text }) => text.endsWith('Started'), { what: 'its start', within: 30_000 })
  const command = (...lines: readonly string[]) => lines.map((line) => run('birdc', ['-s', socket, line])).join('')
  return {
    program,
    folder,
    command,
    load(text) {
      write(text)
      const answer = command('configure')
      if (!/^Reconfigur/m.test(answer)) throw new Error(`BIRD refuses the configuration: ${answer}`)
    },
    paths: (prefix) => command(`show route all where net = ${prefix}`).split('BGP.origin').slice(1).map(readBirdPath),
    bfdUp: () => command('show bfd sessions').split(' Up ').length - 1,
  }
}

/** Configures a BIRD that announces the prefixes from a node, as a baseline for the speaker. */
export const birdAnnouncer = (prefixes: readonly string[], settings = ''): string => `protocol device {}
protocol bfd {}
protocol static { ipv4; ${prefixes.map((prefix) => `route ${prefix} blackhole;`).join('\n')} }
protocol bgp tor {
  local as 64512; neighbor ${ROUTER.ip} as 64500; ipv4 { import none; export all; };
  connect delay time 1; connect retry time 1; error wait time 1, 1; ${settings}
}
`

/** Reads BIRD's whole table, by prefix. It is asynchronous, so that a proxy in the caller's process keeps running. */
export async function readBirdRoutes({ folder }: Router): Promise<ReadonlyMap<string, readonly ShownPath[]>> {
  const args = ['-s', join(folder, 'bird.ctl'), 'show route all']
  const { stdout } = await promisify(execFile)('birdc', args, { env: SYSTEM_ENV, timeout: 30_000 })
  // Splits before each line that begins with a prefix. The first piece is birdc's greeting.
  const [, ...routes] = stdout.split(/^(?=\S+\/\d+ )/m)
  return new Map(routes.map((text) => [text.slice(0, text.indexOf(' ')), text.split('BGP.origin').slice(1).map(readBirdPath)]))
}

function readBirdPath(text: string): ShownPath {
  const field = (name: string) => RegExp(`BGP\\.${name}: ?(.*)`).exec(text)?.[1] ?? ''
  return {
    nextHop: field('next_hop').split(' ').at(-1) ?? '',
    asPath: field('as_path'),
    med: Number.parseInt(field('med'), 10),
    localPref: Number(field('local_pref')),
    // BIRD prints a community as (64512,1), which becomes 64512:1.
    communities: `${field('community')} ${field('large_community')}`.replaceAll(/, ?/g, ':').replaceAll(/[()]/g, '').trim(),
  }
}

/**
 * Returns a command prefix that mounts `folder` as /etc/frr and /run/frr. Its PID namespace ends FRR's daemons with the command,
 * even after they have changed their user.
 */
export function withFrrFolder(folder: string): readonly string[] {
  const mounts = 'mount -t tmpfs lab /run; mkdir /run/frr; mount -B "$0" /run/frr; mount -B "$0" /etc/frr; mount -B "$0" /var/tmp'
  return ['unshare', '--mount', '--pid', '--fork', '--kill-child', 'sh', '-ec', `${mounts}; exec "$@"`, folder]
}

async function startFrr(host: RouterHost, config: string, folder: string, lifetime: Lifetime): Promise<Router> {
  chmodSync(folder, 0o777)
  writeFileSync(join(folder, 'vtysh.conf'), '')
  writeFileSync(join(folder, 'frr.conf'), '')
  const script = `for name in ${FRR_DAEMONS.join(' ')}; do /usr/lib/frr/$name -d -P 0 --log file:/run/frr/log; done; echo started; exec cat`
  const inside = [...OWN_CPU_SHARE, ...withFrrFolder(folder)]
  const program = start({ name: `FRR ${host.name}`, host, inside, command: 'sh', args: ['-ec', script] }, lifetime)
  await program.log.waitFor(({ text }) => text === 'started', { what: 'its start', within: 30_000 })
  await eventually('FRR to listen', async () => FRR_DAEMONS.every((name) => existsSync(join(folder, `${name}.vty`))))
  const vtysh = (...args: readonly string[]) => run('vtysh', ['--vty_socket', folder, '--config_dir', folder, ...args])
  const command = (...lines: readonly string[]) => vtysh(...lines.flatMap((line) => ['-c', line]))
  const load = (text: string): void => {
    writeFileSync(join(folder, 'frr.conf'), text)
    vtysh('-f', join(folder, 'frr.conf'))
  }
  load(config)
  return {
    program,
    folder,
    command,
    load,
    paths: (prefix) =>
      (JSON.parse(command(`show bgp ${prefix.includes(':') ? 'ipv6' : 'ipv4'} unicast ${prefix} json`)).paths ?? []).map(
        readFrrPath,
      ),
    bfdUp: () => command('show bfd peers').split('Status: up').length - 1,
  }
}

/** Waits until FRR's only session has lasted two seconds and has BFD. FRR may reset a new session once, if BFD came up first. */
export const settleBfd = (frr: Router): Promise<unknown> =>
  eventually(
    'a lasting session',
    async () => /up for (?!00:00:0[01])/.test(frr.command('show bgp neighbors')) && frr.bfdUp() === 1,
  )

interface FrrPath extends Partial<Record<'aspath' | 'community' | 'largeCommunity', { readonly string: string }>> {
  readonly nexthops: readonly { readonly ip: string }[]
  readonly metric: number
  readonly locPrf?: number
}

const readFrrPath = ({ nexthops, aspath, metric, locPrf = 100, community, largeCommunity }: FrrPath): ShownPath => ({
  nextHop: nexthops[0]?.ip ?? '',
  asPath: aspath?.string.replace('Local', '') ?? '',
  med: metric,
  localPref: locPrf,
  communities: `${community?.string ?? ''} ${largeCommunity?.string ?? ''}`.replace('graceful-shutdown', '65535:0').trim(),
})
