/** What a pass writes into a record, and how a later pass tells that from the work of a person or of another cluster. */
import type { Stretch } from '@clarion/core'
import type { IpRecord } from './read-netbox.ts'

const LONGEST_DESCRIPTION = 200
const MARKED = /^clarion\/(\w{1,32}): (.*)$/s
const SERVICE = '[a-z0-9-]+/[a-z0-9-]+'

/** The meaning of a record for its address. */
export interface Use {
  readonly status: string
  readonly text: string
}

export const SPARE: Use = { status: 'reserved', text: 'spare' }
export const RELEASED: Use = { status: 'deprecated', text: 'released' }

/** The texts that a pass writes with each status. */
const TEXTS: ReadonlyMap<string, RegExp> = new Map([
  ['active', new RegExp(`^${SERVICE}(, ${SERVICE})*$`)],
  ['reserved', new RegExp(`^(spare|cool-down( for ${SERVICE})?|reservation [a-z0-9.-]+)$`)],
  ['deprecated', /^released$/],
])

/** NetBox counts code points, and trims a description too. */
export const describeUse = (clusterId: string, { text }: Use): string =>
  [...`clarion/${clusterId}: ${text}`].slice(0, LONGEST_DESCRIPTION).join('').trim()

export interface Writing extends Use {
  /** It is undefined if the description begins with the mark of no cluster. */
  readonly clusterId: string | undefined
  /** Neither a pass nor a scanner has left this description with this status. */
  readonly isEdited: boolean
  readonly services: readonly string[]
}

export function readWriting({ status, description }: IpRecord): Writing {
  const [, clusterId, text = ''] = MARKED.exec(description) ?? []
  // A long list of Services was cut off within a name.
  const whole = description.length < LONGEST_DESCRIPTION - 1 ? text : text.replace(/,( [a-z0-9/-]*)?$/, '')
  // Ping scanners give this status to every address that is silent, as a spare always is.
  const texts = status === RELEASED.status ? [...TEXTS.values()] : [TEXTS.get(status)]
  const isEdited = !texts.some((pattern) => pattern?.test(whole))
  return { clusterId, status, text, isEdited, services: whole.match(new RegExp(SERVICE, 'g')) ?? [] }
}

export const hasPersonsData = (record: IpRecord): boolean => record.isExtended || readWriting(record).isEdited

/**
 * Only a foreign record closes its address, and a pass changes only ours. `given`: a person has recorded the address for this cluster.
 * `former`: another cluster has recorded it with our tag, and this one holds it from a backup, or for the same Service.
 */
export type Ownership = 'ours' | 'given' | 'former' | 'foreign'

/** The other records are those of this cluster, or of its former self. */
export const isOfAnotherMachine = ({ tags, isAttached }: IpRecord, tag: string): boolean => !tags.includes(tag) || isAttached

/** `held` is the address in this cluster, if it is used or in cool-down. */
export function ownershipOf(record: IpRecord, tag: string, clusterIds: readonly string[], held: Stretch | undefined): Ownership {
  if (isOfAnotherMachine(record, tag)) return 'foreign'
  const { clusterId, services } = readWriting(record)
  if (clusterId === undefined) return 'given'
  if (clusterIds.includes(clusterId)) return 'ours'
  const claim = held?.holding?.claim
  const isRestored = claim?.restoredAt !== undefined || claim?.move !== undefined || claim?.cooldown?.isRestored === true
  return isRestored || held?.services.some((key) => services.includes(key)) ? 'former' : 'foreign'
}
