import { hash } from 'node:crypto'
import { type Rank, rankBy } from '@clarion/core'

/** The hash by which MetalLB orders the nodes for an address. Both threads use it. */
export const rank: Rank = rankBy((text) => hash('sha256', text))
