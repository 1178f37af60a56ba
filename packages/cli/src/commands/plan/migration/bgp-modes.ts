/**
 * Warns of BGP behaviour that a migration would change, although the metallb.io objects stay. It depends on MetalLB's BGP mode:
 *
 * - native: routes to iBGP peers have another default local preference than Clarion's.
 * - frr: raw FRR configuration from a ConfigMap is lost.
 * - frr-k8s: separate pods keep the sessions until the "hand-over", a step that gives them to Clarion node by node.
 */

import type { BgpObjects } from '@clarion/core'
import { type FrrConfiguration, type InstalledProgram, readFrrConfigurations } from '@clarion/diagnosis'
import type { Fits, MisfitsOf, V1ConfigMap } from '@clarion/kinds'
import type { ApiClient } from '@clarion/kube'
import * as z from 'zod'
import { someOf } from '../render.ts'
import type { PlanReport } from '../report.ts'

/** What a check adds to the plan: its warnings, and what it could not check. */
export type Caveats = Pick<PlanReport, 'warnings' | 'unchecked'>

export async function checkBgpMode(speaker: InstalledProgram, bgp: BgpObjects | undefined, client: ApiClient): Promise<Caveats> {
  switch (speaker.env.get('METALLB_BGP_TYPE')) {
    case 'frr':
      return checkExtras(client, speaker.namespace)
    case 'frr-k8s':
      return checkFrrK8s(client)
    default:
      return { warnings: bgp === undefined ? [] : warnOfPreference(bgp), unchecked: [] }
  }
}

/** In the mode frr, the ConfigMap bgpextras can add raw FRR configuration. */
async function checkExtras(client: ApiClient, namespace: string): Promise<Caveats> {
  const answer = await client.request({ method: 'GET', path: `/api/v1/namespaces/${namespace}/configmaps/bgpextras` })
  if (answer.ok) return { warnings: warnOfExtras(answer.body), unchecked: [] }
  return { warnings: [], unchecked: answer.status === 404 ? [] : [`ConfigMap bgpextras: ${answer.message}`] }
}

function warnOfPreference({ advertisements, peers }: BgpObjects): readonly string[] {
  const ibgpPeers = peers.filter(({ spec }) => spec.myASN === spec.peerASN)
  const why =
    "MetalLB's native mode sends preference 0 to internal peers and Clarion 100, so the first moved node would draw all traffic"
  return advertisements
    .filter(({ spec }) => !spec.localPref && ibgpPeers.some(({ name }) => spec.peers.length === 0 || spec.peers.includes(name)))
    .map(({ name }) => `BGPAdvertisement/${name}: set spec.localPref before you move: ${why}`)
}

const extras = z.object({ data: z.object({ extras: z.string().trim().min(1) }) })

function warnOfExtras(body: unknown): readonly string[] {
  return extras.safeParse(body).success
    ? ['ConfigMap/bgpextras: its FRR configuration ends with the move, because Clarion runs no FRR']
    : []
}

async function checkFrrK8s(client: ApiClient): Promise<Caveats> {
  const configurations = await readFrrConfigurations(client)
  if ('failure' in configurations) return { warnings: [], unchecked: [`FRRConfigurations: ${configurations.failure}`] }
  // MetalLB generates one FRRConfiguration for each node.
  const { generated = [], handwritten = [] } = Object.groupBy(configurations, ({ node }) =>
    node === undefined ? 'handwritten' : 'generated',
  )
  const metalLBRouters = new Set(generated.flatMap(({ routers }) => routers))
  // The hand-over deletes only MetalLB's FRRConfigurations. If another one names the same router, frr-k8s keeps that session
  // without MetalLB's routes, and Clarion cannot open its own.
  const withSameRouters = handwritten.filter(({ routers }) => routers.some((router) => metalLBRouters.has(router)))
  const warnings = [
    ...(metalLBRouters.size > 0 ? [FROZEN_ROUTES] : []),
    ...warnOfEach(handwritten, 'not written by MetalLB, so Clarion does not replace these sessions and routes'),
    ...warnOfEach(
      withSameRouters,
      'remove the routers of your BGPPeers from it first, or frr-k8s keeps their sessions, and the hand-over stops at a node without routes',
    ),
  ]
  return { warnings, unchecked: [] }
}

const warnOfEach = (configurations: readonly FrrConfiguration[], text: string): readonly string[] =>
  configurations.length === 0 ? [] : [`${someOf(configurations.map(({ name }) => `FRRConfiguration/${name}`))}: ${text}`]

const FROZEN_ROUTES =
  'frr-k8s keeps its sessions and its last routes after the rollout, until the steps hand them over (docs/reference/migration.md#frr-k8s)'

/** Fails to compile if the schema disagrees with Kubernetes' type of a ConfigMap. */
export type Misfits = [Fits<MisfitsOf<typeof extras, V1ConfigMap>>]
