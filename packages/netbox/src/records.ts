/**
 * The descriptions that a sync writes into NetBox's IP records, such as `clarion/CLUSTER_ID: shop/web`. A later sync parses them,
 * to tell its own records from those of a person or another cluster.
 */
import type { Stretch } from '@clarion/core'
import type { IpRecord } from './read-netbox.ts'

const MAX_DESCRIPTION_LENGTH = 200
const OUR_DESCRIPTION = /^clarion\/(\w{1,32}): (.*)$/s
const SERVICE = '[a-z0-9-]+/[a-z0-9-]+'

/** How the cluster uses an IP: the record's status, and its description after the cluster's ID. */
export interface Use {
  readonly status: string
  readonly text: string
}

/** A free IP that is set aside for this cluster, in a range that several clusters share. */
export const SPARE: Use = { status: 'reserved', text: 'spare' }
export const RELEASED: Use = { status: 'deprecated', text: 'released' }

/** The texts that a sync writes with each status. */
const TEXT_PATTERNS: ReadonlyMap<string, RegExp> = new Map([
  ['active', new RegExp(`^${SERVICE}(, ${SERVICE})*$`)],
  ['reserved', new RegExp(`^(spare|cool-down( for ${SERVICE})?|reservation [a-z0-9.-]+)$`)],
  ['deprecated', /^released$/],
])

/** Builds a description. It is cut by code points and trimmed as NetBox would, so that it reads back unchanged. */
export const describeUse = (clusterId: string, { text }: Use): string =>
  [...`clarion/${clusterId}: ${text}`].slice(0, MAX_DESCRIPTION_LENGTH).join('').trim()

export interface ParsedDescription extends Use {
  /** The cluster that the description names, or undefined if it does not begin with `clarion/ID: `. */
  readonly clusterId: string | undefined
  /** A person has edited the record: neither a sync nor a ping scanner would leave this text with this status. */
  readonly isEdited: boolean
  readonly services: readonly string[]
}

export function parseDescription({ status, description }: IpRecord): ParsedDescription {
  const [, clusterId, text = ''] = OUR_DESCRIPTION.exec(description) ?? []
  // A description at the length limit may end within a Service's name, so its last entry is dropped.
  const completeText = description.length < MAX_DESCRIPTION_LENGTH - 1 ? text : text.replace(/,( [a-z0-9/-]*)?$/, '')
  // Any of our texts may come with `deprecated`, because ping scanners set that status on each silent IP, such as a spare.
  const patterns = status === RELEASED.status ? [...TEXT_PATTERNS.values()] : [TEXT_PATTERNS.get(status)]
  const isEdited = !patterns.some((pattern) => pattern?.test(completeText))
  return { clusterId, status, text, isEdited, services: completeText.match(new RegExp(SERVICE, 'g')) ?? [] }
}

export const hasPersonsData = (record: IpRecord): boolean => record.isExtended || parseDescription(record).isEdited

/**
 * Whose a record is:
 *
 * - `ours`: this cluster wrote it, or the cluster that --adopt names. A sync changes only these.
 * - `given`: a person has recorded the IP for this cluster.
 * - `former`: another cluster wrote it with our tag, and we have the IP from a backup, or for the same Service.
 * - `foreign`: any other record. Only these keep the cluster from using their IP.
 */
export type Ownership = 'ours' | 'given' | 'former' | 'foreign'

/** Whether a record lacks our tag or is assigned to an interface. It then counts as another machine's, whoever wrote it. */
export const isOfAnotherMachine = ({ tags, isAttached }: IpRecord, tag: string): boolean => !tags.includes(tag) || isAttached

/** Classifies a record. `held` is its IP's entry in this cluster's address plan, if the IP is in use or in cooldown. */
export function ownershipOf(record: IpRecord, tag: string, clusterIds: readonly string[], held: Stretch | undefined): Ownership {
  if (isOfAnotherMachine(record, tag)) return 'foreign'
  const { clusterId, services } = parseDescription(record)
  if (clusterId === undefined) return 'given'
  if (clusterIds.includes(clusterId)) return 'ours'
  const claim = held?.holding?.claim
  const isRestored = claim?.restoredAt !== undefined || claim?.move !== undefined || claim?.cooldown?.isRestored === true
  return isRestored || held?.services.some((key) => services.includes(key)) ? 'former' : 'foreign'
}
