/** Watches the router, the API server and the controllers' logs while a test acts on the cluster. */
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { eventually } from '@clarion/lab/machine/eventually'
import type { Lifetime } from '@clarion/lab/machine/lifetime'
import { start } from '@clarion/lab/machine/processes'
import { ipBatch } from '@clarion/lab/machine/run'
import type { Host } from '@clarion/lab/network/topology'
import { toolPath } from '../../apiserver/kubernetes/kubectl.ts'
import type { KubeCluster } from '../cluster.ts'

const WITHIN_MS = 30_000

export interface NeighbourWatch {
  /** All MACs that the router has had for the addresses since the watch began. */
  listMacs(): readonly string[]
  /**
   * Resolves when another node than the absent one has answered the router for each address. A deleted entry causes a broadcast at once.
   * For an aged one the router first asks the absent node in vain for 3 s.
   */
  expireEntries(how: 'deleted' | 'aged', absent: Host): Promise<void>
}

export async function watchNeighbours(router: Host, addresses: readonly string[], lifetime: Lifetime): Promise<NeighbourWatch> {
  const startAtRouter = (command: string, words: string) =>
    start({ name: command, host: router, command, args: words.split(' ') }, lifetime)
  const entries = startAtRouter('ip', 'monitor neigh')
  const answers = startAtRouter('tcpdump', `-i eth0 -Z root -plent --immediate-mode ether dst ${router.mac} and (arp or icmp6)`)
  await answers.complaints.waitFor(({ text }) => text.includes('listening on'), { what: 'the capture', within: WITHIN_MS })
  return {
    listMacs() {
      const lines = entries.log.lines.filter(({ text }) => addresses.some((address) => text.startsWith(`${address} `)))
      return [...new Set(lines.flatMap(({ text }) => /lladdr (\S+)/.exec(text)?.[1] ?? []))]
    },
    async expireEntries(how, absent) {
      const since = answers.log.mark()
      const commandFor = (ip: string) =>
        how === 'aged' ? `neigh change ${ip} dev eth0 nud probe` : `neigh delete ${ip} dev eth0`
      ipBatch(router.ns, addresses.map(commandFor))
      for (const address of addresses) {
        const wait = { what: `a stand-in's answer for ${address}`, within: WITHIN_MS, since }
        await answers.log.waitFor(({ text }) => !text.startsWith(absent.mac) && text.includes(address), wait)
      }
    },
  }
}

export interface MarkWatch {
  /** The nodes whose echo pod has been marked since the watch began. */
  listNodes(): readonly string[]
  waitForMark(node: Host): Promise<unknown>
  /** Resolves when a controller has logged this reason for sparing a node or a pod. */
  waitForSparing(reason: string): Promise<unknown>
}

export async function watchMarks(cluster: KubeCluster, lifetime: Lifetime): Promise<MarkWatch> {
  const startedAt = Date.now()
  const template = '{.spec.nodeName} {.status.conditions[?(@.type=="Ready")].reason}{"\\n"}'
  const args = ['--kubeconfig', cluster.kubeconfig('admin'), 'get', 'pods', '--watch', '-o', `jsonpath=${template}`]
  const [host = cluster.lan.client] = cluster.lan.others
  const { log } = start({ name: 'watch of pods', host, command: toolPath('kubectl'), args }, lifetime)
  await log.waitFor(() => true, { what: 'a pod', within: WITHIN_MS })
  const isRecent = (line: string) => Date.parse(line.slice(0, line.indexOf(' '))) > startedAt
  const readRecentLines = () => readControllerLogs(cluster).filter(isRecent)
  return {
    listNodes: () => [...new Set(log.lines.flatMap(({ text }) => /^(\S+) ClarionNodeLost$/.exec(text)?.[1] ?? []))],
    async waitForMark({ name }) {
      try {
        await log.waitFor(({ text }) => text === `${name} ClarionNodeLost`, { what: 'a mark', within: WITHIN_MS })
      } catch (cause) {
        // The logs say why the node was spared, and they end with the cluster.
        throw new Error(`No pod of ${name} was marked. The controllers logged:\n${readRecentLines().join('\n')}`, { cause })
      }
    },
    waitForSparing: (reason) =>
      eventually(`a controller to log ${reason}`, async () =>
        readRecentLines().some((line) => line.includes(`"reason":"${reason}"`)),
      ),
  }
}

/** Reads the nodes' disks, because `kubectl logs` hangs while a node is away. */
function readControllerLogs({ nodes }: KubeCluster): readonly string[] {
  const files = globSync(nodes.map(({ machine }) => join(machine.folder, 'pods/*/controller/*.log')))
  return files.flatMap((file) => readFileSync(file, 'utf8').split('\n'))
}
