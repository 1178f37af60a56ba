/**
 * flannel with VXLAN, the default pod network of K3s. flanneld is built once from its Go module, and runs beside the kubelet, as in K3s.
 * Its CNI plugin only hands the lease to the plugin `bridge`, so this file does the same.
 */
import { spawnSync } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseEnv } from 'node:util'
import { cacheFolder } from '@clarion/lab/machine/cache-folder'
import { run } from '@clarion/lab/machine/run'
import { buildGo, downloadGoModule } from '../apiserver/support/build-go.ts'
import { configurePods, POD_RANGE } from './containerd.ts'
import type { ControlPlane } from './control-plane.ts'
import type { NodeMachine } from './machine.ts'

const VERSION = 'v0.28.11'
const SUM = 'h1:dCnSILFQRGSXojILlQT9Th+9lefUNAL/znZXK9UDNOA='
const FLANNELD = join(cacheFolder('flannel', VERSION), 'flanneld')
const IMPORTS_OF_OTHER_BACKENDS = /^\t_ ".*\/pkg\/backend\/(?!vxlan")\w+"\n/gm
const READY_WITHIN_MS = 60_000

/** Returns a sentence if flannel cannot run here. */
export function whyNoFlannel(): string | undefined {
  if (!existsSync('/proc/sys/net/bridge')) return 'flannel needs the kernel module br_netfilter.'
  if (existsSync(FLANNELD) || spawnSync('go', ['version']).status === 0) return undefined
  return `Go is not installed: flannel ${VERSION} is built from its module.`
}

/** Builds it with the backend VXLAN only. Others need a C compiler or the SDK of a cloud. */
export async function buildFlannel(progress: (line: string) => void): Promise<void> {
  if (existsSync(FLANNELD)) return
  const source = downloadGoModule(`github.com/flannel-io/flannel@${VERSION}`, SUM)
  const module = mkdtempSync(join(tmpdir(), 'clarion-flannel-'))
  try {
    run('cp', ['-R', '--no-preserve=mode', `${source}/.`, module])
    const main = join(module, 'main.go')
    writeFileSync(main, readFileSync(main, 'utf8').replace(IMPORTS_OF_OTHER_BACKENDS, ''))
    await buildGo({ name: `flannel ${VERSION}`, module, package: '.', ldflags: '-s -w', output: FLANNELD }, progress)
  } finally {
    rmSync(module, { recursive: true })
  }
}

/** The node must be registered. Resolves when its pods can get links. */
export async function startFlannel(machine: NodeMachine, podCIDR: string, { kubectl, kubeconfig }: ControlPlane): Promise<void> {
  await kubectl.run(['patch', 'node', machine.name, '--patch', JSON.stringify({ spec: { podCIDR } })])
  const config = join(machine.folder, 'net-conf.json')
  const lease = join(machine.folder, 'subnet.env')
  writeFileSync(config, JSON.stringify({ Network: POD_RANGE, Backend: { Type: 'vxlan' } }))
  const files = [`--kubeconfig-file=${kubeconfig('admin')}`, `--net-config-path=${config}`, `--subnet-file=${lease}`]
  const { complaints } = machine.start({
    name: `flanneld ${machine.name}`,
    command: FLANNELD,
    args: ['--kube-subnet-mgr', '--ip-masq', ...files],
    env: { NODE_NAME: machine.name },
  })
  await complaints.waitFor(({ text }) => text.endsWith('flannel is ready'), { what: 'its lease', within: READY_WITHIN_MS })
  const mtu = Number(parseEnv(readFileSync(lease, 'utf8')).FLANNEL_MTU)
  const bridge = { type: 'bridge', bridge: 'cni0', mtu, hairpinMode: true, isDefaultGateway: true }
  configurePods(machine, bridge, [podCIDR], [POD_RANGE])
}
