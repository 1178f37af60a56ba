/** Converts pools and BGP peers of other load balancers to metallb.io. */
import { readConfig } from '@clarion/core'
import { type FoundObjects, factsOf } from '@clarion/folder'
import { isPlainObject, manifestWarnings, textAt } from '@clarion/kinds'
import { writeYaml } from '../../output/yaml.ts'
import type { Conversion, ConversionRefusal, Converted, Draft, ObjectsOfKind, PoolDraft, ReaderResult } from './conversion.ts'
import { readCiliumPolicy, readCiliumPool } from './read-cilium.ts'
import { readCiliumAdvertisement, readCiliumPeerConfig, readCiliumPeers } from './read-cilium-bgp.ts'
import { readKubeVip, readKubeVipPod } from './read-kube-vip.ts'
import { readAddressPool, readConfigMap, readInlineConfig } from './read-metallb.ts'
import { readBgpConf, readBgpPeer, readEip } from './read-openelb.ts'
import { readServiceGroup } from './read-purelb.ts'

/** A reader returns undefined for an unrelated object. */
type Reader = (object: unknown, objectsOfKind: ObjectsOfKind) => ReaderResult | readonly ReaderResult[] | undefined

const CILIUM = ['cilium.io/v2', 'cilium.io/v2alpha1']
const OPENELB = ['network.kubesphere.io/v1alpha2']
const READERS: readonly (readonly [kind: string, apiVersions: readonly string[], Reader])[] = [
  ['ConfigMap', ['v1'], (object) => readConfigMap(object) ?? readKubeVip(object)],
  // A file of Helm values has neither kind nor apiVersion.
  ['', [''], readInlineConfig],
  ['Service', ['v1'], readService],
  ['Pod', ['v1'], readKubeVipPod],
  ['DaemonSet', ['apps/v1'], readKubeVipPod],
  ['AddressPool', ['metallb.io/v1beta1', 'metallb.io/v1alpha1'], readAddressPool],
  ['CiliumLoadBalancerIPPool', CILIUM, readCiliumPool],
  ['CiliumL2AnnouncementPolicy', CILIUM, readCiliumPolicy],
  ['CiliumBGPClusterConfig', CILIUM, readCiliumPeers],
  ['CiliumBGPPeerConfig', CILIUM, readCiliumPeerConfig],
  ['CiliumBGPAdvertisement', CILIUM, readCiliumAdvertisement],
  ['Eip', OPENELB, readEip],
  ['BgpConf', OPENELB, readBgpConf],
  ['BgpPeer', OPENELB, readBgpPeer],
  ['ServiceGroup', ['purelb.io/v1', 'purelb.io/v2'], readServiceGroup],
]
/** Matches "apiVersion kind" of the other load balancers. If such an object has no reader, it is reported instead of ignored. */
const LOAD_BALANCER_TYPES =
  /^(network\.kubesphere\.io|(\w+\.)?purelb\.io)\/|^cilium\.io\/.* Cilium(LoadBalancer|L2Announcement|BGP)/

export function convert({ objects, unread }: Pick<FoundObjects, 'objects' | 'unread'>, namespace: string): Conversion {
  const byKind = Map.groupBy(objects, (value) => textAt(value, 'kind'))
  const refusals: ConversionRefusal[] = unread.map(({ where, message }) => ({ object: where, why: 'Unreadable', message }))
  const notes: string[] = []
  const drafts = new Map<string, Draft>()
  for (const value of objects) {
    const object = [textAt(value, 'kind') ?? 'values', textAt(value, 'metadata', 'name') ?? []].flat().join('/')
    for (const item of readObject(value, (kind) => byKind.get(kind) ?? [])) {
      if ('why' in item) refusals.push({ object, ...item })
      else if ('note' in item) notes.push(item.note)
      else {
        const newDrafts = 'kind' in item ? [item] : draftPool(item)
        const duplicateId = newDrafts.map(idOf).find((id) => drafts.has(id))
        if (duplicateId === undefined) for (const draft of newDrafts) drafts.set(idOf(draft), draft)
        else refusals.push({ object, why: 'NameTwice', message: `another object has become ${duplicateId} before` })
      }
    }
  }
  if (drafts.size + refusals.length === 0) refusals.push(byKind.has('IPAddressPool') ? ALREADY_CONVERTED : NO_POOLS_FOUND)
  const converted = [...drafts.values()].map((draft) => completeDraft(draft, namespace))
  const kinds = new Set(converted.map(({ kind }) => kind))
  if (kinds.has('BGPAdvertisement') && !kinds.has('BGPPeer')) notes.push('routes need a BGPPeer for each router')
  return { objects: converted, refusals: [...refusals, ...faultsOf(converted, namespace)], notes }
}

const idOf = ({ kind, name }: Draft): string => `${kind}/${name}`

function readObject(value: unknown, objectsOfKind: ObjectsOfKind): readonly ReaderResult[] {
  const apiVersion = textAt(value, 'apiVersion') ?? ''
  const kind = textAt(value, 'kind') ?? ''
  const [, , reader] = READERS.find(([readerKind, versions]) => readerKind === kind && versions.includes(apiVersion)) ?? []
  const items = reader?.(value, objectsOfKind)
  if (items !== undefined) return [items].flat()
  const type = `${apiVersion} ${kind}`
  return LOAD_BALANCER_TYPES.test(type) ? [{ why: 'KindWithoutEquivalent', message: `${type} is not converted` }] : []
}

/** Services are not converted. This only reports their settings for the former load balancer that Clarion does not follow. */
function readService(service: unknown): readonly ReaderResult[] {
  const notes = isPlainObject(service) ? manifestWarnings(service).map((note) => ({ note })) : []
  if (textAt(service, 'spec', 'loadBalancerIP') !== '0.0.0.0') return notes
  const message = 'spec.loadBalancerIP 0.0.0.0 asks for DHCP, and Clarion assigns only addresses of pools'
  return [...notes, { why: 'ExternalIpam', message }]
}

const NO_POOLS_FOUND: ConversionRefusal = {
  object: 'all files',
  why: 'NothingToConvert',
  message: 'there is no pool of MetalLB before 0.15 (AddressPool, ConfigMap), Cilium, kube-vip, OpenELB or PureLB in them',
}

const ALREADY_CONVERTED: ConversionRefusal = { ...NO_POOLS_FOUND, message: 'Clarion reads IPAddressPools as they are' }

function draftPool({
  name,
  addresses,
  autoAssign,
  avoidBuggyIPs,
  interfaces,
  serviceAllocation,
  routes,
}: PoolDraft): readonly Draft[] {
  const spec = {
    addresses,
    autoAssign: autoAssign ? undefined : false,
    avoidBuggyIPs: avoidBuggyIPs || undefined,
    serviceAllocation,
  }
  const ipAddressPools = [name]
  const bgpAdvertisements = routes?.map(
    (route, i): Draft => ({
      kind: 'BGPAdvertisement',
      name: i === 0 ? name : `${name}-${i + 1}`,
      spec: { ipAddressPools, ...route },
    }),
  )
  const l2Advertisement: Draft = {
    kind: 'L2Advertisement',
    name,
    spec: { ipAddressPools, ...(interfaces.length > 0 && { interfaces }) },
  }
  return [{ kind: 'IPAddressPool', name, spec }, ...(bgpAdvertisements ?? [l2Advertisement])]
}

function completeDraft({ kind, name, annotations, spec }: Draft, namespace: string): Converted {
  const apiVersion = kind === 'BGPPeer' ? 'metallb.io/v1beta2' : 'metallb.io/v1beta1'
  return { apiVersion, kind, metadata: { name, namespace, ...(annotations && { annotations }) }, spec }
}

/** Returns the faults that the API server and the controller would find in the result. */
function faultsOf(converted: readonly Converted[], namespace: string): readonly ConversionRefusal[] {
  const objects = converted.map((object) => ({ line: 1, value: JSON.parse(JSON.stringify(object)) }))
  const facts = factsOf({ files: new Map([['', { objects }]]), unread: [] }, { namespace })
  const read = readConfig(facts.config)
  const invalid = facts.faults.map(({ message }) => ({ object: 'the result', message }))
  const faults = [...invalid, ...('faults' in read ? read.faults : []), ...read.bgpFaults]
  return faults.map(({ object, message }) => ({ object, why: 'ConfigurationFault', message }))
}

/** kubectl reads YAML 1.1, in which a text such as `yes` needs quotes. */
const FOR_KUBECTL = { compat: 'yaml-1.1', aliasDuplicateObjects: false } as const

/** Returns one line for each refusal and note. */
export const listRemarks = ({ refusals, notes }: Conversion): readonly string[] =>
  [...refusals.map(({ object, why, message }) => `${why}: ${object}: ${message}`), ...notes.map((note) => `Note: ${note}`)].map(
    (line) => `${line.replaceAll(/[\s\p{Cc}]+/gu, ' ')}\n`,
  )

/** Renders YAML that kubectl can apply, with the refusals and notes as comments at its top. */
export function renderConversion(conversion: Conversion): string {
  const comments = listRemarks(conversion).map((line) => `# ${line}`)
  return [...comments, ...conversion.objects.map((object) => `---\n${writeYaml(object, FOR_KUBECTL)}`)].join('')
}
