/** A cluster of three nodes on a LAN: control plane, kubelets, containerd, pod network, kube-proxy; and a client and a watcher beside it. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Lifetime, openLifetime } from '@clarion/lab/machine/lifetime'
import { type Program, start } from '@clarion/lab/machine/processes'
import { ipBatch, run } from '@clarion/lab/machine/run'
import { isRunning } from '@clarion/lab/network/leftovers'
import { buildLan, DOCUMENTATION, type Host, type Lan, setSysctl } from '@clarion/lab/network/topology'
import { FULL, kubernetesBinaries } from '../apiserver/kubernetes/binaries.ts'
import { type Cgroup, makeCgroup, removeCgroups } from './cgroups.ts'
import { configureRoutedPods, importImages, podRange, podRange6, startContainerd } from './containerd.ts'
import { type ControlMachine, type ControlPlane, startControlPlane } from './control-plane.ts'
import { startFlannel } from './flannel.ts'
import { ARCHIVES, PAUSE } from './images.ts'
import { type ProxyMode, startKubeProxy } from './kube-proxy.ts'
import { startKubelet } from './kubelet.ts'
import { type NodeMachine, startMachine } from './machine.ts'

/** Short, because paths of sockets have a greatest length. */
const PREFIX = 'clarion-k8s'

export interface KubeNode {
  readonly host: Host
  machine: NodeMachine
  kubelet: Program
  proxy: Program
}

export interface KubeCluster extends ControlPlane {
  readonly lan: Lan
  readonly nodes: readonly KubeNode[]
  readonly lifetime: Lifetime
  node(name: string): KubeNode
  /** Restarts the kubelet of a node. */
  startKubelet(node: KubeNode): void
  /** Starts the kube-proxy of a node again, after it has ended. */
  startProxy(node: KubeNode): void
  /** Switches on a node that was switched off. */
  powerOn(node: KubeNode): Promise<void>
}

export interface ClusterOptions {
  /** Nodes and pods have IPv6 addresses too. */
  readonly isDualStack?: boolean
  /** Kubernetes gives up a silent node after its default of 50 s, instead of 8 s. */
  readonly hasDefaultTimers?: boolean
  /** flannel connects the pods, by VXLAN and with IPv4 only. Otherwise plain routes do. */
  readonly hasFlannel?: boolean
  /** Three by default. */
  readonly nodes?: number
  /** Each node is a control plane with a member of etcd, and its kubelet and kube-proxy use its own API server. */
  readonly hasControlPlaneNodes?: boolean
}

/** Resolves when the nodes are Ready and have the images. */
export async function openCluster(mode: ProxyMode, options: ClusterOptions = {}): Promise<KubeCluster> {
  const {
    isDualStack = false,
    hasDefaultTimers = false,
    hasFlannel = false,
    nodes: count = 3,
    hasControlPlaneNodes = false,
  } = options
  const { folder: programs } = await kubernetesBinaries(console.log, FULL)
  removeCgroupsLeft()
  const lifetime = openLifetime()
  const folder = mkdtempSync(join(tmpdir(), `${PREFIX}-`))
  lifetime.onEnd(() => rmSync(folder, { recursive: true, force: true }))
  try {
    const lan = buildLan({ prefix: PREFIX, nodes: count, others: ['cp'], lifetime, network: { ...DOCUMENTATION, pools: [] } })
    const [host] = lan.others
    if (host === undefined) throw new Error('no host for the control plane')
    routePods(lan, host, hasFlannel)
    if (isDualStack) routePods6(lan, host)
    const machine = async (node: Host, k: number, cgroup: Cgroup): Promise<NodeMachine> => {
      const made = await startMachine({ host: node, home: folder, cgroup, init: PAUSE }, lifetime)
      if (!hasFlannel) configureRoutedPods(made, k, isDualStack)
      await startContainerd(made)
      for (const archive of ARCHIVES) await importImages(made, archive)
      return made
    }
    const booting = Promise.all(
      lan.nodes.map((node, i) => machine(node, i + 1, makeCgroup(`${PREFIX}-${process.pid}-${node.name}`, lifetime))),
    )
    const setting = { host, nodes: lan.nodes, folder, programs, hasDefaultTimers }
    const [control, machines] = await Promise.all([
      startControlPlane({ ...setting, machines: hasControlPlaneNodes ? await booting : [openControlMachine(host, lifetime)] }),
      booting,
    ])
    const proxy = (one: NodeMachine) =>
      startKubeProxy(one, {
        command: join(programs, 'kube-proxy'),
        kubeconfig: control.kubeconfig('system:kube-proxy', one.host),
        mode,
      })
    const kubelet = (one: NodeMachine) =>
      startKubelet(one, {
        command: join(programs, 'kubelet'),
        kubeconfig: control.kubeconfig(`system:node:${one.name}`, one.host),
        isDualStack,
        hasDefaultTimers,
      })
    const nodes = machines.map((one): KubeNode => ({ machine: one, host: one.host, proxy: proxy(one), kubelet: kubelet(one) }))
    await control.kubectl.until(
      'all nodes',
      ['get', 'nodes', '-o', 'name'],
      (text) => text.split('\n').filter(Boolean).length === count,
    )
    const joinOverlay = async ({ machine, host }: KubeNode) => {
      if (hasFlannel) await startFlannel(machine, podRange(lan.nodes.indexOf(host) + 1), control)
    }
    await Promise.all(nodes.map(joinOverlay))
    await control.kubectl('wait --for=condition=Ready node --all --timeout=60s')
    await control.kubectl.until('the default ServiceAccount', ['get', 'sa', 'default', '-o', 'name'], (t) => t.startsWith('s'))
    return {
      ...control,
      lan,
      nodes,
      lifetime,
      node(name) {
        const found = nodes.find(({ host: { name: other } }) => other === name)
        if (found === undefined) throw new Error(`no node ${name}`)
        return found
      },
      startKubelet(node) {
        node.kubelet = kubelet(node.machine)
      },
      startProxy(node) {
        node.proxy = proxy(node.machine)
      },
      async powerOn(node) {
        run('ip', ['netns', 'exec', node.host.ns, 'nft', 'flush', 'ruleset']) // a kernel that has just started has no rules
        node.machine = await machine(node.host, lan.nodes.indexOf(node.host) + 1, node.machine.cgroup)
        if (hasControlPlaneNodes) await control.startMember(node.machine)
        node.proxy = proxy(node.machine)
        node.kubelet = kubelet(node.machine)
        await joinOverlay(node)
      },
      async end() {
        try {
          await Promise.all(nodes.map((node) => node.machine.powerOff()))
          await control.end()
        } finally {
          lifetime.end()
        }
      },
    }
  } catch (failure) {
    lifetime.end()
    throw failure
  }
}

/** Like a node, it has its own share of the CPUs. */
function openControlMachine(host: Host, lifetime: Lifetime): ControlMachine {
  const { files } = makeCgroup(`${PREFIX}-${process.pid}-${host.name}`, lifetime)
  const enter = ['sh', '-c', `${files.map((file) => `echo $$ > ${file}`).join(';')}; exec "$@"`, 'sh']
  return { host, start: (program) => start({ ...program, inside: [...enter, 'ip', 'netns', 'exec', host.ns] }, lifetime) }
}

/** Pods are reached through their node; Services and all other addresses through the control plane, as a router. */
function routePods(lan: Lan, control: Host, hasOverlay: boolean): void {
  const routes = (besides: Host) =>
    lan.nodes.flatMap((node, i) => (node === besides ? [] : [`route add ${podRange(i + 1)} via ${node.ip}`]))
  ipBatch(control.ns, routes(control))
  for (const node of lan.nodes) ipBatch(node.ns, [...(hasOverlay ? [] : routes(node)), `route add default via ${control.ip}`])
}

function routePods6(lan: Lan, control: Host): void {
  for (const host of [control, ...lan.nodes]) {
    if (host !== control) setSysctl(host.ns, 'ipv6/conf/all/forwarding', 1)
    const others = lan.nodes.flatMap((node, i) => (node === host ? [] : [`-6 route add ${podRange6(i + 1)} via ${node.ip6}`]))
    for (const line of others) run('ip', ['-n', host.ns, ...line.split(' ')])
  }
}

function removeCgroupsLeft(): void {
  const ours = new RegExp(`^${PREFIX}-(\\d+)-`)
  removeCgroups((name) => {
    const pid = ours.exec(name)?.[1]
    return pid !== undefined && !isRunning(Number(pid))
  })
}
