/** Debian's keepalived on three control planes with stacked etcd, and with the file of the manual. */
import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { OWN_CPU_SHARE } from '@clarion/lab/cluster/programs'
import { occupyCores } from '@clarion/lab/machine/busy-cores'
import { eventually } from '@clarion/lab/machine/eventually'
import type { Lifetime } from '@clarion/lab/machine/lifetime'
import { freeze, type Program, start } from '@clarion/lab/machine/processes'
import { ensure } from '@clarion/lab/machine/requirements'
import { ipBatch, run } from '@clarion/lab/machine/run'
import { faultsOf } from '@clarion/lab/network/faults'
import { findPrivileges } from '@clarion/lab/network/privileges'
import { buildLan, type Host } from '@clarion/lab/network/topology'
import { ROOT } from '../../../scripts/tools.ts'
import { startApiServer } from '../support/apiserver.ts'
import { CURL, DEATHS, measureOutage, type Outage, openControlPlanes, PAGE, SETTLES_WITHIN_MS } from './control-planes.ts'
import { openEtcdMembers } from './etcd-members.ts'

const IP = '192.0.2.105'
/** keepalived is process 1 of its own namespace, so that its children end with it. */
const WITH_CHILDREN = ['unshare', '--pid', '--fork', '--kill-child']

/** These must move the IP. */
export const FAILURES = [...DEATHS, 'etcd member ends'] as const
export type Failure = (typeof FAILURES)[number]

/** These must move nothing. */
export const STRAINS = ['etcd stalls 20 s', 'server stalls 15 s', 'node stalls 1 s', 'CPUs overloaded 30 s'] as const
/** The last one outlasts the check's time limit, so it moves the IP unless the check cannot see etcd. */
export type Strain = (typeof STRAINS)[number] | 'etcd member stalls 30 s'

export interface KeepalivedRecipe {
  /** Lets the owner of the IP die, and repairs it afterwards. */
  measure(death: Failure): Promise<Outage>
  /** Returns undefined if the IP has stayed on its node, and otherwise what the daemons have logged meanwhile. */
  findMove(strain: Strain): Promise<string | undefined>
  /** Restarts all API servers, which then answer the check with 401. */
  turnOffAnonymousAuth(): Promise<void>
}

export function whyNoKeepalived(): string | undefined {
  if (findPrivileges().kind !== 'root') return 'keepalived runs its check as the user nobody, which needs root.'
  return ensure([{ command: 'keepalived', apt: 'keepalived' }, { command: 'pgrep', apt: 'procps' }, CURL], console.error)
}

export async function openKeepalivedRecipe(lifetime: Lifetime): Promise<KeepalivedRecipe> {
  const server = await startApiServer(lifetime)
  await server.stop() // Only its certificates and tokens are needed.
  const lan = buildLan({ prefix: 'clarion-vip', nodes: 3, lifetime })
  const faults = faultsOf(lan)
  const configOf = ({ name }: Host): string => join(server.folder, `keepalived-${name}.conf`)
  for (const [i, node] of lan.nodes.entries()) writeFileSync(configOf(node), readConfig(i))
  const etcd = await openEtcdMembers(server, lan, lifetime)
  const planes = await openControlPlanes(server, lan, lifetime)
  let serverFlags: readonly string[] = []

  const daemons = new Map<Host, Program>()
  const listStates = (node: Host): readonly string[] =>
    daemons.get(node)?.complaints.lines.flatMap(({ text }) => /Entering (\w+) STATE/.exec(text)?.[1] ?? []) ?? []
  const findOwners = (): readonly Host[] => lan.nodes.filter((node) => listStates(node).at(-1) === 'MASTER')
  /** Resolves with the owner as soon as both other nodes stand by. */
  const awaitOwner = (): Promise<Host> =>
    eventually(
      'one owner and two standbys',
      () => lan.nodes.filter((node) => listStates(node).at(-1) === 'BACKUP').length === 2 && findOwners()[0],
      SETTLES_WITHIN_MS,
    )
  let starts = 0
  const startDaemon = (host: Host): void => {
    const pids = ['-p', join(server.folder, `${++starts}.pid`), '-r', join(server.folder, `${starts}-vrrp.pid`)]
    const args = ['--dont-fork', '--log-console', '--vrrp', '-f', configOf(host), ...pids]
    daemons.set(
      host,
      start(
        { name: `keepalived ${host.name}`, host, inside: [...OWN_CPU_SHARE, ...WITH_CHILDREN], command: 'keepalived', args },
        lifetime,
      ),
    )
  }
  for (const node of lan.nodes) startDaemon(node)
  // A server without etcd still answers /version, so the client reads an object.
  const request = { url: `https://${IP}:6443/api/v1/namespaces/default`, token: server.token('admin') }
  const measureDuring = (fault: () => Promise<unknown>): Promise<Outage> => measureOutage(request, lan.client, lifetime, fault)

  async function die(owner: Host, death: Failure): Promise<void> {
    if (death === 'power lost') faults.pullCable(owner)
    const victim = death === 'etcd member ends' ? etcd.memberOn(owner) : planes.serverOn(owner)
    victim.signal(death === 'server hangs' ? 'SIGSTOP' : 'SIGKILL')
    if (death === 'power lost') await daemons.get(owner)?.kill()
    await eventually('another owner', () => findOwners().some((node) => node !== owner), SETTLES_WITHIN_MS)
  }

  async function repair(node: Host, death: Failure): Promise<void> {
    await planes.serverOn(node).kill()
    if (death === 'power lost') {
      ipBatch(node.ns, [`address flush dev eth0 to ${IP}/32`])
      faults.plugCable(node)
      startDaemon(node)
    }
    if (death === 'etcd member ends') etcd.startMember(node)
    await planes.startServers([node], serverFlags)
  }

  /** Each strain begins, and returns its end. */
  const strains: Readonly<Record<Strain, (owner: Host) => () => unknown>> = {
    'etcd stalls 20 s'() {
      const thaws = lan.nodes.map((node) => freeze(etcd.memberOn(node)))
      return () => thaws.map((thaw) => thaw())
    },
    'etcd member stalls 30 s': (owner) => freeze(etcd.memberOn(owner)),
    'server stalls 15 s': (owner) => freeze(planes.serverOn(owner)),
    'node stalls 1 s'(owner) {
      // unshare has started keepalived, and that has started its process for VRRP.
      const vrrp = findChild(findChild(daemons.get(owner)?.pid))
      process.kill(vrrp, 'SIGSTOP')
      const thaw = freeze(planes.serverOn(owner))
      return () => [process.kill(vrrp, 'SIGCONT'), thaw()]
    },
    // Beside a busy loop on each core, a session with the nice value 10 gets a tenth of a core at most.
    'CPUs overloaded 30 s'(owner) {
      const setShare = (nice: number): void => {
        for (const program of [planes.serverOn(owner), daemons.get(owner)])
          writeFileSync(`/proc/${program?.pid}/autogroup`, `${nice}`)
      }
      const endLoops = occupyCores(lifetime)
      setShare(10)
      return () => endLoops().then(() => setShare(-10))
    },
  }

  return {
    async measure(death) {
      const owner = await awaitOwner()
      const others = lan.nodes.filter((node) => node !== owner)
      const countTakeovers = (): number => others.flatMap(listStates).filter((state) => state === 'MASTER').length
      const takeoversBefore = countTakeovers()
      const outage = await measureDuring(() => die(owner, death))
      assert.equal(countTakeovers() - takeoversBefore, 1, 'only one standby takes the IP')
      await repair(owner, death)
      assert.notEqual(await awaitOwner(), owner, 'a repaired node does not take the IP back')
      return outage
    },
    async turnOffAnonymousAuth() {
      serverFlags = ['--anonymous-auth=false']
      await Promise.all(lan.nodes.map((node) => planes.serverOn(node).kill()))
      await eventually('no owner', () => lan.nodes.every((node) => listStates(node).at(-1) === 'FAULT'), SETTLES_WITHIN_MS)
      await planes.startServers(lan.nodes, serverFlags)
    },
    async findMove(strain) {
      const owner = await awaitOwner()
      const marks = new Map(Array.from(daemons, ([node, { complaints }]) => [node, complaints.mark()]))
      await measureDuring(async () => {
        const end = strains[strain](owner)
        await sleep(1_000 * Number(/\d+/.exec(strain)?.[0])) // This is the length of the fault.
        await end()
      })
      const said = [...daemons].flatMap(([node, { complaints }]) =>
        complaints.lines.slice(marks.get(node)).map(({ text }) => `${node === owner ? 'owner' : node.name}: ${text}`),
      )
      return said.some((line) => /^owner: .*Entering|Entering MASTER/.test(line)) ? said.join('\n') : undefined
    },
  }
}

/** Returns the manual's file for one control plane. The line of the priority lists the values for all three. */
function readConfig(index: number): string {
  const file = /```conf\n(.*?)```/s.exec(readFileSync(join(ROOT, PAGE), 'utf8'))?.[1] ?? ''
  const priority = /^ +priority .*/m.exec(file)?.[0].match(/\d+/g)?.[index] ?? assert.fail(`${PAGE} lacks a priority`)
  return file.replace(/^( +priority) \d+/m, `$1 ${priority}`)
}

function findChild(pid: number | undefined): number {
  return Number(run('pgrep', ['--oldest', '--parent', `${pid}`]))
}
