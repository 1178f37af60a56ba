import type { Endpoint } from '../rules/index.ts'
import type { Clock } from './clock.ts'
import type { Hooks, Log } from './options.ts'
import type { Settings } from './settings.ts'
import type { Transport } from './transport.ts'

/** The dependencies and settings of a node whose sockets are bound. */
export interface NodeContext {
  readonly transport: Transport
  readonly clock: Clock
  readonly settings: Settings
  readonly self: Endpoint // as advertised
  readonly hooks: Hooks
  readonly log: Log
  readonly onDrop: (word: string, count: number) => void
}
