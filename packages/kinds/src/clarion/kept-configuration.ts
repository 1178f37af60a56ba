/**
 * The configuration in force, kept in a ConfigMap. It outlives the CRDs, so a program that starts without them has the same configuration
 * as the others (core, config/keep-config.ts). It has no passwords.
 */

import type { BgpObjects, ConfigObject, ConfigObjects } from '@clarion/core'
import * as z from 'zod'
import { parseAs, viewConfig } from '../fields.ts'
import { BGP_KINDS } from '../kinds.ts'
import { bfdProfileSchema, viewBfdProfile } from '../metallb/bfd-profile.ts'
import { bgpAdvertisementSchema } from '../metallb/bgp-advertisement.ts'
import { bgpPeerSchema, viewBgpPeer } from '../metallb/bgp-peer.ts'
import { communitySchema } from '../metallb/community.ts'
import { ipAddressPoolSchema } from '../metallb/ip-address-pool.ts'
import { l2AdvertisementSchema } from '../metallb/l2-advertisement.ts'
import type { PlainObject } from '../plain.ts'

export const KEPT_CONFIG_NAME = 'clarion-kept-configuration'
// kube/src/write/kept-configuration.ts repeats this key.
const OBJECTS_KEY = 'objects.json'
/** The names of the BGPPeers that existed before the upgrade to a Clarion with BGP, one on each line. Earlier versions lack the key. */
export const DORMANT_PEERS = 'dormant-peers'
/** Leaves room below the 1 MiB that a ConfigMap can hold. */
const MAX_JSON_LENGTH = 900_000 // characters

const storedBgpSchema = z.object({
  advertisements: z.array(bgpAdvertisementSchema),
  peers: z.array(bgpPeerSchema),
  bfdProfiles: z.array(bfdProfileSchema),
  communities: z.array(communitySchema),
  /** The names of the peers whose password was left out. */
  signedPeers: z.array(z.string()),
  keptKinds: z.array(z.enum(BGP_KINDS)).optional(),
})

const storedSchema = z.object({
  pools: z.array(ipAddressPoolSchema),
  l2Advertisements: z.array(l2AdvertisementSchema),
  bgp: storedBgpSchema.optional().catch(undefined),
})

/** Builds the ConfigMap. If the configuration is too long, the BGP objects are left out. If it still is, its length is returned. */
export function keptConfigObject(
  { pools, l2Advertisements, bgp, keptBgpKinds }: ConfigObjects,
  namespace: string,
): PlainObject | { tooLong: number } {
  const layer2 = { pools: pools.map(toStoredObject), l2Advertisements: l2Advertisements.map(toStoredObject) }
  const withBgp = JSON.stringify({ ...layer2, bgp: bgp && { ...writeBgp(bgp), keptKinds: keptBgpKinds } })
  const text = withBgp.length > MAX_JSON_LENGTH ? JSON.stringify(layer2) : withBgp
  if (text.length > MAX_JSON_LENGTH) return { tooLong: text.length }
  const metadata = { name: KEPT_CONFIG_NAME, namespace, labels: { app: 'metallb' } }
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { [OBJECTS_KEY]: text } }
}

export function readKeptConfig(text: unknown): { readonly objects: ConfigObjects } | { readonly invalid: string } {
  let value: unknown
  try {
    value = JSON.parse(String(text))
  } catch {
    return { invalid: `data.${OBJECTS_KEY} is no JSON` }
  }
  const parsed = parseAs(storedSchema, value)
  if ('invalid' in parsed) return parsed
  const { pools, l2Advertisements, bgp } = parsed.object
  return {
    objects: {
      pools: pools.map(viewConfig),
      l2Advertisements: l2Advertisements.map(viewConfig),
      bgp: bgp && readBgp(bgp),
      ...(bgp?.keptKinds && { keptBgpKinds: bgp.keptKinds }),
    },
  }
}

const toStoredObject = ({ name, labels, annotations, spec }: ConfigObject<object>) => ({
  metadata: { name, labels: Object.fromEntries(labels), annotations },
  spec,
})

function writeBgp({ advertisements, peers, bfdProfiles, communities }: BgpObjects): object {
  return {
    advertisements: advertisements.map(toStoredObject),
    peers: peers.map(({ spec: { password, passwordNotKept, ...spec }, ...peer }) => toStoredObject({ ...peer, spec })),
    bfdProfiles: bfdProfiles.map(toStoredObject),
    communities: communities.map(toStoredObject),
    signedPeers: peers.filter(({ spec }) => spec.password || spec.passwordNotKept).map(({ name }) => name),
  }
}

function readBgp({ advertisements, peers, bfdProfiles, communities, signedPeers }: z.output<typeof storedBgpSchema>): BgpObjects {
  return {
    advertisements: advertisements.map(viewConfig),
    peers: peers
      .map(viewBgpPeer)
      .map((peer) => (signedPeers.includes(peer.name) ? { ...peer, spec: { ...peer.spec, passwordNotKept: true } } : peer)),
    bfdProfiles: bfdProfiles.map(viewBfdProfile),
    communities: communities.map(viewConfig),
  }
}
