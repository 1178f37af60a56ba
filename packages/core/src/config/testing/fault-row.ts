import type { ClusterNetworks } from '../cluster-networks.ts'
import type { ConfigFault } from '../fault.ts'
import type { BgpObjects, ConfigObjects } from '../objects.ts'
import { readConfig } from '../read-config.ts'
import { bgpObjects } from './objects.ts'

/** A configuration, and all faults that are found in it. */
export interface FaultRow extends ClusterNetworks {
  readonly when: string
  readonly written: Partial<Omit<ConfigObjects, 'bgp'>> & Partial<BgpObjects>
  /** `Word Kind/name field entry`; the entry is left out where there is none. */
  readonly found: readonly string[]
  /** The part of the first message that tools match on. */
  readonly fragment?: string
}

export function readRow({ written, nodes, services, serviceCidrs }: FaultRow) {
  const { pools = [], l2Advertisements = [], ...bgp } = written
  return readConfig({ pools, l2Advertisements, bgp: bgpObjects(bgp) }, { nodes, services, serviceCidrs })
}

/** Faults and warnings of a row; warnings about pools without announcement are left out of most. */
export function foundIn(row: FaultRow): readonly ConfigFault[] {
  const read = readRow(row)
  const said = [...('faults' in read ? read.faults : []), ...read.bgpFaults, ...('config' in read ? read.warnings : [])]
  const about = /^Pool(NotAdvertised|OnlyBGPAdvertised)$/
  return said.filter(({ fault }) => !about.test(fault) || row.found.some((line) => line.startsWith(`${fault} `)))
}

export const lineOf = ({ fault, object, field, entry }: ConfigFault) => [fault, object, field, entry].join(' ').trim()
