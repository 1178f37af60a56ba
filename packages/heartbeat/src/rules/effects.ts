import type { Ip, Mac } from '@clarion/inet'
import type { Heartbeat, NodeId } from '../wire/heartbeat.ts'
import type { StopCause, TakeCause, WaitReason } from './contest.ts'

/** The effects of the rules. `link` is an index. */
export type HeartbeatEffect =
  /** To the group, or to one member. */
  | { readonly do: 'send'; readonly link: number; readonly heartbeat: Heartbeat; readonly to: Mac | undefined }
  /** This link holds the address from now on, or has ended its stand-in. `from`: the last holder, or the absent node. */
  | {
      readonly do: 'take'
      readonly link: number
      readonly address: Ip
      readonly why: TakeCause
      readonly from: NodeId | undefined
      /** Since the last frame of a lost holder. */
      readonly silentMs: number | undefined
      readonly waitedFor: WaitReason | undefined
      /** Another speaker may answer for the address, so this one is silent until it has probed the LAN. */
      readonly needsCheck: boolean
    }
  /** `to`: the new holder. */
  | { readonly do: 'stop'; readonly link: number; readonly address: Ip; readonly why: StopCause; readonly to: NodeId | undefined }
  /** The address may have other holders. It comes after all `take` and `stop` of one call. */
  | { readonly do: 'review'; readonly address: Ip }
  /** Clients may have another entry. */
  | { readonly do: 'announce'; readonly link: number; readonly address: Ip }
  /** A machine that is no member has claimed the address: announce it once. */
  | { readonly do: 'defend'; readonly link: number; readonly address: Ip }
  /** Read the link's counter of received frames, which shows whether anything arrives. */
  | { readonly do: 'count-frames'; readonly link: number }
  | { readonly do: 'probe-gateway'; readonly link: number }
  /** `isAnonymous`: the sender is 0.0.0.0. */
  | { readonly do: 'probe-kernel'; readonly link: number; readonly ip: Ip; readonly mac: Mac; readonly isAnonymous: boolean }
  /** switch-cache.ts explains these two. A test asks for the address of a living member. */
  | { readonly do: 'greet'; readonly link: number }
  | {
      readonly do: 'test-switch'
      readonly test: 'decoy' | 'anonymous'
      readonly link: number
      readonly ip: Ip
      readonly mac: Mac
    }
  /** The link has a new state, or the member of `node` a new verdict. */
  | { readonly do: 'state'; readonly link: number; readonly node: NodeId | undefined; readonly state: string }
  | {
      readonly do: 'verdict'
      readonly link: number
      readonly node: NodeId
      /** paused: it was lost and is back in the same life. */
      readonly verdict: 'lost' | 'back' | 'paused'
      /** How long it was silent. */
      readonly silentMs: number
      /** The node is lost without notice, while our own link works. */
      readonly isFailure: boolean
    }
