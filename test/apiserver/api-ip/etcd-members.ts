/** An etcd member on each control plane, as kubeadm stacks them. Each serves only the API server of its own node. */
import { join } from 'node:path'
import { OWN_CPU_SHARE } from '@clarion/lab/cluster/programs'
import type { Lifetime } from '@clarion/lab/machine/lifetime'
import { type Program, start } from '@clarion/lab/machine/processes'
import type { Host, Lan } from '@clarion/lab/network/topology'
import { kubernetesBinaries } from '../kubernetes/binaries.ts'
import type { ApiServer } from '../support/apiserver.ts'

export interface EtcdMembers {
  memberOn(node: Host): Program
  /** A member that has ended keeps its data, and rejoins with it. */
  startMember(node: Host): void
}

const peerUrl = ({ ip }: Host): string => `http://${ip}:2380`

export async function openEtcdMembers({ folder, etcdPort }: ApiServer, lan: Lan, lifetime: Lifetime): Promise<EtcdMembers> {
  const command = join((await kubernetesBinaries(console.error)).folder, 'etcd')
  const clientUrl = `http://127.0.0.1:${etcdPort}`
  const members = new Map<Host, Program>()

  function startMember(host: Host): void {
    const args = [
      `--name=${host.name}`,
      `--data-dir=${join(folder, `etcd-${host.name}`)}`,
      `--listen-client-urls=${clientUrl}`,
      `--advertise-client-urls=${clientUrl}`,
      `--listen-peer-urls=${peerUrl(host)}`,
      `--initial-advertise-peer-urls=${peerUrl(host)}`,
      `--initial-cluster=${lan.nodes.map((node) => `${node.name}=${peerUrl(node)}`).join()}`,
      '--unsafe-no-fsync',
      '--log-level=error',
    ]
    members.set(host, start({ name: `etcd ${host.name}`, host, inside: OWN_CPU_SHARE, command, args }, lifetime))
  }

  function memberOn(node: Host): Program {
    const member = members.get(node)
    if (member === undefined) throw new Error(`${node.name} has no etcd member`)
    return member
  }

  for (const node of lan.nodes) startMember(node)
  return { memberOn, startMember }
}
