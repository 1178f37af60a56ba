/** Runs the demo in network namespaces, with real sockets and the bundled programs. */

import { HTTP_PORT, UDP_PORT } from '../cluster/manifests.ts'
import { openPrograms } from '../cluster/programs.ts'
import { epoch } from '../instruments/epoch.ts'
import { compareAnswerTimes, getHttp, relayHealthPort, serve, startMeter, watchArp } from '../instruments/instruments.ts'
import type { Lifetime } from '../machine/lifetime.ts'
import { faultsOf } from '../network/faults.ts'
import type { Privileges } from '../network/privileges.ts'
import { buildLan, type Host } from '../network/topology.ts'
import { type DemoStage, RETURN_AFTER_SECONDS } from './stage.ts'
import { TEAMS } from './teams.ts'

const ASK_EVERY_MS = 20
const POOL = '192.0.2.128/25'
const POOL6 = '2001:db8:1:0:8000::/80'

/** `sharedHome` is the folder in which `clarion ui` expects the cluster and the speakers' sockets. */
export function openLanStage(nodes: number, privileges: Privileges, lifetime: Lifetime, sharedHome?: string): DemoStage {
  const programs = openPrograms(lifetime, sharedHome)
  const lan = buildLan({ prefix: 'clarion-demo', nodes, lifetime })
  const faults = faultsOf(lan)
  const hostOf = ({ name }: { readonly name: string }): Host => lan.node(name)

  return {
    simulated: false,
    made: privileges.kind === 'root' ? 'network namespaces' : 'network namespaces in a user namespace',
    nodes: lan.nodes,
    client: lan.client,
    pool: POOL,
    pool6: POOL6,
    now: epoch,
    writeCluster(files) {
      for (const [name, text] of files) programs.write(name, text)
      if (sharedHome !== undefined) programs.write('teams.yaml', TEAMS)
      return programs.folder
    },
    // The controller only uses the folder, so it runs in the switch's namespace, which has no address on the LAN.
    startController: async () => programs.controller({ ns: lan.switchNs }).log,
    async startSpeaker(node) {
      const host = hostOf(node)
      await serve(host, { http: HTTP_PORT, udp: UDP_PORT }, lifetime)
      if (sharedHome !== undefined) await relayHealthPort(host, sharedHome, lifetime)
      return programs.speaker(host, [`--failover-return-after=${RETURN_AFTER_SECONDS}`]).log
    },
    watch: (addresses) => watchArp(lan.watcher, addresses, ASK_EVERY_MS, lifetime),
    // The client sends these requests, so that their answers do not mix with the watcher's.
    compareAnswerTimes: (vip, kernel, count) => compareAnswerTimes(lan.client, { vip, kernel, count, pause: 2 }, lifetime),
    get: (url) => getHttp(lan.client, url, lifetime),
    meter: (address, port, rate) => startMeter(lan.client, { address, port, rate }, lifetime),
    pullCable: (node) => faults.pullCable(hostOf(node)),
    plugCable: (node) => faults.plugCable(hostOf(node)),
    clientShell: shellCommandFor(lan.client, privileges),
  }
}

/** The command that opens a shell on a machine of the LAN. */
export const shellCommandFor = ({ ns }: Pick<Host, 'ns'>, { kind }: Privileges): string =>
  `${kind === 'root' ? '' : `nsenter -t ${process.pid} --preserve-credentials -U -m `}ip netns exec ${ns} bash`
