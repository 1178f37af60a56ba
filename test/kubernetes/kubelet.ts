/** The kubelet of a machine. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Program } from '@clarion/lab/machine/processes'
import { RUNTIME } from './containerd.ts'
import type { NodeMachine } from './machine.ts'

interface Options {
  /** The program. */
  readonly command: string
  readonly kubeconfig: string
  readonly isDualStack: boolean
  readonly hasDefaultTimers: boolean
}

const SHORT_TIMERS = { nodeStatusUpdateFrequency: '2s', nodeLeaseDurationSeconds: 8 }

export function startKubelet(machine: NodeMachine, { command, kubeconfig, isDualStack, hasDefaultTimers }: Options): Program {
  const config = join(machine.folder, 'kubelet.json')
  writeFileSync(config, JSON.stringify({ ...configOf(machine), ...(hasDefaultTimers ? {} : SHORT_TIMERS) }))
  return machine.start({
    name: `kubelet ${machine.name}`,
    command,
    args: [
      `--config=${config}`,
      `--kubeconfig=${kubeconfig}`,
      `--node-ip=${machine.host.ip}${isDualStack ? `,${machine.host.ip6}` : ''}`,
      `--hostname-override=${machine.name}`,
      `--root-dir=${join(machine.folder, 'kubelet')}`,
    ],
  })
}

const configOf = ({ folder, cgroup }: NodeMachine) => ({
  apiVersion: 'kubelet.config.k8s.io/v1beta1',
  kind: 'KubeletConfiguration',
  containerRuntimeEndpoint: RUNTIME,
  podLogsDir: join(folder, 'pods'),
  failCgroupV1: false, // it refuses version 1 by default
  cgroupDriver: 'cgroupfs',
  cgroupRoot: cgroup.path,
  failSwapOn: false,
  oomScoreAdj: 0, // only CAP_SYS_RESOURCE may lower it
  localStorageCapacityIsolation: false,
  resolvConf: '',
  imageGCHighThresholdPercent: 100, // the disk is the machine's, and its use not ours
  evictionHard: { 'memory.available': '50Mi' },
  authentication: { anonymous: { enabled: true }, webhook: { enabled: false } },
  authorization: { mode: 'AlwaysAllow' },
})
