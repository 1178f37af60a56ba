/** The reasons that operators see. Each list has the type of its reasons, so a new reason does not compile until it has a text. */
import type { ChangeWord } from '../../../packages/cli/src/commands/plan/report.ts'
import type { Refusal } from '../../../packages/core/src/addresses/decision.ts'
import { OF_NODE, OF_SERVICE } from '../../../packages/core/src/announce/unanswered.ts'
import type { SPARED_POD_REASONS } from '../../../packages/core/src/mark/choose-pods.ts'
import type { LOST_NODE_VERDICTS } from '../../../packages/core/src/mark/lost-nodes.ts'
import { WORDS as OF_BGP } from '../../../packages/core/src/route/words.ts'
import type { Because } from '../../../packages/speaker/src/protocol.ts'
import { code, sentence, table } from './table.ts'

const REFUSALS: Readonly<Record<Refusal['why'] | 'WriteRefused', string>> = {
  NoPools: 'There is no IPAddressPool in Clarion’s namespace.',
  PoolsUnknown: 'The configuration has a fault, and there is no earlier valid one.',
  PoolsExhausted: 'No pool that assigns to this Service has a free IP of its family, or no pool assigns to it.',
  PoolExhausted: 'The requested pool is full.',
  PoolLacksFamily:
    'The requested pool, or each pool that assigns to this Service, has no range of its IP family. For dual stack, one pool must have both.',
  UnknownPool:
    'The requested pool does not exist, or a configuration fault blocks it. The Service keeps its current IP while another pool has it.',
  NotForNamespace: 'The pool’s `serviceAllocation` excludes the namespace.',
  NotForService: 'The pool’s `serviceAllocation` excludes Services with these labels.',
  NamespaceUnknown: 'The controller has not read the namespace’s labels yet.',
  RequestInvalid:
    'The requested IP cannot be read, or both the annotation and `spec.loadBalancerIP` are set. The Service keeps its current IP.',
  OutsideEveryPool: 'No pool contains the IP. The event says “is not allowed in config”.',
  NotInOnePool: 'The two IPs of a dual-stack Service are in different pools.',
  PoolNotCompatible: 'The requested IP is not in the requested pool.',
  FamilyMismatch: 'The requested IPs do not match the Service’s `ipFamilies`.',
  TooManyAddresses: 'The Service has or requests more than two IPs.',
  SameFamilyTwice: 'The Service has or requests two IPs of one family.',
  NoClusterIPs: 'The Service has no cluster IP yet.',
  NotEnoughClusterIPs: 'The Service requires dual stack, but has only one cluster IP.',
  AddressTaken:
    'Another Service has the requested IP. A Service that has an IP of the same pool [keeps it meanwhile](reference/holds.md#requests-that-cannot-be-met).',
  AddressReleasing: 'Another Service is just releasing the IP.',
  AddressResting:
    'The IP, or every free IP of the pool, is in a strict cool-down, or is kept for a Service of a restored backup.',
  SharingDiffers: 'The Services on a shared IP differ in their sharing key, traffic policy or selector.',
  PortInUse: 'Another Service uses the same port on the shared IP.',
  TooManySharers: 'The IP is already shared by 1,000 Services.',
  AddressReserved: 'The requested IP is reserved for other Services.',
  AddressExcluded: 'A reservation excludes the requested IP.',
  ReservationUnknown: 'The requested reservation does not exist.',
  ReservationDenied: 'The requested reservation does not allow this Service.',
  ReservationExpired: 'The requested reservation has expired.',
  ReservationChoosing: 'The controller is still choosing the reservation’s IPs.',
  ReservationExhausted: 'The reservation has no free IP of the Service’s family.',
  ReservationAwaitsPool:
    'A reservation binds the new Service, but no pool contains its IPs. Create the pool, or correct the reservation.',
  RequestContradicts: 'The Service requests a reservation, and an IP or pool outside it.',
  QuotaExceeded: 'An AddressQuota allows no more IPs.',
  NetBoxAwaited:
    'The pool follows NetBox, and has not synced yet. Or it has [spares](reference/netbox.md#share-a-range-between-clusters), and the next sync must make an IP available.',
  RestoreUnderWay:
    'The restored Service cannot have its former IP. It waits 20 s, so that the other Services get theirs first. During `clarion restore --move`, it waits until its former IP is free.',
  PoolChanged: 'The Service requests another pool, and moves there.',
  RequestChanged: 'The Service requests another IP, and moves there.',
  FamiliesChanged: 'The Service’s `ipFamilies` have changed, and it gets IPs that match.',
  NoAddress: 'The Service’s status has no IP yet.',
  UnreadableAddresses: 'The Service’s status contains an invalid IP, which the controller replaces.',
  PoolJustGone:
    'An edit takes the IP away. The Service is young, or the loss is [confirmed or needs no confirmation](reference/holds.md). So it keeps the IP only for `controller.releaseDelaySeconds`, in case the next edit gives it back. The condition stays True, and says when the IP goes.',
  MassReleaseHeld:
    'The Service keeps its IP until you [confirm the release](change-a-pool.md#confirm-a-mass-release), or its owner requests another IP or pool, as the event says. The condition stays True. Before the first pool no confirmation is offered: create a pool that has the IP.',
  FactsIncomplete: 'The controller cannot read some objects, so it releases no IP. Its log names them.',
  ConfigurationUnread:
    'The controller reads the reservations before it assigns an IP, and the pools too before an edit takes one away. The API server fails that read, so the Service waits. The controller’s log has the error.',
  OtherAllocatorActive: 'Another controller assigns IPs to the same Services, so Clarion assigns none.',
  WriteRefused:
    'A role, an admission policy or a webhook refuses the controller’s write. The message names it, so exempt the controller’s ServiceAccount there.',
}

const MOVES: Readonly<Record<Because, string>> = {
  MemberLost: 'The former owner stopped responding.',
  MemberLeft: 'The former owner’s speaker shut down.',
  MemberJoined: 'A speaker joined whose node ranks higher.',
  HolderUnhealthy:
    'The former owner keeps failing a health check that the new owner passes. The events of its Node name the check.',
  HolderUnfit:
    'The former owner is isolated, has lost its pod network or its route to the clients, is no longer eligible, or with `moveOnCordon` is cordoned.',
  PodsTerminating: 'The former owner is shutting down, or all its pods of a `Local` Service are terminating.',
  BetterCandidate: 'The IP failed back to a node that ranks higher, or joined the rest of its Service on one node.',
  Vacant: 'No node announced the IP.',
  TableChanged: 'A Service, its endpoints, a node or an advertisement changed.',
  PodsChanged: 'A speaker’s pod came or went, in a cluster without gossip.',
  Started: 'The speaker started.',
  Stopping: 'The speaker is stopping.',
  SuccessorHeard: 'The stopping speaker heard the next owner announce the IP.',
  AnotherHolds: 'Two nodes announced the IP, and this one gave way.',
  LinksCut: 'No interface of the node has a carrier.',
  LinksBack: 'An interface of the node has a carrier again.',
  StandsIn:
    'The owner’s speaker is being replaced, has crashed or pauses. This one answers for it, and traffic stays where it is.',
  SpeakerBack: 'The new speaker took the IP back from the one that stood in.',
  StandInTimeUp:
    'The speaker was not back within 60 s of an update or 6 s of a crash, so the one that stood in took the traffic.',
  StandInIgnored:
    'A client asked three times in 10 s, so it probably gets no replies from the speaker that stands in. `arping` causes this too.',
  AddressClaimed: 'Another machine announced the IP while a speaker stood in.',
}

type Spared = Exclude<(typeof LOST_NODE_VERDICTS)[number], 'Dead'> | (typeof SPARED_POD_REASONS)[number] | 'WriteFailed'

const SPARED: Readonly<Record<Spared, string>> = {
  TooFewReports:
    'Only one speaker reports the node. The others still hear it, stall, lack the API server, or have started after its death.',
  NodeAnswers: 'The node still accepts or refuses connections, so only its speaker is gone.',
  ReportersUnreachable:
    'The controller cannot reach two of the reporting speakers. It is cut off, or a firewall blocks port 7946.',
  UnreachableBefore:
    'The node did not answer the controller before it was reported either. A firewall probably blocks port 7946, or the controller was cut off just before.',
  TooManyLost:
    'More than a third of the nodes are reported as lost. Nodes that Kubernetes already shows as NotReady do not count.',
  MarkUndone: 'The kubelet made a marked pod ready again. The node is spared for at least ten minutes.',
  FactsStale: 'One of the controller’s watches is broken.',
  LastEndpoint: 'Some Service would lose its last ready endpoint. This spares the primary of a database.',
  NamespaceNotListed: 'The pod is outside `markPodsOfLostNodes.namespaces`.',
  UnsuitableService:
    'The pod is behind none of Clarion’s Services, and one of its Services is headless, publishes unready addresses, or has the internal or external traffic policy `Local`.',
  TooManyWrites: 'The controller has tried 500 marks for this node within ten minutes.',
  WorkloadUpdating: 'The pod’s DaemonSet or StatefulSet is in a rolling update, in which Kubernetes could delete a marked pod.',
  WorkloadsUnread: 'The controller could not list the DaemonSets and StatefulSets of the pod’s namespace. It tries again.',
  WriteFailed: 'The API server did not accept the change. The controller tries again.',
}

const CHANGES: Readonly<Record<ChangeWord, string>> = {
  Given: 'The Service gets an IP.',
  Moved: 'The Service gets another IP.',
  Lost: 'The Service loses its IP.',
  Held: 'The Service keeps its IP until you confirm the release. A second table shows the result of confirming.',
  Refused: 'A Service in your files gets no IP.',
  Handed: 'Another node announces the IP.',
  Narrowed: 'The IP leaves an interface, and stays on another. A warning names it.',
  Widened: 'More interfaces or nodes can announce the IP in layer 2. A warning names them.',
  Silenced: 'The Service keeps its IP, but no node announces it.',
}

type Words = Readonly<Record<string, readonly [message: string, remedy: string]>>

/** The controller adds these reasons when no speaker has given one. */
const OF_CONTROLLER: Words = {
  NotAdvertised: ['no advertisement covers the pool of its address', 'create an L2Advertisement or a BGPAdvertisement'],
  OnlyBGPAdvertised: [
    'only BGPAdvertisements cover the pool, and no BGPPeer is active for them',
    'create or activate a BGPPeer, or create an L2Advertisement',
  ],
  NoSpeakerAnnounces: ['no speaker reports on the Service', 'check that the speakers run, and that they are Clarion’s'],
  LeftToOthers: ['there is no speaker and no advertisement', 'nothing, if another program announces the IP'],
  NodeNotReady: ['the last owner is not ready, and no other node reports the IP', 'check the node: it may still announce the IP'],
}

const meanings = (name: string, texts: Readonly<Record<string, string>>): string =>
  table(
    [name, 'meaning'],
    Object.entries(texts).map(([reason, text]) => [code(reason), text]),
  )

const remedies = (words: Words): string =>
  table(
    ['reason', 'meaning', 'fix'],
    Object.entries(words).map(([reason, texts]) => [code(reason), ...texts.map((text) => sentence(text || 'nothing to do'))]),
  )

/** A reason that has the same fix in layer 2 and with BGP gets one row. */
function describeBgpReasons(ofNode: Words, ofBgp: Words): string {
  const { shared = [], own = [] } = Object.groupBy(Object.entries(ofBgp), ([reason, [, remedy]]) =>
    ofNode[reason]?.[1] === remedy ? 'shared' : 'own',
  )
  const names = shared.map(([reason]) => code(reason)).join(', ')
  return `${remedies(Object.fromEntries(own))}\n\nThese reasons mean [the same as in layer 2](#why-no-node-announces-an-ip): ${names}.`
}

export const reasonTables = (): Readonly<Record<string, string>> => ({
  refusals: meanings('reason', REFUSALS),
  'service reasons': remedies({ ...OF_SERVICE, ...OF_CONTROLLER }),
  'node reasons': remedies(OF_NODE),
  'BGP reasons': describeBgpReasons(OF_NODE, OF_BGP),
  moves: meanings('reason', MOVES),
  'spared pods': meanings('reason', SPARED),
  changes: meanings('change', CHANGES),
})
