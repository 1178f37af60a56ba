/** MetalLB's configuration before IPAddressPool: AddressPool (0.12 to 0.14), and the ConfigMap `config` (up to 0.12). */
import { parse, stringify } from 'yaml'
import * as z from 'zod'
import {
  draftPeer,
  labelSelector,
  type ReaderResult,
  type Refused,
  readPools,
  type Spec,
  toObjectName,
  unreadable,
} from './conversion.ts'

// Programs that generate the ConfigMap write 0 and the empty text for what they leave out.
const number = z
  .number()
  .transform((value) => value || undefined)
  .optional()
const text = z
  .string()
  .transform((value) => value || undefined)
  .optional()
const flag = z.boolean().optional()
const communities = z.array(z.string()).optional()

const addressPool = z.object({
  metadata: z.object({ name: z.string() }),
  spec: z.strictObject({
    protocol: z.string(),
    addresses: z.array(z.string()),
    autoAssign: z.boolean().default(true),
    avoidBuggyIPs: z.boolean().default(false),
    bgpAdvertisements: z
      .array(z.strictObject({ aggregationLength: number, aggregationLengthV6: number, localPref: number, communities }))
      .default([]),
  }),
})

export const readAddressPool = (object: unknown): readonly ReaderResult[] =>
  readPools(addressPool, object, ({ metadata, spec }) => poolOf({ name: metadata.name, ...spec }))

const configMap = z.object({ data: z.record(z.string(), z.string()).default({}) })

const advertisement = z
  .strictObject({ 'aggregation-length': number, 'aggregation-length-v6': number, localpref: number, communities })
  .transform(renameFields)

const pool = z.strictObject({
  name: z.string(),
  protocol: z.string(),
  addresses: z.array(z.string()),
  'auto-assign': z.boolean().default(true),
  'avoid-buggy-ips': z.boolean().default(false),
  'bgp-advertisements': z.array(advertisement).default([]),
})

const nodeSelector = z
  .strictObject({
    'match-labels': z.record(z.string(), z.coerce.string()).optional(),
    'match-expressions': labelSelector.shape.matchExpressions,
  })
  .transform(renameFields)

const peer = z.strictObject({
  'my-asn': z.number(),
  'peer-asn': z.number(),
  'peer-address': z.string(),
  'source-address': text,
  'peer-port': number,
  'hold-time': text,
  'keepalive-time': text,
  'router-id': text,
  'node-selectors': z.array(nodeSelector).optional(),
  'bfd-profile': text,
  'ebgp-multihop': flag,
  password: z.coerce.string().optional(),
})

const bfdProfile = z.strictObject({
  name: z.string(),
  'receive-interval': number,
  'transmit-interval': number,
  'detect-multiplier': number,
  'echo-interval': number,
  'echo-mode': flag,
  'passive-mode': flag,
  'minimum-ttl': number,
})

const config = z.object({
  'address-pools': z.array(z.unknown()),
  peers: z.array(z.unknown()).default([]),
  'bfd-profiles': z.array(z.unknown()).default([]),
  'bgp-communities': z.record(z.string(), z.string()).default({}),
})

const IRREGULAR_NAMES: Readonly<Record<string, string>> = {
  'my-asn': 'myASN',
  'peer-asn': 'peerASN',
  'router-id': 'routerID',
  'ebgp-multihop': 'ebgpMultiHop',
  localpref: 'localPref',
}

/** Renames the ConfigMap's fields to those of the CRDs, such as `hold-time` to `holdTime`. */
function renameFields(fields: Spec): Spec {
  const rename = (name: string) => IRREGULAR_NAMES[name] ?? name.replace(/-(.)/g, (_, letter: string) => letter.toUpperCase())
  return Object.fromEntries(Object.entries(fields).map(([name, value]) => [rename(name), value]))
}

/** Converts MetalLB's legacy ConfigMap. Returns undefined for any other ConfigMap. */
export function readConfigMap(object: unknown): readonly ReaderResult[] | undefined {
  const yaml = configMap.safeParse(object).data?.data.config
  if (yaml === undefined || !/^\s*["']?address-pools["']?\s*:/m.test(yaml)) return undefined
  const { data, error } = config.safeParse(tryParseYaml(yaml))
  if (error) return [unreadable(error)]
  const aliases = Object.entries(data['bgp-communities']).map(([name, value]) => ({ name, value }))
  return [
    ...(aliases.length > 0 ? [{ kind: 'Community', name: 'communities', spec: { communities: aliases } } as const] : []),
    ...data['bfd-profiles'].map(readBfdProfile),
    ...data.peers.flatMap((peerEntry, i) => readPeer(peerEntry, `peer${i + 1}`)),
    ...data['address-pools'].flatMap(readPool),
  ]
}

function readPool(value: unknown, index: number): readonly ReaderResult[] {
  const items = readPools(pool, value, (addressPool) =>
    poolOf({
      ...addressPool,
      autoAssign: addressPool['auto-assign'],
      avoidBuggyIPs: addressPool['avoid-buggy-ips'],
      bgpAdvertisements: addressPool['bgp-advertisements'],
    }),
  )
  return items.map((item) => ('why' in item ? withLocation(item, `address-pools.${index}`) : item))
}

function readBfdProfile(value: unknown, index: number): ReaderResult {
  const { data, error } = bfdProfile.safeParse(value)
  if (error) return withLocation(unreadable(error), `bfd-profiles.${index}`)
  const { name, ...spec } = data
  return { kind: 'BFDProfile', name, spec: renameFields(spec) }
}

const withLocation = ({ why, message }: Refused, place: string): Refused => ({ why, message: `${place}: ${message}` })

/** The values of MetalLB's chart up to 0.12 have the ConfigMap's text as `configInline`. */
export function readInlineConfig(values: unknown): readonly ReaderResult[] | undefined {
  const inline = z.object({ configInline: z.unknown() }).safeParse(values).data?.configInline
  return inline ? readConfigMap({ data: { config: typeof inline === 'string' ? inline : stringify(inline) } }) : undefined
}

function readPeer(value: unknown, name: string): readonly ReaderResult[] {
  const { data, error } = peer.safeParse(value)
  if (error) return [withLocation(unreadable(error), name)]
  const { password, ...spec } = data
  return draftPeer(name, renameFields(spec), password ? `${name}-password` : undefined)
}

function tryParseYaml(text: string): unknown {
  try {
    return parse(text, (_, value) => value ?? undefined, { logLevel: 'error' }) // a warning would quote the text, which may have passwords
  } catch {
    return undefined
  }
}

interface OldPool {
  readonly name: string
  readonly protocol: string
  readonly addresses: readonly string[]
  readonly autoAssign: boolean
  readonly avoidBuggyIPs?: boolean
  readonly bgpAdvertisements: readonly Spec[]
}

function poolOf({
  name: originalName,
  protocol,
  addresses,
  autoAssign,
  avoidBuggyIPs = false,
  bgpAdvertisements,
}: OldPool): readonly ReaderResult[] {
  if (protocol !== 'layer2' && protocol !== 'bgp')
    return [{ why: 'Unreadable', message: `pool ${originalName} has protocol ${protocol}, which is neither layer2 nor bgp` }]
  const name = toObjectName(originalName)
  // A BGP pool that lists no advertisement gets one with the defaults.
  const routes = bgpAdvertisements.length > 0 ? bgpAdvertisements : [{}]
  const draft = { name, addresses, autoAssign, avoidBuggyIPs, interfaces: [], ...(protocol === 'bgp' && { routes }) }
  return name === originalName
    ? [draft]
    : [draft, { note: `pool ${originalName} is now named ${name}: change the Services that request it` }]
}
