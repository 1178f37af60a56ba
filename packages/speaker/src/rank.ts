import { hash } from 'node:crypto'
import { type Rank, rankBy } from '@clarion/core'

/** MetalLB's order of the nodes for an address. Both threads need it. */
export const rank: Rank = rankBy((text) => hash('sha256', text))
