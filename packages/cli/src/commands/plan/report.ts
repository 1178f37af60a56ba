/**
 * The report of `clarion plan`, as `-o json` prints it: what new manifests, or a migration from MetalLB, would do to the
 * Services.
 */
import type { Reason } from '@clarion/diagnosis'

export interface PlanReport {
  readonly cluster: string
  /** The paths given with -f, or null if there are no manifests. */
  readonly folder: string | null
  /** The validation errors of the manifests and of the resulting configuration. */
  readonly faults: readonly string[]
  /**
   * False if the configuration would be refused as a whole, so that nothing is predicted. If true, only the objects in `faults`
   * would be refused.
   */
  readonly judged: boolean
  /** New validation errors of the BGP objects. Only those objects would be refused, and no Service's address depends on them. */
  readonly bgpFaults: readonly string[]
  readonly warnings: readonly string[]
  /** Describes the hand-overs that wait for their next step. It is missing if there is none, and does not affect the exit code. */
  readonly handOvers?: readonly string[]
  /** The affected Services: first those with a problem, then by name. */
  readonly changes: readonly ServiceChange[]
  /** The number of Services that are not affected. */
  readonly unchanged: number
  /**
   * Set if the controller would hold the loss of addresses until the operator confirms. It is
   * the controller's message about that. It stays null if there are no pools before or after, or if the controller waits already
   * and only unrelated Services are edited.
   */
  readonly hold: string | null
  /** The token that confirms the `hold`. It is missing if the token depends on the order in which the edits take effect. */
  readonly holdToken?: string
  /**
   * Set if `hold` is not predicted, but the controller would wait for a confirmation if the edits reached it in another order.
   */
  readonly mayBeHeld?: true
  /** If there is a `hold`, these are the changes after the operator confirms it, compared with the present state. */
  readonly afterConfirmation: readonly ServiceChange[]
  readonly dependsOnOrder: readonly OrderDependence[]
  /** What the edit changes for BGP. It is missing if there are no peers, or if the plan cannot compare. This does not affect the exit code. */
  readonly bgp?: BgpChanges
  /** Lists what the plan could not check, and why. This does not affect the exit code. */
  readonly unchecked: readonly string[]
  /** Present only if the plan has no manifests and MetalLB runs in the cluster. */
  readonly migration?: Migration
}

export interface BgpChanges {
  readonly sessions: readonly SessionChange[]
  readonly routes: readonly RouteChange[]
  /** The routers that need a new configuration. */
  readonly routers: readonly RouterChange[]
}

export interface SessionChange {
  readonly peer: string
  readonly nodes: readonly string[]
  readonly change: 'Starts' | 'Restarts' | 'Ends'
  /** The settings whose change causes a restart. */
  readonly fields: readonly string[]
  /** Whether a router with graceful restart keeps the routes through the restart. */
  readonly keepsRoutes: boolean
}

/** The changes of one router's table. `peers` are the BGPPeers with that router's address. */
export interface RouteChange {
  readonly peers: readonly string[]
  /** The prefixes that the router gets only after the edit, from any node. `withdrawn` has those that it gets only before. */
  readonly added: readonly string[]
  readonly withdrawn: readonly string[]
  /** The Services for which the router has no route afterwards. */
  readonly lostServices: readonly string[]
}

export interface RouterChange {
  readonly peers: readonly string[]
  /** The networks that its filter must accept from now on. */
  readonly ranges: readonly string[]
  readonly newNodes: readonly string[]
  /** Whether the settings for a present neighbour change, such as its AS number, password or BFD. */
  readonly hasNewSettings: boolean
}

export type Manager = 'manifest' | 'Helm' | 'Flux' | 'Argo CD' | 'operator' | 'K3s or RKE2' | 'k0s' | 'other'

/** Describes the installed MetalLB, and how to migrate from it. `version` and `manager` are null if unknown. */
export interface Migration {
  readonly version: string | null
  readonly manager: Manager | null
  /** The page and section of the manual that describe this kind of migration. */
  readonly manual: string
  /** The message of each difference is also among the report's `warnings`. */
  readonly differences: readonly ReportedDifference[]
  readonly steps: readonly Step[]
  /** The steps of a rollback to MetalLB. */
  readonly stepsBack: readonly Step[]
  /** Explains why no steps could be generated. It is null if there are steps. */
  readonly whyNoSteps: string | null
}

/** A difference between the installed MetalLB and Clarion's manifest (docs/reference/migration.md#differences). */
export interface ReportedDifference {
  readonly why: DifferenceReason
  /** BreaksClients makes the plan fail. */
  readonly severity: 'BreaksClients' | 'Warning'
  /** Says what would happen without the fix. */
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
  /** Each command is one line for a POSIX shell. */
  readonly commands: readonly string[]
}

/** A Service whose addresses depend on the order in which the controller sees the edits and finishes its writes. */
export interface OrderDependence {
  readonly service: string
  /** The sets of addresses that the Service gets in other orders than the predicted one. */
  readonly otherwise: readonly (readonly string[])[]
  /** Whether some order gives the Service fewer addresses, or takes one that it is predicted to keep. That causes a warning. */
  readonly worse: boolean
}

export interface ServiceChange {
  readonly service: string
  readonly change: ChangeWord
  readonly from: readonly string[]
  readonly to: readonly string[]
  /** The computed owner in layer 2, before and after. Null means none or unknown. */
  readonly node: { readonly from: string | null; readonly to: string | null }
  /** Whether some node would send a BGP route for the Service, before and after. */
  readonly routed: { readonly from: boolean; readonly to: boolean }
  /** Why the Service is refused, loses an address or is not announced. It is null if none of these applies. */
  readonly no: Reason | null
  /** Any problem makes the plan fail. */
  readonly problem: Problem | null
}

/**
 * Names what happens to a Service:
 * - Given: it gets its first address, or an additional one.
 * - Moved: it loses an address, but has another one afterwards.
 * - Lost: it has no address afterwards.
 * - Held: it would lose an address, but keeps it until the operator confirms the mass release.
 * - Refused: it is new, and gets no address.
 * - Handed: another node announces its address.
 * - Narrowed: its address leaves an interface, and stays on another.
 * - Widened: more interfaces or nodes may announce its address.
 * - Silenced: it keeps its address, but nobody announces that.
 */
export type ChangeWord = 'Given' | 'Moved' | 'Lost' | 'Held' | 'Refused' | 'Handed' | 'Narrowed' | 'Widened' | 'Silenced'

export type Problem = 'LosesAddress' | 'GetsNoAddress' | 'NobodyAnnounces'
