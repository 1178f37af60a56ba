/** Compares the environment, volumes and sidecars of MetalLB's live pods (`theirs`) with those in Clarion's manifest (`ours`). */
import { isDeepStrictEqual } from 'node:util'
import { at, textAt } from '@clarion/kinds'
import { parseDocument } from 'yaml'
import * as z from 'zod'
import {
  CONTAINER_PATH,
  type Difference,
  KEPT_BY_KUSTOMIZATION,
  POD_PATH,
  patch,
  set,
  setVariable,
  setVolume,
  show,
} from './difference.ts'
import { findNamesake, type Installed, type Pair, type Workload } from './installed.ts'
import { type Container, LAST_APPLIED, nameOf, omit, type Volume } from './objects.ts'

const GOSSIP_VOLUME = 'memberlist'
const CERTIFICATE_VOLUME = 'cert'
const GOSSIP_KEY = 'secretkey'

/**
 * These variables are copied only if a `$(NAME)` refers to them. They have no effect in Clarion, or the comparisons of flags and
 * gossip handle them.
 */
const UNCARRIED_VARIABLE = /^(FRR_|FRRK8S_|METALLB_(BGP_|ML_SECRET_|(HOST|DEPLOYMENT|ML_BIND_PORT)$))/

/** Copies MetalLB's additional environment variables. The message lists only their names, because a value can be a password. */
export function compareEnvironment({ theirs, ours }: Pair): readonly Difference[] {
  const { env, envFrom, args } = theirs.main
  const isReferredTo = (name: string) => [...args, ...theirs.env.values()].some((text) => text.includes(`$(${name})`))
  const sourceOf = ({ value, valueFrom }: Container['env'][number]) => value ?? textAt(valueFrom, 'fieldRef', 'fieldPath')
  const carried = env
    .filter(({ name }) => !UNCARRIED_VARIABLE.test(name) || isReferredTo(name))
    .filter((variable) => !ours.main.env.some((our) => our.name === variable.name && sourceOf(our) === sourceOf(variable)))
  const names = [...carried.map(({ name }) => name), ...(envFrom === undefined ? [] : ['envFrom'])]
  if (names.length === 0) return []
  const operations = [
    ...carried.flatMap((variable) => setVariable(ours, variable)),
    ...(envFrom === undefined ? [] : [set(`${CONTAINER_PATH}/envFrom`, envFrom)]),
  ]
  return [
    {
      why: 'OtherEnvironment',
      severity: 'Warning',
      message: `${nameOf(theirs.object)} sets ${names.join(', ')} in its environment, unlike Clarion's manifest`,
      remedy: KEPT_BY_KUSTOMIZATION,
      patches: [patch(ours.object, ...operations)],
    },
  ]
}

const findVolume = ({ pod }: Workload, name: string | undefined): Volume | undefined =>
  pod.volumes.find((volume) => volume.name === name)

/** Returns the source of a volume's files, for comparison. The file modes of a Secret or ConfigMap are ignored. */
function contentOf(volume: Volume | undefined): unknown {
  const source = volume?.secret ?? volume?.configMap
  return source === undefined ? omit(volume ?? {}, 'name') : [at(source, 'secretName'), at(source, 'name'), at(source, 'items')]
}

/**
 * Finds the volume with the gossip key. Up to 0.13.7, MetalLB reads the key from an environment variable instead. The result is
 * then an equivalent volume of the same Secret.
 */
export function findGossipVolume(speaker: Workload): Volume | undefined {
  const { main, flags, env } = speaker
  const reference = main.env.find(({ name }) => name === 'METALLB_ML_SECRET_KEY')?.valueFrom?.secretKeyRef
  if (reference !== undefined) {
    const key = textAt(reference, 'key')
    const items = key === GOSSIP_KEY ? {} : { items: [{ key, path: GOSSIP_KEY }] }
    return { name: GOSSIP_VOLUME, secret: { secretName: textAt(reference, 'name'), ...items } }
  }
  const folder = flags.get('ml-secret-key-path') ?? env.get('METALLB_ML_SECRET_KEY_PATH')
  const mount = main.volumeMounts.find(({ mountPath }) => `${folder}/`.startsWith(mountPath.replace(/\/?$/, '/')))
  return findVolume(speaker, mount?.name ?? GOSSIP_VOLUME)
}

const SPLIT_GOSSIP = 'old and new speakers could not gossip, so the rollout would stop, or two nodes would answer for an IP'

export function compareGossipKey({ theirs, ours }: Pair, base: Installed): readonly Difference[] {
  const common = { why: 'OtherGossipKey', severity: 'BreaksClients' } as const
  if (theirs.flags.has('ml-secret-key') || theirs.env.has('METALLB_ML_SECRET_KEY'))
    return [
      {
        ...common,
        message: `${nameOf(theirs.object)} contains the gossip key itself: ${SPLIT_GOSSIP}`,
        remedy: `store the key as ${GOSSIP_KEY} in a Secret, and let METALLB_ML_SECRET_KEY refer to it`,
      },
    ]
  const volume = findGossipVolume(theirs)
  if (volume === undefined || isDeepStrictEqual(contentOf(volume), contentOf(findGossipVolume(ours)))) return []
  const secret = textAt(volume, 'secret', 'secretName')
  const source = secret === undefined ? `the volume ${volume.name}` : `Secret/${secret}`
  const patchSecretName = (workload: Workload) =>
    patch(workload.object, ...setVariable(workload, { name: 'METALLB_ML_SECRET_NAME', value: secret }))
  return [
    {
      ...common,
      message: `${nameOf(theirs.object)} reads the gossip key from ${source}, unlike Clarion's manifest: ${SPLIT_GOSSIP}`,
      remedy: KEPT_BY_KUSTOMIZATION,
      patches: [
        patch(ours.object, ...setVolume(ours, { ...volume, name: GOSSIP_VOLUME })),
        ...(secret === undefined ? [] : base.workloads.map(patchSecretName)),
      ],
    },
  ]
}

export function compareGossipUse({ theirs, ours }: Pair): readonly Difference[] {
  const name = 'METALLB_ML_BIND_ADDR'
  const gossips = ({ main, flags }: Workload) => flags.has('ml-bindaddr') || main.env.some((variable) => variable.name === name)
  const mayGossip = gossips(theirs) || theirs.main.envFrom !== undefined
  if (mayGossip || !gossips(ours)) return []
  return [
    {
      why: 'NoGossip',
      severity: 'Warning',
      message: `${nameOf(theirs.object)} does not gossip, but the speakers of Clarion's manifest do, so both could answer for an IP during the rollout`,
      remedy: KEPT_BY_KUSTOMIZATION,
      patches: [patch(ours.object, ...setVariable(ours, { name, value: '' }))],
    },
  ]
}

/**
 * Whether a sidecar is FRR, one of its helpers or a metrics proxy, none of which Clarion needs. The container's name is checked
 * too, because a registry mirror can rename the image.
 */
const isObsolete = ({ name, image }: Container): boolean =>
  /^(frr(-.*)?|cp-(frr-files|reloader|metrics|liveness)|kube-rbac-proxy.*)$/.test(name) || /frr[^/]*$/.test(image)

const sidecarsOf = ({ pod, main }: Workload): readonly Container[] =>
  [...pod.containers, ...pod.initContainers].filter((container) => container !== main)

const mountedBy = (containers: readonly Container[]): ReadonlySet<string> =>
  new Set(containers.flatMap(({ volumeMounts }) => volumeMounts.map(({ name }) => name)))

const namesOf = (items: readonly { readonly name: string }[]): string => items.map(({ name }) => name).join(', ')

/**
 * Finds MetalLB's containers that `kubectl apply` would leave in the pod, because it removes only those in its last-applied
 * annotation. Helm, Flux and Argo CD remove them themselves.
 */
export function findLeftoverContainers({ theirs }: Pair): readonly Difference[] {
  const lastAppliedPod = at(readYaml(theirs.object.metadata.annotations[LAST_APPLIED]), 'spec', 'template', 'spec')
  const removedByApply = [at(lastAppliedPod, 'containers'), at(lastAppliedPod, 'initContainers')]
    .flat()
    .map((container) => textAt(container, 'name'))
  const renamed = theirs.main.name === theirs.role ? [] : [theirs.main]
  const staying = [...renamed, ...sidecarsOf(theirs).filter(isObsolete)].filter(({ name }) => !removedByApply.includes(name))
  if (staying.length === 0) return []
  return [
    {
      why: 'ContainersStay',
      severity: renamed.length > 0 ? 'BreaksClients' : 'Warning',
      message: `the containers ${namesOf(staying)} of ${nameOf(theirs.object)} would stay beside Clarion, because kubectl apply removes only what it has applied`,
      remedy: 'the kustomization leaves them out, and the steps delete them in the same rollout',
    },
  ]
}

/** Keeps the sidecars and mounts that the user has added. They form one difference, because they can share a volume. */
export function compareAdditions({ theirs, ours }: Pair): readonly Difference[] {
  const sidecars = sidecarsOf(theirs).filter((container) => !isObsolete(container))
  // The volumes of FRR's sidecars go away with them, and `compareGossipKey` handles the volume of the gossip key.
  const replacedVolumes = new Set([...mountedBy(sidecarsOf(theirs).filter(isObsolete)), findGossipVolume(theirs)?.name])
  const mounts = theirs.main.volumeMounts.filter(
    ({ name, mountPath }) => !replacedVolumes.has(name) && !ours.main.volumeMounts.some((our) => our.mountPath === mountPath),
  )
  const added = [
    ...sidecars.map(({ name }) => `the container ${name}`),
    ...mounts.map(({ mountPath }) => `the mount ${show(mountPath)}`),
  ]
  if (added.length === 0) return []
  const neededVolumes = new Set([...mountedBy(sidecars), ...mounts.map(({ name }) => name)])
  const initContainers = theirs.pod.initContainers.filter((container) => sidecars.includes(container))
  const operations = [
    ...sidecars
      .filter((container) => !initContainers.includes(container))
      .map((container) => set(`${POD_PATH}/containers/-`, container)),
    ...(initContainers.length === 0 ? [] : [set(`${POD_PATH}/initContainers`, initContainers)]),
    ...mounts.map((mount) => set(`${CONTAINER_PATH}/volumeMounts/-`, mount)),
    ...theirs.pod.volumes.filter(({ name }) => neededVolumes.has(name)).flatMap((volume) => setVolume(ours, volume)),
  ]
  return [
    {
      why: 'OtherContainers',
      severity: 'Warning',
      message: `${nameOf(theirs.object)} has ${added.join(' and ')}, which Clarion's manifest lacks`,
      remedy: `${KEPT_BY_KUSTOMIZATION}; remove it there if it served only MetalLB`,
      patches: [patch(ours.object, ...operations)],
    },
  ]
}

/**
 * Finds the paths that both MetalLB and Clarion mount, but from different sources. It skips the gossip key, and also the
 * webhook's certificate unless the operator supplies that.
 */
export function compareVolumes({ theirs, ours }: Pair): readonly Difference[] {
  const bringsCertificate = theirs.flags.get('disable-cert-rotation') === 'true'
  return ours.main.volumeMounts.flatMap(({ name, mountPath }) => {
    const volume = findVolume(theirs, theirs.main.volumeMounts.find((mount) => mount.mountPath === mountPath)?.name)
    const isCompared = name === CERTIFICATE_VOLUME ? bringsCertificate : name !== GOSSIP_VOLUME
    if (!isCompared || volume === undefined || isDeepStrictEqual(contentOf(volume), contentOf(findVolume(ours, name)))) return []
    return {
      why: 'OtherVolume',
      severity: 'Warning',
      message: `${nameOf(theirs.object)} fills ${mountPath} from ${show(omit(volume, 'name'))}, unlike Clarion's manifest`,
      remedy: KEPT_BY_KUSTOMIZATION,
      patches: [patch(ours.object, ...setVolume(ours, { ...volume, name }))],
    }
  })
}

const exclusions = z.object({ announcedInterfacesToExclude: z.array(z.string()) })

/**
 * Reads the patterns of excluded interfaces, normalized so that the defaults of older MetalLB releases equal ours. Those lack the
 * anchors, and `lxc.*` for Cilium's interfaces.
 */
function readExclusions(configMap: unknown): readonly string[] {
  const patterns = exclusions.safeParse(readYaml(textAt(configMap, 'data', 'excludel2.yaml'))).data?.announcedInterfacesToExclude
  return (patterns ?? []).map((pattern) => pattern.replaceAll(/^\^|\$$/g, '')).filter((pattern) => pattern !== 'lxc.*')
}

export function compareExcludedInterfaces(live: Installed, base: Installed): readonly Difference[] {
  return base.objects.flatMap((ours) => {
    const theirs = ours.kind === 'ConfigMap' ? findNamesake(live.objects, ours) : undefined
    if (theirs === undefined) return []
    const [before, after] = [readExclusions(theirs), readExclusions(ours)]
    const newlyExcluded = after.filter((pattern) => !before.includes(pattern))
    const noLongerExcluded = before.filter((pattern) => !after.includes(pattern))
    const effects = [
      ...(newlyExcluded.length > 0 ? [`stop announcing on ${show(newlyExcluded)}`] : []),
      ...(noLongerExcluded.length > 0 ? [`start announcing on ${show(noLongerExcluded)}`] : []),
    ]
    if (effects.length === 0) return []
    return {
      why: 'OtherInterfaces',
      severity: 'BreaksClients',
      message: `Clarion's manifest would overwrite ${nameOf(theirs)}, so speakers would ${effects.join(', and ')}`,
      remedy: KEPT_BY_KUSTOMIZATION,
      patches: [patch(ours, set('/data', theirs.data ?? {}))],
    }
  })
}

/** Returns undefined if the parser throws. */
function readYaml(text = ''): unknown {
  try {
    return parseDocument(text).toJS()
  } catch {
    return undefined
  }
}
