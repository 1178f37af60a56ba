import { addressText, type NodeView } from '../rules/index.ts'
import { decodeName } from './text.ts'

/** A node of the cluster as the API shows it: its name and its address are text. */
export interface Member {
  readonly name: string
  readonly address: string
  readonly port: number
  readonly state: 'alive' | 'suspect' | 'dead' | 'left'
  readonly incarnation: number
  readonly meta: Uint8Array
}

/**
 * A change of membership.
 * - join: the member is alive, and was unknown, dead or left.
 * - leave: the member is dead or has left, as its `state` says.
 * - update: the member has new metadata.
 * - accused: another node has declared this node (`member`) dead.
 * - conflict: `other` uses the name of `member` at another address, and was ignored.
 */
export type MemberEvent =
  | { readonly type: 'join' | 'leave' | 'update' | 'accused'; readonly member: Member }
  | { readonly type: 'conflict'; readonly member: Member; readonly other: Member }

export type MemberListener = (event: MemberEvent) => void

export function memberOf({ name, addr, port, state, incarnation, meta }: NodeView): Member {
  return { name: decodeName(name), address: addressText(addr), port, state, incarnation, meta: new Uint8Array(meta ?? []) }
}
