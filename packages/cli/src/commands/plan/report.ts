/** The effect of new manifests, or of Clarion instead of MetalLB, on one Service, as a value. `-o json` prints it. */
import type { Reason } from '@clarion/diagnosis'

export interface PlanReport {
  readonly cluster: string
  /** Null: no new manifests. */
  readonly folder: string | null
  /** Faults of the manifests. */
  readonly faults: readonly string[]
  /** False: they would be refused as a whole, and nothing else is known. True: each faulty object would be refused alone. */
  readonly judged: boolean
  /** Faults of their BGP objects: these would be refused alone, and no address depends on them. */
  readonly bgpFaults: readonly string[]
  readonly warnings: readonly string[]
  /** Affected Services; negatively affected ones first, then by name. */
  readonly changes: readonly ServiceChange[]
  /** The number of unaffected ones. */
  readonly unchanged: number
  /** The hold that it would cause, as a sentence. */
  readonly hold: string | null
  /** It causes a hold only if its objects arrive in another order. A warning says so. */
  readonly mayBeHeld?: true
  /** If it would, these are the changes after the confirmation, compared with the present state. */
  readonly afterConfirmation: readonly ServiceChange[]
  readonly dependsOnOrder: readonly OrderDependence[]
  /** What the plan could not check, and why. It does not change the exit code. */
  readonly unchecked: readonly string[]
  /** Only a plan without manifests has it, while MetalLB runs. */
  readonly migration?: Migration
}

export type Manager = 'manifest' | 'Helm' | 'Flux' | 'Argo CD' | 'operator' | 'K3s or RKE2' | 'k0s' | 'other'

/** The installed MetalLB. Null means unknown. */
export interface Migration {
  readonly version: string | null
  readonly manager: Manager | null
  /** The page and the section that describe the move from it. */
  readonly manual: string
  /** Their messages are among the report's warnings too. */
  readonly differences: readonly ReportedDifference[]
  readonly steps: readonly Step[]
  readonly stepsBack: readonly Step[]
  /** Null: there are steps. */
  readonly whyNoSteps: string | null
}

/** A way in which the installation differs from what Clarion's manifest would leave (docs/reference/migration.md#differences). */
export interface ReportedDifference {
  readonly why: DifferenceReason
  /** BreaksClients makes the plan fail. */
  readonly severity: 'BreaksClients' | 'Warning'
  /** It says what would happen without the fix. */
  readonly message: string
  readonly remedy: string
}

export type DifferenceReason =
  | 'OtherNamespace'
  | 'OtherName'
  | 'OtherSelector'
  | 'OtherPlacement'
  | 'OtherPodSetting'
  | 'OtherResources'
  | 'LimitTooLow'
  | 'OtherRollout'
  | 'OtherSecurityContext'
  | 'OtherGossipKey'
  | 'NoGossip'
  | 'OtherEnvironment'
  | 'OtherVolume'
  | 'OtherContainers'
  | 'OtherInterfaces'
  | 'FlagDropped'
  | 'FlagRefused'
  | 'ContainersStay'
  | 'WorkloadStays'
  | 'WebhookStays'
  | 'WebhookClosed'
  | 'WebhookEnforced'
  | 'OtherBinding'
  | 'OtherOwner'
  | 'ObjectsDeleted'
  | 'WorkloadAdded'
  | 'ValueMissing'
  | 'PasswordInFile'

export interface Step {
  readonly text: string
  /** Each is one line for a POSIX shell. */
  readonly commands: readonly string[]
}

/** A Service whose addresses depend on the order in which the controller sees the edits and finishes its writes. */
export interface OrderDependence {
  readonly service: string
  /** Its addresses in other orders than the predicted one. */
  readonly otherwise: readonly (readonly string[])[]
  /** In one of them it gets fewer addresses, or loses one that it is predicted to keep. A warning says so. */
  readonly worse: boolean
}

export interface ServiceChange {
  readonly service: string
  readonly change: ChangeWord
  readonly from: readonly string[]
  readonly to: readonly string[]
  /** The answering node, by the rules; null: none, or unknown. */
  readonly node: { readonly from: string | null; readonly to: string | null }
  /** Whether a node has a BGP route for it, by the rules. */
  readonly routed: { readonly from: boolean; readonly to: boolean }
  /** The reason, if the Service is negatively affected or did not request the change. */
  readonly no: Reason | null
  /** It makes the plan fail. */
  readonly problem: Problem | null
}

/**
 * Given: it had no address. Moved: it gets another. Lost: it has none afterwards. Refused: it gets none. Handed: the same address,
 * announced by another node. Widened: more interfaces or nodes may announce it.
 */
export type ChangeWord = 'Given' | 'Moved' | 'Lost' | 'Held' | 'Refused' | 'Handed' | 'Widened' | 'Silenced'

export type Problem = 'LosesAddress' | 'GetsNoAddress' | 'NobodyAnnounces'
