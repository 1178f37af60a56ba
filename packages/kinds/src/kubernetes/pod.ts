import type { SpeakerPodView } from '@clarion/core'
import { familyOf, parseIp } from '@clarion/inet'
import * as z from 'zod'
import { namespacedMeta, timestamp } from '../fields.ts'

/** The speakers of the chart and of the manifests both have these labels. */
export const SPEAKER_LABELS = 'app=metallb,component=speaker'

const quantity = z.coerce.string().optional()

/** A container's spec. Most fields fall back to a default if they are invalid, so that a detail cannot hide a speaker's pod. */
const container = z.object({
  name: z.string().catch(''),
  image: z.string().catch(''),
  command: z.array(z.string()).catch([]),
  args: z.array(z.string()).catch([]),
  env: z.array(z.object({ name: z.string(), value: z.string().default('') })).default([]),
  resources: z.object({ limits: z.object({ cpu: quantity, memory: quantity }).optional() }).catch({}),
})

const terminatedState = z.object({ reason: z.string().optional(), exitCode: z.number().optional() }).optional()

export const containerStatus = z.object({
  name: z.string(),
  state: z.object({
    running: z.unknown().optional(),
    waiting: z.object({ reason: z.string().optional() }).optional(),
    terminated: terminatedState,
  }),
  lastState: z.object({ terminated: terminatedState }).optional(),
})

/**
 * Returns why a container does not run, or undefined while it runs or is being created. During CrashLoopBackOff it returns the
 * reason of the last crash, so that the result does not alternate.
 */
export function whyStopped({ state, lastState }: z.output<typeof containerStatus>): string | undefined {
  const waitingReason = state.waiting?.reason
  const termination = waitingReason === 'CrashLoopBackOff' ? lastState?.terminated : state.terminated
  if (termination !== undefined) return termination.reason ?? (termination.exitCode === 0 ? 'Completed' : 'Error')
  return waitingReason === 'ContainerCreating' || waitingReason === 'PodInitializing' ? undefined : waitingReason
}

/** core/v1 Pod: the fields by which speakers find each other. */
export const podSchema = z.object({
  metadata: namespacedMeta.extend({ deletionTimestamp: timestamp.optional() }),
  spec: z
    .object({
      nodeName: z.string().default(''),
      hostNetwork: z.boolean().default(false),
      containers: z.array(container).default([]),
    })
    .default({ nodeName: '', hostNetwork: false, containers: [] }),
  status: z
    .object({
      phase: z.string().default(''),
      podIP: z.string().default(''),
      hostIP: z.string().default(''),
      hostIPs: z.array(z.object({ ip: z.string() })).default([]),
      conditions: z
        .array(z.object({ type: z.string(), status: z.string(), lastTransitionTime: timestamp.optional().catch(undefined) }))
        .default([]),
      containerStatuses: z.array(containerStatus).optional().catch(undefined),
    })
    .default({ phase: '', podIP: '', hostIP: '', hostIPs: [], conditions: [] }),
})

export type PodObject = z.output<typeof podSchema>

/**
 * Builds the view of a speaker's pod. Returns undefined if the pod has no node or IP yet, or has ended, because its IP may then
 * be reused.
 */
export function viewSpeakerPod({ metadata, spec, status }: PodObject): SpeakerPodView | undefined {
  const podIp = parseIp(status.podIP)
  if (podIp === undefined || spec.nodeName === '' || status.phase === 'Succeeded' || status.phase === 'Failed') return undefined
  // A hostNetwork pod keeps its first `podIP` for life, even if DHCP gives the node another IP. So the node's IP is preferred.
  const nodeIps = spec.hostNetwork ? [status.hostIP, ...status.hostIPs.map(({ ip }) => ip)].map(parseIp) : []
  const ip = nodeIps.find((address) => address !== undefined && familyOf(address) === familyOf(podIp)) ?? podIp
  const unready = status.conditions.find(({ type, status }) => type === 'Ready' && status !== 'True')
  const readiness = unready === undefined ? 'ready' : 'starting'
  const state = metadata.deletionTimestamp === undefined ? readiness : 'terminating'
  const port = Number(spec.containers.map(findGossipPort).find((text) => text !== undefined))
  const speaker = speakerAmong(spec.containers)
  const { limits } = speaker?.resources ?? {}
  const speakerStatus = speakerAmong(status.containerStatuses ?? [])
  const stoppedBy = speakerStatus && whyStopped(speakerStatus)
  const cpuLimitCores = parseQuantity(limits?.cpu)
  const memoryLimitBytes = parseQuantity(limits?.memory)
  return {
    name: metadata.name,
    node: spec.nodeName,
    ip,
    ...(ip === podIp ? {} : { formerIp: podIp }),
    ...(Number.isInteger(port) && port > 0 && port < 65_536 ? { gossipPort: port } : {}),
    ...(cpuLimitCores > 0 && { cpuLimitCores }),
    ...(memoryLimitBytes > 0 && { memoryLimitBytes }),
    ...(speaker !== undefined && runsMetalLB(speaker) && { isMetalLB: true }),
    state,
    ...(speakerStatus !== undefined && speakerStatus.state.running === undefined && { isStopped: true }),
    ...(stoppedBy !== undefined && { stoppedBy }),
    ...(unready?.lastTransitionTime !== undefined && { unreadySince: unready.lastTransitionTime }),
  }
}

const speakerAmong = <T extends { readonly name: string }>(containers: readonly T[]): T | undefined =>
  containers.find(({ name }) => name === 'speaker') ?? containers[0]

/**
 * Guesses whether the container is MetalLB's speaker. `clarion` in the image's name rules that out. So does a CLARION_ variable,
 * which our manifests set, because a mirror can rename the image.
 */
const runsMetalLB = ({ image, env }: z.output<typeof container>): boolean =>
  image !== '' && !image.includes('clarion') && !env.some(({ name }) => name.startsWith('CLARION_'))

/**
 * Finds the configured gossip port. As in the speaker, the last flag wins over the variable. `$(NAME)` is expanded as by the
 * kubelet.
 */
function findGossipPort({ command, args, env }: z.output<typeof container>): string | undefined {
  const envValue = (wanted: string) => env.findLast(({ name }) => name === wanted)?.value
  const commandLine = [...command, ...args].join(' ')
  const flag = [...commandLine.matchAll(/(?:^| )--?ml-bindport[= ](\S+)/g)].at(-1)?.[1]
  return flag?.replace(/\$\((\w+)\)/, (_, name) => envValue(name) ?? '') ?? envValue('METALLB_ML_BIND_PORT')
}

/** Reads a Kubernetes quantity such as 100m, 0.5, 128Mi or 1e8. Missing text gives 0, and an unknown suffix gives NaN. */
export function parseQuantity(text = ''): number {
  const [, digits, prefix, binary] = /^([\d.]+)([mkKMGTPE])(i)?$/.exec(text) ?? []
  if (prefix === undefined) return Number(text)
  if (prefix === 'm') return Number(digits) / 1_000
  return Number(digits) * (binary ? 1_024 : 1_000) ** ('KMGTPE'.indexOf(prefix.toUpperCase()) + 1)
}
