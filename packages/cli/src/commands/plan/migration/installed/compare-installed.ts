/**
 * Compares the installed MetalLB (`live`) with Clarion's manifest (`base`), whichever tool has installed it. For example,
 * kubespray gives the speakers a node selector that the base lacks. The resulting difference says that speakers would run on
 * other nodes, and carries a patch that keeps the selector. ../steps and files.ts turn differences into commands and a
 * kustomization.
 */

import { textAt } from '@clarion/kinds'
import { REDACTED, redact } from '../../../diagnose/redact.ts'
import {
  compareAdditions,
  compareEnvironment,
  compareExcludedInterfaces,
  compareGossipKey,
  compareGossipUse,
  compareVolumes,
  findLeftoverContainers,
} from './compare-containers.ts'
import { compareFlags, type FlagUser } from './compare-flags.ts'
import {
  compareIdentity,
  comparePodFields,
  comparePodMetadata,
  compareResources,
  compareRollout,
  compareSecurity,
} from './compare-pods.ts'
import { compareBindings, compareFailurePolicy, comparePolicies, compareWebhooks, hooksOfMetalLB } from './compare-references.ts'
import { type Difference, patch, setKeys, show } from './difference.ts'
import { findMainWorkload, findWorkload, type Installed, type Pair, pairWorkloads, releaseOf } from './installed.ts'
import { nameOf } from './objects.ts'
import { compareOwner, findOwner, isChosenTool, type Owner } from './owner.ts'

export interface Comparison {
  readonly live: Installed
  readonly base: Installed
  /** The tool that manages MetalLB, or undefined if no workload was found. */
  readonly owner: Owner | undefined
  /** The name of MetalLB's Helm release. A release migrates to Clarion's chart, and any other installation to a kustomization. */
  readonly release: string | undefined
  readonly differences: readonly Difference[]
}

/** `pods` supply the flags of a program whose workload cannot be read. `neededMib` is the memory that a pod of Clarion needs here. */
export function compareInstalled(live: Installed, base: Installed, pods: readonly FlagUser[], neededMib: number): Comparison {
  const mainWorkload = findMainWorkload(live)
  const owner = mainWorkload && findOwner(mainWorkload, live)
  const pairs = pairWorkloads(live, base).filter(({ theirs }) => !theirs.isClarion)
  const programs = [...pairs.map(({ theirs }) => theirs), ...pods.filter(({ role }) => !findWorkload(live, role))]
  const release = [...live.workloads, ...pods].map(releaseOf)[0]
  const hasWebhook = live.webhooks.some((webhook) => hooksOfMetalLB(webhook, live.namespace).length > 0)
  const isChart = release !== undefined
  const replacesManifest = !isChart && programs.length > 0
  const differences = [
    ...(owner ? compareOwner(owner, mainWorkload, live) : []),
    ...(replacesManifest ? compareManifest(live, base, pairs, owner) : []),
    ...pairs.flatMap((pair) => compareResources(pair, neededMib, isChart)),
    ...compareFlags(programs, base, hasWebhook),
    ...compareWebhooks(live, base, release),
    ...pairs.flatMap((pair) => comparePolicies(pair, live, release)),
  ]
  return { live, base, owner, release, differences: [...differences, ...findPasswords(differences)] }
}

/** Warns if a patch seems to contain a password, because the kustomization is meant for Git. The warning omits the value. */
function findPasswords(differences: readonly Difference[]): readonly Difference[] {
  const places = differences
    .flatMap((difference) => difference.patches ?? [])
    .flatMap(({ target, operations }) =>
      operations
        .filter(({ path, value }) => JSON.stringify(redact({ [path]: value })).includes(REDACTED))
        .map(({ path, value }) => `${show(textAt(value, 'name') ?? path)} of ${target.kind}/${target.name}`),
    )
  if (places.length === 0) return []
  return [
    {
      why: 'PasswordInFile',
      severity: 'Warning',
      message: `the files of the steps would contain what looks like a password: ${places.join(', ')}`,
      remedy: 'move it to a Secret first, or keep these files out of Git',
    },
  ]
}

const PAIR_COMPARISONS: readonly ((pair: Pair, base: Installed) => readonly Difference[])[] = [
  compareIdentity,
  comparePodFields,
  comparePodMetadata,
  compareRollout,
  compareSecurity,
  compareGossipKey,
  compareGossipUse,
  compareEnvironment,
  compareVolumes,
  compareAdditions,
]

function compareManifest(
  live: Installed,
  base: Installed,
  pairs: readonly Pair[],
  owner: Owner | undefined,
): readonly Difference[] {
  return [
    ...compareNamespace(live, base),
    ...pairs.flatMap((pair) => PAIR_COMPARISONS.flatMap((compare) => compare(pair, base))),
    ...(owner && isChosenTool(owner) ? [] : pairs.flatMap(findLeftoverContainers)),
    ...findFurtherWorkloads(live),
    ...compareExcludedInterfaces(live, base),
    ...compareBindings(live, base),
    ...compareFailurePolicy(live, base),
  ]
}

function compareNamespace(live: Installed, base: Installed): readonly Difference[] {
  if (live.namespace === base.namespace) return []
  // kustomize's `namespace` field does not rewrite this policy's namespaceSelector, so that needs a patch.
  const policies = base.objects.filter((object) => nameOf(object) === 'ValidatingAdmissionPolicy/clarion-secrets')
  const selector = setKeys('/spec/matchConstraints/namespaceSelector/matchLabels', [
    ['kubernetes.io/metadata.name', live.namespace],
  ])
  return [
    {
      why: 'OtherNamespace',
      severity: 'BreaksClients',
      message: `MetalLB runs in ${live.namespace}, and Clarion's manifest names ${base.namespace}: it would take over MetalLB's ClusterRoleBindings, replace none of its pods, and find no pool`,
      remedy: 'the kustomization keeps your namespace',
      patches: policies.map((policy) => patch(policy, ...selector)),
    },
  ]
}

function findFurtherWorkloads(live: Installed): readonly Difference[] {
  return live.workloads
    .filter((workload) => !workload.isClarion && workload !== findWorkload(live, workload.role))
    .map(({ object, role }) => ({
      why: 'WorkloadStays',
      severity: 'BreaksClients',
      message: `${nameOf(object)} would keep running MetalLB, because Clarion replaces only one workload of the ${role}`,
      remedy: "merge it into the other one first, or add a copy of Clarion's workload with this name to the kustomization",
    }))
}
