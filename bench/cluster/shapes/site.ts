/** An API server and a LAN of three nodes, for one load balancer at a time. They have no webhooks, probes or scrapes. */
import { copyFileSync, mkdirSync, mkdtempSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { NAMESPACE, SPEAKER_LABELS } from '@clarion/lab/cluster/manifests'
import { OWN_CPU_SHARE } from '@clarion/lab/cluster/programs'
import type { Lifetime } from '@clarion/lab/machine/lifetime'
import { nodeProgram, type Program, type Start, start } from '@clarion/lab/machine/processes'
import { buildLan, type Host, type Lan } from '@clarion/lab/network/topology'
import { NODE_FLAG, NODE_SURROUNDINGS } from '../../../scripts/build.ts'
import { metallbModule } from '../../../test/apiserver/metallb/module.ts'
import { CONTROLLER_POD, metallbController, metallbSpeaker, PODS_AT } from '../../../test/apiserver/metallb/programs.ts'
import { type ApiServerLane, METALLB_AT, openLane } from '../../../test/apiserver/support/lane.ts'
import { makeNode } from '../../../test/apiserver/support/nodes.ts'
import { makeReachable } from '../../../test/apiserver/support/reach.ts'
import { mountAccount } from '../../year/accounts.ts'

export interface Subject {
  readonly name: string
  controller(): Program
  speaker(host: Host): Program
}

export interface Site {
  readonly lane: ApiServerLane
  readonly lan: Lan
  /** The bundles in the folder `dist` start as in their pods, because a kubeconfig would cost them memory. */
  clarion(name: string, dist: string): Subject
  metallb(): Promise<Subject>
}

export async function openSite(prefix: string, lifetime: Lifetime): Promise<Site> {
  const lane = await openLane()
  const { server } = lane
  const lan = buildLan({ prefix, nodes: 3, lifetime })
  const keyFolder = join(server.folder, 'key')
  mkdirSync(keyFolder)
  writeFileSync(join(keyFolder, 'secretkey'), '0123456789abcdef')
  await makeReachable(server.port, lan.nodes, join(server.folder, 'api.sock'), lifetime)
  for (const host of lan.nodes) await makeNode(lane, host)
  await configure(lane)

  const describePod = (dist: string, user: 'controller' | 'speaker', flags: readonly string[]): Start => {
    const account = mkdtempSync(join(server.folder, 'account-'))
    writeFileSync(join(account, 'token'), server.token(user))
    writeFileSync(join(account, 'namespace'), NAMESPACE)
    copyFileSync(server.certificate, join(account, 'ca.crt'))
    const { command, args } = nodeProgram(join(dist, `${user}.mjs`), ['--port=0', ...flags])
    const api = { KUBERNETES_SERVICE_HOST: '127.0.0.1', KUBERNETES_SERVICE_PORT: String(server.port), KUBECONFIG: '' }
    const env = { METALLB_NAMESPACE: NAMESPACE, ...api, ...NODE_SURROUNDINGS }
    return { name: user, inside: [...OWN_CPU_SHARE, ...mountAccount(account)], command, args: [NODE_FLAG, ...args], env }
  }
  return {
    lane,
    lan,
    clarion: (name, dist) => ({
      name,
      controller: () => start(describePod(dist, 'controller', ['--webhook-mode=disabled', '--health-probe-port=0']), lifetime),
      speaker(host) {
        const own = ['--node-name', host.name, '--state-dir', mkdtempSync(join(server.folder, 'state-'))]
        const gossip = ['--ml-bindaddr', host.ip, '--ml-labels', SPEAKER_LABELS, '--ml-secret-key-path', keyFolder]
        return start({ ...describePod(dist, 'speaker', [...own, ...gossip, '--wait-for-proxy=false']), host }, lifetime)
      },
    }),
    async metallb() {
      const at = { module: await metallbModule(console.error), kubeconfig: server.kubeconfig('stranger'), lifetime }
      return { name: 'MetalLB', controller: () => metallbController(at), speaker: (host) => metallbSpeaker(at, host, keyFolder) }
    },
  }
}

async function configure({ admin }: ApiServerLane): Promise<void> {
  const head = { apiVersion: 'metallb.io/v1beta1', metadata: { name: 'bench' } }
  await admin('POST', `${METALLB_AT}/ipaddresspools`, { ...head, kind: 'IPAddressPool', spec: { addresses: ['198.18.0.0/16'] } })
  await admin('POST', `${METALLB_AT}/l2advertisements`, { ...head, kind: 'L2Advertisement' })
  await admin('POST', PODS_AT, CONTROLLER_POD)
  // MetalLB runs as this user, because the audit log leaves the administrator out.
  await admin('POST', '/apis/rbac.authorization.k8s.io/v1/clusterrolebindings', {
    metadata: { name: 'bench' },
    subjects: [{ kind: 'User', name: 'stranger' }],
    roleRef: { kind: 'ClusterRole', name: 'cluster-admin' },
  })
}
