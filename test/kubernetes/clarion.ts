/** Clarion on a cluster of kubelets, installed and used like an operator does: with kubectl, and from a client on the LAN. */

import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import type { Host } from '@clarion/lab/network/topology'
import { CLARION } from '../apiserver/support/clarion.ts'
import type { KubeCluster } from './cluster.ts'
import type { Kubectl } from './kubectl.ts'
import { outputOf } from './output-of.ts'

const MANIFEST = join(import.meta.dirname, '..', '..', 'manifests', 'clarion.yaml')
const SPEAKERS_ENV = '            - name: METALLB_ML_LABELS\n'
/** Addresses that nothing answers for until a speaker does. */
export const POOL = '192.0.2.128/25'

/** A pool, and its advertisement. */
export const POOL_MANIFEST = `apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: {name: lan, namespace: ${NAMESPACE}}
spec: {addresses: ['${POOL}']}
---
apiVersion: metallb.io/v1beta1
kind: L2Advertisement
metadata: {name: lan, namespace: ${NAMESPACE}}
`

/** Waits until every pod of both programs is ready and up to date. */
export async function rolledOut(kubectl: Kubectl): Promise<void> {
  await kubectl(`-n ${NAMESPACE} rollout status deployment/controller --timeout=90s`)
  await kubectl(`-n ${NAMESPACE} rollout status daemonset/speaker --timeout=90s`)
}

/** The manifest, with one change: a node that is back has its addresses after two seconds. */
export function applyClarion(kubectl: Kubectl, file = MANIFEST): Promise<string> {
  const manifest = readFileSync(file, 'utf8')
  const soon = '            - name: CLARION_FAILOVER_RETURN_AFTER\n              value: "2"\n'
  assert.ok(manifest.includes(SPEAKERS_ENV))
  return kubectl.apply(manifest.replace(SPEAKERS_ENV, soon + SPEAKERS_ENV))
}

/** The manifest, a pool, and an advertisement. */
export async function installClarion({ kubectl }: KubeCluster): Promise<void> {
  await applyClarion(kubectl)
  await rolledOut(kubectl)
  await kubectl.apply(POOL_MANIFEST) // once the controller is ready: its webhook checks it
}

/** `clarion leave`, as the administrator. */
export function runLeave({ lan, kubeconfig }: KubeCluster): Promise<string> {
  const before = ['netns', 'exec', lan.others[0]?.ns ?? '', process.execPath, CLARION]
  return outputOf('ip', [...before, 'leave', '--yes', '--kubeconfig', kubeconfig('admin')])
}

const ADDRESS = '{.status.loadBalancer.ingress[0].ip}'

/** Waits for the address of a Service. */
export async function waitForAddress(kubectl: Kubectl, service: string): Promise<string> {
  await kubectl.run(['wait', `--for=jsonpath=${ADDRESS}`, `service/${service}`, '--timeout=30s'])
  return kubectl.run(['get', 'service', service, '-o', `jsonpath=${ADDRESS}`])
}

/** The output of a command at the host. */
export const curl = (host: Pick<Host, 'ns'>, url: string, ...more: readonly string[]): Promise<string> =>
  outputOf('ip', ['netns', 'exec', host.ns, 'curl', '-sS', '--max-time', '3', ...more, url])

/** Sends a word to port 7 or another and returns the answer: the word, and the node's name. Empty without an answer. */
export const echo = (host: Pick<Host, 'ns'>, protocol: 'tcp' | 'udp', address: string, port: number): Promise<string> => {
  const script = `exec 3<>/dev/${protocol}/${address}/${port} && echo -n hello >&3 && timeout 2 dd bs=512 count=1 <&3 2>/dev/null`
  return outputOf('ip', ['netns', 'exec', host.ns, 'timeout', '4', 'bash', '--norc', '-c', script]).catch(() => '')
}

/** Nodes that answer ARP on the LAN for the address, in no order. */
export async function answerers({ lan }: KubeCluster, address: string): Promise<readonly string[]> {
  const asked = ['netns', 'exec', lan.watcher.ns, 'arping', '-i', 'eth0', '-c', '1', '-W', '1', address]
  const heard = await outputOf('ip', asked).catch((refused: Error) => refused.message)
  return lan.nodes.filter(({ mac }) => heard.includes(mac)).map(({ name }) => name)
}

/** The node whose MAC the kernel of a host has for an address. */
export async function ownerSeenBy({ lan }: KubeCluster, host: Host, address: string): Promise<string | undefined> {
  const neighbours = await outputOf('ip', ['-n', host.ns, 'neigh', 'show', 'to', address])
  return lan.nodes.find(({ mac }) => neighbours.includes(mac))?.name
}
