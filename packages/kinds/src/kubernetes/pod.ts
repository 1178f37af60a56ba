import type { SpeakerPodView } from '@clarion/core'
import { familyOf, parseIp } from '@clarion/inet'
import * as z from 'zod'
import { namespacedMeta, timestamp } from '../fields.ts'

/** The speakers of the chart and of the manifests both have these labels. */
export const SPEAKER_LABELS = 'app=metallb,component=speaker'

const quantity = z.coerce.string().optional()

/** Only `clarion doctor` needs a container's words and limits, so a fault in them does not hide the pod. */
const container = z.object({
  name: z.string().catch(''),
  image: z.string().catch(''),
  command: z.array(z.string()).catch([]),
  args: z.array(z.string()).catch([]),
  env: z.array(z.object({ name: z.string(), value: z.string().default('') })).default([]),
  resources: z.object({ limits: z.object({ cpu: quantity, memory: quantity }).optional() }).catch({}),
})

const ended = z.object({ reason: z.string().optional(), exitCode: z.number().optional() }).optional()

export const containerStatus = z.object({
  name: z.string(),
  state: z.object({
    running: z.unknown().optional(),
    waiting: z.object({ reason: z.string().optional() }).optional(),
    terminated: ended,
  }),
  lastState: z.object({ terminated: ended }).optional(),
})

/** Returns undefined while the container runs or is being created. A crash loop has the same word in each of its phases. */
export function whyStopped({ state, lastState }: z.output<typeof containerStatus>): string | undefined {
  const waits = state.waiting?.reason
  const end = waits === 'CrashLoopBackOff' ? lastState?.terminated : state.terminated
  if (end !== undefined) return end.reason ?? (end.exitCode === 0 ? 'Completed' : 'Error')
  return waits === 'ContainerCreating' || waits === 'PodInitializing' ? undefined : waits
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
 * The gossip address of a speaker; undefined for a pod that has no node or address yet, or has ended (its address may be another's). A pod
 * on the network of its node keeps its first address in `podIP` for as long as it lives, whatever address its node gets (DHCP).
 */
export function viewSpeakerPod({ metadata, spec, status }: PodObject): SpeakerPodView | undefined {
  const first = parseIp(status.podIP)
  if (first === undefined || spec.nodeName === '' || status.phase === 'Succeeded' || status.phase === 'Failed') return undefined
  const ofNode = spec.hostNetwork ? [status.hostIP, ...status.hostIPs.map(({ ip }) => ip)].map(parseIp) : []
  const ip = ofNode.find((address) => address !== undefined && familyOf(address) === familyOf(first)) ?? first
  const unready = status.conditions.find(({ type, status }) => type === 'Ready' && status !== 'True')
  const state = metadata.deletionTimestamp !== undefined ? 'terminating' : unready === undefined ? 'ready' : 'starting'
  const port = Number(spec.containers.map(findGossipPort).find((text) => text !== undefined))
  const speaker = speakerAmong(spec.containers)
  const { limits } = speaker?.resources ?? {}
  const lastSeen = speakerAmong(status.containerStatuses ?? [])
  const stoppedBy = lastSeen && whyStopped(lastSeen)
  const [cpuLimitCores, memoryLimitBytes] = [parseQuantity(limits?.cpu), parseQuantity(limits?.memory)]
  return {
    name: metadata.name,
    node: spec.nodeName,
    ip,
    ...(ip === first ? {} : { formerIp: first }),
    ...(Number.isInteger(port) && port > 0 && port < 65_536 ? { gossipPort: port } : {}),
    ...(cpuLimitCores > 0 && { cpuLimitCores }),
    ...(memoryLimitBytes > 0 && { memoryLimitBytes }),
    ...(speaker !== undefined && runsMetalLB(speaker) && { isMetalLB: true }),
    state,
    ...(lastSeen !== undefined && lastSeen.state.running === undefined && { isStopped: true }),
    ...(stoppedBy !== undefined && { stoppedBy }),
    ...(unready?.lastTransitionTime !== undefined && { unreadySince: unready.lastTransitionTime }),
  }
}

const speakerAmong = <T extends { readonly name: string }>(containers: readonly T[]): T | undefined =>
  containers.find(({ name }) => name === 'speaker') ?? containers[0]

/** A mirror can give an image any name, but each of Clarion's manifests and charts sets a variable of its own. */
const runsMetalLB = ({ image, env }: z.output<typeof container>): boolean =>
  image !== '' && !image.includes('clarion') && !env.some(({ name }) => name.startsWith('CLARION_'))

/** The last flag wins over the variable, as in the speaker. The kubelet replaces `$(NAME)` by a variable's value. */
function findGossipPort({ command, args, env }: z.output<typeof container>): string | undefined {
  const variable = (wanted: string) => env.findLast(({ name }) => name === wanted)?.value
  const flag = [...[...command, ...args].join(' ').matchAll(/(?:^| )--?ml-bindport[= ](\S+)/g)].at(-1)?.[1]
  return flag?.replace(/\$\((\w+)\)/, (_, name) => variable(name) ?? '') ?? variable('METALLB_ML_BIND_PORT')
}

/** Reads a Kubernetes quantity such as 100m, 0.5, 128Mi or 1e8. Other text gives NaN. */
export function parseQuantity(text = ''): number {
  const [, digits, prefix, binary] = /^([\d.]+)([mkKMGTPE])(i)?$/.exec(text) ?? []
  if (prefix === undefined) return Number(text)
  if (prefix === 'm') return Number(digits) / 1_000
  return Number(digits) * (binary ? 1_024 : 1_000) ** ('KMGTPE'.indexOf(prefix.toUpperCase()) + 1)
}
