/** An API server and a LAN of three nodes, on which the load balancers run in turn. They have no webhooks, probes or scrapes. */
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { NAMESPACE, SPEAKER_LABELS } from '@clarion/lab/cluster/manifests'
import { OWN_SHARE } from '@clarion/lab/cluster/programs'
import { earlierRelease, RELEASED } from '@clarion/lab/cluster/release'
import type { Lifetime } from '@clarion/lab/machine/lifetime'
import { nodeProgram, type Program, start } from '@clarion/lab/machine/processes'
import { buildLan, type Host, type Lan } from '@clarion/lab/network/topology'
import { bundle, NODE_FLAG, NODE_SURROUNDINGS } from '../../../scripts/build.ts'
import { metallbModule } from '../../../test/apiserver/metallb/module.ts'
import { CONTROLLER_POD, metallbController, metallbSpeaker, PODS_AT } from '../../../test/apiserver/metallb/programs.ts'
import { type ApiServerLane, METALLB_AT, openLane } from '../../../test/apiserver/support/lane.ts'
import { makeNode } from '../../../test/apiserver/support/nodes.ts'
import { makeReachable } from '../../../test/apiserver/support/reach.ts'
import type { Options } from '../options.ts'

export interface Subject {
  readonly name: string
  controller(): Program
  speaker(host: Host): Program
}

export interface Site {
  readonly lane: ApiServerLane
  readonly lan: Lan
  readonly subjects: readonly Subject[]
}

export async function openSite({ metallb, released }: Options, lifetime: Lifetime): Promise<Site> {
  const lane = await openLane()
  const { server } = lane
  const lan = buildLan({ prefix: 'clarion-shapes', nodes: 3, lifetime })
  const [keyFolder, ownDist] = [join(server.folder, 'key'), join(server.folder, 'dist')]
  mkdirSync(keyFolder)
  writeFileSync(join(keyFolder, 'secretkey'), '0123456789abcdef')
  await bundle(ownDist)
  await makeReachable(server.port, lan.nodes, join(server.folder, 'api.sock'), lifetime)
  for (const host of lan.nodes) await makeNode(lane, host)
  await configure(lane)

  const clarion = (name: string, dist: string): Subject => {
    const describe = (user: 'controller' | 'speaker', flags: readonly string[]) => {
      const { command, args } = nodeProgram(join(dist, `${user}.mjs`), [
        '--kubeconfig',
        server.kubeconfig(user),
        '--port=0',
        ...flags,
      ])
      return { name: user, command, args: [NODE_FLAG, ...args], env: { METALLB_NAMESPACE: NAMESPACE, ...NODE_SURROUNDINGS } }
    }
    return {
      name,
      controller: () => start(describe('controller', ['--webhook-mode=disabled']), lifetime),
      speaker(host) {
        const own = [
          '--node-name',
          host.name,
          '--state-dir',
          mkdtempSync(join(server.folder, 'state-')),
          '--wait-for-proxy=false',
        ]
        const gossip = ['--ml-bindaddr', host.ip, '--ml-labels', SPEAKER_LABELS, '--ml-secret-key-path', keyFolder]
        return start({ ...describe('speaker', [...own, ...gossip]), host, inside: OWN_SHARE }, lifetime)
      },
    }
  }
  const subjects = [clarion('Clarion', ownDist)]
  if (released) subjects.push(clarion(RELEASED, earlierRelease(console.error).dist))
  if (metallb) {
    const at = { module: await metallbModule(console.error), kubeconfig: server.kubeconfig('stranger'), lifetime }
    subjects.push({
      name: 'MetalLB',
      controller: () => metallbController(at),
      speaker: (host) => metallbSpeaker(at, host, keyFolder),
    })
  }
  return { lane, lan, subjects }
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
