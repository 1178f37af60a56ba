import type { AddressMove } from '@clarion/core'
import type { Ip } from '@clarion/inet'
import type { Because } from '../../protocol.ts'

/**
 * One move of an address between nodes. `at` is in milliseconds since the epoch, and `outageMs` is null unless this node has measured it.
 */
export interface KeptMove {
  readonly address: Ip
  readonly service: string
  readonly from: string
  readonly to: string
  readonly at: number
  readonly because: Because
  outageMs: number | null
  doubt?: AddressMove['doubt']
}
